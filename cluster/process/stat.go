package process

import (
	"bytes"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"
)

// Indexes into the result of readStat: the field numbers of proc(5), less three.
const (
	statState       = 0
	statUser        = 11
	statChildSystem = 14
	statStarted     = 19
)

// clockTick is the unit of times in /proc.
const clockTick = 10 * time.Millisecond

// readStat returns the fields of /proc/PID/stat that follow the command name, which
// may contain spaces.
func readStat(pid int) ([]string, error) {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return nil, fmt.Errorf("cannot read the status of process %d: %w", pid, err)
	}
	fields := strings.Fields(string(text[bytes.LastIndexByte(text, ')')+1:]))
	if len(fields) <= statStarted {
		return nil, fmt.Errorf("process %d has ended", pid)
	}
	return fields, nil
}

// startTime returns a process's start time in clock ticks since boot.
func startTime(pid int) (uint64, error) {
	fields, err := readStat(pid)
	if err != nil {
		return 0, err
	}
	if fields[statState] == "Z" {
		return 0, fmt.Errorf("process %d has ended", pid)
	}
	return strconv.ParseUint(fields[statStarted], 10, 64)
}

// cpuTime returns the user and system time of a running process and the children that
// it has waited for, or zero if /proc does not have it.
func cpuTime(pid int) time.Duration {
	fields, err := readStat(pid)
	if err != nil {
		return 0
	}
	var total time.Duration
	for _, field := range fields[statUser : statChildSystem+1] {
		ticks, _ := strconv.Atoi(field) // The kernel writes integers.
		total += time.Duration(ticks) * clockTick
	}
	return total
}

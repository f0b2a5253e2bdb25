package process

import (
	"fmt"
	"os"
	"strconv"
	"strings"
)

// An Owner identifies a process by PID, start time and PID namespace. The start
// time guards against PID reuse. Its string form is safe in file names.
type Owner struct {
	pid       int
	started   uint64 // Clock ticks since boot.
	namespace uint64 // Inode of the PID namespace.
}

// Self returns the Owner of the current process.
func Self() (Owner, error) {
	started, err := startTime(os.Getpid())
	if err != nil {
		return Owner{}, err
	}
	namespace, err := namespace()
	if err != nil {
		return Owner{}, err
	}
	return Owner{os.Getpid(), started, namespace}, nil
}

// ParseOwner parses the output of Owner.String.
func ParseOwner(text string) (Owner, error) {
	var o Owner
	if n, err := fmt.Sscanf(text+"\n", "%d-%d-%d\n", &o.pid, &o.started, &o.namespace); n != 3 || err != nil {
		return Owner{}, fmt.Errorf("cannot parse process owner %q", text)
	}
	return o, nil
}

// String returns "<pid>-<start time>-<namespace>".
func (o Owner) String() string { return fmt.Sprintf("%d-%d-%d", o.pid, o.started, o.namespace) }

// Alive reports whether the process may still be running. Processes in another PID
// namespace, such as a container that shares a directory, are assumed to be alive.
func (o Owner) Alive() bool {
	if ours, err := namespace(); err != nil || o.namespace != ours {
		return true
	}
	started, err := startTime(o.pid)
	return err == nil && started == o.started
}

// namespace returns the inode of the current PID namespace.
func namespace() (uint64, error) {
	text, err := os.Readlink("/proc/self/ns/pid")
	if err != nil {
		return 0, fmt.Errorf("cannot read the PID namespace: %w", err)
	}
	number, err := strconv.ParseUint(strings.Trim(text, "pid:[]"), 10, 64)
	if err != nil {
		return 0, fmt.Errorf("cannot parse PID namespace %q: %w", text, err)
	}
	return number, nil
}

package process

import (
	"fmt"
	"os"
	"strings"
	"syscall"
)

// EndWithGoRun sets the parent-death signal if the parent is "go run", which does
// not forward SIGTERM. Call it first, on the main goroutine.
func EndWithGoRun() {
	parent, err := os.ReadFile(fmt.Sprintf("/proc/%d/comm", os.Getppid()))
	if err != nil || strings.TrimSpace(string(parent)) != "go" {
		return
	}
	if _, _, errno := syscall.RawSyscall(syscall.SYS_PRCTL, syscall.PR_SET_PDEATHSIG, uintptr(syscall.SIGTERM), 0); errno != 0 {
		return // Best effort: a direct signal or closing stdin still works.
	}
}

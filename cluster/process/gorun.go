package process

import (
	"fmt"
	"os"
	"strings"
	"syscall"

	"github.com/provider-finops/provider-finops/cluster/internal/linux"
)

// EndWithGoRun sets the parent-death signal if the parent is "go run", which does
// not forward SIGTERM. Call it first, on the main goroutine.
func EndWithGoRun() {
	parent, err := os.ReadFile(fmt.Sprintf("/proc/%d/comm", os.Getppid()))
	if err != nil || strings.TrimSpace(string(parent)) != "go" {
		return
	}
	_ = linux.SetParentDeathSignal(syscall.SIGTERM) // Best effort: a direct signal or closing stdin still works.
}

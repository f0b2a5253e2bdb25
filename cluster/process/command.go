package process

import (
	"context"
	"os/exec"
	"syscall"
	"time"

	"github.com/provider-finops/provider-finops/cluster/internal/cputime"
	"github.com/provider-finops/provider-finops/cluster/internal/linux"
)

// commandGrace is the time between SIGTERM and SIGKILL.
const commandGrace = 20 * time.Second

// Command returns a command that runs in its own process group, so that Ctrl-C
// reaches only the harness and is not mistaken for a failure of the command. The
// group gets SIGTERM when ctx is cancelled, and the process when the harness dies.
func Command(ctx context.Context, path string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, path, args...)
	cmd.SysProcAttr = linux.WithParentDeathSignal(syscall.SysProcAttr{Setpgid: true}, syscall.SIGTERM)
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGTERM) }
	cmd.WaitDelay = commandGrace
	cputime.AddCommand(ctx, cmd)
	return cmd
}

// Package process supervises the child processes of a test cluster. Each logs to
// its own file, is stopped by PID, and exits with the harness even after SIGKILL.
package process

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/provider-finops/provider-finops/cluster/internal/cputime"
	"github.com/provider-finops/provider-finops/cluster/internal/linux"
)

// A Spec describes a process to start.
type Spec struct {
	Name string   // Used in errors and as the log file name.
	Path string   // The program.
	Args []string // Without the program's name.
	Dir  string   // Working directory; inherited if empty.
	Env  []string // Complete environment; inherited if nil.

	LogDir string // Output is appended to <LogDir>/<Name>.log. Created if missing.

	// User, if set, is the user to run as.
	User *syscall.Credential

	// StopSignal is sent by Stop, and by the kernel if the harness dies. The default is SIGTERM.
	StopSignal syscall.Signal
}

// A Process is a running program.
type Process struct {
	spec Spec
	cmd  *exec.Cmd
	log  string
	done chan struct{}
	err  error // Valid once done is closed.
}

// Start runs the program in its own process group, so that Ctrl-C reaches only the
// harness, which then shuts down in order.
func Start(spec Spec) (*Process, error) {
	if spec.StopSignal == 0 {
		spec.StopSignal = syscall.SIGTERM
	}
	p := &Process{spec: spec, log: filepath.Join(spec.LogDir, spec.Name+".log"), done: make(chan struct{})}
	if err := os.MkdirAll(spec.LogDir, 0o755); err != nil {
		return nil, fmt.Errorf("cannot create the directory for the log of %q: %w", spec.Name, err)
	}
	out, err := os.OpenFile(p.log, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return nil, fmt.Errorf("cannot open the log of %q: %w", spec.Name, err)
	}
	defer func() { _ = out.Close() }() // The child has its own copy.

	p.cmd = exec.Command(spec.Path, spec.Args...)
	p.cmd.Dir = spec.Dir
	p.cmd.Env = spec.Env
	p.cmd.Stdout = out
	p.cmd.Stderr = out
	p.cmd.SysProcAttr = linux.WithParentDeathSignal(syscall.SysProcAttr{Setpgid: true, Credential: spec.User}, spec.StopSignal)
	if err := p.cmd.Start(); err != nil {
		return nil, fmt.Errorf("cannot start %q: %w", spec.Name, err)
	}
	go func() {
		p.err = p.cmd.Wait()
		close(p.done)
	}()
	return p, nil
}

// PID returns the process ID.
func (p *Process) PID() int { return p.cmd.Process.Pid }

// CPU returns the CPU time used so far, including children that the process has waited for.
func (p *Process) CPU() time.Duration {
	select {
	case <-p.done:
		return cputime.Of(p.cmd)
	default:
		return cpuTime(p.PID())
	}
}

// Log returns the path of the log file.
func (p *Process) Log() string { return p.log }

// Done is closed when the process exits.
func (p *Process) Done() <-chan struct{} { return p.done }

// Ended waits for the process to exit and returns an error with the tail of its log.
func (p *Process) Ended() error {
	<-p.done
	reason := p.err
	if reason == nil {
		reason = errors.New("exit status 0")
	}
	return fmt.Errorf("%s exited unexpectedly: %w; its log %s ends with:\n%s", p.spec.Name, reason, p.log, Tail(p.log, 12))
}

// Stop sends StopSignal, then SIGKILL after the grace period, and waits for the exit.
func (p *Process) Stop(grace time.Duration) {
	for _, signal := range []syscall.Signal{p.spec.StopSignal, syscall.SIGKILL} {
		select {
		case <-p.done:
			return
		default:
		}
		_ = p.cmd.Process.Signal(signal) // Fails only if the process has exited.
		select {
		case <-p.done:
			return
		case <-time.After(grace):
		}
	}
	<-p.done
}

// Tail returns the last lines of a file, indented. Read errors are ignored.
func Tail(path string, lines int) string {
	text, _ := os.ReadFile(path)
	all := strings.Split(strings.TrimRight(string(text), "\n"), "\n")
	if len(all) > lines {
		all = all[len(all)-lines:]
	}
	return "    " + strings.Join(all, "\n    ")
}

// Package runner builds the provider, runs it and measures its resource usage.
package runner

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/test/bench"
)

// A Runner holds the provider binary and a temporary directory.
type Runner struct {
	Env *bench.Env
	Dir string

	binary string
	name   string
}

// New builds the provider from the working directory. name identifies the
// temporary directory.
func New(ctx context.Context, env *bench.Env, name string) (*Runner, error) {
	folder, err := os.MkdirTemp("", "bench-"+name+"-")
	if err != nil {
		return nil, fmt.Errorf("cannot create a temporary directory: %w", err)
	}
	r := &Runner{Env: env, Dir: folder, name: name, binary: filepath.Join(folder, "provider-finops")}
	build := exec.CommandContext(ctx, "go", "build", "-trimpath", "-ldflags=-s -w", "-o", r.binary, "./cmd/provider") //nolint:gosec // The arguments are not user input.
	build.Env = append(os.Environ(), "CGO_ENABLED=0")                                                                 // As in the released image.
	if out, err := build.CombinedOutput(); err != nil {
		r.Close()
		return nil, fmt.Errorf("cannot build the provider: %w\n%s", err, out)
	}
	return r, nil
}

// Close removes the temporary directory.
func (r *Runner) Close() {
	if err := os.RemoveAll(r.Dir); err != nil {
		r.Env.Logf("cannot remove %s: %v", r.Dir, err)
	}
}

// Kubeconfig writes a kubeconfig for an unauthenticated API server and returns its
// path.
func (r *Runner) Kubeconfig(url string) (string, error) {
	file := filepath.Join(r.Dir, "kubeconfig")
	text := fmt.Sprintf(`{"apiVersion":"v1","kind":"Config","current-context":"bench","contexts":[{"name":"bench","context":{"cluster":"bench","user":"bench"}}],`+
		`"clusters":[{"name":"bench","cluster":{"server":%q}}],"users":[{"name":"bench","user":{}}]}`, url)
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		return "", fmt.Errorf("cannot write the kubeconfig: %w", err)
	}
	return file, nil
}

// Stats is the resource usage of one run.
type Stats struct {
	Wall, CPU time.Duration
	Memory    int64
}

// Run runs the provider to completion. variables (NAME=value) extend the current
// environment.
func (r *Runner) Run(ctx context.Context, args []string, variables ...string) (Stats, error) {
	cmd := exec.CommandContext(ctx, r.binary, args...) //nolint:gosec // The binary was built by New.
	cmd.Env = append(os.Environ(), variables...)
	var log strings.Builder
	cmd.Stdout, cmd.Stderr = &log, &log

	start := time.Now()
	if err := cmd.Start(); err != nil {
		return Stats{}, fmt.Errorf("cannot start the process: %w", err)
	}
	peak := watchMemory(cmd.Process.Pid)
	if err := cmd.Wait(); err != nil {
		return Stats{}, fmt.Errorf("the process failed: %w\n%s", err, log.String())
	}
	wall := time.Since(start)
	return Stats{Wall: wall, CPU: cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime(), Memory: <-peak}, nil
}

// watchMemory tells the most memory that a process ever had, once it is gone.
// The kernel keeps that figure for it, so none is missed between two looks; the
// one it hands to the parent would count what the parent had when it forked.
func watchMemory(pid int) <-chan int64 {
	peak := make(chan int64, 1)
	go func() {
		var most int64
		for tick := time.NewTicker(5 * time.Millisecond); ; <-tick.C {
			status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
			_, after, found := strings.Cut(string(status), "VmHWM:")
			if err != nil || !found {
				peak <- most // It has ended, or is a name that waits to be collected.
				tick.Stop()
				return
			}
			var kilobytes int64
			if _, err := fmt.Sscanf(after, "%d kB", &kilobytes); err == nil {
				most = max(most, kilobytes<<10)
			}
		}
	}()
	return peak
}

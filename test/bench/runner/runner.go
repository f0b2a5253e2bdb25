// Package runner builds the provider, runs it and measures its resource usage.
package runner

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/internal/testkit/memtest"
	"github.com/provider-finops/provider-finops/test/bench"
)

// A Runner holds the provider binary and a temporary directory.
type Runner struct {
	Env *bench.Env
	Dir string

	binary  string
	profile string // Path prefix of CPU profiles; empty if none are written.
}

// New builds the provider from the working directory. name identifies the
// temporary directory.
func New(ctx context.Context, env *bench.Env, name string) (*Runner, error) {
	r, err := newRunner(ctx, env, name, "provider-finops", "./cmd/provider")
	if err != nil {
		return nil, err
	}
	if env.ProfileDir != "" {
		r.profile = filepath.Join(env.ProfileDir, name)
	}
	return r, nil
}

// NewPlugin is like [New] for the kubectl plugin.
func NewPlugin(ctx context.Context, env *bench.Env, name string) (*Runner, error) {
	return newRunner(ctx, env, name, "kubectl-finops", "./cmd/kubectl-finops")
}

func newRunner(ctx context.Context, env *bench.Env, name, program, pkg string) (*Runner, error) {
	binary, err := build(ctx, env, program, pkg)
	if err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp("", "bench-"+name+"-")
	if err != nil {
		return nil, fmt.Errorf("cannot create a temporary directory: %w", err)
	}
	return &Runner{Env: env, Dir: dir, binary: binary}, nil
}

// build returns the path of a program, which it builds once per run.
func build(ctx context.Context, env *bench.Env, program, pkg string) (string, error) {
	dir, err := env.TempDir()
	if err != nil {
		return "", err
	}
	binary := filepath.Join(dir, program)
	if _, err := os.Stat(binary); err == nil {
		return binary, nil
	}
	cmd := exec.CommandContext(ctx, "go", "build", "-trimpath", "-ldflags=-s -w", "-o", binary, pkg)
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0") // As in the released image.
	if out, err := cmd.CombinedOutput(); err != nil {
		return "", fmt.Errorf("cannot build %s: %w\n%s", pkg, err, out)
	}
	return binary, nil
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
	Memory    memtest.Peak
	Usage     CPUUsage // Includes the servers. Set only by [Runner.Run].
}

// Run runs the provider to completion. variables (NAME=value) extend the current
// environment.
func (r *Runner) Run(ctx context.Context, args []string, variables ...string) (stats Stats, err error) {
	cmd := r.command(ctx, args, variables)
	stats.Usage, err = MeasureCPU(ctx, r.Env, func() error {
		start := time.Now()
		output, peak, err := memtest.CombinedOutput(cmd)
		if err != nil {
			return fmt.Errorf("cannot run the provider: %w\n%s", err, output)
		}
		stats.Wall = time.Since(start)
		stats.CPU = cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
		stats.Memory = peak
		return nil
	})
	return stats, err
}

// Stream is like [Runner.Run] and copies standard output to stdout.
func (r *Runner) Stream(ctx context.Context, stdout io.Writer, args []string, variables ...string) (Stats, error) {
	var stderr bytes.Buffer
	cmd := r.command(ctx, args, variables)
	cmd.Stdout = stdout
	cmd.Stderr = &stderr
	start := time.Now()
	if err := cmd.Start(); err != nil {
		return Stats{}, err
	}
	stop := memtest.Watch(cmd.Process.Pid)
	waitErr := cmd.Wait()
	peak, err := stop()
	if err := cmp.Or(waitErr, err); err != nil {
		return Stats{}, fmt.Errorf("cannot run %s: %w\n%s", cmd, err, &stderr)
	}
	return Stats{Wall: time.Since(start), CPU: cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime(), Memory: peak}, nil
}

func (r *Runner) command(ctx context.Context, args, variables []string) *exec.Cmd {
	if r.profile != "" {
		mode := "controller"
		for _, arg := range args {
			if name, ok := strings.CutPrefix(arg, "--mode="); ok {
				mode = name
			}
		}
		file := fmt.Sprintf("%s-%s-%s.pprof", r.profile, mode, time.Now().Format("150405.000"))
		r.Env.Logf("writing %s", file)
		args = append(slices.Clip(args), "--cpu-profile="+file)
	}
	cmd := exec.CommandContext(ctx, r.binary, args...)
	cmd.Env = append(os.Environ(), variables...)
	return cmd
}

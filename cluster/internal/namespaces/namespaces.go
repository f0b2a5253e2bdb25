// Package namespaces re-executes the harness in new PID, mount, network and IPC
// namespaces. A node can use fixed addresses and mounts there without conflicting
// with parallel runs.
//
// When PID 1 exits, the kernel frees all processes, mounts and interfaces, but not
// cgroups. Run removes those. If its caller is killed, PID 1 does; if both are
// killed, Clean does.
//
// The namespaces require root and have no external connectivity. Use Expose to reach
// their servers from the host.
package namespaces

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"syscall"
	"time"

	"github.com/provider-finops/provider-finops/cluster/internal/cputime"
)

// stopGrace is the time between SIGTERM and SIGKILL.
const stopGrace = 90 * time.Second

// Environment variables that pass the role and the cgroup name to child processes.
const (
	roleVariable  = "FINOPS_TEST_REALM"
	groupVariable = "FINOPS_TEST_CGROUP"

	roleFirst  = "first"  // PID 1, which acts as init.
	roleInside = "inside" // The harness itself.
)

// Inside reports whether this process runs in namespaces created by Run.
func Inside() bool { return os.Getenv(roleVariable) == roleInside }

// ErrNotRoot is returned by Run if the caller is not root.
var ErrNotRoot = errors.New("a node needs root to create mounts, network interfaces and cgroups; run the command with sudo, or without the node")

// Run re-executes the current program with args in new namespaces and waits for
// it. Cancelling ctx sends SIGTERM. A non-zero exit is an *exec.ExitError. The
// program must call Begin first.
func Run(ctx context.Context, args []string, stdout, stderr io.Writer) error {
	if os.Geteuid() != 0 {
		return ErrNotRoot
	}
	if err := Clean(ctx); err != nil {
		return err
	}
	group, err := newGroup()
	if err != nil {
		return err
	}
	err = run(ctx, args, group, stdout, stderr)
	return errors.Join(err, group.remove(ctx))
}

func run(ctx context.Context, args []string, g group, stdout, stderr io.Writer) error {
	program, err := os.Executable()
	if err != nil {
		return fmt.Errorf("cannot find the harness executable: %w", err)
	}
	network, err := os.Open("/proc/self/ns/net")
	if err != nil {
		return fmt.Errorf("cannot open the host's network namespace: %w", err)
	}
	defer func() { _ = network.Close() }() // The child has its own copy.
	pipeRead, pipeWrite, err := os.Pipe()
	if err != nil {
		return fmt.Errorf("cannot create a pipe for the child: %w", err)
	}
	defer func() { _ = pipeWrite.Close() }() // PID 1 reads EOF once this is closed or we are killed.

	cmd := exec.Command(program, args...)
	cmd.Env = append(os.Environ(), roleVariable+"="+roleFirst, groupVariable+"="+string(g))
	cmd.Stdout = stdout
	cmd.Stderr = stderr
	cmd.ExtraFiles = []*os.File{network, pipeRead} // hostNetworkFD and parentPipeFD.
	cputime.AddCommand(ctx, cmd)
	err = startInit(cmd)
	_ = pipeRead.Close() // The child has its own copy.
	if err != nil {
		return fmt.Errorf("cannot create namespaces (a container must be privileged): %w", err)
	}
	ended := make(chan error, 1)
	go func() { ended <- cmd.Wait() }()
	select {
	case err := <-ended:
		return err
	case <-ctx.Done():
	}
	_ = cmd.Process.Signal(syscall.SIGTERM) // Fails only if the process has exited.
	select {
	case err := <-ended:
		return err
	case <-time.After(stopGrace):
		_ = cmd.Process.Kill()
		return errors.Join(fmt.Errorf("graceful shutdown timed out after %s", stopGrace), <-ended)
	}
}

package namespaces

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"syscall"
)

// Directories on a tmpfs that is freed with the namespaces.
const (
	stateDir = "/run/finops"
	tempDir  = stateDir + "/tmp"
)

// Inherited file descriptors: the host's network namespace and, in PID 1 only, a
// pipe that closes when the caller of Run exits.
const (
	hostNetworkFD = 3
	parentPipeFD  = 4
)

// Begin must be called first in any program that calls Run. In PID 1 of the new
// namespaces it acts as init: it prepares them, re-executes the program and never
// returns. In other processes it returns immediately.
func Begin() {
	if os.Getenv(roleVariable) == roleInside {
		syscall.CloseOnExec(hostNetworkFD) // Do not leak the host's namespace to children.
	}
	if os.Getenv(roleVariable) != roleFirst {
		return
	}
	code, err := runInit()
	if err != nil {
		fmt.Fprintf(os.Stderr, "harness: cannot prepare the namespaces: %v\n", err)
		code = 1
	}
	os.Exit(code)
}

// startInit starts cmd as PID 1 of new namespaces.
func startInit(cmd *exec.Cmd) error {
	cmd.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags: syscall.CLONE_NEWPID | syscall.CLONE_NEWNS | syscall.CLONE_NEWNET | syscall.CLONE_NEWIPC,
		Setpgid:    true, // Ctrl-C reaches only the parent, which sends SIGTERM.
	}
	return cmd.Start()
}

// runInit is the main function of PID 1.
func runInit() (code int, err error) {
	if os.Getpid() != 1 {
		return 0, errors.New("not running as PID 1: unset " + roleVariable)
	}
	syscall.CloseOnExec(parentPipeFD)
	signals := make(chan os.Signal, 16)
	signal.Notify(signals, syscall.SIGINT, syscall.SIGTERM, syscall.SIGHUP)
	if err := prepareMounts(); err != nil {
		return 0, err
	}
	if out, err := exec.Command("ip", "link", "set", "lo", "up").CombinedOutput(); err != nil {
		return 0, fmt.Errorf("cannot bring the loopback interface up: %w\n%s", err, out)
	}
	program, err := os.Executable()
	if err != nil {
		return 0, err
	}
	child, err := os.StartProcess(program, os.Args, &os.ProcAttr{
		Env:   insideEnvironment(),
		Files: []*os.File{os.Stdin, os.Stdout, os.Stderr, os.NewFile(hostNetworkFD, "network")},
	})
	if err != nil {
		return 0, err
	}
	go func() {
		for s := range signals {
			_ = child.Signal(s) // Fails only if the process has exited.
		}
	}()
	orphaned := make(chan struct{})
	go func() {
		_, _ = io.Copy(io.Discard, os.NewFile(parentPipeFD, "parent")) // Returns when the parent exits.
		close(orphaned)
		_ = syscall.Kill(allProcesses, syscall.SIGKILL)
	}()
	status, err := reap(child.Pid)
	select {
	case <-orphaned:
		return 0, cleanUpOrphaned()
	default: // The parent is alive and removes the cgroups.
	}
	if status.Signaled() {
		fmt.Fprintf(os.Stderr, "harness: terminated by a signal: %v\n", status.Signal())
		return 128 + int(status.Signal()), err
	}
	return status.ExitStatus(), err
}

// allProcesses is the wildcard PID of kill(2) and wait4(2).
const allProcesses = -1

// cleanUpOrphaned reaps all processes and removes the cgroups after the caller of
// Run was killed.
func cleanUpOrphaned() error {
	for {
		if _, err := syscall.Wait4(allProcesses, nil, 0, nil); err != nil && !errors.Is(err, syscall.EINTR) {
			break // No children are left.
		}
	}
	return group(os.Getenv(groupVariable)).remove(context.Background())
}

// reap collects children, including orphans, until the given one exits.
func reap(child int) (status syscall.WaitStatus, err error) {
	for {
		switch pid, err := syscall.Wait4(allProcesses, &status, 0, nil); {
		case errors.Is(err, syscall.EINTR):
		case err != nil:
			return status, fmt.Errorf("cannot wait for the harness: %w", err)
		case pid == child:
			return status, nil
		}
	}
}

func insideEnvironment() []string {
	env := make([]string, 0, len(os.Environ()))
	for _, variable := range os.Environ() {
		if variable != roleVariable+"="+roleFirst {
			env = append(env, variable)
		}
	}
	return append(env, roleVariable+"="+roleInside, "TMPDIR="+tempDir)
}

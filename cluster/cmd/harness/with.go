package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"syscall"

	"github.com/provider-finops/provider-finops/cluster/internal/linux"
	"github.com/provider-finops/provider-finops/cluster/testbed"
)

var withCommand = command{
	name:    "with",
	args:    "-- PROGRAM [ARGUMENT]...",
	summary: "Run a program against a temporary test cluster.",
	details: `The program's environment points to the requested components:
KUBEBUILDER_ASSETS, FINOPS_TEST_POSTGRES, FINOPS_TEST_KUBECONFIG, KUBECONFIG,
FINOPS_TEST_OPENCOST, FINOPS_TEST_PROMETHEUS, PROMETHEUS_URL. Its exit status is
the harness's. For example:

  harness with --assets --postgres -- go test ./...`,
	define: func(flags *flag.FlagSet) func(context.Context, []string) error {
		parts := defineParts(flags, false)
		dir := flags.String("dir", "", "run the program in this `directory`")
		return func(ctx context.Context, args []string) error {
			if len(args) == 0 {
				return errors.New("no program given; see harness with --help")
			}
			// Forward signals to the program, which owns the terminal.
			signals := make(chan os.Signal, 8)
			signal.Notify(signals, syscall.SIGINT, syscall.SIGTERM, syscall.SIGHUP)
			defer signal.Stop(signals)

			ctx, cancel := context.WithCancel(ctx)
			defer cancel()
			bed, err := startInterruptibly(ctx, cancel, parts(), signals)
			if err != nil {
				return err
			}
			defer bed.Stop()
			return runProgram(args, *dir, bed.Environment(), signals)
		}
	},
}

// startInterruptibly starts the test cluster and aborts on a signal.
func startInterruptibly(ctx context.Context, cancel context.CancelFunc, parts testbed.Parts, signals <-chan os.Signal) (*testbed.Testbed, error) {
	type result struct {
		bed *testbed.Testbed
		err error
	}
	started := make(chan result, 1)
	go func() {
		bed, err := startTestbed(ctx, parts)
		started <- result{bed, err}
	}()
	select {
	case r := <-started:
		return r.bed, r.err
	case s := <-signals:
		cancel()
		if r := <-started; r.bed != nil {
			r.bed.Stop()
		}
		return nil, signalExitError(s)
	}
}

// runProgram runs the program, forwards signals to it and returns a non-zero exit
// code as an exitError.
func runProgram(args []string, dir string, env []string, signals <-chan os.Signal) error {
	cmd := exec.Command(args[0], args[1:]...)
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), env...)
	cmd.Stdin = os.Stdin
	cmd.Stdout = os.Stdout
	cmd.Stderr = os.Stderr
	cmd.SysProcAttr = linux.WithParentDeathSignal(syscall.SysProcAttr{}, syscall.SIGTERM)
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("cannot run %q: %w", args[0], err)
	}
	ended := make(chan error, 1)
	go func() { ended <- cmd.Wait() }()
	for {
		select {
		case s := <-signals:
			_ = cmd.Process.Signal(s) // Fails only if the process has exited.
		case err := <-ended:
			return programError(args[0], err)
		}
	}
}

// signalExitError returns the shell's exit code for a process killed by s.
func signalExitError(s os.Signal) error {
	number, ok := s.(syscall.Signal)
	if !ok {
		return exitError(1)
	}
	return exitError(128 + int(number))
}

func programError(name string, err error) error {
	var exit *exec.ExitError
	if !errors.As(err, &exit) {
		return err
	}
	if status, ok := exit.Sys().(syscall.WaitStatus); ok && status.Signaled() {
		fmt.Fprintf(os.Stderr, "harness: %s was terminated by a signal: %v\n", name, status.Signal())
		return signalExitError(status.Signal())
	}
	return exitError(exit.ExitCode())
}

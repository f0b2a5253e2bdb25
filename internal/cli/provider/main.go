// Package provider is the command line of provider-finops. It runs the controllers,
// one collector run or a subcommand, and only wires up dependencies from flags and
// environment variables.
package provider

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	jobs "github.com/provider-finops/provider-finops/internal/billing/config"
	"github.com/provider-finops/provider-finops/internal/version"
)

// gracePeriod limits the shutdown after SIGINT or SIGTERM, in case a server is
// unresponsive. Exiting at any point is safe.
const gracePeriod = 9 * time.Second

// Main runs the program and exits the process.
func Main() {
	trimEnvironment()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(ctx, func() { time.AfterFunc(gracePeriod, forceExit) })
	code := run(ctx, os.Args[1:], os.Getenv, os.Stdout, os.Stderr)
	stop()
	os.Exit(code)
}

// trimEnvironment strips surrounding white space from all variables, including those
// that libraries read, such as KUBECONFIG and PGHOST.
func trimEnvironment() {
	trimmed := jobs.Trimmed(os.Getenv)
	for _, variable := range os.Environ() {
		name, _, _ := strings.Cut(variable, "=")
		_ = os.Setenv(name, trimmed(name)) // It fails only for an empty name.
	}
}

// forceExit exits without waiting for pending requests.
func forceExit() {
	_, _ = fmt.Fprintf(os.Stderr, "provider-finops: graceful shutdown timed out after %s; uncommitted work is rolled back and retried by the next run\n", gracePeriod)
	os.Exit(1)
}

// run returns the exit code: 0 for success, 1 for failure, 2 for invalid flags or
// environment variables.
func run(ctx context.Context, args []string, getenv func(string) string, stdout, stderr io.Writer) int {
	getenv = jobs.Trimmed(getenv)
	if len(args) > 0 && commands[args[0]] != nil {
		return commands[args[0]](ctx, args[1:], getenv, stdout, stderr)
	}

	f, err := parse(args, stdout)
	switch {
	case errors.Is(err, flag.ErrHelp):
		return 0
	case err != nil:
		return exitUsage(stderr, err)
	case f.version:
		_, _ = fmt.Fprintln(stdout, "provider-finops", version.String())
		return 0
	}

	start := map[string]func(context.Context, *flags, func(string) string) error{
		modeController: runController,
		modeAllocation: runAllocation,
		modeCharge:     runCharge,
		modeMeters:     runMeters,
		modeClose:      runClose,
		modeCloud:      runCloud,
		modeCatalog:    runCatalog,
		modeAPI:        runAPI,
		modeUI:         runUI,
	}[f.mode]

	err = withCPUProfile(f.cpuProfile, func() error { return start(ctx, f, getenv) })
	var setting *settingError
	switch {
	case errors.As(err, &setting):
		_, _ = fmt.Fprintf(stderr, "provider-finops: %v\n", err)
		return 2
	case err != nil:
		_, _ = fmt.Fprintf(stderr, "provider-finops: %v\n", err)
		return 1
	}
	return 0
}

// A settingError is an invalid configuration. It results in exit code 2.
type settingError struct{ err error }

func (e *settingError) Error() string { return e.err.Error() }
func (e *settingError) Unwrap() error { return e.err }

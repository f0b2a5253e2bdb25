// Command harness runs disposable test clusters: PostgreSQL, a Kubernetes control
// plane and an OpenCost replay server. It listens only on free loopback ports and
// uses an existing cluster or database only when explicitly configured to.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"runtime"
	"strings"

	"github.com/provider-finops/provider-finops/cluster/internal/linux"
	"github.com/provider-finops/provider-finops/cluster/internal/namespaces"
	"github.com/provider-finops/provider-finops/cluster/process"
)

// A command is a harness subcommand.
type command struct {
	name    string
	alias   string // Deprecated name, accepted but not listed in help.
	args    string // Positional arguments, for the usage line.
	summary string // One line.
	details string // Long description for --help.

	portable bool // Whether it runs on systems other than Linux.

	// define registers the flags and returns the function that runs the command.
	define func(*flag.FlagSet) func(context.Context, []string) error
}

// commands returns the subcommands in the order in which help lists them.
func commands() []command {
	return []command{assetsCommand, toolCommand, postgresCommand, replayCommand, registryCommand, deliveryCommand, upCommand, nodeCommand, withCommand, demoCommand, devCommand, attachCommand, e2eCommand, nodeTestCaseCommand, imageCommand, packageCommand, benchCommand, timeCommand, clockOffsetCommand, nextHourCommand, costJobCommand, jobCommand, controllerCommand, functionCommand, prometheusCommand, crossplaneCommand, testCaseCommand, getCommand, putCommand, cleanCommand}
}

// interrupted is the conventional exit code after SIGINT.
const interrupted = 130

// An exitError is the exit code for a failure that has already been reported.
type exitError int

func (c exitError) Error() string { return fmt.Sprintf("exit status %d", int(c)) }

func main() {
	namespaces.Begin()
	process.EndWithGoRun()
	err := run(context.Background(), os.Args[1:])
	var code exitError
	switch {
	case err == nil:
	case errors.Is(err, process.ErrInterrupted):
		fmt.Fprintln(os.Stderr, "harness: interrupted; all processes were stopped")
		os.Exit(interrupted)
	case errors.As(err, &code):
		os.Exit(int(code))
	default:
		fmt.Fprintf(os.Stderr, "harness: %v\n", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, args []string) error {
	if len(args) == 0 {
		usage(os.Stderr)
		return exitError(2)
	}
	if name := strings.TrimLeft(args[0], "-"); name == "help" || name == "h" {
		usage(os.Stdout)
		return nil
	}
	for _, c := range commands() {
		if c.name == args[0] || c.alias != "" && c.alias == args[0] {
			return c.run(ctx, args[1:])
		}
	}
	return fmt.Errorf("unknown command %q; see harness --help", args[0])
}

func (c command) run(ctx context.Context, args []string) error {
	flags := flag.NewFlagSet(c.name, flag.ContinueOnError)
	flags.SetOutput(io.Discard) // Parse errors are printed below.
	flags.Usage = func() {}
	do := c.define(flags)
	switch err := flags.Parse(args); {
	case errors.Is(err, flag.ErrHelp):
		c.usage(os.Stdout, flags)
		return nil
	case err != nil:
		fmt.Fprintf(os.Stderr, "harness %s: %v; see --help\n", c.name, err)
		return exitError(2)
	}
	if flags.NArg() > 0 && c.args == "" {
		return fmt.Errorf("%s takes no arguments, got %q; see harness %s --help", c.name, flags.Args(), c.name)
	}
	if err := c.checkSystem(runtime.GOOS); err != nil {
		return err
	}
	return do(ctx, flags.Args())
}

// checkSystem returns an error if the command cannot run on the operating system.
func (c command) checkSystem(goos string) error {
	if goos == "linux" || c.portable {
		return nil
	}
	return fmt.Errorf("cannot run %s on %s: %w", c.name, goos, linux.ErrRequired)
}

func (c command) usage(w io.Writer, flags *flag.FlagSet) {
	flags.SetOutput(w)
	words := []string{c.name, "[flags]", c.args}
	hasFlags := false
	flags.VisitAll(func(*flag.Flag) { hasFlags = true })
	if !hasFlags {
		words = []string{c.name, c.args}
	}
	_, _ = fmt.Fprintf(w, "usage: harness %s\n\n%s\n", strings.TrimSpace(strings.Join(words, " ")), c.summary)
	if c.details != "" {
		_, _ = fmt.Fprintf(w, "\n%s\n", strings.TrimSpace(c.details))
	}
	if hasFlags {
		_, _ = fmt.Fprintln(w, "\nflags:")
		flags.PrintDefaults()
	}
}

func usage(w io.Writer) {
	_, _ = fmt.Fprint(w, "usage: harness COMMAND [flags]\n\nRuns disposable test clusters for provider-finops.\n\ncommands:\n")
	for _, c := range commands() {
		_, _ = fmt.Fprintf(w, "  %-14s %s\n", c.name, c.summary)
	}
	_, _ = fmt.Fprint(w, "\nRun harness COMMAND --help for details.\n")
}

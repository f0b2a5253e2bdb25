// Command pkgtool builds, pushes and serves Crossplane packages, and acts as the
// external package runtime in clusters without nodes.
//
// It is a separate module because its dependencies (Crossplane's package builder,
// a registry and Helm) take minutes to compile.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"syscall"
)

// A verb registers a subcommand's flags and returns the function that runs it.
type verb func(*flag.FlagSet) func(context.Context, []string) error

var verbs = map[string]verb{
	"build": build, // Builds a package.
	"push":  push,  // Pushes a package to a registry.
	"index": index, // Combines images or packages of several architectures.
	"serve": serve, // Runs an in-memory registry.
	"run":   run,   // Runs the external package runtime.
	"chart": chart, // Renders a Helm chart.
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := do(ctx, os.Args[1:])
	stop()
	if err != nil && !errors.Is(err, context.Canceled) {
		fmt.Fprintf(os.Stderr, "pkgtool: %v\n", err)
		os.Exit(1)
	}
}

func do(ctx context.Context, args []string) error {
	if len(args) == 0 || verbs[args[0]] == nil {
		return errors.New("usage: pkgtool build | push | index | serve | run | chart [flags]; see pkgtool VERB --help")
	}
	flags := flag.NewFlagSet("pkgtool "+args[0], flag.ContinueOnError)
	act := verbs[args[0]](flags)
	switch err := flags.Parse(args[1:]); {
	case errors.Is(err, flag.ErrHelp):
		return nil
	case err != nil:
		return err
	}
	return act(ctx, flags.Args())
}

// Command mutation injects bugs (mutants) one at a time and checks that the tests
// fail. A surviving mutant indicates a missing test.
//
// Mutants are applied with go test -overlay, so the source tree is not modified.
// Use `make mutants`, which provides PostgreSQL and the API server binaries.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"text/tabwriter"
	"time"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx, os.Args[1:], os.Stdout)
	stop()
	if err != nil && !errors.Is(err, flag.ErrHelp) {
		fmt.Fprintf(os.Stderr, "mutants: %v\n", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, args []string, out io.Writer) error {
	flags := flag.NewFlagSet("mutants", flag.ContinueOnError)
	only := flags.String("only", "", "run only mutants whose name or file contains this text")
	list := flags.Bool("list", false, "check and list the mutants without running them")
	if err := flags.Parse(args); err != nil {
		return err
	}
	selected := slices.DeleteFunc(allMutants(), func(m mutant) bool { return !strings.Contains(m.name+" "+m.file, *only) })
	if len(selected) == 0 {
		return fmt.Errorf("no mutant has %q in its name or file; --list shows all of them", *only)
	}
	if err := checkPatches(selected); err != nil {
		return err
	}
	if *list {
		for _, m := range selected {
			fmt.Fprintf(out, "%s\n    %s: %s -> %s\n", m.name, m.file, oneLine(m.old), oneLine(m.new))
		}
		return nil
	}

	if err := checkBaseline(ctx, selected); err != nil {
		return err
	}
	var undetected []string
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "MUTANT\tFILE\tDETECTED BY\tDURATION")
	for i, m := range selected {
		start := time.Now()
		result, err := runMutant(ctx, m)
		switch {
		case err != nil && ctx.Err() != nil:
			return err
		case err != nil: // Continue with the remaining mutants.
			result = err.Error()
			undetected = append(undetected, m.name)
		case result == "":
			result = "SURVIVED"
			undetected = append(undetected, m.name)
		}
		elapsed := time.Since(start).Round(100 * time.Millisecond)
		fmt.Fprintf(os.Stderr, "%d of %d: %s: %s (%s)\n", i+1, len(selected), m.name, result, elapsed)
		fmt.Fprintf(table, "%s\t%s\t%s\t%s\n", m.name, m.file, result, elapsed)
	}
	if err := table.Flush(); err != nil {
		return err
	}
	fmt.Fprintf(out, "\n%d of %d mutants detected.\n", len(selected)-len(undetected), len(selected))
	if len(undetected) > 0 {
		return fmt.Errorf("undetected mutants: %s", strings.Join(undetected, "; "))
	}
	return nil
}

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

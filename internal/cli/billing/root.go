// Package billing implements the commands of the kubectl plugin. Each command parses
// its arguments, calls a query package and prints the result.
package billing

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/provider-finops/provider-finops/internal/cli/plugin"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/version"
)

const (
	exitFailed  = 1
	exitUsage   = 2
	exitRefused = 3
)

// Environment is what the plugin takes from its process.
type Environment struct {
	Getenv         func(string) string
	Now            func() time.Time
	Stdin          io.Reader
	Stdout, Stderr io.Writer
}

// Run executes one command and returns its exit code.
func Run(ctx context.Context, args []string, env Environment) int {
	o := &options{Environment: env}
	defer o.disconnect(ctx)
	root := newRootCommand(o)
	root.SetArgs(append([]string{}, args...)) // With nil, cobra would read os.Args.
	cmd, err := root.ExecuteContextC(ctx)
	if err == nil {
		return 0
	}
	if refusal, ok := errors.AsType[*bill.RefusalError](err); ok {
		o.printRefusal(refusal)
		return exitRefused
	}
	o.stopProgress()
	plugin.PrintError(o.Stderr, err)
	if invalid := new(bill.InputError); o.parsed && !errors.As(err, &invalid) {
		return exitFailed
	}
	if !o.parsed && cmd.Example != "" {
		fmt.Fprintf(o.Stderr, "\nExamples:\n%s\n\n", cmd.Example)
	}
	fmt.Fprintf(o.Stderr, "See '%s --help'.\n", cmd.CommandPath())
	return exitUsage
}

// Command returns the command tree, for the generated reference.
func Command() *cobra.Command { return newRootCommand(&options{}) }

func newRootCommand(o *options) *cobra.Command {
	root := &cobra.Command{
		Use:           "kubectl-finops",
		Short:         "Show, correct, close and export the bills of provider-finops",
		Annotations:   map[string]string{cobra.CommandDisplayNameAnnotation: "kubectl finops"},
		Version:       version.String(),
		SilenceErrors: true,
		SilenceUsage:  true,
		PersistentPreRunE: func(cmd *cobra.Command, _ []string) error {
			err := errors.Join(cmd.ValidateRequiredFlags(), o.validate(cmd))
			o.parsed = err == nil
			return err
		},
	}
	root.SetIn(o.Stdin)
	root.SetOut(o.Stdout)
	root.SetErr(o.Stderr)
	o.addFlags(root)
	root.AddCommand(commands(o)...)
	o.addCompletion(root)
	return root
}

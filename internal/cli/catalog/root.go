// Package catalog implements solarctl, the command line of the component catalog. Each
// command parses its arguments, calls a query package and prints the result.
package catalog

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/internal/catalog/charts"
	"github.com/provider-finops/provider-finops/internal/cli/plugin"
	"github.com/provider-finops/provider-finops/internal/version"
)

const (
	exitFindings = 1
	exitFailed   = 2
)

// A findingsError means that a command ran to its end and found something wrong.
type findingsError struct{ error }

func findingsf(format string, args ...any) error { return findingsError{fmt.Errorf(format, args...)} }

// Environment is what solarctl takes from its process.
type Environment struct {
	Getenv         func(string) string
	Now            func() time.Time
	Stdin          io.Reader
	Stdout, Stderr io.Writer
	// Charts is nil to leave the images of charts unchecked.
	Charts charts.Inspector
}

// options holds the global flags of one invocation.
type options struct {
	Environment

	kube      *genericclioptions.ConfigFlags
	cluster   client.Reader // Set by connect.
	namespace string
	output    string
	parsed    bool // Until it is set, every error is a usage error.
}

// Run executes one command and returns its exit code. argv starts with the program name.
func Run(ctx context.Context, argv []string, env Environment) int {
	o := &options{Environment: env}
	root := newRootCommand(o, argv[0])
	root.SetArgs(plugin.Arguments(argv))
	cmd, err := root.ExecuteContextC(ctx)
	if err == nil {
		return 0
	}
	if meta.IsNoMatchError(err) {
		err = fmt.Errorf("%w\nThe catalog is not installed in this cluster; check --context", err)
	}
	plugin.PrintError(o.Stderr, err)
	if errors.As(err, new(findingsError)) {
		return exitFindings
	}
	if !o.parsed {
		fmt.Fprintf(o.Stderr, "Usage: %s\nSee '%s --help'.\n", cmd.UseLine(), cmd.CommandPath())
	}
	return exitFailed
}

// Command returns the command tree, for the generated reference.
func Command() *cobra.Command { return newRootCommand(&options{}, "solarctl") }

func newRootCommand(o *options, program string) *cobra.Command {
	root := &cobra.Command{
		Use:           "solarctl",
		Short:         "Publish, check and inspect the components of the catalog",
		Version:       version.String(),
		SilenceErrors: true,
		SilenceUsage:  true,
		PersistentPreRunE: func(cmd *cobra.Command, _ []string) error {
			err := errors.Join(cmd.ValidateRequiredFlags(), checkLogin(cmd), o.validate(cmd))
			o.parsed = err == nil
			return err
		},
	}
	if strings.HasPrefix(filepath.Base(program), "kubectl") {
		root.Annotations = map[string]string{cobra.CommandDisplayNameAnnotation: "kubectl solar"}
	}
	root.SetIn(o.Stdin)
	root.SetOut(o.Stdout)
	root.SetErr(o.Stderr)
	o.kube = plugin.AddConnectionFlags(root)
	root.PersistentFlags().StringVarP(&o.namespace, "namespace", "n", "", "The `NAMESPACE` of the object (default: that of the kubeconfig's context)")
	root.PersistentFlags().StringVarP(&o.output, "output", "o", outputTable, "Output `FORMAT`: table, json or yaml")
	root.AddCommand(
		group("package", "Publish component versions", pushCommand(o)),
		group("artifact", "List what to transfer", artifactListCommand(o)),
		group("plan", "Preview deployments", planCommand(o)),
		group("target", "Connect a cluster", bootstrapCommand(o)),
		treeCommand(o), explainCommand(o), lintCommand(o), versionCommand(o),
	)
	return root
}

func (o *options) validate(cmd *cobra.Command) error {
	formats := []string{outputTable, outputJSON, outputYAML}
	if cmd.Name() == "lint" {
		formats = append(formats, outputSARIF)
	}
	if !slices.Contains(formats, o.output) {
		return fmt.Errorf("invalid --output %q: use one of %s", o.output, strings.Join(formats, ", "))
	}
	if cmd.Flags().Changed("namespace") && len(validation.IsDNS1123Label(o.namespace)) > 0 {
		return fmt.Errorf("invalid --namespace %q: use one namespace name", o.namespace)
	}
	return nil
}

// group returns a parent command. It is runnable because cobra would otherwise answer a
// misspelled subcommand with exit code 0.
func group(name, short string, child *cobra.Command) *cobra.Command {
	cmd := &cobra.Command{
		Use: name + " " + child.Name(), Short: short, Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(child)
	return cmd
}

func versionCommand(o *options) *cobra.Command {
	return &cobra.Command{
		Use: "version", Short: "Print the version", Args: cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			return o.print(map[string]string{"version": version.String()}, func(w io.Writer) { linef(w, "solarctl version %s", version.String()) })
		},
	}
}

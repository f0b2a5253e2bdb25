package main

import (
	"context"
	"flag"
	"fmt"
	"os"

	"github.com/provider-finops/provider-finops/cluster/dev"
	"github.com/provider-finops/provider-finops/cluster/internal/project"
	"github.com/provider-finops/provider-finops/cluster/internal/statedir"
	"github.com/provider-finops/provider-finops/cluster/process"
	"github.com/provider-finops/provider-finops/cluster/toolbox"
)

var devCommand = command{
	name:    "dev",
	summary: "Run a development cluster and rebuild the provider on every change.",
	details: `Starts a control plane, PostgreSQL, an OpenCost replay server and the controller.
Changes to Go files, SQL or embedded manifests rebuild and restart the controller.
Changes to CRDs, RBAC or the webhook configuration are applied. If a build fails,
the previous controller keeps running. Objects and data persist until Ctrl-C.`,
	define: func(flags *flag.FlagSet) func(context.Context, []string) error {
		prometheus := definePrometheus(flags)
		return func(ctx context.Context, _ []string) error {
			ctx, cancel := process.Lifetime(ctx, nil)
			defer cancel()
			root, err := toolbox.ProjectRoot(".")
			if err != nil {
				return err
			}
			return dev.Run(ctx, dev.Options{Root: root, Out: os.Stdout, Prometheus: *prometheus})
		}
	},
}

var attachCommand = command{
	name:    "attach",
	args:    "[NAME]",
	summary: "Print shell commands that connect to a running cluster.",
	details: `Finds a cluster started in this directory by dev, node, crossplane or demo --keep.

  eval "$(_output/harness attach)"

sets KUBECONFIG and related variables, and adds kubectl and psql to PATH. Except
with node, "kubectl finops" uses the cluster's database and simulated time. If several
clusters are running, select one with NAME: a prefix of its directory in _output,
such as dev. If none matches, the eval fails. Use "set -e" or "&&" so that later
commands cannot run against the wrong cluster.`,
	portable: true, // It must run to fail the caller's eval.
	define: func(*flag.FlagSet) func(context.Context, []string) error {
		return func(_ context.Context, args []string) error {
			text, err := attach(args)
			if err != nil {
				text = "false\n" // Fail the eval, or the shell would continue against the user's current cluster.
			}
			fmt.Print(text)
			return err
		}
	},
}

func attach(args []string) (string, error) {
	if len(args) > 1 {
		return "", fmt.Errorf("attach takes one name, got %q", args)
	}
	root, err := project.WorkDir()
	if err != nil {
		return "", err
	}
	name := ""
	if len(args) == 1 {
		name = args[0]
	}
	return statedir.Attach(root, name)
}

package main

import (
	"context"
	"flag"
	"os"

	"github.com/provider-finops/provider-finops/cluster/demo"
	"github.com/provider-finops/provider-finops/cluster/internal/project"
	"github.com/provider-finops/provider-finops/cluster/process"
)

var demoCommand = command{
	name:    "demo",
	summary: "Run an end-to-end demo of billing or the catalog.",
	details: `Starts a control plane, PostgreSQL and an OpenCost replay server, applies
examples/quickstart, verifies the charges and closes the month. The first run
installs or builds Kubernetes, which can take minutes. The demo never uses your
own cluster or database, and leaves only _output/demo-statements.pdf.`,
	define: func(flags *flag.FlagSet) func(context.Context, []string) error {
		provider := defineProvider(flags)
		keep := flags.Bool("keep", false, "keep the cluster running until Ctrl-C; for billing, with twenty tenants and the web page")
		verbose := flags.Bool("verbose", false, "print every command and its output, as --catalog always does")
		catalog := flags.Bool("catalog", false, "demonstrate the component catalog instead, with examples/catalog and an OCI registry")
		return func(ctx context.Context, _ []string) error {
			ctx, cancel := process.Lifetime(ctx, nil)
			defer cancel()
			p, err := project.Open(ctx, *provider)
			if err != nil {
				return err
			}
			run := demo.Run
			if *catalog {
				run = demo.RunCatalog
			}
			return run(ctx, demo.Options{Root: p.Root, WorkDir: p.WorkDir, Provider: p.Provider, Out: os.Stdout, Keep: *keep, Verbose: *verbose})
		}
	},
}

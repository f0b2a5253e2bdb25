package main

import (
	"context"
	"flag"
	"fmt"
	"os"

	"github.com/provider-finops/provider-finops/cluster/installation"
	"github.com/provider-finops/provider-finops/cluster/internal/project"
	"github.com/provider-finops/provider-finops/cluster/internal/statedir"
	"github.com/provider-finops/provider-finops/cluster/process"
	"github.com/provider-finops/provider-finops/cluster/testbed"
)

const lifetimeText = `Runs until SIGINT or SIGTERM, or until stdin is closed if it is a pipe.`

var upCommand = command{
	name:    "up",
	summary: "Run a control plane and optional components, and print their endpoints.",
	details: `Prints shell variable assignments such as KUBECONFIG=<file>. There is no node:
Jobs and pods are created, but pods never run.

With --prometheus, export the printed FINOPS_TEST_PROMETHEUS for "harness prometheus",
and PROMETHEUS_URL for the provider and "kubectl finops meter try".

With --catalog, the control plane is always a new one, REGISTRY is the address of an
empty OCI registry, "harness attach" also puts solarctl on PATH, and "harness controller"
restarts the catalog.

` + lifetimeText + `
On exit, all components are stopped and their data removed.`,
	define: func(flags *flag.FlagSet) func(context.Context, []string) error {
		parts := defineParts(flags, true)
		catalog := flags.Bool("catalog", false, "install and run the component catalog, with an OCI registry")
		provider := defineProvider(flags)
		return func(ctx context.Context, _ []string) error {
			ctx, cancel := process.Lifetime(ctx, os.Stdin)
			defer cancel()
			if *catalog {
				return upWithCatalog(ctx, parts(), *provider)
			}
			bed, err := startTestbed(ctx, parts())
			if err != nil {
				return err
			}
			defer bed.Stop()
			for _, line := range bed.Environment() {
				fmt.Println(line)
			}
			return bed.Wait(ctx)
		}
	},
}

func upWithCatalog(ctx context.Context, parts testbed.Parts, provider string) (err error) {
	p, err := project.Open(ctx, provider)
	if err != nil {
		return err
	}
	dir, err := statedir.Begin(p.WorkDir, "up")
	if err != nil {
		return err
	}
	defer func() {
		if err == nil { // Errors refer to the logs.
			_ = os.RemoveAll(dir)
		}
	}()
	binary, err := p.LinkCatalogPrograms(ctx, dir, os.Stderr)
	if err != nil {
		return err
	}
	parts.Fresh = true
	parts.ControlPlane = true
	bed, err := testbed.Start(ctx, p.Root, parts, os.Stderr)
	if err != nil {
		return err
	}
	catalog, err := installation.StartCatalogIn(ctx, bed, installation.CatalogOptions{Root: p.Root, Dir: dir, Binary: binary, Progress: os.Stderr})
	if err != nil {
		return err
	}
	defer catalog.Stop()
	if err := catalog.Publish(); err != nil {
		return err
	}
	for _, line := range catalog.Environment() {
		fmt.Println(line)
	}
	return catalog.Wait(ctx)
}

func startTestbed(ctx context.Context, parts testbed.Parts) (*testbed.Testbed, error) {
	root, err := project.ToolsRoot(ctx)
	if err != nil {
		return nil, err
	}
	return testbed.Start(ctx, root, parts, os.Stderr)
}

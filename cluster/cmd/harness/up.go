package main

import (
	"context"
	"flag"
	"fmt"
	"os"

	"github.com/provider-finops/provider-finops/cluster/internal/project"
	"github.com/provider-finops/provider-finops/cluster/process"
	"github.com/provider-finops/provider-finops/cluster/testbed"
)

const lifetimeText = `Runs until SIGINT or SIGTERM, or until stdin is closed if it is a pipe.`

var upCommand = command{
	name:    "up",
	summary: "Run a control plane and optional components, and print their endpoints.",
	details: `Prints shell variable assignments such as KUBECONFIG=<file>. There is no node:
Jobs and pods are created, but pods never run.

` + lifetimeText + `
On exit, all components are stopped and their data removed.`,
	define: func(flags *flag.FlagSet) func(context.Context, []string) error {
		parts := defineParts(flags, true)
		return func(ctx context.Context, _ []string) error {
			ctx, cancel := process.Lifetime(ctx, os.Stdin)
			defer cancel()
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

func startTestbed(ctx context.Context, parts testbed.Parts) (*testbed.Testbed, error) {
	root, err := project.ToolsRoot(ctx)
	if err != nil {
		return nil, err
	}
	return testbed.Start(ctx, root, parts, os.Stderr)
}

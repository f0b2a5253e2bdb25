package main

import (
	"context"
	"flag"
	"fmt"
	"os"

	"github.com/provider-finops/provider-finops/cluster/process"
	"github.com/provider-finops/provider-finops/cluster/registry"
)

var registryCommand = command{
	name:    "registry",
	summary: "Run a temporary OCI registry and print its address.",
	details: `Runs Debian's docker-registry on a free loopback port, with plain HTTP and without
authentication.

` + lifetimeText + `
On exit, its data is removed.`,
	define: func(*flag.FlagSet) func(context.Context, []string) error {
		return func(ctx context.Context, _ []string) error {
			ctx, cancel := process.Lifetime(ctx, os.Stdin)
			defer cancel()
			server, err := registry.Start(ctx, registry.Options{Progress: os.Stderr})
			if err != nil {
				return err
			}
			defer server.Stop()
			fmt.Println(server.Address)
			return server.Wait(ctx)
		}
	},
}

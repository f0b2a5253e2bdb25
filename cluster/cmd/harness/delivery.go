package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"strings"

	"github.com/provider-finops/provider-finops/cluster/internal/delivery"
	"github.com/provider-finops/provider-finops/cluster/process"
)

var deliveryCommand = command{
	name:    "delivery",
	summary: "Run a temporary bucket and mail servers, and print their variables.",
	details: `Runs conda-forge's SeaweedFS and Mailpit on free loopback ports. The variables are
those of a test case with "delivery": true, and end with an empty line.

` + lifetimeText + `
On exit, their data is removed.`,
	define: func(*flag.FlagSet) func(context.Context, []string) error {
		return func(ctx context.Context, _ []string) error {
			ctx, cancel := process.Lifetime(ctx, os.Stdin)
			defer cancel()
			servers, err := delivery.Start(ctx, "", os.Stderr)
			if err != nil {
				return err
			}
			defer servers.Stop()
			fmt.Print(strings.Join(servers.Variables, "\n"), "\n\n")
			<-ctx.Done()
			return nil
		}
	},
}

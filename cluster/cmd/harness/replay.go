package main

import (
	"context"
	"flag"
	"fmt"
	"os"

	"github.com/provider-finops/provider-finops/cluster/process"
	"github.com/provider-finops/provider-finops/cluster/replay"
)

var replayCommand = command{
	name:    "replay",
	summary: "Serve recorded OpenCost responses, shifted in time, and print the URL.",
	details: `Serves /allocation and /allocation/compute for every hour that has started on the
server's clock. The current hour is returned in full. Supported aggregations are
"namespace,pod,container", "cluster,namespace,pod,container" and "namespace".
Unrecorded queries get status 501; invalid requests get OpenCost's own errors.

` + lifetimeText,
	portable: true,
	define: func(flags *flag.FlagSet) func(context.Context, []string) error {
		listen := flags.String("listen", "127.0.0.1:0", "`address` to listen on; port 0 picks a free port")
		options := defineReplay(flags)
		return func(ctx context.Context, _ []string) error {
			ctx, cancel := process.Lifetime(ctx, os.Stdin)
			defer cancel()
			handler, err := replay.New(options())
			if err != nil {
				return err
			}
			server, err := replay.Serve(*listen, handler)
			if err != nil {
				return err
			}
			defer server.Stop()
			fmt.Println(server.URL)
			select {
			case <-ctx.Done():
				return nil
			case err := <-server.Failed():
				return err
			}
		}
	},
}

package main

import (
	"context"
	"flag"
	"os"

	"github.com/provider-finops/provider-finops/cluster/bench"
	"github.com/provider-finops/provider-finops/cluster/process"
	"github.com/provider-finops/provider-finops/cluster/toolbox"
)

// benchCommand measures the two collectors, the jobs that store an hour of
// OpenCost usage data and turn it into charges. A large hour has many containers.
var benchCommand = command{
	name:    "bench",
	summary: "Benchmark both collectors on large hours.",
	details: "Reports wall time, CPU time and peak memory for several runs.",
	define: func(flags *flag.FlagSet) func(context.Context, []string) error {
		items := flags.Int("items", 50_000, "`containers` in each hour")
		limit := flags.Int64("memory", 64, "fail if a run's peak memory exceeds this many `MiB`")
		return func(ctx context.Context, _ []string) error {
			ctx, cancel := process.Lifetime(ctx, nil)
			defer cancel()
			root, err := toolbox.ProjectRoot(".")
			if err != nil {
				return err
			}
			return bench.Run(ctx, bench.Options{Root: root, Items: *items, MemoryLimit: *limit << 20, Out: os.Stdout})
		}
	},
}

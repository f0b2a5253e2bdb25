// Package billing benchmarks the kubectl plugin on a month of charges. Each
// benchmark also checks the plugin's result against SQL.
package billing

import (
	"context"

	"github.com/provider-finops/provider-finops/test/bench"
	"github.com/provider-finops/provider-finops/test/bench/runner"
)

// A measure takes one goal's measurement.
type measure func(context.Context, *fixture) (bench.Measurement, error)

// Goals returns the benchmarks of bill, what-if, close, export and the API. They share one
// database. Each has an ID for "make bench ONLY=" and an upper limit for its ratio.
func Goals() []bench.Goal {
	var shared lazy[*fixture]
	goal := func(id, title, ratio string, target float64, m measure) bench.Goal {
		run := func(ctx context.Context, env *bench.Env) (bench.Measurement, error) {
			f, err := shared.get(func() (*fixture, error) {
				plugin, err := runner.NewPlugin(ctx, env, "billing")
				if err != nil {
					return nil, err
				}
				env.Cleanup(plugin.Close)
				return newFixture(ctx, plugin, env.Scaled(subscriptions))
			})
			if err != nil {
				return bench.Measurement{}, err
			}
			return m(ctx, f)
		}
		return bench.Goal{ID: id, Title: title, Ratio: ratio, Target: target, AtMost: true, Run: run}
	}
	const (
		ofSums = "duration / duration of a bare sum of the month by Subscription version, source and currency"
		ofCopy = "duration / duration of COPY TO STDOUT of a query for the same rows and columns"
	)
	return []bench.Goal{
		goal("B1", "bill of a month as a tree", ofSums, 1.5, billDuration(asTree)),
		goal("B1k", "bill of a month by tenant and meter", ofSums, 1.5, billDuration(byKeys)),
		goal("B1d", "bill of a month by namespace and day", ofSums+", and by day", 1.5, billDuration(byDay)),
		goal("B1m", "bill memory", "peak anonymous memory of the three bills / 128 MiB", 1, billMemory),
		goal("B4", "what-if for a month", "duration / duration of one SELECT that prices the same allocations", 2, whatIfDuration),
		goal("B3", "closing a month", ofSums, 3, closeDuration),
		goal("P14", "CSV export of a month", ofCopy, 2, exportDuration("csv")),
		goal("P14p", "Parquet export of a month", ofCopy, 2, exportDuration("parquet")),
		goal("P14m", "CSV export memory", "peak anonymous memory / 64 MiB", 1, exportMemory("csv", 64)),
		goal("P14pm", "Parquet export memory", "peak anonymous memory / 128 MiB", 1, exportMemory("parquet", 128)),
		goal("P14r", "CSV export memory with 24 times the rows", "peak anonymous memory by hour / peak by day, for a twentieth of the namespaces", 1.25, exportGrowth),
		goal("B2", "bill of one namespace through the API", "duration / (2 × duration of a bare sum of its Subscriptions' month + 50 ms)", 1, apiDuration),
		// This one is last because it changes the database.
		goal("B6", "closing a month with accounts and terms", "duration / duration of the same close without accounts and terms", 1.25, termsDuration),
	}
}

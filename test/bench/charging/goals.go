// Package charging benchmarks the throughput and memory of the charge run, the hourly
// job that turns fees and stored usage (allocation rows) into charges.
package charging

import (
	"fmt"

	"github.com/provider-finops/provider-finops/test/bench"
)

// Workload sizes at scale 1.
const (
	subscriptions = 10_000
	hours         = 24
)

// Goals returns the benchmarks of the charge run, which share one measurement.
func Goals() []bench.Goal {
	shared := bench.Shared(measure)
	return []bench.Goal{
		{
			ID: "P4", Title: "charge throughput", Target: 0.82,
			Ratio: "rows/s of the whole run, including status writes / rows/s of one INSERT ... SELECT of the same rows",
			Run: bench.From(shared, func(f *results) bench.Measurement {
				return bench.Measurement{
					Value: float64(f.rows) / f.first.Wall.Seconds(), Baseline: float64(f.rows) / f.statement.Seconds(), Unit: "rows/s",
					Notes: []string{fmt.Sprintf("%d rows in %.1f s", f.rows, f.first.Wall.Seconds()), f.first.Usage.String()},
				}
			}),
		},
		{
			ID: "P3C", Title: "charge run memory", Ratio: "peak anonymous memory for a first day / 64 MiB", Target: 1, AtMost: true,
			Run: bench.From(shared, func(f *results) bench.Measurement {
				return bench.Measurement{Value: f.first.Memory.MiB(), Baseline: 64, Unit: "MiB", Notes: []string{f.first.Memory.String()}}
			}),
		},
	}
}

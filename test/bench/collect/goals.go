// Package collect benchmarks the allocation collector, from the HTTP request to a
// fake OpenCost to the commit in PostgreSQL.
package collect

import (
	"fmt"

	"github.com/provider-finops/provider-finops/test/bench"
)

// Workload at scale 1: a large cluster backfills after an outage.
const (
	hours = 20
	items = 50_000
)

// Goals returns the collector's benchmarks, which share one measurement.
func Goals() []bench.Goal {
	shared := bench.Shared(measure)
	return []bench.Goal{
		{
			ID: "P1", Title: "collection from OpenCost", Target: 0.9,
			Ratio: "rows/s from the OpenCost request to the commit / rows/s of a plain COPY into the same table with its key and constraints",
			Run: bench.From(shared, func(f *results) bench.Measurement {
				return bench.Measurement{
					Value: float64(f.rows) / f.collected.Wall.Seconds(), Baseline: float64(f.rows) / f.copied.Wall.Seconds(), Unit: "rows/s",
					Notes: []string{fmt.Sprintf("%d rows from %d bytes of JSON each", f.rows, f.itemBytes), f.collected.Usage.String()},
				}
			}),
		},
		{
			ID: "P3", Title: "collector memory", Ratio: "peak anonymous memory for 20 hours / 64 MiB", Target: 1, AtMost: true,
			Run: bench.From(shared, func(f *results) bench.Measurement {
				return bench.Measurement{Value: f.collected.Memory.MiB(), Baseline: 64, Unit: "MiB", Notes: []string{f.collected.Memory.String()}}
			}),
		},
	}
}

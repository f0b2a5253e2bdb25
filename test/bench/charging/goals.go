// Package charging benchmarks the charge run, the hourly job that turns fees and
// stored usage (allocation rows) into charges. It measures throughput, memory, SQL
// statement count and status writes.
package charging

import (
	"context"
	"fmt"
	"sync"

	"github.com/provider-finops/provider-finops/test/bench"
)

// Workload sizes at scale 1.
const (
	subscriptions = 10_000
	hours         = 24
	hourItems     = 50_000
)

// memoryLimit is the budget for peak anonymous memory, in MiB.
const memoryLimit = 64

// Goals returns the benchmarks of the charge run. A "first day" charges 24 hours into
// a database without charges, and a replay repeats that run. docs/performance.md
// explains each ID.
func Goals() []bench.Goal {
	m := &measurement{}
	return []bench.Goal{
		{
			ID: "P3C", Title: "charge run memory",
			Ratio: "peak anonymous memory for a first day or a large hour / 64 MiB", Target: 1, AtMost: true,
			Run: m.goal(func(f *results) bench.Measurement {
				peak := f.first.Memory.Max(f.replay.Memory).Max(f.large.Memory)
				return bench.Measurement{
					Value: peak.MiB(), Baseline: memoryLimit, Unit: "MiB",
					Notes: []string{
						fmt.Sprintf("%d Subscriptions, first day of %d rows: %v; replay: %v", f.subscriptions, f.rows, f.first.Memory, f.replay.Memory),
						fmt.Sprintf("%d Subscriptions, an hour of %d allocation rows: %v; no Subscriptions: %v", f.subscriptions, f.items, f.large.Memory, f.idle.Memory),
					},
				}
			}),
		},
		{
			ID: "P3F", Title: "charge run memory with 20 times the rows",
			Ratio: "peak anonymous memory with 20 times the allocation rows / peak for a normal hour", Target: 1.1, AtMost: true,
			Run: flat,
		},
		{
			ID: "P4", Title: "charge throughput for a first day",
			Ratio: "rows/s of the whole run, including status writes / rows/s of one INSERT ... SELECT of the same rows", Target: 0.85,
			Run: m.goal(func(f *results) bench.Measurement {
				return bench.Measurement{
					Value: float64(f.rows) / f.first.Wall.Seconds(), Baseline: float64(f.rows) / f.statement.Seconds(), Unit: "rows/s",
					Notes: []string{fmt.Sprintf("%d rows in %s; the single statement took %s", f.rows, f.first.Wall.Round(1e6), f.statement.Round(1e6)), f.first.Usage.String()},
				}
			}),
		},
		{
			ID: "P5", Title: "SQL statements per hourly run",
			Ratio: "statements / (30 + 5 for each of the run's two hours); the count must equal that for 10 Subscriptions", Target: 1, AtMost: true,
			Run: statements,
		},
		{
			ID: "P6", Title: "duration of an hourly run",
			Ratio: "duration of the run on a real API server / duration of the status patches alone", Target: 1.15, AtMost: true,
			Run: hourly,
		},
	}
}

// measurement caches results that several goals share.
type measurement struct {
	once sync.Once
	got  *results
	err  error
}

func (m *measurement) goal(read func(*results) bench.Measurement) func(context.Context, *bench.Env) (bench.Measurement, error) {
	return func(ctx context.Context, env *bench.Env) (bench.Measurement, error) {
		m.once.Do(func() { m.got, m.err = measure(ctx, env) })
		if m.err != nil {
			return bench.Measurement{}, m.err
		}
		return read(m.got), nil
	}
}

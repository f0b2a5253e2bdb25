// Package collect benchmarks the allocation collector, from the HTTP request to a
// fake OpenCost to the commit in PostgreSQL.
package collect

import (
	"context"
	"fmt"
	"sync"

	"github.com/provider-finops/provider-finops/test/bench"
)

// Workload at scale 1: a large cluster backfills after an outage.
const (
	hours = 20
	items = 50_000
)

// Goals returns the collector's benchmarks, which share one measurement.
// docs/performance.md explains each ID. A replay collects hours again that are
// still open, that is, not yet final.
func Goals() []bench.Goal {
	m := &measurement{}
	return []bench.Goal{
		{
			ID: "P1", Title: "collection throughput",
			Ratio:  "rows/s from the OpenCost request to the commit / rows/s of a plain COPY into the same table with its key and constraints",
			Target: 0.9,
			Run: m.goal(func(f *results) bench.Measurement {
				return bench.Measurement{Value: f.rate(f.closed), Baseline: f.copyRate(), Unit: "rows/s", Notes: f.speedNotes()}
			}),
		},
		{
			ID: "P2", Title: "replay throughput for open hours",
			Ratio:  "rows/s of a second run over unchanged data / rows/s of the first run",
			Target: 1.3,
			Run: m.goal(func(f *results) bench.Measurement {
				return bench.Measurement{Value: f.rate(f.replay), Baseline: f.rate(f.first), Unit: "rows/s"}
			}),
		},
		{
			ID: "P2c", Title: "tuples changed by a replay",
			Ratio: "tuples inserted, updated or deleted in all tables / rows", Target: 0, AtMost: true,
			Run: m.goal(func(f *results) bench.Measurement {
				return bench.Measurement{Value: float64(f.inserted + f.updated), Baseline: float64(f.rows), Unit: "tuples"}
			}),
		},
		{
			ID: "P2w", Title: "WAL written by a replay",
			Ratio: "WAL of the replay / WAL of the first run", Target: 0.05, AtMost: true,
			Run: m.goal(func(f *results) bench.Measurement {
				return bench.Measurement{Value: mib(f.replay.wal), Baseline: mib(f.first.wal), Unit: "MiB"}
			}),
		},
		{
			ID: "P3", Title: "collector memory",
			Ratio: "peak anonymous memory for 20 hours / 64 MiB", Target: 1, AtMost: true,
			Run: m.goal(func(f *results) bench.Measurement {
				return bench.Measurement{Value: f.memory().MiB(), Baseline: mib(memoryLimit), Unit: "MiB", Notes: f.memoryNotes()}
			}),
		},
		{
			ID: "P3r", Title: "collector memory with 20 times the rows",
			Ratio: "peak anonymous memory for 20 hours / peak for one hour", Target: 1.1, AtMost: true,
			Run: m.goal(func(f *results) bench.Measurement {
				return bench.Measurement{Value: f.closed.Memory.MiB(), Baseline: f.single.Memory.MiB(), Unit: "MiB"}
			}),
		},
		{
			ID: "P13", Title: "size of an allocation row",
			Ratio: "table and index bytes per row / 445", Target: 1, AtMost: true,
			Run: m.goal(func(f *results) bench.Measurement {
				return bench.Measurement{
					Value: float64(f.tableBytes) / float64(f.rows), Baseline: 445, Unit: "B/row",
					Notes: []string{fmt.Sprintf("names of %.0f bytes on average; heap %.0f B, indexes %.0f B per row; after the replay the table is %.3f times as large",
						f.nameBytes, float64(f.heapBytes)/float64(f.rows), float64(f.tableBytes-f.heapBytes)/float64(f.rows), f.growth)},
				}
			}),
		},
	}
}

// measurement caches results that several goals share.
type measurement struct {
	once sync.Once
	got  *results
	err  error
}

func (m *measurement) results(ctx context.Context, env *bench.Env) (*results, error) {
	m.once.Do(func() { m.got, m.err = measure(ctx, env) })
	return m.got, m.err
}

func (m *measurement) goal(read func(*results) bench.Measurement) func(context.Context, *bench.Env) (bench.Measurement, error) {
	return func(ctx context.Context, env *bench.Env) (bench.Measurement, error) {
		f, err := m.results(ctx, env)
		if err != nil {
			return bench.Measurement{}, err
		}
		return read(f), nil
	}
}

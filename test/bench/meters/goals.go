// Package meters benchmarks the collector of custom meters, from the queries to a real
// Prometheus to the commit in PostgreSQL.
package meters

import (
	"context"
	"fmt"
	"sync"

	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/test/bench"
)

// The workload at scale 1, in shards of series that a selector can choose from.
const (
	shards      = 8
	shardSeries = meter.MaxSeries / shards
	goalShards  = 4 // 50,000 series.

	memoryLimit = 128 // MiB.
)

// Goals returns the benchmarks, which share one Prometheus and their measurements.
func Goals() []bench.Goal {
	s := &shared{results: map[meter.Kind]*result{}}
	speed := func(id string, kind meter.Kind) bench.Goal {
		return bench.Goal{
			ID: id, Title: fmt.Sprintf("collection of a custom meter (%s)", kind), Target: 1.3, AtMost: true,
			Ratio: "time for an hour of 50,000 series / time to download the same queries, plus a plain COPY of the same rows",
			Run: func(ctx context.Context, env *bench.Env) (bench.Measurement, error) {
				r, err := s.result(ctx, env, kind)
				if err != nil {
					return bench.Measurement{}, err
				}
				return bench.Measurement{Value: r.run.Wall.Seconds(), Baseline: (r.fetch + r.copy).Seconds(), Unit: "s", Notes: []string{fmt.Sprintf(
					"download %.2f s, COPY %.2f s; the collector used %.2f s of CPU; a row takes %d bytes", r.fetch.Seconds(), r.copy.Seconds(), r.run.CPU.Seconds(), r.rowBytes,
				)}}, nil
			},
		}
	}
	return []bench.Goal{
		speed("P16", meter.Gauge),
		speed("P17", meter.Counter),
		{
			ID: "P18", Title: "memory of the meter collector", Target: 1, AtMost: true,
			Ratio: "peak anonymous memory for an hour of 50,000 series, gauge or counter / 128 MiB", Run: s.memory,
		},
		{
			ID: "G9", Title: "meter collection scaling", Target: 1.5, AtMost: true,
			Ratio: "time per series for a counter's hour, 100,000 series / 25,000", Run: s.growth,
		},
	}
}

// shared caches what several goals need. Goals run one at a time.
type shared struct {
	once    sync.Once
	fixture *fixture
	err     error
	results map[meter.Kind]*result
}

func (s *shared) start(ctx context.Context, env *bench.Env) (*fixture, error) {
	s.once.Do(func() { s.fixture, s.err = newFixture(ctx, env) })
	return s.fixture, s.err
}

func (s *shared) result(ctx context.Context, env *bench.Env, kind meter.Kind) (*result, error) {
	f, err := s.start(ctx, env)
	if err == nil && s.results[kind] == nil {
		s.results[kind], err = f.compare(ctx, kind)
	}
	return s.results[kind], err
}

func (s *shared) memory(ctx context.Context, env *bench.Env) (bench.Measurement, error) {
	m := bench.Measurement{Baseline: memoryLimit, Unit: "MiB"}
	for _, kind := range []meter.Kind{meter.Gauge, meter.Counter} {
		r, err := s.result(ctx, env, kind)
		if err != nil {
			return m, err
		}
		m.Value, m.Notes = max(m.Value, r.run.Memory.MiB()), append(m.Notes, fmt.Sprintf("%s: %.0f MiB", kind, r.run.Memory.MiB()))
	}
	return m, nil
}

func (s *shared) growth(ctx context.Context, env *bench.Env) (bench.Measurement, error) {
	f, err := s.start(ctx, env)
	if err != nil {
		return bench.Measurement{}, err
	}
	seconds, memory := bench.Curve{Unit: "s", Of: "series"}, bench.Curve{Unit: "MiB", Of: "series"}
	for _, n := range []int{1, 2, shards} {
		r, err := f.collect(ctx, meter.Counter, n, f.prometheus.URL)
		if err != nil {
			return bench.Measurement{}, err
		}
		seconds.Points = append(seconds.Points, bench.Point{N: f.series(n), Value: r.run.Wall.Seconds()})
		memory.Points = append(memory.Points, bench.Point{N: f.series(n), Value: r.run.Memory.MiB()})
	}
	m := seconds.LinearGrowth()
	m.Notes = append(m.Notes, memory.String())
	return m, nil
}

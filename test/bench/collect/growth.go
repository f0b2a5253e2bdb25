package collect

import (
	"context"
	"fmt"

	"github.com/provider-finops/provider-finops/test/bench"
)

// counts are the numbers of items per hour at scale 1.
var counts = []int{10, 100, 1_000, 10_000}

// Growth returns the benchmark that checks that collection time grows linearly
// with the number of items (containers) in OpenCost's response.
func Growth() []bench.Goal {
	return []bench.Goal{{
		ID: "G5", Title: "collection scaling",
		Ratio: "time per item for one hour, largest size / second largest", Target: 1.5, AtMost: true,
		Run: growth,
	}}
}

// growth collects one hour at each size.
func growth(ctx context.Context, env *bench.Env) (_ bench.Measurement, err error) {
	r, err := newFixture(ctx, env)
	if err != nil {
		return bench.Measurement{}, err
	}
	defer r.Close()
	seconds, memory := bench.Curve{Unit: "s", Of: "items"}, bench.Curve{Unit: "MiB", Of: "items"}
	for _, n := range env.Sizes(counts) {
		p, err := r.oneHour(ctx, n)
		if err != nil {
			return bench.Measurement{}, err
		}
		seconds.Points = append(seconds.Points, bench.Point{N: n, Value: p.Wall.Seconds()})
		memory.Points = append(memory.Points, bench.Point{N: n, Value: p.Memory.MiB()})
	}
	m := seconds.LinearGrowth()
	m.Notes = append(m.Notes, memory.String())
	return m, nil
}

// oneHour collects an hour of n items.
func (r *fixture) oneHour(ctx context.Context, n int) (runStats, error) {
	r.Env.Logf("collecting an hour of %d items", n)
	stop, err := r.serve(newHour(n))
	if err != nil {
		return runStats{}, err
	}
	defer stop()
	pool, drop, err := r.database(ctx, 0)
	if err != nil {
		return runStats{}, err
	}
	defer drop()
	p, err := r.collect(ctx, pool, "HOURS_LOOKBACK=0", "MAX_BACKFILL_HOURS=0")
	if err != nil {
		return runStats{}, err
	}
	var rows int
	if err := pool.QueryRow(ctx, "SELECT count(*) FROM provider_allocations").Scan(&rows); err != nil {
		return runStats{}, fmt.Errorf("cannot count the rows: %w", err)
	}
	if rows != n {
		return runStats{}, fmt.Errorf("%d rows were collected, want %d", rows, n)
	}
	return p, nil
}

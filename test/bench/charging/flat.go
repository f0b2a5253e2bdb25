package charging

import (
	"context"
	"fmt"
	"time"

	"github.com/provider-finops/provider-finops/test/bench"
	"github.com/provider-finops/provider-finops/test/bench/runner"
)

// Workload at scale 1 of the benchmark that checks that memory stays flat as usage
// grows (P3F in docs/performance.md).
const (
	flatSubscriptions = 1_000
	flatFactor        = 20
)

// flat compares the memory used to charge one hour with that for flatFactor times
// as many allocation rows.
func flat(ctx context.Context, env *bench.Env) (bench.Measurement, error) {
	r, err := newFixture(ctx, env)
	if err != nil {
		return bench.Measurement{}, err
	}
	defer r.Close()
	size, items := env.Scaled(flatSubscriptions), env.Scaled(hourItems)
	few, err := r.chargeHour(ctx, items, size)
	if err != nil {
		return bench.Measurement{}, err
	}
	many, err := r.chargeHour(ctx, flatFactor*items, size)
	if err != nil {
		return bench.Measurement{}, err
	}
	return bench.Measurement{
		Value: many.Memory.MiB(), Baseline: few.Memory.MiB(), Unit: "MiB",
		Notes: []string{
			fmt.Sprintf("%d Subscriptions; %d allocation rows in %s, %d in %s", size, items, few.Wall.Round(1e6), flatFactor*items, many.Wall.Round(1e6)),
			fmt.Sprintf("normal hour: %v; large hour: %v", few.Memory, many.Memory),
		},
	}, nil
}

// chargeHour charges size Subscriptions for their first hour and expects three
// rows each: the fee, CPU and memory. items is the number of usage rows and must
// be at least size.
func (r *fixture) chargeHour(ctx context.Context, items, size int) (runner.Stats, error) {
	pool, drop, err := r.database(ctx, 1, items, size)
	if err != nil {
		return runner.Stats{}, err
	}
	defer drop()
	_, kubeconfig, stop, err := r.serve(size)
	if err != nil {
		return runner.Stats{}, err
	}
	defer stop()
	r.Env.Logf("charging %d Subscriptions for an hour of %d allocation rows", size, items)
	p, err := r.run(ctx, kubeconfig, pool, activatedAt.Add(time.Hour))
	if err != nil {
		return runner.Stats{}, err
	}
	var rows int
	if err := pool.QueryRow(ctx, "SELECT count(*) FROM subscription_charges WHERE window_start = $1", activatedAt).Scan(&rows); err != nil {
		return runner.Stats{}, fmt.Errorf("cannot count the rows: %w", err)
	}
	if want := 3 * size; rows != want {
		return runner.Stats{}, fmt.Errorf("%d rows were charged, want %d", rows, want)
	}
	return p, nil
}

package charging

import (
	"context"

	"github.com/provider-finops/provider-finops/test/bench"
)

// growthSizes are the Subscription counts at scale 1.
var growthSizes = []int{10, 100, 1_000, 10_000}

// Growth returns the benchmark that checks that the duration of a charge run grows
// linearly with the number of Subscriptions.
func Growth() []bench.Goal {
	return []bench.Goal{{
		ID: "G4", Title: "charge run scaling",
		Ratio: "time per Subscription for one hour, largest size / second largest", Target: 1.5, AtMost: true,
		Run: growth,
	}}
}

// growth charges one hour at each size.
func growth(ctx context.Context, env *bench.Env) (bench.Measurement, error) {
	r, err := newFixture(ctx, env)
	if err != nil {
		return bench.Measurement{}, err
	}
	defer r.Close()
	seconds, memory := bench.Curve{Unit: "s", Of: "Subscriptions"}, bench.Curve{Unit: "MiB", Of: "Subscriptions"}
	for _, n := range env.Sizes(growthSizes) {
		p, err := r.chargeHour(ctx, n, n)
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

// Package growth measures how the controller scales with families (trees linked by
// spec.parent) of 10 to 10,000 Subscriptions. It uses an in-memory API server,
// because a real one would dominate the timings. Package lifecycle measures
// against a real one.
package growth

import (
	"context"
	"fmt"
	"sync"

	"github.com/provider-finops/provider-finops/test/bench"
	"github.com/provider-finops/provider-finops/test/bench/runner"
)

// sizes are the member counts of the wide families at scale 1.
var sizes = []int{10, 100, 1_000, 10_000}

// depth is the length of the chain of parents at scale 1.
const depth = 1_000

// Goals returns the scaling benchmarks; docs/performance.md explains each ID. A
// cascade is the deactivation of a family after its root is deleted.
func Goals() []bench.Goal {
	m := &measurement{}
	goal := func(id, title, ratio string, target float64, read func(familyResults, familyResult) bench.Measurement) bench.Goal {
		return bench.Goal{ID: id, Title: title, Ratio: ratio, Target: target, AtMost: true, Run: func(ctx context.Context, env *bench.Env) (bench.Measurement, error) {
			m.once.Do(func() { m.wide, m.deep, m.err = measure(ctx, env) })
			if m.err != nil {
				return bench.Measurement{}, m.err
			}
			return read(m.wide, m.deep), nil
		}}
	}
	return []bench.Goal{
		goal("P7t", "reconcile latency in a large family", "p99 of sequential reconciles of up-to-date members / 20 ms", 1, func(r familyResults, _ familyResult) bench.Measurement {
			last := r[len(r)-1]
			return bench.Measurement{Value: last.steady.quantile(0.99), Baseline: 20, Unit: "ms", Notes: []string{
				fmt.Sprintf("%.0f reconciles in a family of %d, %.2f ms on average", last.steady.count, last.members, last.steady.mean()),
			}}
		}),
		goal("P9dr", "reconciles in a cascade down a deep chain", "reconciles / members", 3, func(_ familyResults, d familyResult) bench.Measurement { return d.reconcilesPerMember() }),
		goal("P9dw", "writes in a cascade down a deep chain", "writes / members", 1.2, func(_ familyResults, d familyResult) bench.Measurement { return d.writesPerMember() }),
		goal("P9br", "reconciles in a cascade across a wide family", "reconciles / members", 3, func(r familyResults, _ familyResult) bench.Measurement { return r[len(r)-1].reconcilesPerMember() }),
		goal("P9bw", "writes in a cascade across a wide family", "writes / members", 1.2, func(r familyResults, _ familyResult) bench.Measurement { return r[len(r)-1].writesPerMember() }),
		goal("G1", "reconcile scaling", "mean reconcile time, largest family / smallest", 3, func(r familyResults, _ familyResult) bench.Measurement {
			return r.curve("ms", func(r familyResult) float64 { return r.steady.mean() }).ConstantGrowth()
		}),
		goal("G2", "cascade scaling", "time per member, largest family / second largest", 1.2, func(r familyResults, _ familyResult) bench.Measurement {
			result := r.curve("s", func(r familyResult) float64 { return r.cascade.Seconds() }).LinearGrowth()
			result.Notes = append(result.Notes, "largest family: "+r[len(r)-1].cascadeCPU.String())
			return result
		}),
		goal("G3", "controller memory scaling", "peak anonymous memory per Subscription, largest family / second largest", 1.2, func(r familyResults, _ familyResult) bench.Measurement {
			result := r.curve("MiB", func(r familyResult) float64 { return r.memory.MiB() }).LinearGrowth()
			result.Notes = append(result.Notes, "largest family: "+r[len(r)-1].memory.String())
			return result
		}),
	}
}

// measurement caches results that several goals share.
type measurement struct {
	once sync.Once
	wide familyResults
	deep familyResult
	err  error
}

// familyResults are ordered by ascending size.
type familyResults []familyResult

func (r familyResults) curve(unit string, read func(familyResult) float64) bench.Curve {
	c := bench.Curve{Unit: unit, Of: "Subscriptions"}
	for _, one := range r {
		c.Points = append(c.Points, bench.Point{N: one.members, Value: read(one)})
	}
	return c
}

func (r familyResult) reconcilesPerMember() bench.Measurement {
	return bench.Measurement{Value: r.cascadeReconciles.count, Baseline: float64(r.members), Unit: "reconciles", Notes: []string{
		fmt.Sprintf("%d members, in %.2f s", r.members, r.cascade.Seconds()),
	}}
}

func (r familyResult) writesPerMember() bench.Measurement {
	return bench.Measurement{Value: float64(r.cascadeWrites), Baseline: float64(r.members), Unit: "writes"}
}

func measure(ctx context.Context, env *bench.Env) (w familyResults, d familyResult, err error) {
	provider, err := runner.New(ctx, env, "growth")
	if err != nil {
		return nil, familyResult{}, err
	}
	defer provider.Close()
	for _, n := range env.Sizes(sizes) {
		r, err := measureFamily(ctx, provider, n, wide)
		if err != nil {
			return nil, familyResult{}, err
		}
		w = append(w, r)
	}
	d, err = measureFamily(ctx, provider, env.Scaled(depth), deep)
	return w, d, err
}

// Package growth measures how what the product does grows with how much there
// is: families of ten to ten thousand members, one product each, on an API
// server in memory, so that what grows is the product's own share. What it does
// on a real API server is measured beside (lifecycle).
package growth

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync"

	"github.com/provider-finops/provider-finops/test/bench"
)

// Sizes of families at scale 1, and the depth of the deep one.
var sizes = []int{10, 100, 1_000, 10_000}

const depth = 1_000

// Goals are the curves of reconcile, cascade and memory, and the part of P7 and
// P9 that is about size.
func Goals() []bench.Goal {
	m := &measurement{}
	goal := func(id, title, ratio string, must float64, read func(familyResults, familyResult) bench.Measurement) bench.Goal {
		return bench.Goal{ID: id, Title: title, Ratio: ratio, Target: must, AtMost: true, Run: func(ctx context.Context, env *bench.Env) (bench.Measurement, error) {
			m.once.Do(func() { m.wide, m.deep, m.err = measure(ctx, env) })
			if m.err != nil {
				return bench.Measurement{}, m.err
			}
			return read(m.wide, m.deep), nil
		}}
	}
	return []bench.Goal{
		goal("P7t", "time of a look in a large family", "within so much were 99 of 100 looks at settled members, one at a time, by 20 ms", 1, func(r familyResults, _ familyResult) bench.Measurement {
			last := r[len(r)-1]
			return bench.Measurement{Value: last.steady.quantile(0.99), Baseline: 20, Unit: "ms", Notes: []string{
				fmt.Sprintf("%.0f looks in a family of %d, %.2f ms on average", last.steady.count, last.members, last.steady.mean()),
			}}
		}),
		goal("P9dr", "looks when a deep chain ends from its top", "reconciles by members", 3, func(_ familyResults, d familyResult) bench.Measurement { return d.reconcilesPerMember() }),
		goal("P9dw", "writes when a deep chain ends from its top", "writes by members", 1.2, func(_ familyResults, d familyResult) bench.Measurement { return d.writesPerMember() }),
		goal("P9br", "looks when a wide family loses its root", "reconciles by members", 3, func(r familyResults, _ familyResult) bench.Measurement { return r[len(r)-1].reconcilesPerMember() }),
		goal("P9bw", "writes when a wide family loses its root", "writes by members", 1.2, func(r familyResults, _ familyResult) bench.Measurement { return r[len(r)-1].writesPerMember() }),
		goal("G1", "growth of a reconcile", "time of a look in the largest family by that in the smallest", 3, func(r familyResults, _ familyResult) bench.Measurement {
			return r.curve("ms", func(r familyResult) float64 { return r.steady.mean() }).ConstantGrowth()
		}),
		goal("G2", "growth of a cascade", "time for each member of the largest family by that of the second largest", 1.5, func(r familyResults, _ familyResult) bench.Measurement {
			return r.curve("s", func(r familyResult) float64 { return r.cascade.Seconds() }).LinearGrowth()
		}),
		goal("G3", "growth of memory", "MiB for each Subscription of the most by those of the second most", 1.2, func(r familyResults, _ familyResult) bench.Measurement {
			return r.curve("MiB", func(r familyResult) float64 { return r.memory }).LinearGrowth()
		}),
	}
}

// A measurement is made once, by whichever goal comes first.
type measurement struct {
	once sync.Once
	wide familyResults
	deep familyResult
	err  error
}

// familyResults are by ascending size.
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
	dir, err := os.MkdirTemp("", "bench-growth-")
	if err != nil {
		return nil, familyResult{}, fmt.Errorf("cannot make a folder: %w", err)
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	binary, err := build(ctx, dir)
	if err != nil {
		return nil, familyResult{}, err
	}
	for _, n := range env.Sizes(sizes) {
		r, err := measureFamily(ctx, env, dir, binary, n, wide)
		if err != nil {
			return nil, familyResult{}, err
		}
		w = append(w, r)
	}
	d, err = measureFamily(ctx, env, dir, binary, env.Scaled(depth), deep)
	return w, d, err
}

// Package upgrade compares the billing controller with that of the last release
// without the component catalog. An installation that only bills must not pay for
// the binary's other modes.
package upgrade

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/provider-finops/provider-finops/test/bench"
)

// Goals returns two goals that share one measurement.
func Goals() []bench.Goal {
	var shared *comparison
	from := func(report func(*comparison) bench.Measurement) func(context.Context, *bench.Env) (bench.Measurement, error) {
		return func(ctx context.Context, env *bench.Env) (m bench.Measurement, err error) {
			if shared == nil {
				if shared, err = compare(ctx, env); err != nil {
					return m, err
				}
			}
			m = report(shared)
			m.Notes = append(m.Notes, fmt.Sprintf("%d Subscriptions; the baseline is %s", env.Scaled(subscriptions), shared.baseline))
			return m, nil
		}
	}
	return []bench.Goal{
		{ID: "S13", Title: "API requests of a billing-only installation", Ratio: "distinct requests of either release / those of the previous one", Target: 1, AtMost: true, Run: from(requests)},
		{ID: "S13m", Title: "memory of a billing-only installation", Ratio: "peak memory of an idle controller / that of the previous release", Target: 1.1, AtMost: true, Run: from(memory)},
	}
}

func requests(c *comparison) bench.Measurement {
	m := bench.Measurement{
		Value: float64(c.current.requests.Union(c.previous.requests).Len()), Baseline: float64(c.previous.requests.Len()), Unit: "requests",
		Notes: []string{fmt.Sprintf("requests per restart: %v, previously %v", c.current.counts, c.previous.counts)},
	}
	for _, request := range sets.List(c.current.requests.Difference(c.previous.requests)) {
		m.Notes = append(m.Notes, "new: "+request)
	}
	return m
}

func memory(c *comparison) bench.Measurement {
	median := func(samples []float64) float64 { return slices.Sorted(slices.Values(samples))[len(samples)/2] }
	return bench.Measurement{
		Value: median(c.current.mebibytes), Baseline: median(c.previous.mebibytes), Unit: "MiB",
		Notes: []string{fmt.Sprintf("the medians of %.1f and %.1f", c.current.mebibytes, c.previous.mebibytes)},
	}
}

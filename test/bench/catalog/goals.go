// Package catalog benchmarks the component catalog's controllers. It runs the provider
// in catalog mode against a real API server and a real OCI registry.
package catalog

import (
	"context"
	"slices"
	"sync"

	"github.com/provider-finops/provider-finops/test/bench"
)

// Goals returns the benchmarks of the catalog's controllers.
func Goals() []bench.Goal {
	return slices.Concat(
		discoveryGoals(),
		lockGoals(),
		rolloutGoals(),
	)
}

type runFunc = func(context.Context, *bench.Env) (bench.Measurement, error)

// shared lets several goals report the results of one run. The first of them calls measure.
func shared(measure func(context.Context, *bench.Env) error) func(result *bench.Measurement) runFunc {
	var once sync.Once
	var err error
	return func(result *bench.Measurement) runFunc {
		return func(ctx context.Context, env *bench.Env) (bench.Measurement, error) {
			once.Do(func() { err = measure(ctx, env) })
			return *result, err
		}
	}
}

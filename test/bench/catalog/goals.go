// Package catalog benchmarks the component catalog's controllers. It runs the provider
// in catalog mode against a real API server and a real OCI registry.
package catalog

import (
	"slices"

	"github.com/provider-finops/provider-finops/test/bench"
)

// Goals returns the benchmarks of the catalog's controllers.
func Goals() []bench.Goal {
	return slices.Concat(
		discoveryGoals(),
		lockGoals(),
	)
}

// Package catalog benchmarks the component catalog's controllers. It runs the provider
// in catalog mode against a real API server and a real OCI registry.
package catalog

import (
	"github.com/provider-finops/provider-finops/test/bench"
)

// Goals returns the benchmarks of the catalog's controllers.
func Goals() []bench.Goal {
	scans := bench.Shared(measureScans)
	return []bench.Goal{
		{
			ID: "S5", Title: "first scan of a registry", Ratio: "time until all objects exist / time to download the descriptors and create the objects", Target: 1.5, AtMost: true,
			Run: bench.From(scans, func(r *discoveryRun) bench.Measurement { return r.first }),
		},
		{
			ID: "S6", Title: "scan of an unchanged registry", Ratio: "time / time for the listings and one HEAD request per tag", Target: 1.3, AtMost: true,
			Run: bench.From(scans, func(r *discoveryRun) bench.Measurement { return r.unchanged }),
		},
		{
			ID: "S10", Title: "a patch version reaches 100 Targets", Ratio: "time after the settle period / time for two pushes and ten status writes per Target", Target: 3, AtMost: true,
			Run: measureRollout,
		},
	}
}

// Package groundtruth compares bills with what simulated pods consumed.
//
// A seed determines the pods, the Subscriptions and the faults: monitoring
// outages, collector outages, restores under new UIDs and finalizer removals.
// The controller, both collectors, the API server and PostgreSQL are real.
// OpenCost is a model that derives its responses from the pods, and restores
// imitate Velero's API calls. The expected amounts use no provider code.
//
// No hour may be billed for more than was consumed. It may be billed for less
// only if a fault made the right amount unknowable and the provider named that
// hour or Subscription in a report.
//
// Not modelled: monitoring gaps shorter than an hour, which look like lower
// usage; OpenCost's own measurement errors (see docs/concepts/meters.md);
// restores after the grace period; and restores of the database.
//
// To run more seeds, or to repeat one:
//
//	go test ./test/groundtruth -run Conformance -seeds 30
//	go test ./test/groundtruth -run Conformance -v -seed 7 -seeds 1
package groundtruth

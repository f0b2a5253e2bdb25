package mirror

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
	"sigs.k8s.io/controller-runtime/pkg/metrics"
)

// Errors counts, by kind, the failures to record an object version in the database.
// Every failed write is retried.
var Errors = promauto.With(metrics.Registry).NewCounterVec(prometheus.CounterOpts{
	Name: "finops_mirror_errors_total",
	Help: "Total number of failed attempts to mirror an object to the database.",
}, []string{"kind"})

package lock

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
)

var (
	resolveSeconds = prometheus.NewHistogram(prometheus.HistogramOpts{
		Name: "solar_resolve_seconds", Help: "Time to resolve the dependencies of one ComponentVersion.",
		Buckets: prometheus.ExponentialBuckets(0.0001, 4, 9),
	})
	resolveSteps = prometheus.NewHistogram(prometheus.HistogramOpts{
		Name: "solar_resolve_steps", Help: "Candidate versions tried in one resolution.",
		Buckets: prometheus.ExponentialBuckets(1, 4, 10),
	})
	lockRevisions = prometheus.NewCounter(prometheus.CounterOpts{
		Name: "solar_lock_revision_total", Help: "Lock revisions written.",
	})
	unresolvedDesc = prometheus.NewDesc("solar_unresolved", "ComponentVersions whose dependencies are not resolved.", []string{"reason"}, nil)
)

// registerMetrics runs at setup, so that the other modes of the binary do not export
// these metrics.
func registerMetrics(reader client.Reader) error {
	for _, c := range []prometheus.Collector{resolveSeconds, resolveSteps, lockRevisions, unresolvedCollector{reader}} {
		if err := metrics.Registry.Register(c); err != nil && !errors.As(err, &prometheus.AlreadyRegisteredError{}) {
			return fmt.Errorf("cannot register a metric: %w", err)
		}
	}
	return nil
}

// unresolvedCollector counts from the cache at each scrape, so the gauge cannot drift.
type unresolvedCollector struct{ reader client.Reader }

func (unresolvedCollector) Describe(out chan<- *prometheus.Desc) { out <- unresolvedDesc }

func (c unresolvedCollector) Collect(out chan<- prometheus.Metric) {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	var list v1alpha1.ComponentVersionList
	if err := c.reader.List(ctx, &list, client.UnsafeDisableDeepCopy); err != nil {
		return // The cache has not synced yet.
	}
	counts := map[string]float64{}
	for i := range list.Items {
		closure := meta.FindStatusCondition(list.Items[i].Status.Conditions, v1alpha1.TypeClosureResolved)
		if closure != nil && closure.Status != metav1.ConditionTrue {
			counts[closure.Reason]++
		}
	}
	for reason, count := range counts {
		out <- prometheus.MustNewConstMetric(unresolvedDesc, prometheus.GaugeValue, count, reason)
	}
}

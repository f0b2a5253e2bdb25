package release

import (
	"context"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
)

var (
	readyDesc   = prometheus.NewDesc("solar_release_ready", "Number of Releases by the reason of their Ready condition.", []string{"reason"}, nil)
	missingDesc = prometheus.NewDesc("solar_preflight_missing", "Number of distinct missing artifacts that block Releases.", nil, nil)
)

// collector reads the cache on each scrape, so that deleted Releases stop counting.
type collector struct{ reader client.Reader }

// Describe implements prometheus.Collector.
func (collector) Describe(out chan<- *prometheus.Desc) {
	out <- readyDesc
	out <- missingDesc
}

// Collect implements prometheus.Collector.
func (c collector) Collect(out chan<- prometheus.Metric) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	var releases v1alpha1.ReleaseList
	if err := c.reader.List(ctx, &releases, client.UnsafeDisableDeepCopy); err != nil {
		return // The cache has not synced yet.
	}
	reasons := map[string]float64{v1alpha1.ReasonAvailable: 0}
	missing := sets.New[v1alpha1.BlockingDependency]()
	for i := range releases.Items {
		status := &releases.Items[i].Status
		if ready := meta.FindStatusCondition(status.Conditions, v1alpha1.TypeReady); ready != nil {
			reasons[ready.Reason]++
		}
		for _, t := range status.Targets {
			for _, b := range t.Blocking {
				b.RequiredBy = ""
				if b.Reason == v1alpha1.ReasonArtifactMissing {
					missing.Insert(b)
				}
			}
		}
	}
	for reason, n := range reasons {
		out <- prometheus.MustNewConstMetric(readyDesc, prometheus.GaugeValue, n, reason)
	}
	out <- prometheus.MustNewConstMetric(missingDesc, prometheus.GaugeValue, float64(len(missing)))
}

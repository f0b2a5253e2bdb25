package target

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/core/catalog"
)

var (
	planNodes = promauto.With(metrics.Registry).NewGaugeVec(prometheus.GaugeOpts{
		Name: "solar_plan_nodes", Help: "Component installations in the plan of a Target.",
	}, []string{"target"})
	planRejected = promauto.With(metrics.Registry).NewGaugeVec(prometheus.GaugeOpts{
		Name: "solar_plan_rejected", Help: "Releases, or changes to them, that the plan of a Target rejects.",
	}, []string{"target", "reason"})
	indexesPublished = promauto.With(metrics.Registry).NewCounter(prometheus.CounterOpts{
		Name: "solar_index_published_total", Help: "Indexes pushed to render registries.",
	})
)

func recordPlan(t *v1alpha1.Target) {
	label := objects.Ref(t).String()
	planNodes.WithLabelValues(label).Set(float64(t.Status.NodeCount))
	planRejected.DeletePartialMatch(prometheus.Labels{"target": label})
	for _, r := range t.Status.Releases {
		if isRejection(r.State, r.Reason) {
			planRejected.WithLabelValues(label, r.Reason).Inc()
		}
	}
}

func deleteMetrics(target catalog.Ref) {
	planNodes.DeleteLabelValues(target.String())
	planRejected.DeletePartialMatch(prometheus.Labels{"target": target.String()})
}

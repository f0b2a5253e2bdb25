package registry

import (
	"sync"

	"github.com/prometheus/client_golang/prometheus"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/metrics"
)

var (
	problemsGauge = prometheus.NewGaugeVec(prometheus.GaugeOpts{
		Name: "solar_discovery_problems", Help: "Current errors and warnings of a Registry.",
	}, []string{"namespace", "registry", "reason"})
	versionsGauge = prometheus.NewGaugeVec(prometheus.GaugeOpts{
		Name: "solar_discovery_component_versions", Help: "Component versions found by the last complete scan.",
	}, []string{"namespace", "registry"})
	scanSeconds = prometheus.NewHistogramVec(prometheus.HistogramOpts{
		Name: "solar_discovery_scan_seconds", Help: "Duration of registry scans, including their API writes.", Buckets: prometheus.ExponentialBuckets(0.25, 4, 7),
	}, []string{"namespace", "registry"})
	webhookRequests = prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "solar_discovery_webhook_requests_total", Help: "Registry notifications by HTTP status of the response.",
	}, []string{"code"})
)

var registerMetrics = sync.OnceFunc(func() {
	metrics.Registry.MustRegister(problemsGauge, versionsGauge, scanSeconds, webhookRequests)
})

func (p *pass) recordMetrics() {
	counts := p.state.problemCounts
	for reason := range counts {
		counts[reason] = 0
	}
	for _, found := range p.state.problems {
		counts[found.Reason]++
	}
	for reason, n := range counts {
		problemsGauge.WithLabelValues(p.registry.Namespace, p.registry.Name, reason).Set(float64(n))
	}
	versionsGauge.WithLabelValues(p.registry.Namespace, p.registry.Name).Set(float64(p.registry.Status.Found))
}

func deleteMetrics(registry client.ObjectKey) {
	labels := prometheus.Labels{"namespace": registry.Namespace, "registry": registry.Name}
	problemsGauge.DeletePartialMatch(labels)
	versionsGauge.Delete(labels)
	scanSeconds.Delete(labels)
}

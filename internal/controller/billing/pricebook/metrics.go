package pricebook

import (
	"context"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

var (
	activeBook = prometheus.NewDesc("finops_pricebook_active",
		"1 for the active PriceBook.", []string{"namespace", "name", "currency"}, nil)

	switches = promauto.With(metrics.Registry).NewCounter(prometheus.CounterOpts{
		Name: "finops_pricebook_switches_total",
		Help: "Number of times a different PriceBook became active.",
	})
)

// collector finds the active PriceBook in the cache on each scrape, so that the
// series disappears with the object.
type collector struct{ reader client.Reader }

// Describe implements prometheus.Collector.
func (collector) Describe(out chan<- *prometheus.Desc) { out <- activeBook }

// Collect implements prometheus.Collector.
func (c collector) Collect(out chan<- prometheus.Metric) {
	books := &v1alpha1.PriceBookList{}
	if err := c.reader.List(context.Background(), books); err != nil {
		return // The cache has not synced yet.
	}
	for i := range books.Items {
		if b := &books.Items[i]; b.Status.Active {
			out <- prometheus.MustNewConstMetric(activeBook, prometheus.GaugeValue, 1, b.Namespace, b.Name, b.Spec.Currency)
		}
	}
}

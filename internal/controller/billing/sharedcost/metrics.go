package sharedcost

import (
	"context"

	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

var problems = prometheus.NewDesc("finops_shared_cost_problems",
	"1 for each reason why a SharedCost may not be billed as specified.", []string{"shared_cost", "reason"}, nil)

// collector computes the metric on each scrape, so that a series disappears with its cause.
type collector struct{ *sweeper }

// Describe implements prometheus.Collector.
func (collector) Describe(out chan<- *prometheus.Desc) { out <- problems }

// Collect implements prometheus.Collector.
func (c collector) Collect(out chan<- prometheus.Metric) {
	var all v1alpha1.SharedCostList
	if err := c.cache.List(context.Background(), &all); err != nil {
		return // The cache has not synced yet.
	}
	for i := range all.Items {
		o := &all.Items[i]
		c.vanished.Delete(o.Name)
		for _, kind := range []string{v1alpha1.TypeReady, v1alpha1.TypeRecovered} {
			if found := meta.FindStatusCondition(o.Status.Conditions, kind); found != nil && found.Status == metav1.ConditionFalse {
				out <- prometheus.MustNewConstMetric(problems, prometheus.GaugeValue, 1, o.Name, found.Reason)
			}
		}
	}
	current := bill.MonthOf(c.clock.Now())
	for key, month := range c.vanished.Range {
		if month == current {
			name, _ := key.(string)
			out <- prometheus.MustNewConstMetric(problems, prometheus.GaugeValue, 1, name, string(reasonVanished))
		}
	}
}

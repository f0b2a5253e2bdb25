package costjob

import (
	"context"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

var (
	lastSuccess = prometheus.NewDesc("finops_costjob_last_success_timestamp_seconds",
		"Start time of the CostJob's last successful run.", []string{"namespace", "name", "type"}, nil)

	failures = prometheus.NewDesc("finops_costjob_consecutive_failures",
		"Consecutive failed runs of the CostJob, up to the length of its execution history.", []string{"namespace", "name", "type"}, nil)
)

// collector computes the metrics from the cache on each scrape, so that a series
// disappears with its CostJob.
type collector struct {
	reader      client.Reader
	clockOffset time.Duration
}

// Describe implements prometheus.Collector.
func (collector) Describe(out chan<- *prometheus.Desc) {
	out <- lastSuccess
	out <- failures
	out <- closeDeadline
	out <- closeBlockers
	out <- closeWarnings
	out <- openDeliveries
	out <- heldTotals
	out <- failedDrafts
	out <- cloudFaults
}

// Collect implements prometheus.Collector.
func (c collector) Collect(out chan<- prometheus.Metric) {
	jobs := &v1alpha1.CostJobList{}
	if err := c.reader.List(context.Background(), jobs); err != nil {
		return // The cache has not synced yet.
	}
	c.collectMonthClose(out, jobs.Items)
	for i := range jobs.Items {
		j := &jobs.Items[i]
		collectCloudCosts(out, j)
		labels := []string{j.Namespace, j.Name, string(j.Spec.Type)}
		if t := j.Status.LastSuccessfulExecutionTime; t != nil {
			out <- prometheus.MustNewConstMetric(lastSuccess, prometheus.GaugeValue, float64(t.Unix()), labels...)
		}
		out <- prometheus.MustNewConstMetric(failures, prometheus.GaugeValue, float64(consecutiveFailures(j)), labels...)
	}
}

// consecutiveFailures counts the execution records since the last success.
func consecutiveFailures(j *v1alpha1.CostJob) int {
	n := 0
	for _, r := range j.Status.ExecutionHistory {
		if r.Status == v1alpha1.ExecutionStatusSuccess {
			break
		}
		n++
	}

	return n
}

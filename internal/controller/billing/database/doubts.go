package database

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
)

// Metrics for usage that may be billed too low. An hour is closed once it has ended,
// and final once its usage can no longer change. The backfill limit is how far back
// the collector fetches missed hours.
var (
	doubtful = prometheus.NewDesc("finops_allocation_doubtful_hours",
		"Closed hours that lack usage or requests and wait for late data.", nil, nil)

	overdue = prometheus.NewDesc("finops_allocation_overdue_hours",
		"Uncollected hours beyond the backfill limit that the next allocation run gives up.", nil, nil)

	incomplete = prometheus.NewDesc("finops_allocation_incomplete_hours",
		"Hours that were finalized or given up without complete usage.", []string{"reason"}, nil)

	unbilledGPUs = prometheus.NewDesc("finops_allocation_unbilled_gpu_rows_total",
		"Final allocation rows with a GPU count but no GPU usage, or the reverse.", []string{"reason"}, nil)

	mismeasured = prometheus.NewDesc("finops_allocation_mismeasured_rows_total",
		"Final allocation rows with memory but no CPU usage, or the reverse.", []string{"reason"}, nil)

	missingIdle = prometheus.NewDesc("finops_idle_missing_hours",
		"Final hours whose idle cost was due and is not collected.", nil, nil)
)

// collectDoubts exports every series even at zero, so that alerts see the first increase.
//
//nolint:promlinter // Hours are counted items here, not a duration.
func (f snapshot) collectDoubts(out chan<- prometheus.Metric) {
	out <- prometheus.MustNewConstMetric(doubtful, prometheus.GaugeValue, float64(f.totals.Doubtful))
	out <- prometheus.MustNewConstMetric(overdue, prometheus.GaugeValue, float64(f.overdue))
	for _, reason := range []collection.Doubt{collection.NoItems, collection.NoUsage, collection.NoRequests, collection.Missed, collection.ArrivedLate} {
		out <- prometheus.MustNewConstMetric(incomplete, prometheus.GaugeValue, float64(f.totals.Incomplete[reason]), string(reason))
	}
	out <- prometheus.MustNewConstMetric(unbilledGPUs, prometheus.CounterValue, float64(f.totals.IdleGPURows), "no_usage")
	out <- prometheus.MustNewConstMetric(unbilledGPUs, prometheus.CounterValue, float64(f.totals.DroppedGPURows), "no_count")
	for kind, m := range collection.Mismeasurements {
		out <- prometheus.MustNewConstMetric(mismeasured, prometheus.CounterValue, float64(f.totals.Mismeasured[kind]), m.Reason)
	}
	out <- prometheus.MustNewConstMetric(missingIdle, prometheus.GaugeValue, float64(f.missingIdle))
}

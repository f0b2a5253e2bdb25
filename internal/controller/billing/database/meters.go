package database

import (
	"context"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// unbilledPeriod covers the longest interval of a CostJob.
const unbilledPeriod = 25 * time.Hour

// doubtPeriod is for how long the metrics count an hour's doubts.
const doubtPeriod = 31 * 24 * time.Hour

// Metrics of custom meters. An hour is settled once its usage can no longer change.
var (
	meterLagging = prometheus.NewDesc("finops_custom_meter_lagging_hours",
		"Closed hours of a Prometheus meter within the backfill limit that are not settled.", []string{"meter"}, nil)

	meterFailed = prometheus.NewDesc("finops_custom_meter_failed_hours",
		"Unsettled hours whose collection failed or, for a declared meter, that have no PriceBook.", []string{"meter"}, nil)

	meterDoubtful = prometheus.NewDesc("finops_custom_meter_doubtful_hours",
		"Unsettled hours whose data may have gaps.", []string{"meter"}, nil)

	meterIncomplete = prometheus.NewDesc("finops_custom_meter_incomplete_hours",
		"Hours that were finalized or given up without complete usage.", []string{"meter"}, nil)

	meterHeld = prometheus.NewDesc("finops_custom_meter_held_doubts",
		"Hours of single namespaces that a doubt keeps provisional, apart from routine waits.", []string{"meter"}, nil)

	meterExpired = prometheus.NewDesc("finops_custom_meter_expired_doubts",
		"Hours of single namespaces in the last 31 days that are final with a doubt.", []string{"meter"}, nil)

	meterUnbilled = prometheus.NewDesc("finops_custom_meter_unbilled_quantity",
		"Units that the charge runs of the last 25 hours did not bill.", []string{"meter", "reason"}, nil)
)

// A meterSnapshot holds the values of the custom meters.
type meterSnapshot struct {
	existing []meter.Name
	lagging  map[meter.Name]int64
	totals   map[meter.Name]postgres.MeterTotals
	doubts   map[meter.Name]postgres.DoubtTotals
	unbilled []postgres.CustomUnbilled
}

func (w *Watcher) readMeters(ctx context.Context, db postgres.DB, now time.Time) (meterSnapshot, error) {
	f := meterSnapshot{lagging: map[meter.Name]int64{}, totals: map[meter.Name]postgres.MeterTotals{}, doubts: map[meter.Name]postgres.DoubtTotals{}}
	cluster := w.scope.ClusterID
	oldest := w.limits.Oldest(hour.Of(now))
	meters, err := postgres.RecordedMeters(ctx, db, cluster)
	if err != nil {
		return f, err
	}
	meters = slices.DeleteFunc(meters, func(m postgres.RecordedMeter) bool { return !m.DeletedAt.IsZero() })
	for i, m := range meters {
		f.existing = append(f.existing, m.Meter)
		if m.First.Before(oldest) {
			meters[i].First = oldest
		}
	}
	measured := slices.DeleteFunc(meters, func(m postgres.RecordedMeter) bool { return m.Declared })
	backlogs, err := postgres.MeterBacklogs(ctx, db, cluster, measured, hour.Of(now))
	if err != nil {
		return f, err
	}
	for _, b := range backlogs {
		f.lagging[b.Meter] = b.Hours
	}
	totals, err := postgres.SumMeterLedger(ctx, db, cluster)
	if err != nil {
		return f, err
	}
	for _, t := range totals {
		f.totals[t.Meter] = t
	}
	doubts, err := postgres.SumDoubts(ctx, db, cluster, now.Add(-doubtPeriod))
	if err != nil {
		return f, err
	}
	for _, t := range doubts {
		f.doubts[t.Meter] = t
	}
	f.unbilled, err = postgres.RecentCustomUnbilled(ctx, db, cluster, now.Add(-unbilledPeriod))
	return f, err
}

func describeMeters(out chan<- *prometheus.Desc) {
	for _, desc := range []*prometheus.Desc{meterLagging, meterFailed, meterDoubtful, meterIncomplete, meterHeld, meterExpired, meterUnbilled} {
		out <- desc
	}
}

// collect exports the hours of every meter even at zero, so that alerts see the first increase.
//
//nolint:promlinter // Hours are counted items here, not a duration.
func (f meterSnapshot) collect(out chan<- prometheus.Metric) {
	for _, m := range f.existing {
		out <- prometheus.MustNewConstMetric(meterLagging, prometheus.GaugeValue, float64(f.lagging[m]), string(m))
		out <- prometheus.MustNewConstMetric(meterFailed, prometheus.GaugeValue, float64(f.totals[m].Failed), string(m))
		out <- prometheus.MustNewConstMetric(meterDoubtful, prometheus.GaugeValue, float64(f.totals[m].Doubtful), string(m))
		out <- prometheus.MustNewConstMetric(meterIncomplete, prometheus.GaugeValue, float64(f.totals[m].Incomplete), string(m))
		out <- prometheus.MustNewConstMetric(meterHeld, prometheus.GaugeValue, float64(f.doubts[m].Held), string(m))
		out <- prometheus.MustNewConstMetric(meterExpired, prometheus.GaugeValue, float64(f.doubts[m].Expired), string(m))
	}
	for _, u := range f.unbilled {
		quantity, _ := u.Quantity.Float64()
		out <- prometheus.MustNewConstMetric(meterUnbilled, prometheus.GaugeValue, quantity, string(u.Meter), string(u.Reason))
	}
}

package database

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/billing/unbilled"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
)

// platformInterval is how often the pools and cloud costs are read, which takes as long as a bill.
const platformInterval = 15 * time.Minute

var (
	cloudUnbilled = prometheus.NewDesc("finops_cloud_cost_unbilled_amount",
		"Cloud costs of the current and the previous month that neither a Subscription nor a SharedCost pays.", []string{"month", "reason", "currency"}, nil)

	poolUnrecovered = prometheus.NewDesc("finops_shared_cost_unrecovered_amount",
		"Pools of the current and the previous month that have no recipient.", []string{"month", "shared_cost", "currency"}, nil)
)

// A platformSnapshot holds the pools and cloud costs of the current and the previous month.
type platformSnapshot struct {
	months unbilled.Platforms
	readAt time.Time
}

// readPlatform returns the last result while it is recent. After a failure the result has no
// months, so that the other metrics remain.
func (w *Watcher) readPlatform(ctx context.Context, db *pgxpool.Pool, now time.Time) platformSnapshot {
	w.mu.Lock()
	last := w.latest.platform
	w.mu.Unlock()
	if last.readAt.After(now.Add(-platformInterval)) {
		return last
	}
	ctx, cancel := context.WithTimeout(ctx, refreshTimeout/2)
	defer cancel()
	current := bill.MonthOf(now)
	period := bill.Period{From: current.Start().AddDate(0, -1, 0), To: current.End()}
	f := platformSnapshot{readAt: now}
	s := store.Store{Pool: db, ClusterID: w.scope.ClusterID, Aggregation: w.scope.Aggregation}
	err := s.Read(ctx, store.Scope{}, func(snap *store.Snapshot) (err error) {
		f.months, err = unbilled.ReadPlatforms(ctx, snap, period, now)
		return err
	})
	if err != nil {
		w.log.Info("cannot read the shared costs and cloud costs", "error", err.Error())
	}
	return f
}

// readClaims returns those of the last hour that a charge run counted. Usage in a pool counts as claimed.
func (w *Watcher) readClaims(ctx context.Context, db postgres.DB, platforms unbilled.Platforms) (charge.Claims, error) {
	if len(platforms) == 0 {
		return postgres.UsageClaims(ctx, db, w.scope, time.Time{})
	}
	last, err := postgres.CountedThrough(ctx, db, w.scope)
	if err != nil {
		return nil, err
	}
	claims, err := postgres.UsageClaims(ctx, db, w.scope, last)
	if err != nil {
		return nil, err
	}
	hours := postgres.Hours{First: last, End: last.Add(hour.Length)}
	pooled, err := postgres.PooledRows{ClusterID: w.scope.ClusterID}.Sums(ctx, db, hours, platforms.Pooled(bill.MonthOf(last)), false)
	if err != nil {
		return nil, err
	}
	for m, c := range claims {
		c.Unbilled = unbilled.WithoutPooled(c.Unbilled, m, pooled)
	}
	return claims, nil
}

type cloudSeries struct {
	reason   charge.LeakReason
	currency string
}

func (f platformSnapshot) collect(out chan<- prometheus.Metric) {
	const microsPerUnit = 1e6
	for month := range f.months {
		sums := map[cloudSeries]float64{}
		unpaid, _ := f.months.Cloud(month)
		for _, item := range unpaid {
			sums[cloudSeries{reason: item.Reason, currency: item.Currency}] += float64(item.Cost)
		}
		for s, micros := range sums {
			out <- prometheus.MustNewConstMetric(cloudUnbilled, prometheus.GaugeValue, micros/microsPerUnit, month.String(), string(s.reason), s.currency)
		}
		for _, p := range f.months.Unrecovered(month) {
			for currency, micros := range p.Cost {
				out <- prometheus.MustNewConstMetric(poolUnrecovered, prometheus.GaugeValue, float64(micros)/microsPerUnit, month.String(), p.SharedCost, currency)
			}
		}
	}
}

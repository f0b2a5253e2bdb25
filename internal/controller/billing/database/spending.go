package database

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/utils/clock"

	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/spending"
)

const (
	// A read costs as much as the cluster's bill. The pause after it is pauseFactor times its
	// duration, up to maxPause, which leaves the database to the collectors.
	pauseFactor = 20
	maxPause    = 30 * time.Minute

	spendingTimeout = 10 * time.Minute
)

// A SpendingWatcher exports the current month's amounts and budgets by account. It reads them in
// the background, so the cost of a scrape depends only on the limit.
type SpendingWatcher struct {
	connection *Connection
	clusterID  string
	limit      int
	clock      clock.PassiveClock
	log        logging.Logger

	latest atomic.Pointer[spendingSnapshot] // Nil unless this replica is the leader.
}

type spendingSnapshot struct {
	month   bill.Month
	metrics []prometheus.Metric // Nil if the read has failed or not finished.
	due     time.Time           // When to read again.
}

// NewSpendingWatcher returns a SpendingWatcher for at most limit accounts, and as many budgets
// of Subscriptions.
func NewSpendingWatcher(c *Connection, clusterID string, limit int, now clock.PassiveClock, log logging.Logger) *SpendingWatcher {
	return &SpendingWatcher{connection: c, clusterID: clusterID, limit: limit, clock: now, log: log}
}

// Register adds the SpendingWatcher to a registry. If the registry already has one, that one stays.
func (w *SpendingWatcher) Register(registry prometheus.Registerer) error {
	return register(registry, w)
}

// NeedLeaderElection returns true, so that sums over all replicas count each amount once.
func (w *SpendingWatcher) NeedLeaderElection() bool { return true }

// Start waits for the database and then refreshes the metrics until ctx is done.
func (w *SpendingWatcher) Start(ctx context.Context) error {
	w.latest.Store(&spendingSnapshot{})
	defer w.latest.Store(nil)
	select {
	case <-ctx.Done():
		return nil
	case <-w.connection.Ready():
	}
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		if err := w.refresh(ctx); err != nil && ctx.Err() == nil {
			w.log.Info("cannot read the amounts for the account metrics", "error", err.Error())
		}
	}, refreshInterval)
	return nil
}

// refresh reads the amounts if the pause is over or the month has changed.
func (w *SpendingWatcher) refresh(ctx context.Context) error {
	start := w.clock.Now()
	month := bill.MonthOf(start)
	if last := w.latest.Load(); last != nil && start.Before(last.due) && last.month == month {
		return nil
	}
	metrics, err := w.read(ctx, month)
	end := w.clock.Now()
	w.latest.Store(&spendingSnapshot{month: month, metrics: metrics, due: end.Add(min(pauseFactor*end.Sub(start), maxPause))})
	return err
}

func (w *SpendingWatcher) read(ctx context.Context, month bill.Month) ([]prometheus.Metric, error) {
	pool, err := w.connection.Pool()
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, spendingTimeout)
	defer cancel()
	var all spending.Month
	db := store.Store{Pool: pool, ClusterID: w.clusterID}
	err = db.Read(ctx, store.Scope{}, func(s *store.Snapshot) (err error) {
		all, err = report.Spending(ctx, s, month)
		return err
	})
	if err != nil {
		return nil, err
	}
	limited, omitted, err := all.Limit(w.limit)
	if err != nil {
		return nil, err
	}
	return spendingMetrics(limited, omitted), nil
}

// Describe implements prometheus.Collector.
func (w *SpendingWatcher) Describe(out chan<- *prometheus.Desc) { describeSpending(out) }

// Collect implements prometheus.Collector. It exports no amount after a failed read or once
// their month has ended.
func (w *SpendingWatcher) Collect(out chan<- prometheus.Metric) {
	latest := w.latest.Load()
	if latest == nil {
		return
	}
	if latest.metrics == nil || !w.clock.Now().Before(latest.month.End()) {
		out <- prometheus.MustNewConstMetric(spendingAvailable, prometheus.GaugeValue, 0)
		return
	}
	out <- prometheus.MustNewConstMetric(spendingAvailable, prometheus.GaugeValue, 1)
	for _, m := range latest.metrics {
		out <- m
	}
}

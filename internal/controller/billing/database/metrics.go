package database

import (
	"context"
	"iter"
	"sync"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/utils/clock"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

const (
	refreshInterval = time.Minute
	refreshTimeout  = 20 * time.Second
)

// Progress metrics. The boundary is the time before which all usage is final. A
// watermark is the last hour whose charges are final for one Subscription. A
// Subscription claims the usage that its usageSources select and its Offering meters.
var (
	boundary = prometheus.NewDesc("finops_allocation_boundary_timestamp_seconds",
		"End of the finalized usage. Metered charges before this time are final.", nil, nil)

	gap = prometheus.NewDesc("finops_allocation_gap_hours",
		"Closed hours within the backfill limit that are not finalized.", nil, nil)

	lag = prometheus.NewDesc("finops_charge_watermark_lag_seconds",
		"Age of the oldest charge watermark among the Subscriptions still being charged.", nil, nil)

	late = prometheus.NewDesc("finops_allocation_late_change_total",
		"Final rows for which OpenCost later reported different values. The rows are not updated.", nil, nil)

	unclaimed = prometheus.NewDesc("finops_usage_unclaimed_ratio",
		"Share of the last final hour's usage that no Subscription claims, by meter.", []string{"meter"}, nil)

	unrated = prometheus.NewDesc("finops_usage_unrated_ratio",
		"Share of the last final hour's usage that is claimed but has no rate, by meter.", []string{"meter"}, nil)
)

// A Watcher exports a cluster's collection and charge progress from the database.
// It exports nothing after a failed read, because stale values would hide an
// outage.
type Watcher struct {
	connection *Connection
	scope      postgres.Scope
	limits     collection.Limits
	clock      clock.PassiveClock
	log        logging.Logger

	mu            sync.Mutex
	activePeriods func(context.Context) (iter.Seq2[string, tick.ActivePeriod], bool) // Nil until SetActivePeriods is called.
	valid         bool
	latest        snapshot
}

// A snapshot holds the values of one refresh.
type snapshot struct {
	missing  postgres.MissingCounts
	boundary time.Time // Zero if no hour is final.
	gap      int
	lag      *time.Duration // Nil if unknown.
	overdue  int
	totals   postgres.LedgerTotals
	claims   charge.Claims // For the last hour that a charge run counted.

	missingIdle int64
	meters      meterSnapshot
	platform    platformSnapshot
}

// NewWatcher returns a Watcher for the rows of one cluster. It uses only the
// lookback and backfill limits of l.
func NewWatcher(c *Connection, clusterID string, l collection.Limits, now clock.PassiveClock, log logging.Logger) *Watcher {
	scope := postgres.Scope{ClusterID: clusterID, Aggregation: collection.DefaultAggregation}
	return &Watcher{connection: c, scope: scope, limits: l, clock: now, log: log}
}

// Register adds the Watcher to a registry. If the registry already has one, that
// one stays.
func (w *Watcher) Register(registry prometheus.Registerer) error { return register(registry, w) }

func register(registry prometheus.Registerer, c prometheus.Collector) error {
	err := registry.Register(c)
	var registered prometheus.AlreadyRegisteredError
	if err != nil && !errors.As(err, &registered) {
		return errors.Wrap(err, "cannot register the metrics of the database")
	}
	return nil
}

// Start waits for the database and then refreshes the metrics every minute until
// ctx is done.
func (w *Watcher) Start(ctx context.Context) error {
	select {
	case <-ctx.Done():
		return nil
	case <-w.connection.Ready():
	}
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		if err := w.refresh(ctx); err != nil {
			w.log.Info("cannot read collection progress", "error", err.Error())
		}
	}, refreshInterval)
	return nil
}

// NeedLeaderElection returns true, so that only one replica runs the queries.
func (w *Watcher) NeedLeaderElection() bool { return true }

func (w *Watcher) refresh(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, refreshTimeout)
	defer cancel()
	f, err := w.read(ctx)
	w.mu.Lock()
	defer w.mu.Unlock()
	w.valid = err == nil
	w.latest = f
	return err
}

func (w *Watcher) read(ctx context.Context) (snapshot, error) {
	pool, err := w.connection.Pool()
	if err != nil {
		return snapshot{}, err
	}
	now := w.clock.Now()
	present := hour.Of(now)
	input, err := postgres.ReadBoundaryInput(ctx, pool, w.scope, w.limits.Oldest(present), present)
	if err != nil {
		return snapshot{}, err
	}

	input.Collecting = true // Assume a collector exists, so that a stalled one shows.
	f := snapshot{gap: w.limits.Gap(present, input.Ledger)}
	if at := w.limits.Boundary(present, input).Cap(present); !at.IsZero() {
		f.boundary = at
	}
	if f.lag, err = w.lag(ctx, pool, now); err != nil {
		return snapshot{}, err
	}
	uncollected, err := postgres.OverdueHours(ctx, pool, w.scope, w.limits.Oldest(present))
	if err != nil {
		return snapshot{}, err
	}
	f.overdue = len(uncollected)
	if f.totals, err = postgres.SumLedger(ctx, pool, w.scope); err != nil {
		return snapshot{}, err
	}
	if f.missingIdle, err = postgres.CountMissingIdleHours(ctx, pool, w.scope.ClusterID); err != nil {
		return snapshot{}, err
	}
	if f.missing, err = postgres.CountMissing(ctx, pool, w.scope.ClusterID); err != nil {
		return snapshot{}, err
	}
	if f.meters, err = w.readMeters(ctx, pool, now); err != nil {
		return snapshot{}, err
	}
	f.platform = w.readPlatform(ctx, pool, now)
	f.claims, err = w.readClaims(ctx, pool, f.platform.months)
	return f, err
}

// Describe implements prometheus.Collector.
func (w *Watcher) Describe(out chan<- *prometheus.Desc) {
	out <- boundary
	out <- gap
	out <- lag
	out <- late
	out <- doubtful
	out <- overdue
	out <- incomplete
	out <- unbilledGPUs
	out <- mismeasured
	out <- missingIdle
	out <- unclaimed
	out <- unrated
	out <- missingSubscriptions
	out <- settledMissing
	out <- cloudUnbilled
	out <- poolUnrecovered
	describeMeters(out)
}

// Collect implements prometheus.Collector.
func (w *Watcher) Collect(out chan<- prometheus.Metric) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !w.valid {
		return
	}
	if !w.latest.boundary.IsZero() {
		out <- prometheus.MustNewConstMetric(boundary, prometheus.GaugeValue, float64(w.latest.boundary.Unix()))
	}
	out <- prometheus.MustNewConstMetric(gap, prometheus.GaugeValue, float64(w.latest.gap)) //nolint:promlinter // Hours are counted items here, not a duration.
	if w.latest.lag != nil {
		out <- prometheus.MustNewConstMetric(lag, prometheus.GaugeValue, w.latest.lag.Seconds())
	}
	out <- prometheus.MustNewConstMetric(late, prometheus.CounterValue, float64(w.latest.totals.LateChanges))
	w.latest.collectDoubts(out)
	w.latest.meters.collect(out)
	w.latest.platform.collect(out)
	collectMissing(out, w.latest.missing)
	for m, c := range w.latest.claims {
		if c.Measured.Sign() > 0 { // The ratio is undefined without usage.
			unclaimedShare, unratedShare := c.Shares()
			out <- prometheus.MustNewConstMetric(unclaimed, prometheus.GaugeValue, unclaimedShare, string(m))
			out <- prometheus.MustNewConstMetric(unrated, prometheus.GaugeValue, unratedShare, string(m))
		}
	}
}

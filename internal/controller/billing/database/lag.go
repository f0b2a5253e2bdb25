package database

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

// SetActivePeriods enables the metric for how far charging lags behind. The callback
// returns each Subscription's activation and deactivation time by UID, or false if
// they are not known yet. The database cannot supply them, because it also holds
// Subscriptions that disappeared from the cluster. It is a no-op on a nil Watcher.
func (w *Watcher) SetActivePeriods(activePeriods func(context.Context) (map[string]tick.ActivePeriod, bool)) {
	if w == nil {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.activePeriods = activePeriods
}

// lag returns the age of the oldest watermark, the last hour whose charges are final
// for a Subscription. It returns nil if the active periods are unknown.
func (w *Watcher) lag(ctx context.Context, pool *pgxpool.Pool, now time.Time) (*time.Duration, error) {
	w.mu.Lock()
	activePeriods := w.activePeriods
	w.mu.Unlock()
	if activePeriods == nil {
		return nil, nil //nolint:nilnil // Nil omits the metric.
	}
	periods, ok := activePeriods(ctx)
	if !ok {
		return nil, nil //nolint:nilnil // Nil omits the metric.
	}
	watermarks, err := postgres.Watermarks(ctx, pool, w.scope.ClusterID, slices.Sorted(maps.Keys(periods)))
	if err != nil {
		return nil, err
	}
	behind := charge.Lag(now, periods, watermarks)
	return &behind, nil
}

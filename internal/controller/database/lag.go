package database

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/finops/charge"
	"github.com/provider-finops/provider-finops/internal/finops/tick"
)

// SetActivePeriods enables the charge lag metric. The callback returns the active
// period of each Subscription by UID, or false if they are not known yet. The
// database cannot supply this list, because it also holds missing Subscriptions,
// which have their own metric. It is a no-op on a nil Watcher.
func (w *Watcher) SetActivePeriods(activePeriods func(context.Context) (map[string]tick.ActivePeriod, bool)) {
	if w == nil {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.activePeriods = activePeriods
}

// lag returns the age of the oldest charge watermark, or nil if the active
// periods are unknown.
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

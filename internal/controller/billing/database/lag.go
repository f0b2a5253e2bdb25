package database

import (
	"context"
	"iter"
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
func (w *Watcher) SetActivePeriods(activePeriods func(context.Context) (iter.Seq2[string, tick.ActivePeriod], bool)) {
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
	var behind time.Duration
	for page := range pages(periods) {
		watermarks, err := postgres.Watermarks(ctx, pool, w.scope.ClusterID, slices.Sorted(maps.Keys(page)))
		if err != nil {
			return nil, err
		}
		behind = max(behind, charge.Lag(now, page, watermarks))
	}
	return &behind, nil
}

// lagPageSize bounds the memory of a refresh, which takes about 400 bytes per Subscription.
const lagPageSize = 5000

// pages yields the periods in one map, which it reuses.
func pages(periods iter.Seq2[string, tick.ActivePeriod]) iter.Seq[map[string]tick.ActivePeriod] {
	return func(yield func(map[string]tick.ActivePeriod) bool) {
		page := map[string]tick.ActivePeriod{}
		for uid, period := range periods {
			if len(page) == lagPageSize {
				if !yield(page) {
					return
				}
				clear(page)
			}
			page[uid] = period
		}
		yield(page)
	}
}

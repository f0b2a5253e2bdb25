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

// Follow has the watcher tell how far the charges of Subscriptions are behind. It is
// told their lives, by uid, or false while they are not known: the database also
// holds missing Subscriptions, which have their own metric.
// A nil Watcher tells nothing.
func (w *Watcher) Follow(activePeriods func(context.Context) (map[string]tick.Life, bool)) {
	if w == nil {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.activePeriods = activePeriods
}

// lag is how far the charges are behind, nil while it is not known who is charged.
func (w *Watcher) lag(ctx context.Context, pool *pgxpool.Pool, now time.Time) (*time.Duration, error) {
	w.mu.Lock()
	activePeriods := w.activePeriods
	w.mu.Unlock()
	if activePeriods == nil {
		return nil, nil //nolint:nilnil // What is not known is no figure.
	}
	periods, ok := activePeriods(ctx)
	if !ok {
		return nil, nil //nolint:nilnil // As above.
	}
	watermarks, err := postgres.Watermarks(ctx, pool, w.scope.ClusterID, slices.Sorted(maps.Keys(periods)))
	if err != nil {
		return nil, err
	}
	behind := charge.Lag(now, periods, watermarks)
	return &behind, nil
}

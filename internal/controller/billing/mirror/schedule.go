package mirror

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
)

// StoreSchedule records a valid PriceBook that has a schedule or had one. It leaves others
// to the collectors. unused is true if a schedule was skipped because the PriceBook is not
// active and no collector has stored it.
func (m *Mirror) StoreSchedule(ctx context.Context, uid string, b pricing.PriceBook) (unused bool, err error) {
	timeline := b.Timeline()
	if timeline == nil {
		return false, nil
	}
	err = m.execute(ctx, func(pool *pgxpool.Pool, at time.Time) (func(), error) {
		last, err := postgres.LastPriceBook(ctx, pool, m.clusterID, uid)
		switch {
		case err != nil, len(timeline) == 1 && len(last) <= 1:
		case last == nil && !b.Active:
			unused = true
		default:
			_, err = postgres.StoreSchedule(ctx, pool, m.clusterID,
				postgres.PriceBook{Namespace: b.Key.Namespace, Name: b.Key.Name, UID: uid, Generation: b.Generation, Example: b.Example}, timeline, at)
		}
		return func() {}, err
	})
	return unused, err
}

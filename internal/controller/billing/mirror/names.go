package mirror

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// IsOpen reports, from memory, whether a Subscription with this name, Offering and parent is
// recorded as activated and not deactivated. Its object may not exist. It returns false if the
// database is unavailable.
func (m *Mirror) IsOpen(ctx context.Context, key, offering, parent ref.Key) bool {
	_, open, _ := m.lookUp(ctx, func() (Recorded, bool) {
		for uid := range m.subscriptions.byName[key] {
			if r := m.subscriptions.byUID[uid]; r.offering == offering && r.parent == parent {
				return r.Recorded, true
			}
		}
		return Recorded{}, false
	})
	return open
}

// AccountsNamed runs [postgres.AccountsNamed].
func (m *Mirror) AccountsNamed(ctx context.Context, name string) ([]postgres.ObjectVersion, error) {
	var found []postgres.ObjectVersion
	err := m.execute(ctx, func(pool *pgxpool.Pool, _ time.Time) (_ func(), err error) {
		found, err = postgres.AccountsNamed(ctx, pool, m.clusterID, name)
		return func() {}, err
	})
	return found, err
}

// ClaimAccountName runs [postgres.ClaimAccountName].
func (m *Mirror) ClaimAccountName(ctx context.Context, name, uid string) error {
	return m.execute(ctx, func(pool *pgxpool.Pool, at time.Time) (func(), error) {
		return func() {}, postgres.ClaimAccountName(ctx, pool, m.clusterID, at, name, uid)
	})
}

package mirror

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
)

// SharedCosts returns the newest version of each name, including deleted ones.
func (m *Mirror) SharedCosts(ctx context.Context) (map[string]postgres.ObjectVersion, error) {
	var latest []postgres.ObjectVersion
	err := m.execute(ctx, func(pool *pgxpool.Pool, _ time.Time) (_ func(), err error) {
		latest, err = postgres.SharedCosts.Latest(ctx, pool, m.clusterID)
		return func() {}, err
	})
	byName := make(map[string]postgres.ObjectVersion, len(latest))
	for _, v := range latest {
		byName[v.Name] = v
	}
	return byName, err
}

// AppendSharedCost records a version, even if the object is recorded as deleted.
func (m *Mirror) AppendSharedCost(ctx context.Context, o postgres.ClusterObject) error {
	return m.execute(ctx, func(pool *pgxpool.Pool, at time.Time) (func(), error) {
		return func() {}, postgres.SharedCosts.Append(ctx, pool, m.clusterID, at, o)
	})
}

// CloseSharedCost marks a SharedCost as deleted at a time on the billing clock.
func (m *Mirror) CloseSharedCost(ctx context.Context, uid string, at time.Time) error {
	return m.execute(ctx, func(pool *pgxpool.Pool, _ time.Time) (func(), error) {
		return func() {}, postgres.SharedCosts.MarkDeleted(ctx, pool, m.clusterID, at, uid)
	})
}

// SharedCostStanding is like [Mirror.AccountStanding], for the SharedCost with a name.
func (m *Mirror) SharedCostStanding(ctx context.Context, name string) (standing contract.SharedCostStanding, now time.Time, _ error) {
	now, err := m.read(ctx, func(s *store.Snapshot, now time.Time) (err error) {
		standing, err = s.SharedCostStanding(ctx, name, now)
		return err
	})
	return standing, now, err
}

package mirror

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/provider-finops/provider-finops/internal/billing/sets"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// OpenMembers returns, from memory, the members with a name. While the database is
// unavailable, it returns the last known ones.
func (m *Mirror) OpenMembers(ctx context.Context, key ref.Key) []sets.OpenMember {
	if m == nil {
		return nil
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	_, _ = m.ensureLoaded(ctx) // The callers' next write reports an outage.
	var members []sets.OpenMember
	for _, r := range m.subscriptions.byName.get(key) {
		if r.Set != "" {
			members = append(members, sets.OpenMember{Set: r.Set, Offering: r.offering, Parent: r.parent})
		}
	}
	return members
}

// AccountStanding returns the result of [store.Snapshot.Standing], and the time on the billing
// clock. It does not load the cache, so a replica that is not the leader can call it.
func (m *Mirror) AccountStanding(ctx context.Context, uid string) (standing contract.Standing, now time.Time, _ error) {
	now, err := m.read(ctx, func(s *store.Snapshot, now time.Time) (err error) {
		standing, err = s.Standing(ctx, uid, now)
		return err
	})
	return standing, now, err
}

// read calls f with a Snapshot of the cluster and the time on the billing clock, which it returns.
func (m *Mirror) read(ctx context.Context, f func(*store.Snapshot, time.Time) error) (time.Time, error) {
	if m == nil {
		return time.Time{}, nil
	}
	now := m.clock.Now()
	pool, err := m.source.Pool()
	if err != nil {
		return now, err
	}
	db := store.Store{Pool: pool, ClusterID: m.clusterID}
	return now, db.Read(ctx, store.Scope{}, func(s *store.Snapshot) error { return f(s, now) })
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

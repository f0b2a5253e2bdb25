package mirror

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// An OpenMember is a Subscription of a SubscriptionSet that is recorded as activated and not
// deactivated. Its object may not exist.
type OpenMember struct {
	Set              string
	Offering, Parent ref.Key
}

// OpenMembers returns, from memory, the members with a name. While the database is
// unavailable, it returns the last known ones.
func (m *Mirror) OpenMembers(ctx context.Context, key ref.Key) []OpenMember {
	if m == nil {
		return nil
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	_, _ = m.ensureLoaded(ctx) // The callers' next write reports an outage.
	var members []OpenMember
	for _, r := range m.subscriptions.byName.get(key) {
		if r.Set != "" {
			members = append(members, OpenMember{r.Set, r.offering, r.parent})
		}
	}
	return members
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

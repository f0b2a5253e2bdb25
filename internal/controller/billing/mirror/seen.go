package mirror

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
)

// MarkSubscriptionSeen records that a Subscription existed until now. If it
// disappears without a deactivation, it is billed up to that time.
func (m *Mirror) MarkSubscriptionSeen(ctx context.Context, uid string) error {
	return m.execute(ctx, func(pool *pgxpool.Pool, at time.Time) (func(), error) {
		return func() {}, postgres.MarkSeen(ctx, pool, m.clusterID, at, []string{uid})
	})
}

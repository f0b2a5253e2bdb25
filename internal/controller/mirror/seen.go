package mirror

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
)

// MarkSubscriptionSeen records that the object with that uid existed until now.
func (m *Mirror) MarkSubscriptionSeen(ctx context.Context, uid string) error {
	return m.execute(ctx, func(pool *pgxpool.Pool, at time.Time) (func(), error) {
		return func() {}, postgres.MarkSeen(ctx, pool, m.clusterID, at, []string{uid})
	})
}

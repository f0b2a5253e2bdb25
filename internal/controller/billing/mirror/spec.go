package mirror

import (
	"context"
	"encoding/json"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
)

// SubscriptionSpecAt queries the spec that a Subscription had at a generation. It
// returns nil if none is recorded.
func (m *Mirror) SubscriptionSpecAt(ctx context.Context, uid string, generation int64) (json.RawMessage, error) {
	var spec json.RawMessage
	err := m.execute(ctx, func(pool *pgxpool.Pool, _ time.Time) (_ func(), err error) {
		spec, err = postgres.SubscriptionSpecAt(ctx, pool, m.clusterID, uid, generation)
		return func() {}, err
	})
	return spec, err
}

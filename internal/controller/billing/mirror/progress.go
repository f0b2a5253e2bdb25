package mirror

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
)

// progressTimeout limits how long an unresponsive database delays a deactivation.
const progressTimeout = 5 * time.Second

type progressRequest struct {
	uid    string
	result postgres.ChargeProgress
}

// ChargeProgress queries up to which hour a Subscription's charges are final, so
// that its deactivation is not dated earlier. Concurrent calls share one statement,
// which starts after all of them and is therefore never stale.
func (m *Mirror) ChargeProgress(ctx context.Context, uid string) (postgres.ChargeProgress, error) {
	if m == nil {
		return postgres.ChargeProgress{}, nil
	}
	request := &progressRequest{uid: uid}
	err := m.progress.submit(ctx, request, m.readProgress)
	return request.result, err
}

func (m *Mirror) readProgress(ctx context.Context, requests []*progressRequest) error {
	uids := make([]string, len(requests))
	for i, r := range requests {
		uids[i] = r.uid
	}
	return m.execute(ctx, func(pool *pgxpool.Pool, _ time.Time) (func(), error) {
		ctx, cancel := context.WithTimeout(ctx, progressTimeout)
		defer cancel()
		results, err := postgres.ReadChargeProgress(ctx, pool, m.clusterID, uids)
		for i, result := range results {
			requests[i].result = result
		}
		return func() {}, err
	})
}

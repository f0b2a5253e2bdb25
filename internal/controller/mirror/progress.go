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

// ChargeProgress queries how far a Subscription has been charged. Concurrent
// calls share one statement, which starts after each of them.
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

package postgres

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
)

// billedAbsentRequests returns those of b.AbsentRequests that a Subscription pays for.
func (b Batch) billedAbsentRequests(ctx context.Context, tx pgx.Tx) (collection.Requests, error) {
	if !b.AbsentRequests.Any() {
		return collection.Requests{}, nil
	}
	billed, err := One[collection.Requests](ctx, tx, NewQuery("", sqlFile("billed_by_request"), pgx.StrictNamedArgs{"cluster_id": b.ClusterID, "hour": b.Hour}))
	if err != nil {
		return collection.Requests{}, err
	}
	return billed.And(b.AbsentRequests), nil
}

// checkRequests reports whether the staged rows have lost b.AbsentRequests, and if so,
// whether the stored rows are complete and must be kept.
func (b Batch) checkRequests(ctx context.Context, tx pgx.Tx) (lost, keep bool, err error) {
	if !b.AbsentRequests.Any() {
		return false, false, nil
	}
	args := b.key()
	args["cpu"] = b.AbsentRequests.CPU
	args["ram"] = b.AbsentRequests.RAM
	complete, err := One[bool](ctx, tx, NewQuery("", sqlFile("hour_has_requests"), args))
	if err != nil {
		return false, false, err
	}
	if complete {
		return true, true, nil
	}
	args["history"] = max(b.RequestHistory, 1)
	lost, err = One[bool](ctx, tx, NewQuery("", sqlFile("requests_lost"), args))
	return lost, false, err
}

package postgres

import (
	"context"
	"fmt"
	"iter"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
)

// Workloads streams the distinct workloads that have an allocation in the hours.
func Workloads(ctx context.Context, db DB, s Scope, hours Hours) iter.Seq2[charge.Workload, error] {
	return Stream[charge.Workload](ctx, db, NewQuery("list workloads", sqlFile("workloads"), s.during(hours)))
}

// VersionsDuring returns the IDs of a Subscription's versions that were current at
// some time in the hours.
func VersionsDuring(ctx context.Context, db DB, clusterID, uid string, hours Hours) ([]int64, error) {
	return All[int64](ctx, db, NewQuery(fmt.Sprintf("list the versions of subscription uid %q", uid), sqlFile("versions_during"), pgx.StrictNamedArgs{
		"cluster_id": clusterID, "uid": uid, "first_hour": hours.First, "end_hour": hours.End,
	}))
}

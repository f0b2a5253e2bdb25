package postgres

import (
	"context"
	_ "embed"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
)

var (
	//go:embed sql/workloads.sql
	workloadsSQL string

	//go:embed sql/versions_during.sql
	versionsDuringSQL string
)

// A Workload holds the names in an OpenCost usage row that a Subscription's
// spec.usageSources are matched against. Matching is the version of the matching rules.
type Workload struct {
	Namespace, Controller, ControllerKind, Pod string

	Matching collection.NameMatching
}

// EachWorkload calls visit once for each distinct workload with a usage row in the hours.
func EachWorkload(ctx context.Context, db DB, s Scope, hours Hours, visit func(Workload)) error {
	rows, err := db.Query(ctx, workloadsSQL, pgx.StrictNamedArgs{
		"cluster_id": s.ClusterID, "aggregation": s.Aggregation, "first_hour": hours.First, "end_hour": hours.End,
	})
	if err != nil {
		return fmt.Errorf("cannot list workloads: %w", err)
	}
	var w Workload
	_, err = pgx.ForEachRow(rows, []any{&w.Namespace, &w.Controller, &w.ControllerKind, &w.Pod, &w.Matching}, func() error {
		visit(w)
		return nil
	})
	if err != nil {
		return fmt.Errorf("cannot list workloads: %w", err)
	}
	return nil
}

// VersionsDuring returns the IDs of a Subscription's versions that were current at
// some time in the hours.
func VersionsDuring(ctx context.Context, db DB, clusterID, uid string, hours Hours) ([]int64, error) {
	rows, err := db.Query(ctx, versionsDuringSQL, pgx.StrictNamedArgs{
		"cluster_id": clusterID, "uid": uid, "first_hour": hours.First, "end_hour": hours.End,
	})
	if err != nil {
		return nil, fmt.Errorf("cannot list the versions of subscription uid %q: %w", uid, err)
	}
	ids, err := pgx.CollectRows(rows, pgx.RowTo[int64])
	if err != nil {
		return nil, fmt.Errorf("cannot list the versions of subscription uid %q: %w", uid, err)
	}
	return ids, nil
}

package postgres

import (
	"context"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
)

// ReadWorkloadUsage visits, in no order, what each Inline Subscription of q is charged for
// over all of its hours, by workload and PriceBook. A workload has a pod only if it has no
// controller, and can be visited more than once. Hour is when it first ran. Nil namespaces
// select all. It leaves the settings of tx as they are.
func ReadWorkloadUsage(ctx context.Context, tx pgx.Tx, q UsageQuery, namespaces []string, visit func(Usage)) error {
	args := inNamespaces(q.args(false), Hours{First: q.First, End: q.End}, namespaces)
	return eachUsage(ctx, tx, NewQuery("read the usage by workload", sqlFile("workload_usage"), args), visit)
}

// ReadWorkloadSeries is [ReadWorkloadUsage] for custom meters, but by hour.
func ReadWorkloadSeries(ctx context.Context, tx pgx.Tx, q SelectionQuery, namespaces []string, visit func(*SelectedSeries) error) error {
	args := inNamespaces(q.args(q.Meters()), q.Hours, namespaces)
	return withInlineUsage(ctx, tx, func(db DB) error {
		return Each(ctx, db, NewQuery("read the usage of custom meters by workload", sqlFile("workload_series"), args), visit)
	})
}

func inNamespaces(args pgx.StrictNamedArgs, hours Hours, namespaces []string) pgx.StrictNamedArgs {
	var starts []time.Time
	for h := hours.First; h.Before(hours.End); h = h.Add(hour.Length) {
		starts = append(starts, h)
	}
	args["hours"], args["namespaces"] = starts, namespaces
	return args
}

// SourceNamespaces returns the namespaces in which Subscription versions can select
// workloads, or nil if that is any namespace.
func SourceNamespaces(ctx context.Context, db DB, clusterID string, versionIDs []int64) ([]string, error) {
	namespaces, err := All[string](ctx, db, NewQuery("read the namespaces of the usage sources", sqlFile("source_namespaces"),
		pgx.StrictNamedArgs{"cluster_id": clusterID, "version_ids": versionIDs}))
	if slices.Contains(namespaces, "") {
		return nil, err
	}
	return namespaces, err
}

// ChargedAggregations splits hours into queries that each have the aggregation by which their
// hours were charged. Hours that were not collected join their neighbors.
func ChargedAggregations(ctx context.Context, db DB, s Scope, hours Hours) ([]UsageQuery, error) {
	type row struct {
		Hour        time.Time
		Aggregation string
	}
	queries := []UsageQuery{{ClusterID: s.ClusterID, Aggregation: s.Aggregation, First: hours.First, End: hours.End}}
	first := true
	err := Each(ctx, db, NewQuery("read the aggregations", sqlFile("charged_aggregations"), s.during(hours)), func(r *row) error {
		switch last := &queries[len(queries)-1]; {
		case first:
			first, last.Aggregation = false, r.Aggregation
		case last.Aggregation != r.Aggregation:
			last.End = r.Hour
			queries = append(queries, UsageQuery{ClusterID: s.ClusterID, Aggregation: r.Aggregation, First: r.Hour, End: hours.End})
		}
		return nil
	})
	return queries, err
}

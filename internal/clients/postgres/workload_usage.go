package postgres

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
)

// ReadWorkloadUsage visits, in no order, what each Inline Subscription of q is charged for
// over all of its hours, by workload and PriceBook. A workload has a pod only if it has no
// controller, and can be visited more than once. Hour is when it first ran.
// It leaves the settings of tx as they are.
func ReadWorkloadUsage(ctx context.Context, tx pgx.Tx, q UsageQuery, filter SourceFilter, visit func(Usage)) error {
	args := filter.addTo(q.args(false), Hours{First: q.First, End: q.End})
	return eachUsage(ctx, tx, NewQuery("read the usage by workload", sqlFile("workload_usage"), args), visit)
}

// ReadWorkloadSeries is [ReadWorkloadUsage] for custom meters, but by hour.
func ReadWorkloadSeries(ctx context.Context, tx pgx.Tx, q SelectionQuery, filter SourceFilter, visit func(*SelectedSeries) error) error {
	args := filter.addTo(q.args(q.Meters()), q.Hours)
	return withInlineUsage(ctx, tx, func(db DB) error {
		return Each(ctx, db, NewQuery("read the usage of custom meters by workload", sqlFile("workload_series"), args), visit)
	})
}

// A SourceFilter skips usage that some usage sources cannot select. Usage passes if it fits any
// of the lists. The zero value passes everything.
type SourceFilter struct {
	Namespaces               []string
	Controllers, Pods, Kinds []string // Of the sources without a namespace.
}

func (f SourceFilter) addTo(args pgx.StrictNamedArgs, hours Hours) pgx.StrictNamedArgs {
	var starts []time.Time
	for h := hours.First; h.Before(hours.End); h = h.Add(hour.Length) {
		starts = append(starts, h)
	}
	args["hours"] = starts
	args["namespaces"] = f.Namespaces
	args["controllers"] = f.Controllers
	args["pods"] = f.Pods
	args["kinds"] = f.Kinds
	return args
}

// ReadSourceFilter returns the filter for the usage sources of Subscription versions.
func ReadSourceFilter(ctx context.Context, db DB, clusterID string, versionIDs []int64) (SourceFilter, error) {
	return One[SourceFilter](ctx, db, NewQuery("read the usage sources", sqlFile("source_filter"),
		pgx.StrictNamedArgs{"cluster_id": clusterID, "version_ids": versionIDs}))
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
			first = false
			last.Aggregation = r.Aggregation
		case last.Aggregation != r.Aggregation:
			last.End = r.Hour
			queries = append(queries, UsageQuery{ClusterID: s.ClusterID, Aggregation: r.Aggregation, First: r.Hour, End: hours.End})
		}
		return nil
	})
	return queries, err
}

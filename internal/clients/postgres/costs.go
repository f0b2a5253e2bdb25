package postgres

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/core/billing/cost"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// NamespaceCosts are OpenCost's costs of one kind, in micros. Namespaces without one are left out.
type NamespaceCosts struct {
	Kind       meter.Name `json:"kind"`
	Namespaces []string   `json:"namespaces"`
	Amounts    []int64    `json:"amounts"`
}

// StoreCosts replaces OpenCost's cost of the workloads of an hour. It writes only what differs.
func StoreCosts(ctx context.Context, db DB, s Scope, hour time.Time, currency string, h cost.Hour) error {
	namespaces := slices.Sorted(maps.Keys(h.Amounts))
	kinds := cost.Kinds()
	rows := make([]NamespaceCosts, len(kinds))
	for i, kind := range kinds {
		row := NamespaceCosts{Kind: kind, Namespaces: []string{}, Amounts: []int64{}}
		for _, namespace := range namespaces {
			if amount := h.Amounts[namespace][kind]; amount != 0 {
				row.Namespaces = append(row.Namespaces, namespace)
				row.Amounts = append(row.Amounts, int64(amount))
			}
		}
		rows[i] = row
	}
	return exec(ctx, db, NewQuery(fmt.Sprintf("store the cost of hour %q", hour.UTC().Format(time.RFC3339)), sqlFile("store_costs"), pgx.StrictNamedArgs{
		"cluster_id": s.ClusterID, "aggregation": s.Aggregation, "hour": hour, "currency": currency, "whole": h.Whole, "own_prices": h.OwnPrices, "costs": rows,
	}))
}

// StoredCosts are a row of the table allocation_costs.
type StoredCosts struct {
	NamespaceCosts

	Hour                  time.Time
	Aggregation, Currency string
	Whole, OwnPrices      bool
}

// EachCost visits the costs of all aggregations, in no order.
func EachCost(ctx context.Context, db DB, clusterID string, hours Hours, visit func(*StoredCosts) error) error {
	return Each(ctx, db, NewQuery("read OpenCost's costs", sqlFile("costs"), pgx.StrictNamedArgs{
		"cluster_id": clusterID, "first_hour": hours.First, "end_hour": hours.End,
	}), visit)
}

// ReadNamespaceShares is like [ReadNamespaceTotals], but counts the larger of usage and request,
// and sets only Namespace, Payers and the quantities. Nil namespaces select all.
func ReadNamespaceShares(ctx context.Context, tx pgx.Tx, q UsageQuery, namespaces []string, visit func(Usage)) error {
	q.TotalsFor = Hours{First: q.First, End: q.End}
	return eachUsage(ctx, tx, NewQuery("read usage", sqlFile("namespace_shares"), SourceFilter{Namespaces: namespaces}.addTo(q.args(true), q.TotalsFor)), visit)
}

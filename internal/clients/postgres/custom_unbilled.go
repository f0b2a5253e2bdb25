package postgres

import (
	"context"
	"math/big"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// An UnbilledKey identifies a row of custom_unbilled.
type UnbilledKey struct {
	Meter  meter.Name
	Hour   time.Time // In UTC.
	Reason charge.LeakReason
}

// CustomUnbilled is usage of a custom meter that was not billed.
type CustomUnbilled struct {
	UnbilledKey

	Quantity  *big.Rat
	Namespace string // An example, only from [CountUnselected].
}

// AddCustomUnbilled adds to the stored quantities.
func AddCustomUnbilled(ctx context.Context, db DB, clusterID string, at time.Time, rows []CustomUnbilled) error {
	if len(rows) == 0 {
		return nil
	}
	meters := make([]meter.Name, len(rows))
	hours := make([]time.Time, len(rows))
	reasons := make([]charge.LeakReason, len(rows))
	quantities := make([]pgtype.Numeric, len(rows))
	for i, r := range rows {
		meters[i] = r.Meter
		hours[i] = r.Hour
		reasons[i] = r.Reason
		quantities[i] = truncatedNumeric(r.Quantity)
	}
	return exec(ctx, db, NewQuery("store the unbilled usage of custom meters", sqlFile("add_custom_unbilled"), pgx.StrictNamedArgs{
		"cluster_id": clusterID, "at": at, "meters": meters, "hours": hours, "reasons": reasons, "quantities": quantities,
	}))
}

// CountUnselected stores and returns the usage that none of q.Subscriptions selects, for the
// settled hours of the meters that no earlier call counted. It omits the namespaces that pooled
// has for a month. The caller must exclude concurrent calls. For many Subscriptions, first call [PrepareInlineUsage].
func CountUnselected(ctx context.Context, db DB, q SelectionQuery, meters []meter.Name, pooled map[bill.Month][]string, at time.Time) ([]CustomUnbilled, error) {
	const purpose = "count the unselected usage of custom meters"
	all := CustomQuery{ClusterID: q.ClusterID, Meters: meters, First: q.Hours.First, End: q.Hours.End}
	due, err := All[UnbilledKey](ctx, db, NewQuery(purpose, sqlFile("uncounted_meter_hours"), all.args()))
	if err != nil {
		return nil, err
	}
	if len(due) == 0 {
		return nil, nil
	}
	isDue := make(map[UnbilledKey]bool, len(due))
	counted := make([]CustomUnbilled, len(due))
	for i, key := range due {
		isDue[key] = true
		key.Reason = charge.NoSubscription // This row marks the hour as counted.
		counted[i] = CustomUnbilled{UnbilledKey: key, Quantity: new(big.Rat)}
	}
	q.Hours = Hours{First: due[0].Hour, End: due[len(due)-1].Hour.Add(hour.Length)}
	var months []time.Time
	var namespaces []string
	for month, names := range pooled {
		months = append(months, slices.Repeat([]time.Time{month.Start()}, len(names))...)
		namespaces = append(namespaces, names...)
	}
	args := q.args(meters)
	args["pooled_months"] = months
	args["pooled_namespaces"] = namespaces
	found, err := All[CustomUnbilled](ctx, db, NewQuery(purpose, sqlFile("unselected_series"), args))
	if err != nil {
		return nil, err
	}
	found = slices.DeleteFunc(found, func(u CustomUnbilled) bool { return !isDue[UnbilledKey{Meter: u.Meter, Hour: u.Hour}] })
	return found, AddCustomUnbilled(ctx, db, q.ClusterID, at, slices.Concat(counted, found))
}

// RecentCustomUnbilled returns the sums by meter and reason of what was counted after since.
func RecentCustomUnbilled(ctx context.Context, db DB, clusterID string, since time.Time) ([]CustomUnbilled, error) {
	return All[CustomUnbilled](ctx, db, NewQuery("read the unbilled usage of custom meters", sqlFile("recent_custom_unbilled"),
		pgx.StrictNamedArgs{"cluster_id": clusterID, "since": since}))
}

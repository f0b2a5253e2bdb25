package postgres

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// CountedThrough returns the last hour whose claims are stored, the zero time if
// there is none.
func CountedThrough(ctx context.Context, db DB, s Scope) (time.Time, error) {
	return One[time.Time](ctx, db, NewQuery("read which hours are counted", sqlFile("counted_through"), pgx.StrictNamedArgs{"cluster_id": s.ClusterID, "aggregation": s.Aggregation}))
}

// AddUsageClaims stores the claims of hours, and replaces the quantities of those that have some.
func AddUsageClaims(ctx context.Context, db DB, s Scope, at time.Time, byHour map[time.Time]charge.Claims) error {
	var (
		hours                        []time.Time
		meters, unbilled             []string
		measured, unclaimed, unrated []pgtype.Numeric
	)
	for hour, claims := range byHour {
		for m, c := range claims {
			hours = append(hours, hour)
			meters = append(meters, string(m))
			measured = append(measured, truncatedNumeric(c.Measured))
			unclaimed = append(unclaimed, truncatedNumeric(c.Unclaimed))
			unrated = append(unrated, truncatedNumeric(c.Unrated))
			unbilled = append(unbilled, leaksJSON(c.Unbilled))
		}
	}
	if len(hours) == 0 {
		return nil
	}
	return exec(ctx, db, NewQuery("store usage claims", sqlFile("add_usage_claims"), pgx.StrictNamedArgs{
		"cluster_id": s.ClusterID, "aggregation": s.Aggregation, "at": at,
		"hours": hours, "meters": meters, "measured": measured, "unclaimed": unclaimed, "unrated": unrated, "unbilled": unbilled,
	}))
}

// leaksJSON returns the JSON form of leaks, with decimal quantities instead of fractions.
func leaksJSON(leaks charge.Leaks) string {
	items := make([]string, len(leaks))
	for i, l := range leaks {
		items[i] = fmt.Sprintf(`{"reason":%q,"pricebookId":%d,"quantity":%q}`, l.Reason, l.BookID, charge.FormatQuantity(l.Quantity))
	}
	slices.Sort(items)
	return "[" + strings.Join(items, ",") + "]"
}

// UsageClaims returns the claims of an hour, and none if it was not counted. The zero time
// selects the last counted hour.
func UsageClaims(ctx context.Context, db DB, s Scope, hour time.Time) (charge.Claims, error) {
	type row struct {
		charge.Claim

		Meter meter.Name
	}
	claims := charge.Claims{}
	q := NewQuery("read usage claims", sqlFile("usage_claims"), pgx.StrictNamedArgs{
		"cluster_id": s.ClusterID, "aggregation": s.Aggregation, "hour": pgtype.Timestamptz{Time: hour, Valid: !hour.IsZero()},
	})
	return claims, Each(ctx, db, q, func(r *row) error {
		claims[r.Meter] = new(r.Claim)
		return nil
	})
}

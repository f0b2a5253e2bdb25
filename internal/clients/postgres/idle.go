package postgres

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/provider-finops/provider-finops/internal/core/billing/idle"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// DueIdleHours returns the final hours from oldest on whose idle cost is not stored, in
// the order in which to request them. It first records new ones without an amount, so
// that they count as missing if the run ends early.
func DueIdleHours(ctx context.Context, db DB, s Scope, oldest, at time.Time) ([]time.Time, error) {
	_, err := db.Exec(ctx, sqlFile("add_idle_hours"), pgx.StrictNamedArgs{
		"cluster_id": s.ClusterID, "aggregation": s.Aggregation, "oldest": oldest, "at": at, "meters": meter.Requestable(),
	})
	if err != nil {
		return nil, fmt.Errorf("cannot record the hours whose idle cost is due: %w", err)
	}
	return All[time.Time](ctx, db, NewQuery("list the hours whose idle cost is due", sqlFile("due_idle_hours"), pgx.StrictNamedArgs{"cluster_id": s.ClusterID, "oldest": oldest}))
}

// StoreIdleHour sets the costs of an hour that [DueIdleHours] returned. It never replaces
// a stored cost, which may have been billed.
func StoreIdleHour(ctx context.Context, db DB, clusterID string, hour time.Time, costs idle.Costs, prices idle.Prices, at time.Time) error {
	meters := meter.Requestable()
	amounts := make([]int64, len(meters))
	rates := make([]pgtype.Int8, len(meters))
	for i, m := range meters {
		amounts[i] = int64(costs[m])
		rates[i] = pgtype.Int8{Int64: int64(prices.Rates[m]), Valid: prices.Rates != nil}
	}
	return exec(ctx, db, NewQuery(fmt.Sprintf("store the idle cost of hour %q", hour.UTC().Format(time.RFC3339)), sqlFile("store_idle_hour"), pgx.StrictNamedArgs{
		"cluster_id": clusterID, "hour": hour, "meters": meters, "amounts": amounts, "currency": prices.Currency,
		"rates": rates, "own_prices": prices.Own, "at": at,
	}))
}

// RecordIdleFailure counts a failed request for the idle cost of an hour.
func RecordIdleFailure(ctx context.Context, db DB, clusterID string, hour time.Time, cause error, at time.Time) error {
	return exec(ctx, db, NewQuery(fmt.Sprintf("record the failed idle request of hour %q", hour.UTC().Format(time.RFC3339)), sqlFile("record_idle_failure"),
		pgx.StrictNamedArgs{"cluster_id": clusterID, "hour": hour, "last_error": sanitizeMessage(cause.Error()), "at": at}))
}

// CountMissingIdleHours returns the number of hours whose idle cost was due and is not stored.
func CountMissingIdleHours(ctx context.Context, db DB, clusterID string) (int64, error) {
	return One[int64](ctx, db, NewQuery("count the hours without idle cost", "SELECT count(DISTINCT hour) FROM idle_hours WHERE cluster_id = $1 AND amount_micros IS NULL", clusterID))
}

package postgres

import (
	"context"
	_ "embed"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/core/billing/idle"
)

var (
	//go:embed sql/add_idle_hours.sql
	addIdleHoursSQL string

	//go:embed sql/due_idle_hours.sql
	dueIdleHoursSQL string

	//go:embed sql/store_idle_hour.sql
	storeIdleHourSQL string
)

// DueIdleHours returns the final hours from oldest on whose idle cost is not stored, in
// the order in which to request them. It first records new ones without an amount, so
// that they count as missing if the run ends early.
func DueIdleHours(ctx context.Context, db DB, s Scope, oldest, at time.Time) ([]time.Time, error) {
	_, err := db.Exec(ctx, addIdleHoursSQL, pgx.StrictNamedArgs{
		"cluster_id": s.ClusterID, "aggregation": s.Aggregation, "oldest": oldest, "at": at, "meters": idle.Meters(),
	})
	if err != nil {
		return nil, fmt.Errorf("cannot record the hours whose idle cost is due: %w", err)
	}
	rows, _ := db.Query(ctx, dueIdleHoursSQL, pgx.StrictNamedArgs{"cluster_id": s.ClusterID, "oldest": oldest}) // CollectRows returns the error.
	hours, err := pgx.CollectRows(rows, pgx.RowTo[time.Time])
	if err != nil {
		return nil, fmt.Errorf("cannot list the hours whose idle cost is due: %w", err)
	}
	return hours, nil
}

// StoreIdleHour sets the costs of an hour that [DueIdleHours] returned. It never replaces
// a stored cost, which may have been billed.
func StoreIdleHour(ctx context.Context, db DB, clusterID string, hour time.Time, costs idle.Costs, currency string, at time.Time) error {
	meters := idle.Meters()
	amounts := make([]int64, len(meters))
	for i, m := range meters {
		amounts[i] = int64(costs[m])
	}
	_, err := db.Exec(ctx, storeIdleHourSQL, pgx.StrictNamedArgs{
		"cluster_id": clusterID, "hour": hour, "meters": meters, "amounts": amounts, "currency": currency, "at": at,
	})
	if err != nil {
		return fmt.Errorf("cannot store the idle cost of hour %q: %w", hour.UTC().Format(time.RFC3339), err)
	}
	return nil
}

// RecordIdleFailure counts a failed request for the idle cost of an hour.
func RecordIdleFailure(ctx context.Context, db DB, clusterID string, hour time.Time, cause error, at time.Time) error {
	_, err := db.Exec(ctx, `UPDATE idle_hours SET failures = failures + 1, last_error = $3, updated_at = $4
		WHERE cluster_id = $1 AND hour = $2 AND amount_micros IS NULL`, clusterID, hour, sanitizeMessage(cause.Error()), at)
	if err != nil {
		return fmt.Errorf("cannot record the failed idle request of hour %q: %w", hour.UTC().Format(time.RFC3339), err)
	}
	return nil
}

// CountMissingIdleHours returns the number of hours whose idle cost was due and is not stored.
func CountMissingIdleHours(ctx context.Context, db DB, clusterID string) (int64, error) {
	rows, _ := db.Query(ctx, "SELECT count(DISTINCT hour) FROM idle_hours WHERE cluster_id = $1 AND amount_micros IS NULL", clusterID)
	n, err := pgx.CollectExactlyOneRow(rows, pgx.RowTo[int64])
	if err != nil {
		return 0, fmt.Errorf("cannot count the hours without idle cost: %w", err)
	}
	return n, nil
}

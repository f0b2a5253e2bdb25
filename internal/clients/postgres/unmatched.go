package postgres

import (
	"context"
	_ "embed"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
)

var (
	//go:embed sql/drop_matched_sources.sql
	dropMatchedSourcesSQL string

	//go:embed sql/record_matched_sources.sql
	recordMatchedSourcesSQL string

	//go:embed sql/unmatched_sources.sql
	unmatchedSourcesSQL string
)

// UnmatchedSources are the usage sources of one staged Subscription that have
// never matched an allocation.
type UnmatchedSources struct {
	Subject int
	Indexes []int // Into spec.usageSources; the first ten.
	Count   int
	Since   time.Time // All of them have been checked from this hour on.
}

// CheckSources records which sources staged by [StageUsage] match an allocation
// before end, and returns those with no match after the given number of final
// hours. It reads no allocations once every source has matched. It unstages
// sources, so [ReadUsage] must not be called on the connection afterwards.
func CheckSources(ctx context.Context, db DB, s Scope, end time.Time, hours int) ([]UnmatchedSources, error) {
	if err := s.recordMatches(ctx, db, end); err != nil {
		return nil, fmt.Errorf("cannot record matched usage sources: %w", err)
	}
	rows, err := db.Query(ctx, unmatchedSourcesSQL, pgx.StrictNamedArgs{
		"cluster_id": s.ClusterID, "aggregation": s.Aggregation, "end_hour": end, "hours": hours,
	})
	if err != nil {
		return nil, fmt.Errorf("cannot list unmatched usage sources: %w", err)
	}
	unmatched, err := pgx.CollectRows(rows, pgx.RowToStructByName[UnmatchedSources])
	if err != nil {
		return nil, fmt.Errorf("cannot list unmatched usage sources: %w", err)
	}
	return unmatched, nil
}

// recordMatches searches backwards from end. Most sources match in the last
// hours, so a long catch-up is rarely read twice.
func (s Scope) recordMatches(ctx context.Context, db DB, end time.Time) error {
	if _, err := db.Exec(ctx, dropMatchedSourcesSQL, pgx.StrictNamedArgs{"cluster_id": s.ClusterID}); err != nil {
		return err
	}
	for step := 2 * time.Hour; ; step = 24 * time.Hour {
		rows, err := db.Query(ctx, "SELECT min(first_window) FROM usage_sources WHERE first_window < least(end_window, $1)", end)
		if err != nil {
			return err
		}
		earliest, err := pgx.CollectExactlyOneRow(rows, pgx.RowTo[*time.Time])
		if err != nil || earliest == nil {
			return err
		}
		first := end.Add(-min(step, end.Sub(*earliest)))
		_, err = db.Exec(ctx, usageMatchesSQL+recordMatchedSourcesSQL, pgx.StrictNamedArgs{
			"cluster_id": s.ClusterID, "aggregation": s.Aggregation, "first_hour": first, "end_hour": end,
		})
		if err != nil {
			return err
		}
		end = first
	}
}

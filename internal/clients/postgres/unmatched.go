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

	//go:embed sql/extend_source_windows.sql
	extendSourceWindowsSQL string

	//go:embed sql/record_matched_sources.sql
	recordMatchedSourcesSQL string

	//go:embed sql/unmatched_sources.sql
	unmatchedSourcesSQL string
)

// UnmatchedSources are the entries of a Subscription's spec.usageSources that have never
// matched a workload reported by OpenCost.
type UnmatchedSources struct {
	SubscriptionIndex int   // Position in the input of [StageUsage].
	Indexes           []int // Into spec.usageSources; the first ten.
	Count             int
	Since             time.Time // All of them have been checked from this hour on.
}

// CheckSources records which usage sources match a workload before end, and returns
// those with no match after the given number of fully collected (final) hours. It costs
// one statement once every source has matched.
//
// It reads the sources from the temporary table that [StageUsage] fills and deletes
// those that match, so [ReadUsage] must not be called on the connection afterwards.
func CheckSources(ctx context.Context, db DB, s Scope, end time.Time, hours int) ([]UnmatchedSources, error) {
	pending, err := s.recordMatches(ctx, db, end)
	if err != nil {
		return nil, fmt.Errorf("cannot record matched usage sources: %w", err)
	}
	if !pending {
		return nil, nil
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

// ExtendSourceWindows makes the next [CheckSources] on the connection search further
// back: from firstHours[i] for the Subscription staged at indexes[i].
func ExtendSourceWindows(ctx context.Context, db DB, indexes []int, firstHours []time.Time) error {
	if _, err := db.Exec(ctx, extendSourceWindowsSQL, pgx.StrictNamedArgs{"indexes": indexes, "first_hours": firstHours}); err != nil {
		return fmt.Errorf("cannot extend the search for usage sources: %w", err)
	}
	return nil
}

// recordMatches searches backwards from end, first three hours and then a day at a
// time. Most sources match in the last hours, so older usage is rarely read. It reports
// whether any source is left unmatched.
func (s Scope) recordMatches(ctx context.Context, db DB, end time.Time) (bool, error) {
	unstage := func(sql string, args pgx.StrictNamedArgs) (*time.Time, error) {
		rows, err := db.Query(ctx, sql, args)
		if err != nil {
			return nil, err
		}
		return pgx.CollectExactlyOneRow(rows, pgx.RowTo[*time.Time])
	}
	earliest, err := unstage(dropMatchedSourcesSQL, pgx.StrictNamedArgs{"cluster_id": s.ClusterID})
	for step := 3 * time.Hour; err == nil && earliest != nil && earliest.Before(end); step = 24 * time.Hour {
		first := end.Add(-min(step, end.Sub(*earliest)))
		earliest, err = unstage(usageMatchesSQL+recordMatchedSourcesSQL, pgx.StrictNamedArgs{
			"cluster_id": s.ClusterID, "aggregation": s.Aggregation, "first_hour": first, "end_hour": end,
		})
		end = first
	}
	return earliest != nil, err
}

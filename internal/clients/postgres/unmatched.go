package postgres

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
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
// one statement once every source has matched. A series of one of the custom meters is a match too.
//
// It reads the sources from the temporary table that [StageUsage] fills and deletes
// those that match, so [ReadUsage] must not be called on the connection afterwards.
func CheckSources(ctx context.Context, db DB, s Scope, end time.Time, hours int, custom ...meter.Name) ([]UnmatchedSources, error) {
	pending, err := s.recordMatches(ctx, db, end, custom)
	if err != nil {
		return nil, fmt.Errorf("cannot record matched usage sources: %w", err)
	}
	if !pending {
		return nil, nil
	}
	return All[UnmatchedSources](ctx, db, NewQuery("list unmatched usage sources", sqlFile("unmatched_sources"), pgx.StrictNamedArgs{
		"cluster_id": s.ClusterID, "aggregation": s.Aggregation, "end_hour": end, "hours": hours,
	}))
}

// ExtendSourceWindows makes the next [CheckSources] on the connection search further
// back: from firstHours[i] for the Subscription staged at indexes[i].
func ExtendSourceWindows(ctx context.Context, db DB, indexes []int, firstHours []time.Time) error {
	return exec(ctx, db, NewQuery("extend the search for usage sources", sqlFile("extend_source_windows"), pgx.StrictNamedArgs{"indexes": indexes, "first_hours": firstHours}))
}

// recordMatches searches backwards from end, first three hours and then a day at a
// time. Most sources match in the last hours, so older usage is rarely read. It reports
// whether any source is left unmatched.
func (s Scope) recordMatches(ctx context.Context, db DB, end time.Time, custom []meter.Name) (bool, error) {
	earliest, err := One[time.Time](ctx, db, NewQuery("", sqlFile("drop_matched_sources"), pgx.StrictNamedArgs{"cluster_id": s.ClusterID}))
	if err != nil {
		return false, err
	}
	for step := 3 * time.Hour; !earliest.IsZero() && earliest.Before(end); step = 24 * time.Hour {
		first := end.Add(-min(step, end.Sub(earliest)))
		earliest, err = One[time.Time](ctx, db, NewQuery("", sqlFile("usage_matches")+sqlFile("record_matched_sources"), s.during(Hours{First: first, End: end})))
		if err != nil {
			return false, err
		}
		if !earliest.IsZero() && len(custom) > 0 {
			q := CustomQuery{ClusterID: s.ClusterID, Meters: custom, First: first, End: end}
			earliest, err = One[time.Time](ctx, db, NewQuery("", sqlFile("custom_matches")+sqlFile("record_matched_sources"), q.args()))
			if err != nil {
				return false, err
			}
		}
		end = first
	}
	return !earliest.IsZero(), nil
}

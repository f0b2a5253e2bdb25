package chargerun

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/finops/collection"
	"github.com/provider-finops/provider-finops/internal/finops/hour"
	"github.com/provider-finops/provider-finops/internal/jobs/execution"
)

const reasonHoursOverdue = "HoursOverdue"

// allocationBoundary returns the hour before which all allocations are final.
// Usage charges can become final only before this boundary.
//
// It also handles uncollected hours that are too old to fetch (MAX_BACKFILL_HOURS).
// Those before the boundary are about to be finalized without usage, so it records them
// first. The others can still be billed, and it warns about them.
func (l loader) allocationBoundary(ctx context.Context, runHour time.Time, snap snapshot) (time.Time, error) {
	oldest := l.limits.Oldest(runHour)
	input, err := postgres.ReadBoundaryInput(ctx, l.db.pool, l.db.allocationScope(), oldest, runHour)
	if err != nil {
		return time.Time{}, err
	}
	input.Collecting = snap.hasAllocationJob
	boundary := l.limits.Boundary(runHour, input).Cap(runHour)

	ledger := input.Ledger // The outcome of collecting each hour.
	if !input.Collecting || ledger.First.IsZero() || !ledger.First.Before(oldest) {
		return boundary, nil
	}
	overdue, err := postgres.OverdueHours(ctx, l.db.pool, l.db.allocationScope(), oldest)
	if err != nil {
		return time.Time{}, err
	}

	// The hour in progress when collection stopped may have no rows to hold the
	// boundary. Keep it recoverable, like the hours after it.
	if slices.ContainsFunc(overdue, ledger.LastCollected.Equal) {
		boundary = collection.Below(ledger.LastCollected).Cap(boundary)
	}

	passed, _ := slices.BinarySearchFunc(overdue, boundary, time.Time.Compare)
	if passed > 0 {
		lost, err := postgres.RecordMissedHours(ctx, l.db.pool, l.db.allocationScope(), overdue[passed-1].Add(hour.Length), l.db.now)
		if err != nil {
			return time.Time{}, err
		}
		if len(lost) > 0 {
			l.reporter(snap).reportOnCostJob(ctx, execution.HoursGivenUp(lost))
		}
	}
	if billable := overdue[passed:]; len(billable) > 0 {
		l.reporter(snap).reportOnCostJob(ctx, execution.Warning(reasonHoursOverdue, fmt.Sprintf(
			"the next allocation run gives up %s; to bill the usage, first raise MAX_BACKFILL_HOURS on the controller above %.0f",
			collection.DescribeHours(billable), runHour.Sub(billable[0]).Hours())))
	}
	return boundary, nil
}

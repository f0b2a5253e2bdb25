package chargerun

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/jobs/execution"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
)

const reasonHoursOverdue = "HoursOverdue"

// allocationBoundary returns the hour before which all allocations, the usage collected
// from OpenCost, are final. Usage charges can become final only before this boundary.
//
// It also handles overdue hours, which were not fully collected and are now too old to
// fetch (MAX_BACKFILL_HOURS). Those before the boundary are recorded as missed, because
// this run finalizes their charges. The others cause a warning: they can still be billed
// if the limit is raised.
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

	// Provisional rows normally keep the boundary from passing their hour, but the hour
	// in which collection stopped may have no rows. Stop the boundary there too, so that
	// the hour can still be billed.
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

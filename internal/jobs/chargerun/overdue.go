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

// checkOverdueHours handles uncollected hours beyond the backfill limit. Those
// below the allocation boundary are about to be finalized without usage, so it
// records them first. The others can still be billed, and it warns about them.
func (r *run) checkOverdueHours(ctx context.Context, evidence collection.Evidence) error {
	oldest, ledger := r.Limits.Oldest(r.pinned.Hour), evidence.Ledger
	if !evidence.Collecting || ledger.First.IsZero() || !ledger.First.Before(oldest) {
		return nil
	}
	overdue, err := postgres.OverdueHours(ctx, r.pool, r.scope(), oldest)
	if err != nil {
		return err
	}

	// The hour in progress when collection stopped may have no rows to hold the
	// boundary. Keep it recoverable, like the hours after it.
	if slices.ContainsFunc(overdue, ledger.LastCollected.Equal) {
		r.pinned.SettledBefore = collection.Below(ledger.LastCollected).Cap(r.pinned.SettledBefore)
	}

	passed, _ := slices.BinarySearchFunc(overdue, r.pinned.SettledBefore, time.Time.Compare)
	if passed > 0 {
		lost, err := postgres.SettleLostHours(ctx, r.pool, r.scope(), overdue[passed-1].Add(hour.Length), r.now)
		if err != nil {
			return err
		}
		if len(lost) > 0 {
			r.reportHours(ctx, execution.HoursGivenUp(lost))
		}
	}
	if held := overdue[passed:]; len(held) > 0 {
		r.reportHours(ctx, execution.Warning(reasonHoursOverdue, fmt.Sprintf(
			"the next allocation run gives up %s; to bill the usage, first raise MAX_BACKFILL_HOURS on the controller above %.0f",
			collection.DescribeHours(held), r.pinned.Hour.Sub(held[0]).Hours())))
	}
	return nil
}

func (r *run) reportHours(ctx context.Context, e execution.Event) {
	r.log.Info(e.Message, "reason", e.Reason)
	if r.world.costJob != nil {
		r.events.Emit(ctx, *r.world.costJob, e)
	}
}

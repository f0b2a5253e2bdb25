package chargerun

import (
	"context"
	"fmt"
	"iter"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/finops/charge"
	"github.com/provider-finops/provider-finops/internal/finops/hour"
)

// closeOut finds the deleted Subscriptions that may go, writes what nobody will
// be there to write once they are gone, and returns them. Everybody else is
// held, which is no error: the next run asks again.
func (r *run) closeOut(ctx context.Context) []*subscriptionState {
	var releasable []*subscriptionState
	rows := map[*subscriptionState][]charge.Row{}
	for _, s := range r.world.subs {
		if !s.awaitingRelease {
			continue
		}
		if hold := s.releaseBlocker(r.pinned); hold != (charge.Hold{}) {
			r.log.Info(hold.Reason, "subscription", s.key, "gate", hold.Gate)
			continue
		}
		if s.bill != nil && !s.superseded() {
			closing, err := s.bill.CloseOut(r.pinned, r.world.feeCurrency)
			if err == nil {
				err = s.bill.Plausible(closing, len(closing), r.MaxAmount)
			}
			if err != nil {
				s.parkOrFail(err)
				continue
			}
			rows[s] = closing
		}
		releasable = append(releasable, s)
	}

	if err := r.writeCloseOut(ctx, releasable, rows); err != nil {
		for _, s := range releasable {
			s.fail(fmt.Errorf("cannot close out: %w", err))
		}
		return nil
	}
	return releasable
}

// endOfTime is when no hour has begun yet.
var endOfTime = time.Date(9999, time.January, 1, 0, 0, 0, 0, time.UTC)

// writeCloseOut stores the last rows of all who leave, in one transaction, and
// clears away what is open after their ends: a row of an hour that was in progress
// when an earlier run could not let them go yet.
func (r *run) writeCloseOut(ctx context.Context, releasable []*subscriptionState, rows map[*subscriptionState][]charge.Row) error {
	if len(rows) == 0 {
		return nil // Nobody of them was ever billed.
	}
	hours, months := spanOf(rows)
	for _, month := range months { // They may lie years apart, and ahead.
		if _, err := postgres.EnsureMonths(ctx, r.pool, month, month); err != nil {
			return err
		}
	}

	conn, err := r.pool.Acquire(ctx)
	if err != nil {
		return fmt.Errorf("cannot connect to write charges: %w", err)
	}
	defer conn.Release()

	return pgx.BeginFunc(ctx, conn, func(tx pgx.Tx) error {
		if err := postgres.PrepareCharges(ctx, tx); err != nil {
			return err
		}
		if _, err := postgres.StageCharges(ctx, tx, closingCharges(releasable, rows)); err != nil {
			return err
		}
		if err := postgres.StageWindows(ctx, tx, windowsFromDeactivation(releasable)); err != nil {
			return err
		}
		deleted, err := postgres.DeleteVanishedCharges(ctx, tx, r.ClusterID, postgres.Hours{First: earliestDeactivationHour(releasable), End: endOfTime})
		if err != nil {
			return err
		}
		written, err := postgres.MergeCharges(ctx, tx, r.ClusterID, hours, r.now)
		r.written += written
		r.deleted += deleted
		return err
	})
}

// windowsFromDeactivation say that nothing is open from the ends of lives on.
func windowsFromDeactivation(releasable []*subscriptionState) iter.Seq[postgres.ChargedWindow] {
	return func(yield func(postgres.ChargedWindow) bool) {
		for _, s := range releasable {
			if s.bill == nil {
				continue
			}
			if !yield(postgres.ChargedWindow{SubscriptionUID: s.uid, First: hour.Of(s.period.DeactivatedAt)}) {
				return
			}
		}
	}
}

func earliestDeactivationHour(releasable []*subscriptionState) time.Time {
	first := endOfTime
	for _, s := range releasable {
		if ended := hour.Of(s.period.DeactivatedAt); s.bill != nil && ended.Before(first) {
			first = ended
		}
	}
	return first
}

func closingCharges(releasable []*subscriptionState, rows map[*subscriptionState][]charge.Row) iter.Seq2[postgres.Charge, error] {
	return func(yield func(postgres.Charge, error) bool) {
		for _, s := range releasable {
			for _, row := range rows[s] {
				c, err := s.toRecord(row)
				if !yield(c, err) || err != nil {
					return
				}
			}
		}
	}
}

// spanOf is the span of hours of some rows, and the months they lie in.
func spanOf(rows map[*subscriptionState][]charge.Row) (postgres.Hours, []time.Time) {
	var hours postgres.Hours
	var months []time.Time
	for _, subRows := range rows {
		for _, row := range subRows {
			if hours.First.IsZero() || row.Window.Before(hours.First) {
				hours.First = row.Window
			}
			if end := row.Window.Add(hour.Length); end.After(hours.End) {
				hours.End = end
			}
			month, _ := charge.Month.Span(row.Window)
			if !slices.Contains(months, month) {
				months = append(months, month)
			}
		}
	}
	slices.SortFunc(months, time.Time.Compare)
	return hours, months
}

package chargerun

import (
	"context"
	"fmt"
	"iter"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
)

// closeOut writes the last charges of the deleted Subscriptions that are ready for
// release (finalizer removal), and returns those Subscriptions. A blocked release
// is not an error; the next run checks again.
func (w writer) closeOut(ctx context.Context, p plan, counts *rowCounts) []*subscriptionState {
	var releasable []*subscriptionState
	rows := map[*subscriptionState][]charge.Row{}
	for _, s := range p.subs {
		if !s.awaitingRelease {
			continue
		}
		if hold := s.releaseBlocker(p.pinned); hold != (charge.Blocker{}) {
			w.log.Info(hold.Reason, "subscription", s.key, "gate", hold.Gate)
			continue
		}
		if s.calculator != nil && !s.superseded() {
			closing, err := s.calculator.CloseOut(p.pinned, p.feeCurrency)
			if err != nil {
				s.parkOrFail(err)
				continue
			}
			if err := s.calculator.CheckPlausible(closing, len(closing), w.maxAmount); err != nil {
				s.parkOrFail(err)
				continue
			}
			rows[s] = closing
		}
		releasable = append(releasable, s)
	}

	if err := w.writeCloseOut(ctx, releasable, rows, counts); err != nil {
		for _, s := range releasable {
			s.fail(fmt.Errorf("cannot close out: %w", err))
		}
		return nil
	}
	return releasable
}

// endOfTime is the upper bound of an open-ended range of hours.
var endOfTime = time.Date(9999, time.January, 1, 0, 0, 0, 0, time.UTC)

// writeCloseOut stores the closing charges in one transaction and adds to counts.
// It also deletes provisional rows from the deactivation hour on, which an earlier
// run wrote for its current hour while the release was blocked.
func (w writer) writeCloseOut(ctx context.Context, releasable []*subscriptionState, rows map[*subscriptionState][]charge.Row, counts *rowCounts) error {
	if len(rows) == 0 {
		return nil
	}
	hours, months := spanOf(rows)
	for _, month := range months { // One at a time: they may be years apart, or in the future.
		if _, err := postgres.EnsureMonths(ctx, w.db.pool, month, month); err != nil {
			return err
		}
	}

	conn, err := w.db.pool.Acquire(ctx)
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
		deleted, err := postgres.DeleteVanishedCharges(ctx, tx, w.db.clusterID, postgres.Hours{First: earliestDeactivationHour(releasable), End: endOfTime})
		if err != nil {
			return err
		}
		written, err := postgres.MergeCharges(ctx, tx, w.db.clusterID, hours, w.db.now)
		counts.written += written
		counts.deleted += deleted
		return err
	})
}

// windowsFromDeactivation yields, for each billed Subscription, the hours in which
// no provisional row may remain.
func windowsFromDeactivation(releasable []*subscriptionState) iter.Seq[postgres.ChargedWindow] {
	return func(yield func(postgres.ChargedWindow) bool) {
		for _, s := range releasable {
			if s.calculator == nil {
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
		if ended := hour.Of(s.period.DeactivatedAt); s.calculator != nil && ended.Before(first) {
			first = ended
		}
	}
	return first
}

func closingCharges(releasable []*subscriptionState, rows map[*subscriptionState][]charge.Row) iter.Seq2[postgres.Charge, error] {
	return func(yield func(postgres.Charge, error) bool) {
		for _, s := range releasable {
			for _, row := range rows[s] {
				if !yield(s.record(row), nil) {
					return
				}
			}
		}
	}
}

// spanOf returns the range of hours that the rows cover, and their sorted months.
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

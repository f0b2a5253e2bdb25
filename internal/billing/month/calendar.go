package month

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/settlement"
)

// openMonths returns the months from the open month first to before end that have charges or
// adjustments, and those before minimumsEnd in which an account owes its minimum. The value is
// false for a month that has nothing but zero fees without a currency.
func (l *Loader) openMonths(ctx context.Context, first, end, minimumsEnd bill.Month) (map[bill.Month]bool, error) {
	type row struct {
		Month      bill.Month
		HasAmounts bool
	}
	hasAmounts := map[bill.Month]bool{}
	if first >= end { // The usual close is that of the first open month.
		return hasAmounts, nil
	}
	s := l.snapshot
	q := s.Query("the open months", sqlFile("open_months"), pgx.NamedArgs{"from": first.Start(), "to": end.Start()})
	err := postgres.Each(ctx, s.Tx, q, func(r *row) error {
		hasAmounts[r.Month] = hasAmounts[r.Month] || r.HasAmounts
		return nil
	})
	if err != nil {
		return nil, err
	}
	for _, month := range contract.MinimumMonths(l.accounts, first, minimumsEnd) {
		hasAmounts[month] = true
	}
	return hasAmounts, nil
}

// DueBefore returns the open months before a month that have something to bill, oldest first.
// They must be closed first.
func (l *Loader) DueBefore(ctx context.Context, end bill.Month) (due []bill.Month, _ error) {
	hasAmounts, err := l.openMonths(ctx, l.closes.FirstOpen(), end, end)
	if err != nil {
		return nil, err
	}
	for _, month := range slices.Sorted(maps.Keys(hasAmounts)) {
		isDue := hasAmounts[month]
		if !isDue {
			if isDue, err = l.hasShortfall(ctx, month); err != nil {
				return nil, err
			}
		}
		if isDue {
			due = append(due, month)
		}
	}
	return due, nil
}

// hasShortfall reports whether closing a month would bill a shortfall. Even a zero fee makes the
// minimum of an account due that did not exist at the end of the month.
func (l *Loader) hasShortfall(ctx context.Context, month bill.Month) (bool, error) {
	hasMinimum := func(a contract.Account) bool { return a.Minimum != nil && a.Minimum.Contains(month) }
	if !slices.ContainsFunc(l.accounts, hasMinimum) {
		return false, nil
	}
	// With l, the month's conflicts would block the close of a later one.
	cluster, err := NewLoader(ctx, l.snapshot.Cluster(), Options{})
	if err != nil {
		return false, err
	}
	m, err := cluster.load(ctx, request{month: month, contract: true}, view{})
	if err != nil {
		return false, err
	}
	result, err := settlement.Settle(nil, m)
	if err != nil {
		return false, err
	}
	return len(ofKind(result.Lines, bill.KindShortfall)) > 0, nil
}

// A ChangedMonth is a closed month that the next close settles again, because it has late
// charges, late idle cost, a correction, a re-rating or a reversal since the last close.
type ChangedMonth struct {
	Month bill.Month
	Idle  bool // The change can affect its idle shares.
}

// changedMonths are oldest first.
type changedMonths struct {
	retained []ChangedMonth
	dropped  []ChangedMonth // Retention has deleted their charges, so they cannot be settled.
}

// changedMonths returns those whose settlement can differ from what is booked.
func (l *Loader) changedMonths(ctx context.Context) (*changedMonths, error) {
	if l.changed != nil {
		return l.changed, nil
	}
	affectsIdle, err := l.readChanges(ctx)
	if err != nil {
		return nil, err
	}
	changed := &changedMonths{}
	for _, month := range slices.Sorted(maps.Keys(affectsIdle)) {
		m := ChangedMonth{Month: month, Idle: affectsIdle[month]}
		if !m.Idle && !l.hasContracts {
			continue
		}
		dropped, err := l.isDropped(ctx, month)
		if err != nil {
			return nil, err
		}
		if dropped {
			changed.dropped = append(changed.dropped, m)
		} else {
			changed.retained = append(changed.retained, m)
		}
	}
	l.changed = changed
	return changed, nil
}

// readChanges returns the Idle of each changed month. It ignores the scope, because any
// Subscription's late charges change the shares of the others.
func (l *Loader) readChanges(ctx context.Context) (map[bill.Month]bool, error) {
	affectsIdle := map[bill.Month]bool{}
	last := l.closes.Last()
	if last.IsZero() {
		return affectsIdle, nil
	}
	cluster := l.snapshot.Cluster()
	adjusted, err := postgres.All[ChangedMonth](ctx, cluster.Tx, cluster.Query("the changed months", sqlFile("changed_months"), pgx.NamedArgs{"last": last.Start()}))
	if err != nil {
		return nil, err
	}
	for _, m := range adjusted {
		affectsIdle[m.Month] = affectsIdle[m.Month] || m.Idle
	}
	late, err := cluster.LateHours(ctx, last.End())
	if err != nil {
		return nil, err
	}
	for _, hours := range late {
		for month := bill.MonthOf(hours.FirstHour); month <= bill.MonthOf(hours.LastHour); month = month.Next() {
			affectsIdle[month] = true
		}
	}
	return affectsIdle, nil
}

// isDropped reports whether retention has deleted any billed charge of a month.
func (l *Loader) isDropped(ctx context.Context, month bill.Month) (bool, error) {
	err := l.snapshot.RequireBilled(ctx, month)
	if _, refused := errors.AsType[*bill.RefusalError](err); refused {
		return true, nil
	}
	return false, err
}

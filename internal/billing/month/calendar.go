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
)

// OpenMonths returns the open months before end that have something to bill, oldest first:
// charges, adjustments or an account's minimum. They must be closed before end is.
func (l *Loader) OpenMonths(ctx context.Context, end bill.Month) ([]bill.Month, error) {
	return l.openMonths(ctx, l.closes.FirstOpen(), end, end)
}

// openMonths is OpenMonths from the open month first on. It counts minimums only before minimumsEnd.
func (l *Loader) openMonths(ctx context.Context, first, end, minimumsEnd bill.Month) ([]bill.Month, error) {
	s := l.snapshot
	months, err := postgres.All[bill.Month](ctx, s.Tx, s.Query("the open months", sqlFile("open_months"), pgx.NamedArgs{"from": first.Start(), "to": end.Start()}))
	if err != nil {
		return nil, err
	}
	months = append(months, contract.MinimumMonths(l.accounts, first, minimumsEnd)...)
	slices.Sort(months)
	return slices.Compact(months), nil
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

package month

import (
	"context"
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
	for _, month := range contract.MinimumMonths(l.histories, first, minimumsEnd) {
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

// hasShortfall reports whether closing a month would bill a shortfall. Even a zero fee makes a
// minimum due that an account has for the month although it did not exist at its end.
func (l *Loader) hasShortfall(ctx context.Context, month bill.Month) (bool, error) {
	hasMinimum := func(h contract.History) bool {
		minimum := h.In(month).Minimum
		return minimum != nil && minimum.Contains(month)
	}
	if !slices.ContainsFunc(l.histories, hasMinimum) {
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

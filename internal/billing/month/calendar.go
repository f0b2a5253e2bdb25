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
// adjustments, and those before minimumsEnd in which an account owes its minimum or that have cloud
// or shared costs. The value is false for a month that has nothing but those costs, and zero fees
// without a currency.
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
	months, err := l.platformMonths(ctx, first, minimumsEnd)
	if err != nil {
		return nil, err
	}
	for _, month := range months {
		if _, listed := hasAmounts[month]; !listed {
			hasAmounts[month] = false
		}
	}
	return hasAmounts, nil
}

// platformMonths returns the months from first to before end in which a Subscription can pay
// cloud or shared costs.
func (l *Loader) platformMonths(ctx context.Context, first, end bill.Month) (months []bill.Month, _ error) {
	if !l.HasPlatform() {
		return nil, nil
	}
	parties, err := l.clusterParties(ctx)
	if err != nil {
		return nil, err
	}
	activated := parties.FirstMonth()
	if activated.IsZero() {
		return nil, nil
	}
	for month := max(first, activated); month < end; month = month.Next() {
		if len(l.cloudPayers) > 0 || len(l.sharedCosts.In(month)) > 0 {
			months = append(months, month)
		}
	}
	return months, nil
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
			if isDue, err = l.billsWithoutCharges(ctx, month); err != nil {
				return nil, err
			}
		}
		if isDue {
			due = append(due, month)
		}
	}
	return due, nil
}

// billsWithoutCharges reports whether closing a month that has no amounts would bill a shortfall,
// or cloud or shared costs. Even a zero fee makes a minimum due that an account has for the month
// although it did not exist at its end.
func (l *Loader) billsWithoutCharges(ctx context.Context, month bill.Month) (bool, error) {
	hasMinimum := func(h contract.History) bool {
		in := h.In(month)
		return in.HasMinimum(month)
	}
	if !slices.ContainsFunc(l.histories, hasMinimum) && !l.HasPlatform() {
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
	return len(result.Lines) > 0, nil
}

package report

import (
	"context"
	"slices"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// A BudgetCheck is the status of one budget.
type BudgetCheck struct {
	bill.BudgetStatus

	// Incomplete is true if the forecast lacks a Subscription whose fee is invalid or whose
	// projection overflows.
	Incomplete bool
}

// CheckBudgets compares a month with budgets, which are keyed by Subscription uid. It
// omits the budgets of Subscriptions that are out of scope. The number of statements does
// not depend on the number of budgets.
func CheckBudgets(ctx context.Context, s *store.Snapshot, month bill.Month, budgets map[string]bill.Budget) (map[string]BudgetCheck, error) {
	all, err := s.Subtree(ctx, "")
	if err != nil {
		return nil, err
	}
	covered := bill.Covered(all, budgets)
	r, err := newEntryReader(ctx, s, Query{Period: month.Period()}, store.UIDsOf(covered))
	if err != nil {
		return nil, err
	}
	actual := ownSums{}
	expected := ownSums{}
	err = r.readAll(ctx, func(e bill.Entry, provisional bill.Micros) error {
		if err := actual.add(e); err != nil {
			return err
		}
		return expecting(expected.add)(e, provisional)
	})
	if err != nil {
		return nil, err
	}
	chargeables, err := r.chargeables(ctx)
	if err != nil {
		return nil, err
	}
	incomplete := map[string]bool{}
	for _, c := range chargeables {
		// One Subscription must not keep all budgets from being checked.
		projectErr := c.project(month, false, r.projecting(ctx, expected.add))
		accrueErr := c.accrue(month, actual.add)
		incomplete[c.Version.UID] = projectErr != nil || accrueErr != nil
	}
	if err := r.forecastContracts(ctx, expected.add); err != nil {
		return nil, err
	}
	statuses, err := bill.CheckBudgets(covered, budgets, actual, expected)
	if err != nil {
		return nil, err
	}

	checks := make(map[string]BudgetCheck, len(statuses))
	for _, member := range slices.Backward(covered) { // Children first.
		uid := member.UID
		if parent := member.ParentUID; parent != nil && incomplete[uid] {
			incomplete[*parent] = true
		}
		if status, has := statuses[uid]; has {
			checks[uid] = BudgetCheck{BudgetStatus: status, Incomplete: incomplete[uid]}
		}
	}
	return checks, nil
}

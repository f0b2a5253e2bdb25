package report

import (
	"context"
	"slices"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/settlement"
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

// accruedOfAccounts returns what the fees that have accrued in a month and are not charged yet add
// to the cost of each account that has a budget, after its contract. It must follow readAll.
func (r *entryReader) accruedOfAccounts(ctx context.Context, month bill.Month, chargeables []chargeable) (accountSums, error) {
	if !r.withAccounts || !slices.ContainsFunc(r.loader.Accounts(), func(a contract.Account) bool { return a.Budget != nil }) {
		return accountSums{}, nil
	}
	accrued := accountSums{}
	var fees []settlement.Line
	for _, c := range chargeables {
		e, err := c.Accrued(month)
		if err != nil || e.Amount == 0 { // The forecast reports a fee that overflows.
			continue
		}
		account, err := r.loader.Addressee(ctx, c.Version.UID, month, month)
		if err != nil {
			return nil, err
		}
		if account == nil || account.Budget == nil {
			continue
		}
		if err := accrued.addTo(account.UID, e.Currency, e.Amount); err != nil {
			return nil, err
		}
		fees = append(fees, settlement.Line{
			Kind: bill.KindCharge, UID: c.Version.UID, Period: month, Meter: meter.Subscription, Currency: e.Currency, Amount: money.Micros(e.Amount),
		})
	}
	change, err := r.estimate.ContractChange(month, fees)
	if err != nil {
		return nil, err
	}
	for _, l := range change {
		if err := accrued.addTo(l.AccountUID, l.Currency, bill.Micros(l.Amount)); err != nil {
			return nil, err
		}
	}
	return accrued, nil
}

// budgetCost returns the cost that counts toward an account's budget.
func budgetCost(billed, accrued bill.Sums) (cost bill.Sums, _ error) {
	if err := cost.AddAll(billed); err != nil {
		return nil, err
	}
	err := cost.AddAll(accrued)
	return cost, err
}

package report

import (
	"cmp"
	"context"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// A Customer describes a BillingAccount on a bill by account or with a forecast.
type Customer struct {
	Account string `json:"account"`
	Name    string `json:"name,omitempty"` // The company name in the account's billTo.

	// Budget is set with a forecast. Like the account's status, it counts fees as they accrue.
	Budget *bill.BudgetStatus `json:"budget,omitempty"`
}

// accountSums holds the amounts of each BillingAccount, by uid.
type accountSums map[string]bill.Sums

func (a accountSums) add(e bill.Entry) error {
	return a.addTo(e.Version.AccountUID, e.Currency, e.Amount)
}

func (a accountSums) addTo(uid, currency string, amount bill.Micros) error {
	sums := a[uid]
	if err := sums.Add(currency, amount); err != nil {
		return err
	}
	a[uid] = sums
	return nil
}

// before returns a visitor that adds an entry to its account, if any, and then passes it to next.
func (a accountSums) before(next func(bill.Entry) error) func(bill.Entry) error {
	return func(e bill.Entry) error {
		if e.Version == nil || e.Version.AccountUID == "" {
			return next(e)
		}
		if err := a.add(e); err != nil {
			return err
		}
		return next(e)
	}
}

// summarizeWithCustomers is summarize that also sets Customers.
func (r *entryReader) summarizeWithCustomers(ctx context.Context, add, addForecast func(bill.Entry) error) (Summary, []chargeable, error) {
	actual := accountSums{}
	expected := accountSums{}
	summary, chargeables, err := r.summarize(ctx, actual.before(add), expected.before(addForecast))
	if err != nil {
		return summary, nil, err
	}
	accrued, err := r.accruedOfAccounts(ctx, r.query.Period.Month(), chargeables)
	if err != nil {
		return summary, nil, err
	}
	for uid := range accrued {
		if actual[uid], err = budgetCost(actual[uid], accrued[uid]); err != nil {
			return summary, nil, err
		}
	}
	summary.Customers, err = r.customers(actual, expected)
	return summary, chargeables, err
}

// customers returns the accounts with a budget, and those with amounts and a name. A bill of
// namespaces has none, because access to a namespace does not include its account.
func (r *entryReader) customers(actual, expected accountSums) ([]Customer, error) {
	if !r.withAccounts || !r.query.Forecast && !slices.Contains(r.query.By, bill.ByAccount) {
		return nil, nil
	}
	var all []Customer
	selected := cmp.Or(r.accountUID, r.snapshot.Scope.AccountUID)
	for _, a := range r.loader.Accounts() {
		if selected != "" && a.UID != selected {
			continue
		}
		c := Customer{Account: a.Name}
		if a.BillTo != nil {
			c.Name = a.BillTo.Name
		}
		if a.Budget != nil && r.query.Forecast && a.DeletedAt.IsZero() {
			amount, err := a.Budget.Micros()
			if err != nil {
				return nil, err
			}
			budget := bill.Budget{Amount: bill.Micros(amount), Currency: a.Budget.Currency}
			c.Budget = new(budget.Check(actual[a.UID], expected[a.UID]))
		}
		if _, listed := actual[a.UID]; c.Budget != nil || listed && c.Name != "" {
			all = append(all, c)
		}
	}
	slices.SortStableFunc(all, func(a, b Customer) int { return cmp.Compare(a.Account, b.Account) })
	return mergeNamesakes(all), nil
}

// mergeNamesakes returns one Customer per account name, because the bill adds up a deleted account
// and its successor. It has no company name if theirs differ. all must be sorted.
func mergeNamesakes(all []Customer) (merged []Customer) {
	for _, c := range all {
		if len(merged) == 0 || merged[len(merged)-1].Account != c.Account {
			merged = append(merged, c)
			continue
		}
		last := &merged[len(merged)-1]
		last.Budget = cmp.Or(last.Budget, c.Budget)
		if last.Name != c.Name {
			last.Name = ""
		}
	}
	return merged
}

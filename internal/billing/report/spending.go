package report

import (
	"context"
	"maps"
	"slices"

	"github.com/provider-finops/provider-finops/internal/billing/month"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/spending"
)

// Spending returns the current month's bill by account, with the budgets of accounts and
// Subscriptions. The amounts of deleted BillingAccounts, and of namespaces whose Subscriptions
// are all released, are in Rest. Names are unique. The Snapshot must have no scope.
func Spending(ctx context.Context, s *store.Snapshot, month bill.Month) (spending.Month, error) {
	namespaces, budgeted, err := liveSubscriptions(ctx, s)
	if err != nil {
		return spending.Month{}, err
	}
	accounts, err := liveAccounts(ctx, s)
	if err != nil {
		return spending.Month{}, err
	}
	var m spending.Month
	others := func(e bill.Entry) error {
		if sums := namespaces[e.Version.Namespace]; sums != nil && e.Version.AccountUID == "" {
			return sums.Add(e.Currency, e.Amount)
		}
		return m.Rest.Add(e.Currency, e.Amount)
	}
	hasBudget := func(a *AccountSummary) bool { return a.Account.Budget != nil }
	forecast := slices.ContainsFunc(slices.Collect(maps.Values(accounts)), hasBudget)
	r, err := sumAccounts(ctx, s, month, accounts, func(a *AccountSummary) *bill.Sums { return &a.MonthToDate }, others, forecast)
	if err != nil {
		return spending.Month{}, err
	}
	for _, a := range accounts {
		account := spending.Account{Name: a.Account.Name, Cost: a.MonthToDate, Budget: a.Account.Budget}
		if hasBudget(a) {
			account.BudgetCost = a.BudgetCost
			account.Forecast = a.Forecast
		}
		if hasBudget(a) || len(account.Cost) > 0 {
			m.Accounts = append(m.Accounts, account)
		}
	}
	for namespace, sums := range namespaces {
		if len(*sums) > 0 {
			m.Accounts = append(m.Accounts, spending.Account{Name: spending.OfNamespace(namespace), Cost: *sums})
		}
	}
	m.Subscriptions, err = checkSubscriptions(ctx, s, r.loader, month, budgeted)
	return m, err
}

type liveSubscription struct {
	UID, Namespace, Name string
	Budget               *recordedBudget
}

// liveSubscriptions returns empty sums for each namespace that has a Subscription, and the
// Subscriptions that have a budget.
func liveSubscriptions(ctx context.Context, s *store.Snapshot) (namespaces map[string]*bill.Sums, budgeted []liveSubscription, err error) {
	namespaces = map[string]*bill.Sums{}
	err = postgres.Each(ctx, s.Tx, s.Query("the budgets", sqlFile("live_subscriptions"), nil), func(row *liveSubscription) error {
		if namespaces[row.Namespace] == nil {
			namespaces[row.Namespace] = new(bill.Sums)
		}
		if row.Budget != nil {
			budgeted = append(budgeted, liveSubscription{row.UID, row.Namespace, row.Name, new(*row.Budget)})
		}
		return nil
	})
	return namespaces, budgeted, err
}

// liveAccounts returns the accounts that are not deleted, by uid. Of those with the same name,
// it returns the last.
func liveAccounts(ctx context.Context, s *store.Snapshot) (map[string]*AccountSummary, error) {
	recorded, err := s.Accounts(ctx)
	if err != nil {
		return nil, err
	}
	accounts := map[string]*AccountSummary{}
	named := map[string]bool{}
	for _, a := range slices.Backward(recorded) {
		if a.DeletedAt.IsZero() && !named[a.Name] {
			accounts[a.UID] = &AccountSummary{Account: a}
			named[a.Name] = true
		}
	}
	return accounts, nil
}

// checkSubscriptions finds the account of each Subscription, and then checks the budgets. In this
// order, the loader can be freed before the check reads the Subscriptions again.
func checkSubscriptions(ctx context.Context, s *store.Snapshot, loader *month.Loader, month bill.Month, budgeted []liveSubscription) ([]spending.Subscription, error) {
	if len(budgeted) == 0 {
		return nil, nil
	}
	all := make([]spending.Subscription, len(budgeted))
	budgets := make(map[string]bill.Budget, len(budgeted))
	for i, b := range budgeted {
		budgets[b.UID] = bill.Budget{Amount: bill.Micros(b.Budget.AmountMicros), Currency: b.Budget.Currency}
		all[i] = spending.Subscription{Account: spending.OfNamespace(b.Namespace), Namespace: b.Namespace, Name: b.Name}
		account, err := loader.Addressee(ctx, b.UID, month, month)
		if err != nil {
			return nil, err
		}
		if account != nil {
			all[i].Account = account.Name
		}
	}
	checks, err := CheckBudgets(ctx, s, month, budgets)
	if err != nil {
		return nil, err
	}
	for i, b := range budgeted {
		all[i].BudgetStatus = checks[b.UID].BudgetStatus
	}
	return all, nil
}

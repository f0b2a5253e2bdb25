package report

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// A Summary holds the totals of a bill.
type Summary struct {
	Cluster     string    `json:"cluster"`
	Account     string    `json:"account,omitempty"` // The selected BillingAccount.
	From        time.Time `json:"from"`
	To          time.Time `json:"to"`
	Total       bill.Sums `json:"total"`
	Provisional bill.Sums `json:"provisional"` // The charges that may change, before any contract.

	Closed  bool   `json:"closed,omitempty"`  // All months of the period are closed.
	Accrued bool   `json:"accrued,omitempty"` // See Query.
	Months  Months `json:"months,omitempty"`  // Set if the bill is by month.

	// Forecast is the expected total of the whole month. It is nil unless requested.
	Forecast *bill.Sums `json:"forecast,omitempty"`

	// Estimated is the part of Total that closing the month would book: the lines of all
	// computed kinds.
	Estimated bill.Sums `json:"estimated,omitempty"`

	// Corrections is the part of Total that concerns a month before the one that bills it.
	Corrections bill.Sums `json:"corrections,omitempty"`

	// IdlePending is true if closing the month will book shares of idle cost.
	IdlePending bool `json:"idlePending,omitempty"`

	// ContractsPending is the same for monthly terms and the terms of accounts.
	ContractsPending bool `json:"contractsPending,omitempty"`

	// PlatformPending is the same for cloud costs and shared costs.
	PlatformPending bool `json:"platformPending,omitempty"`

	Customers []Customer `json:"customers,omitempty"` // Set if the bill is by account or has a forecast.
}

// Add adds an entry to the totals, or returns money.ErrOverflow.
func (s *Summary) Add(e bill.Entry, provisional bill.Micros) error {
	if month := s.Months.of(e); month != nil {
		month.Coverage = Charged
	}
	if e.Estimated {
		s.IdlePending = s.IdlePending || e.Kind == bill.KindIdle
		ofPlatform := e.Definition().Cause == bill.PlatformCost
		s.PlatformPending = s.PlatformPending || ofPlatform
		s.ContractsPending = s.ContractsPending || e.Kind.Contractual() && !ofPlatform
		if err := s.Estimated.Add(e.Currency, e.Amount); err != nil {
			return err
		}
	}
	if !e.Concerns.IsZero() && e.Concerns < bill.MonthOf(e.Time) {
		if err := s.Corrections.Add(e.Currency, e.Amount); err != nil {
			return err
		}
	}
	if err := s.Total.Add(e.Currency, e.Amount); err != nil {
		return err
	}
	return s.Provisional.Add(e.Currency, provisional)
}

// A Bill lists the Subscriptions that have entries (charges or adjustments), with their
// ancestors in the selected namespaces, depth first.
type Bill struct {
	Summary

	Items []bill.Item `json:"items"`

	// Accounts are the amounts that follow from BillingAccounts. Items do not include them.
	Accounts []AccountItem `json:"accounts,omitempty"`
}

// An AccountItem is the amount of one step of a BillingAccount's contract.
type AccountItem struct {
	Account  string    `json:"account"`
	Kind     bill.Kind `json:"kind"`
	TermID   string    `json:"termId,omitempty"`
	Total    bill.Sums `json:"total"`
	Forecast bill.Sums `json:"forecast,omitempty"`
}

type accountItemKey struct {
	account string
	kind    bill.Kind
	termID  string
}

type accountItems map[accountItemKey]*AccountItem

// divert returns a visitor that adds the entries of accounts to their items, and passes the others
// to add. With forecast, it adds to Forecast instead of Total.
func (items accountItems) divert(add func(bill.Entry) error, forecast bool) func(bill.Entry) error {
	return func(e bill.Entry) error {
		if e.AccountUID == "" {
			return add(e)
		}
		key := accountItemKey{e.Version.Account, e.Kind, e.TermID}
		if items[key] == nil {
			items[key] = &AccountItem{Account: e.Version.Account, Kind: e.Kind, TermID: e.TermID}
		}
		if forecast {
			return items[key].Forecast.Add(e.Currency, e.Amount)
		}
		return items[key].Total.Add(e.Currency, e.Amount)
	}
}

func (items accountItems) sorted() (all []AccountItem) {
	for _, item := range items {
		all = append(all, *item)
	}
	slices.SortFunc(all, func(a, b AccountItem) int {
		return cmp.Or(cmp.Compare(a.Account, b.Account), cmp.Compare(a.Kind.Step(), b.Kind.Step()), cmp.Compare(a.TermID, b.TermID))
	})
	return all
}

// A GroupedBill lists sums by keys.
type GroupedBill struct {
	Summary

	Items *bill.Grouping `json:"items"`
}

// ownSums holds the amounts of each Subscription, by uid.
type ownSums map[string]bill.Sums

func (o ownSums) add(e bill.Entry) error {
	sums := o[e.Version.UID]
	if err := sums.Add(e.Currency, e.Amount); err != nil {
		return err
	}
	o[e.Version.UID] = sums
	return nil
}

func (o ownSums) clone() ownSums {
	copied := make(ownSums, len(o))
	for uid, sums := range o {
		copied[uid] = maps.Clone(sums)
	}
	return copied
}

// ReadBill returns the selected entries as a tree. Its errors are those of Entries.
func ReadBill(ctx context.Context, s *store.Snapshot, q Query) (Bill, error) {
	actual := ownSums{}
	expected := ownSums{}
	accounts := accountItems{}
	r, err := selectEntries(ctx, s, q)
	if err != nil {
		return Bill{}, err
	}
	summary, chargeables, err := r.summarizeWithCustomers(ctx, accounts.divert(actual.add, false), accounts.divert(expected.add, true))
	if err != nil {
		return Bill{}, err
	}
	if summary.Closed, err = s.Closed(ctx, q.Period); err != nil {
		return Bill{}, err
	}
	tree, err := s.Subtree(ctx, q.Subscription)
	if err != nil {
		return Bill{}, err
	}
	tree, err = r.ownTree(ctx, tree, actual, expected)
	if err != nil {
		return Bill{}, err
	}
	b := Bill{Summary: summary, Accounts: accounts.sorted()}
	if !q.Forecast {
		b.Items, err = bill.Items(tree, actual)
		return b, err
	}
	budgets := map[string]bill.Budget{}
	spent := actual.clone()
	for _, c := range chargeables {
		if c.budget != nil {
			budgets[c.Version.UID] = *c.budget
		}
		if err := c.accrue(q.Period.Month(), spent.add); err != nil {
			return Bill{}, err
		}
	}
	b.Items, err = bill.ItemsWithOutlook(tree, budgets, actual, spent, expected)
	return b, err
}

// ReadGroupedBill returns the selected entries grouped by q.By.
func ReadGroupedBill(ctx context.Context, s *store.Snapshot, q Query) (GroupedBill, error) {
	r, err := selectEntries(ctx, s, q)
	if err != nil {
		return GroupedBill{}, err
	}
	r.useCohorts(q.By...)
	groups := bill.NewGrouping(q.By)
	summary, _, err := r.summarizeWithCustomers(ctx, groups.Add, groups.AddForecast)
	if err != nil {
		return GroupedBill{}, err
	}
	summary.From = q.Period.From // Dropped months were not read.
	summary.Closed, err = s.Closed(ctx, q.Period)
	return GroupedBill{Summary: summary, Items: groups}, err
}

// Compare returns the difference between the bills that read returns for two periods. A
// refusal has the blockers of both.
func Compare(before, after bill.Period, read func(bill.Period) (GroupedBill, error)) (bill.Diff, error) {
	var (
		sides    []*bill.Grouping
		blockers []bill.Blocker
	)
	for _, p := range []bill.Period{before, after} {
		side, err := read(p)
		if refusal, ok := errors.AsType[*bill.RefusalError](err); ok {
			blockers = append(blockers, refusal.Blockers...)
		} else if err != nil {
			return bill.Diff{}, err
		}
		sides = append(sides, side.Items)
	}
	if err := bill.Refuse(blockers...); err != nil {
		return bill.Diff{}, err
	}
	return bill.NewDiff(sides[0], sides[1])
}

// summarize passes the selected entries to add. With a forecast, it also passes the final
// and the projected entries to addForecast, and returns the Subscriptions projected.
func (r *entryReader) summarize(ctx context.Context, add, addForecast func(bill.Entry) error) (Summary, []chargeable, error) {
	q := r.query
	summary := Summary{Cluster: r.snapshot.ClusterID, Account: q.Account, From: r.period.From, To: r.period.To, Accrued: q.Accrued, Months: r.months}
	expect := func(bill.Entry) error { return nil }
	if q.Forecast {
		summary.Forecast = &bill.Sums{}
		expect = func(e bill.Entry) error {
			if err := summary.Forecast.Add(e.Currency, e.Amount); err != nil {
				return err
			}
			return addForecast(e)
		}
	}
	err := r.readAll(ctx, func(e bill.Entry, provisional bill.Micros) error {
		if err := summary.Add(e, provisional); err != nil {
			return err
		}
		if err := add(e); err != nil {
			return err
		}
		return expecting(expect)(e, provisional)
	})
	if err != nil {
		return summary, nil, err
	}
	if !q.Forecast {
		return summary, nil, nil
	}
	chargeables, err := r.chargeables(ctx)
	if err != nil {
		return Summary{}, nil, err
	}
	for _, c := range chargeables {
		summary.IdlePending = summary.IdlePending || c.sharesIdle
		if err := c.project(q.Period.Month(), slices.Contains(q.By, bill.ByDay), r.projecting(ctx, expect)); err != nil {
			return Summary{}, nil, err
		}
	}
	return summary, chargeables, r.forecastContracts(ctx, expect)
}

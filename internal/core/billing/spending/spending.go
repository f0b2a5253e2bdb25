// Package spending compares a month so far with its budgets, and chooses the accounts and
// Subscriptions to report when there are too many.
package spending

import (
	"cmp"
	"errors"
	"math/big"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

// A State says how urgent an account or a budget is. Lower values are reported first.
type State int

// The states.
const (
	OverThreshold State = iota // The cost has reached a threshold, or exceeds a Subscription's budget.
	OverForecast               // Only the forecast exceeds the budget.
	WithinBudget
	NoBudget
)

// A Month holds the amounts of one month so far.
type Month struct {
	Accounts      []Account
	Subscriptions []Subscription

	// Rest is the part of the cluster's bill that belongs to none of the Accounts.
	Rest bill.Sums
}

// An Account is the addressee of a statement: a BillingAccount, or a namespace without one.
type Account struct {
	Name       string // For a namespace, the result of OfNamespace.
	Cost       bill.Sums
	Budget     *contract.Budget // Nil without one.
	BudgetCost bill.Sums        // Cost with the fees that have accrued. Nil without a budget.
	Forecast   bill.Sums        // Nil without a budget, or if it cannot be computed.
}

// OfNamespace returns the account name of a namespace. No BillingAccount can have it.
func OfNamespace(namespace string) string { return "namespace/" + namespace }

// A Subscription is one that has a budget.
type Subscription struct {
	bill.BudgetStatus

	Account, Namespace, Name string
}

// Thresholds returns the exact amounts of a budget's thresholds in currency units, by percentage.
func Thresholds(b *contract.Budget) map[int]*big.Rat {
	percents := b.Thresholds
	if len(percents) == 0 {
		percents = []int{100}
	}
	amounts := make(map[int]*big.Rat, len(percents))
	for _, percent := range percents {
		amounts[percent] = new(big.Rat).Mul(b.Amount.Rat(), big.NewRat(int64(percent), 100))
	}
	return amounts
}

// Units returns an amount in currency units.
func Units(m bill.Micros) *big.Rat { return big.NewRat(int64(m), money.PerUnit) }

func (a Account) state() State {
	if a.Budget == nil {
		return NoBudget
	}
	cost := Units(a.BudgetCost[a.Budget.Currency])
	for _, threshold := range Thresholds(a.Budget) {
		if cost.Cmp(threshold) >= 0 {
			return OverThreshold
		}
	}
	if Units(a.Forecast[a.Budget.Currency]).Cmp(a.Budget.Amount.Rat()) > 0 {
		return OverForecast
	}
	return WithinBudget
}

var subscriptionStates = map[bill.BudgetState]State{
	bill.ActualExceeded: OverThreshold, bill.ForecastExceeded: OverForecast, bill.WithinBudget: WithinBudget,
}

// Omitted counts what [Month.Limit] left out.
type Omitted struct {
	Accounts, Subscriptions map[State]int
}

// Limit returns at most n accounts and n Subscriptions, chosen by state and then by name. An
// account is as urgent as the most urgent budget of its Subscriptions, but never displaces one
// whose own budget is in that state. The cost of the other accounts is added to Rest. The only
// error is [money.ErrOverflow].
func (m Month) Limit(n int) (Month, Omitted, error) {
	worst := map[string]State{}
	for _, s := range m.Subscriptions {
		if known, has := worst[s.Account]; !has || subscriptionStates[s.State] < known {
			worst[s.Account] = subscriptionStates[s.State]
		}
	}
	accounts, dropped, accountCounts := choose(m.Accounts, n, func(a Account) rank {
		own := a.state()
		if inherited, has := worst[a.Name]; has && inherited < own {
			return rank{state: inherited, own: own, name: a.Name}
		}
		return rank{state: own, own: own, name: a.Name}
	})
	subscriptions, _, subscriptionCounts := choose(m.Subscriptions, n, func(s Subscription) rank {
		state := subscriptionStates[s.State]
		return rank{state: state, own: state, name: s.Namespace + "/" + s.Name}
	})
	limited := Month{Accounts: accounts, Subscriptions: subscriptions}
	err := limited.Rest.AddAll(m.Rest)
	for _, a := range dropped {
		err = errors.Join(err, limited.Rest.AddAll(a.Cost))
	}
	return limited, Omitted{Accounts: accountCounts, Subscriptions: subscriptionCounts}, err
}

// A rank is the sort key that decides which items are reported. It ignores amounts, so that the
// selection stays the same from hour to hour.
type rank struct {
	state, own State
	name       string
}

// choose splits items after the n of lowest rank, and counts the others by their own state.
func choose[T any](items []T, n int, rankOf func(T) rank) (kept, dropped []T, counts map[State]int) {
	type ranked struct {
		rank

		item T
	}
	all := make([]ranked, len(items))
	for i, item := range items {
		all[i] = ranked{rankOf(item), item}
	}
	slices.SortFunc(all, func(a, b ranked) int {
		return cmp.Or(cmp.Compare(a.state, b.state), cmp.Compare(a.own, b.own), cmp.Compare(a.name, b.name))
	})
	counts = map[State]int{}
	for i, r := range all {
		if i < n {
			kept = append(kept, r.item)
			continue
		}
		dropped = append(dropped, r.item)
		counts[r.own]++
	}
	return kept, dropped, counts
}

package settlement

import (
	"maps"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

// negligible is the difference in micros below which a Move does not matter. Amounts that are
// pooled differently are also rounded differently.
const negligible = money.PerUnit / 100

// A CostlyMove is a Move that changes what a contract adds to the month.
type CostlyMove struct {
	contract.Move

	Effects []Effect
}

// An Effect is the sum of some lines with the namespace in its later account, and in its earlier one.
type Effect struct {
	Kind       bill.Kind
	AccountUID string // Set for a shortfall or a prepaid credit.
	Currency   string

	Billed, Unmoved money.Micros
}

// CostlyMoves returns the moves of a month that change a shortfall, a prepaid credit, a discount,
// a surcharge or a pooled allowance, or that leave an account with a shortfall. settled must be the
// result of settling m last. The only error is [money.ErrOverflow].
func CostlyMoves(m Month, settled Result, moves []contract.Move) (costly []CostlyMove, _ error) {
	if len(moves) == 0 {
		return nil, nil
	}
	billed := settled.Contracts[len(settled.Contracts)-1]
	c := Contract{Record: billed.Record, Terms: m.Contract.Terms, Base: slices.Clone(m.Contract.Base), Currency: m.Contract.Currency}
	for _, l := range settled.Lines {
		if l.Kind == bill.KindIdle && l.Period == m.Month && l.Unbooked() {
			c.Base = append(c.Base, l)
		}
	}
	// All moves are undone together, because a credit that any one of them uses up would hide
	// each. A Subscription that had several earlier accounts needs one round for each.
	for len(moves) > 0 {
		var round []contract.Move
		round, moves = disjoint(moves)
		c.Members = maps.Clone(billed.Record.Members)
		for _, move := range round {
			for _, uid := range move.UIDs {
				c.Members[uid] = move.From
			}
		}
		unmoved, err := Settle(nil, Month{Month: m.Month, Contract: &c})
		if err != nil {
			return nil, err
		}
		for _, move := range round {
			if found := effects(move, billed, unmoved.Contracts[0]); len(found) > 0 {
				costly = append(costly, CostlyMove{Move: move, Effects: found})
			}
		}
	}
	return costly, nil
}

// disjoint returns moves that have no Subscription in common, and the rest.
func disjoint(moves []contract.Move) (round, rest []contract.Move) {
	taken := map[string]bool{}
	for _, move := range moves {
		if slices.ContainsFunc(move.UIDs, func(uid string) bool { return taken[uid] }) {
			rest = append(rest, move)
			continue
		}
		round = append(round, move)
		for _, uid := range move.UIDs {
			taken[uid] = true
		}
	}
	return round, rest
}

// effects returns the sums of a move that differ between two settlements, in the order of the steps.
func effects(move contract.Move, billed, unmoved ContractResult) []Effect {
	var all []Effect
	effectOf := func(l Line) *Effect {
		e := Effect{Kind: l.Kind, Currency: l.Currency}
		if l.UID == "" && l.Kind != bill.KindSurcharge { // Like a discount, an equal surcharge moves with the charges.
			e.AccountUID = l.AccountUID
		}
		i := slices.IndexFunc(all, func(x Effect) bool {
			return x.Kind == e.Kind && x.AccountUID == e.AccountUID && x.Currency == e.Currency
		})
		if i < 0 {
			i = len(all)
			all = append(all, e)
		}
		return &all[i]
	}
	for _, l := range billed.Due {
		if concerns(move, l) {
			effectOf(l).Billed += l.Amount
		}
	}
	for _, l := range unmoved.Due {
		if concerns(move, l) {
			effectOf(l).Unmoved += l.Amount
		}
	}
	slices.SortStableFunc(all, func(a, b Effect) int { return a.Kind.Step() - b.Kind.Step() })
	return slices.DeleteFunc(all, func(e Effect) bool { return !e.matters(move) })
}

// Differs reports whether the move changes the sum by more than rounding does.
func (e Effect) Differs() bool { return max(e.Billed-e.Unmoved, e.Unmoved-e.Billed) >= negligible }

// matters reports whether the sum differs or is a shortfall of the earlier account. Late charges
// and re-ratings of the namespace would not reduce that shortfall, and would be paid twice.
func (e Effect) matters(move contract.Move) bool {
	return e.Differs() || e.Kind == bill.KindShortfall && e.AccountUID == move.From && e.Billed >= negligible
}

// concerns reports whether a line is one of the moved Subscriptions, or follows from one of the
// two accounts as a whole. The discounts of their other Subscriptions do not.
func concerns(move contract.Move, l Line) bool {
	if _, moved := slices.BinarySearch(move.UIDs, l.UID); moved {
		return true
	}
	ofAccounts := l.AccountUID != "" && (l.AccountUID == move.From || l.AccountUID == move.To)
	return ofAccounts && l.Kind != bill.KindDiscount
}

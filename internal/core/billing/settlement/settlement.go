// Package settlement turns what was recorded about a month into the lines that it bills.
// [Settle] takes plain data, which package billing/month loads for every command. steps.go
// lists what it computes, in order.
package settlement

import (
	"cmp"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
)

// A Month holds the inputs for settling one month.
type Month struct {
	Month    bill.Month
	Idle     *Idle     // Nil if the month's idle cost is not to be divided.
	Contract *Contract // Nil if neither monthly terms nor accounts are to be applied.
}

// A Contract holds the inputs for a month's monthly terms, its accounts' terms, and its cloud and
// shared costs.
type Contract struct {
	contract.Record

	Terms contract.Terms

	// Base are the month's charges, corrections, re-ratings and booked idle shares, and Booked
	// the lines of earlier settlements of the Contract.
	Base, Booked []Line

	Selected bill.Selection // The Subscriptions that Booked covers. It limits the cloud costs and shares.

	// Currency is that of a surcharge's minimum if neither the term nor the account's charges
	// decide it. Without it, such a minimum is in [bill.UnknownCurrency], which blocks a close.
	Currency string

	// Credits says what other months have drawn. If nil, the credits' Available amounts apply, as
	// when a close is verified.
	Credits *OtherDraws
}

// OtherDraws are the booked draws of other months than the one that is settled.
type OtherDraws struct {
	Earlier contract.Balances
	Fixed   contract.Balances // Those of later months that cannot be settled again.
}

// A Result is the outcome of Settle.
type Result struct {
	Lines     []Line           // The recorded and the unbooked ones, in the order of their kinds.
	Idle      []IdleResult     // One per month that has an Idle.
	Contracts []ContractResult // One per month that has a Contract.
}

// A ContractResult is the settlement of a Contract.
type ContractResult struct {
	Record contract.Record // With what was available of each credit, and the currency of each minimum.
	Due    []Line          // Including what is booked already.
	Pools  []Pool
	Owed   map[string][]Line // By account uid: its part of the Base and of every step.
}

// Settle returns the recorded charges and adjustments together with what the months still
// owe: the lines of each step, minus those that are booked. A month that was closed is thus
// settled again by passing it again. The months must be oldest first, because each draws on what
// the earlier ones leave of a credit. Settle does not change its arguments. Its errors are
// [money.ErrOverflow] and those of [Idle.Charges].
func Settle(recorded []Line, months ...Month) (Result, error) {
	r := Result{Lines: slices.Clone(recorded)}
	drawn := contract.Balances{}
	for _, m := range months {
		s := newSettling(m, drawn)
		unbooked, err := s.run()
		if err != nil {
			return Result{}, err
		}
		r.Lines = append(r.Lines, unbooked...)
		if m.Idle != nil {
			r.Idle = append(r.Idle, s.idleResult)
		}
		if m.Contract != nil {
			r.Contracts = append(r.Contracts, s.contractResult)
		}
	}
	slices.SortStableFunc(r.Lines, func(a, b Line) int { return cmp.Compare(a.Kind.Step(), b.Kind.Step()) })
	return r, nil
}

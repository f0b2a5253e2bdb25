// Package contract holds the rules of monthly terms and BillingAccounts: which version of an
// account a month has, which account a Subscription belongs to, which terms a re-rating replaces,
// what a month's quantity weighs, which discounts, surcharges and minimum apply, and how prepaid
// credits are drawn and what is left of them.
// Its types decode the JSON of the API's specs.
package contract

import (
	"cmp"
	"math"
	"math/big"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// An Account is a BillingAccount.
type Account struct {
	UID  string `json:"uid"`
	Name string `json:"name"`

	CreatedAt time.Time `json:"createdAt"`
	DeletedAt time.Time `json:"deletedAt,omitzero"`

	// CreatedLater means that the account did not exist in the month that is settled. It then
	// does not pool the monthly terms of its namespaces. Records of earlier releases lack it.
	CreatedLater bool `json:"createdLater,omitempty"`

	Selector   Selector          `json:"namespaceSelector"`
	BillTo     *statement.BillTo `json:"billTo,omitempty"`
	Discounts  []Discount        `json:"discounts,omitempty"`
	Surcharges []Surcharge       `json:"surcharges,omitempty"`
	Minimum    *Minimum          `json:"minimum,omitempty"`
	Credits    []Credit          `json:"credits,omitempty"`
	Budget     *Budget           `json:"budget,omitempty"`
}

// Months is a range of months that includes both ends. A zero end is open.
type Months struct {
	From  bill.Month `json:"from,omitempty"`
	Until bill.Month `json:"until,omitempty"`
}

// Contains reports whether a month is in the range.
func (m Months) Contains(month bill.Month) bool {
	return m.From <= month && !m.EndsBefore(month)
}

// EndsBefore reports whether the range is over when a month starts.
func (m Months) EndsBefore(month bill.Month) bool { return m.last() < month }

// last returns the last month, or one after all others if the range has no end.
func (m Months) last() bill.Month { return cmp.Or(m.Until, math.MaxInt32) }

// A Discount reduces amounts by a percentage.
type Discount struct {
	Months
	Limits

	ID      string          `json:"id"`
	Percent decimal.Decimal `json:"percent"`
}

// A Sum is an amount of money in currency units.
type Sum struct {
	Amount   decimal.Decimal `json:"amount"`
	Currency string          `json:"currency"`
}

// Micros returns the amount, rounded down. The only error is [money.ErrOverflow].
func (s Sum) Micros() (money.Micros, error) {
	exact := s.Amount.Rat()
	return money.Floor(exact.Mul(exact, big.NewRat(money.PerUnit, 1)))
}

// A Budget is the amount planned for a month. Thresholds are percentages of it.
type Budget struct {
	Sum

	Thresholds []int `json:"thresholds,omitempty"`
}

// During returns the account with only the terms that apply to a month, and its credits in
// the order in which they are drawn.
func (a *Account) During(month bill.Month) Account {
	in := *a
	in.Budget = nil
	in.Discounts = slices.DeleteFunc(slices.Clone(a.Discounts), func(d Discount) bool { return !d.Contains(month) })
	in.Surcharges = slices.DeleteFunc(slices.Clone(a.Surcharges), func(s Surcharge) bool { return !s.Contains(month) })
	in.Credits = slices.DeleteFunc(slices.Clone(a.Credits), func(c Credit) bool { return !c.Contains(month) })
	slices.SortFunc(in.Credits, func(x, y Credit) int {
		return cmp.Or(cmp.Compare(x.expiry(month), y.expiry(month)), cmp.Compare(x.ID, y.ID))
	})
	if a.Minimum != nil && !a.Minimum.Contains(month) {
		in.Minimum = nil
	}
	return in
}

// Discount returns the largest discount for an item, the one with the lower id on a tie,
// or nil. It ignores months; see [Account.During].
func (a *Account) Discount(item Item) *Discount {
	var best *Discount
	for i := range a.Discounts {
		d := &a.Discounts[i]
		if d.Cover(item) && (best == nil || cmp.Or(d.Percent.Cmp(best.Percent), cmp.Compare(best.ID, d.ID)) > 0) {
			best = d
		}
	}
	return best
}

// HasTerms reports whether the account has a discount, a surcharge, a minimum or a credit.
func (a *Account) HasTerms() bool {
	return len(a.Discounts)+len(a.Surcharges)+len(a.Credits) > 0 || a.Minimum != nil
}

// ExistedAtEndOf reports whether the account existed when a month ended.
func (a *Account) ExistedAtEndOf(month bill.Month) bool {
	return a.CreatedAt.Before(month.End()) && (a.DeletedAt.IsZero() || !a.DeletedAt.Before(month.End()))
}

package focus

import (
	"math/big"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

// A discountKey identifies the amounts of a Subscription that share a discount.
type discountKey struct {
	month    bill.Month
	meter    meter.Name
	currency string
	account  *Account
}

// A discountGroup holds amounts and the adjustments that book their discount.
type discountGroup struct {
	term    *contract.Discount
	reduced []*Entry
	booked  []*Adjustment
}

// ApplyDiscounts moves the adjustments of kind discount onto the entries that they reduce, as
// FOCUS prefers. The total stays the same. term returns the discount that was agreed for an
// entry's month and meter, or nil. An adjustment stays if it is not that percentage of the
// entries, because it belongs to amounts in another export.
func (e *Entries) ApplyDiscounts(term func(*Entry) *contract.Discount) {
	type bookingKey struct {
		discountKey

		id string
	}
	months := map[discountKey]*discountGroup{}
	bookings := map[bookingKey]*discountGroup{}
	for i := range e.Charges {
		if c := &e.Charges[i].Entry; c.Account != nil {
			groupOf(months, c.discountKey(), term(c)).add(c, nil)
		}
	}
	for i := range e.Adjustments {
		if a := &e.Adjustments[i]; a.Account != nil && a.Kind.Step() <= bill.KindDiscount.Step() {
			groupOf(months, a.discountKey(), term(&a.Entry)).add(&a.Entry, a)
			groupOf(bookings, bookingKey{a.discountKey(), a.ID}, term(&a.Entry)).add(&a.Entry, a)
		}
	}
	for key, g := range months {
		if g.apply() {
			delete(months, key)
		}
	}
	// A re-rating books its discount at once, while that of a late charge waits for the close.
	for key, g := range bookings {
		if months[key.discountKey] != nil && len(g.booked) > 0 {
			g.apply()
		}
	}
	e.Adjustments = slices.DeleteFunc(e.Adjustments, func(a Adjustment) bool { return a.Kind == bill.KindDiscount && a.Amount == 0 })
}

func (e *Entry) discountKey() discountKey {
	return discountKey{bill.MonthOf(e.Start), e.Meter, e.Currency, e.Account}
}

func groupOf[K comparable](groups map[K]*discountGroup, key K, term *contract.Discount) *discountGroup {
	if groups[key] == nil {
		groups[key] = &discountGroup{term: term}
	}
	return groups[key]
}

// add adds an entry, which belongs to the adjustment a unless it is a charge.
func (g *discountGroup) add(e *Entry, a *Adjustment) {
	if a != nil && a.Kind == bill.KindDiscount {
		g.booked = append(g.booked, a)
	} else {
		g.reduced = append(g.reduced, e)
	}
}

// apply divides the booked amounts among the entries and sets them to zero. It changes nothing
// and returns false unless they are the term's percentage of the entries.
func (g *discountGroup) apply() bool {
	if g.term == nil || len(g.reduced) == 0 {
		return false
	}
	factor := new(big.Rat).Quo(g.term.Percent.Rat(), big.NewRat(-100, 1))
	shares := make([]money.Micros, len(g.reduced))
	largest := 0
	var total, before big.Int
	for i, e := range g.reduced { // Rounding running totals keeps the errors from adding up.
		total.Add(&total, big.NewInt(int64(e.Amount)))
		after := new(big.Int).Mul(&total, factor.Num())
		after.Div(after, factor.Denom())
		shares[i] = money.Micros(before.Sub(after, &before).Int64())
		before.Set(after)
		if magnitude(e.Amount) > magnitude(g.reduced[largest].Amount) {
			largest = i
		}
	}
	// A booking is the difference of two shares of the account's discount, each off by less than a micro.
	rest := before.Neg(&before)
	for _, a := range g.booked {
		rest.Add(rest, big.NewInt(int64(a.Amount)))
	}
	if rest.CmpAbs(big.NewInt(min(2*int64(len(g.booked)+1), int64(magnitude(g.reduced[largest].Amount))))) > 0 {
		return false
	}
	shares[largest] += money.Micros(rest.Int64())
	for i, e := range g.reduced {
		e.discount = g.term
		e.reduction = shares[i]
	}
	for _, a := range g.booked {
		a.Amount = 0
	}
	return true
}

func magnitude(m money.Micros) money.Micros { return max(m, -m) }

// prices returns the charge with its list price, and its price after the discount. Both are for
// a larger Block if the latter has more than six decimals; see [BlockPrice].
func (c *Charge) prices() (listed *Charge, contracted money.Micros) {
	if c.discount == nil {
		return c, c.UnitPrice
	}
	listed = new(*c)
	price := new(big.Rat).Sub(big.NewRat(100, 1), c.discount.Percent.Rat())
	price.Mul(price, big.NewRat(int64(c.UnitPrice), 100))
	for !price.IsInt() && listed.UnitPrice < significantMicros {
		listed.Block.Zeros++
		listed.UnitPrice *= 10
		price.Mul(price, big.NewRat(10, 1))
	}
	contracted, _ = money.Floor(price.Add(price, big.NewRat(1, 2))) // It is at most the list price.
	return listed, contracted
}

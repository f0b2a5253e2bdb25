package pool

import (
	"cmp"
	"math/big"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/rerating"
)

// Usage is a quantity that no Subscription pays for, in a namespace that a SharedCost selects.
type Usage struct {
	Hour      time.Time
	Namespace string
	Source    meter.Name
	Reason    charge.LeakReason
	BookID    int64 // Zero without a PriceBook.
	Quantity  *big.Rat
}

// A Valuation is what some Usage costs.
type Valuation struct {
	Total bill.Sums // Rounded down once per currency.

	Unrated []meter.Name // The sources of which some usage has no rate, and so costs nothing.

	// Examples are the meters of which some usage has an example rate, within ExampleHours.
	Examples     []meter.Name
	ExampleHours bill.Period
}

// Price returns the cost of usage at the rates of its hours, after the re-ratings of the whole
// cluster among layers, which are oldest first. The only error is [money.ErrOverflow].
func Price(usage []Usage, books charge.PriceBooks, layers []*rerating.Layer) (Valuation, error) {
	var v Valuation
	stack := rerating.StackOfPools(layers)
	exact := map[string]*big.Rat{}
	for _, u := range usage {
		cost, currency := u.unitPrice(stack, books[u.BookID])
		if cost == nil {
			v.Unrated = withName(v.Unrated, u.Source)
			continue
		}
		if stack.KeepsExample(u.Hour, u.Source, books[u.BookID]) {
			v.addExample(u)
		}
		cost.Mul(cost, u.Quantity)
		exact[currency] = cost.Add(cost, cmp.Or(exact[currency], new(big.Rat)))
	}
	for currency, cost := range exact {
		micros, err := money.Floor(cost)
		if err != nil {
			return Valuation{}, err
		}
		if err := v.Total.Add(currency, bill.Micros(micros)); err != nil {
			return Valuation{}, err
		}
	}
	return v, nil
}

// unitPrice returns the micros per unit, or nil if there is no rate.
func (u Usage) unitPrice(stack rerating.Stack, stored charge.PriceBook) (price *big.Rat, currency string) {
	if u.Source.Custom() {
		book := stack.CustomBook(u.Hour, u.Source, stored)
		rate, rated := book.Custom.Lookup(u.Source)
		if !rated {
			return nil, ""
		}
		return rate.UnitPrice(money.Margin{}, bill.MonthOf(u.Hour).Start()), book.Currency
	}
	rate, replaced := stack.Rate(u.Hour, u.Source)
	if !replaced {
		rate = rerating.RateOf(stored, u.Source)
	}
	if !rate.Known {
		return nil, ""
	}
	return big.NewRat(int64(rate.Micros), 1), rate.Currency
}

func (v *Valuation) addExample(u Usage) {
	v.Examples = withName(v.Examples, u.Source.Meter())
	v.ExampleHours.From = hour.Earlier(cmp.Or(v.ExampleHours.From, u.Hour), u.Hour)
	v.ExampleHours.To = hour.Later(v.ExampleHours.To, u.Hour.Add(hour.Length))
}

// withName adds a name to a sorted set.
func withName(names []meter.Name, name meter.Name) []meter.Name {
	i, found := slices.BinarySearchFunc(names, name, meter.Compare)
	if found {
		return names
	}
	return slices.Insert(names, i, name)
}

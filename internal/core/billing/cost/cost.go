// Package cost adds up what OpenCost says that workloads cost. No charge depends on it.
package cost

import (
	"math/big"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

// The kinds of cost that have no meter. No custom meter can have these names.
const (
	LoadBalancers meter.Name = "loadBalancer"
	Other         meter.Name = "otherCost" // The rest of OpenCost's total, including its rounding.
)

var kinds = [len(Item{}.Amounts)]meter.Name(append(meter.Sources()[1:], LoadBalancers, Other))

// Kinds returns the built-in meters, followed by LoadBalancers and Other.
func Kinds() []meter.Name { return slices.Clone(kinds[:]) }

// An Item is the cost of one allocation, in currency units.
type Item struct {
	Amounts [7]decimal.Decimal // In the order of [Kinds].
	Known   bool
}

// A Tally adds up the Items of one hour exactly. The zero value is ready to use.
type Tally struct {
	sums    map[string]*Item // By namespace.
	unknown bool             // An Item had no cost.
}

// Add adds the cost of an allocation. It ignores idle cost, which is collected separately.
func (t *Tally) Add(namespace string, item *Item) {
	if namespace == "__idle__" {
		return
	}
	if !item.Known {
		t.unknown = true
		return
	}
	sum := t.sums[namespace]
	if sum == nil {
		if t.sums == nil {
			t.sums = map[string]*Item{}
		}
		sum = &Item{Known: true}
		t.sums[namespace] = sum
	}
	for i := range item.Amounts {
		if item.Amounts[i].Sign() != 0 {
			sum.Amounts[i] = sum.Amounts[i].Add(item.Amounts[i])
		}
	}
}

// Merge adds all Items of other.
func (t *Tally) Merge(other *Tally) {
	t.unknown = t.unknown || other.unknown
	for namespace, sum := range other.sums {
		t.Add(namespace, sum)
	}
}

// An Hour is the cost of one hour.
type Hour struct {
	Amounts map[string]map[meter.Name]money.Micros // By namespace and kind. Empty if no cost is known.
	Whole   bool                                   // Amounts includes the cost of every allocation.

	OwnPrices bool // OpenCost used its own prices instead of the PriceBook's rates.
}

// Hour returns the sums, rounded down to the micro. OpenCost sends five decimal places, which
// lose nothing. A sum beyond [charge.DefaultMaxAmount] is implausible, and is left out.
func (t *Tally) Hour() Hour {
	h := Hour{Amounts: make(map[string]map[meter.Name]money.Micros, len(t.sums)), Whole: !t.unknown}
	perUnit := big.NewRat(money.PerUnit, 1)
	for namespace, sum := range t.sums {
		h.Amounts[namespace] = map[meter.Name]money.Micros{}
		for i, units := range sum.Amounts {
			if units.Sign() == 0 {
				continue
			}
			amount, err := money.Floor(new(big.Rat).Mul(units.Rat(), perUnit))
			if err != nil || amount > charge.DefaultMaxAmount || amount < -charge.DefaultMaxAmount {
				h.Whole = false
				continue
			}
			h.Amounts[namespace][kinds[i]] = amount
		}
	}
	return h
}

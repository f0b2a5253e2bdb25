package idle

import (
	"fmt"
	"maps"
	"math/big"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

// Costs are the idle costs of one hour, by meter.
type Costs map[meter.Name]money.Micros

// Prices are those that OpenCost computes idle cost with.
type Prices struct {
	Currency string       // Empty if unknown.
	Rates    charge.Rates // Nil if unknown.
	Own      bool         // OpenCost does not read the PriceBook's rates.
}

// NewCosts converts OpenCost's costs, in currency units, and rounds them down. A negative
// cost, which overcommitted nodes produce, counts as zero. It returns an error for a cost
// above [charge.DefaultMaxAmount].
func NewCosts(reported map[meter.Name]decimal.Decimal) (Costs, error) {
	costs := Costs{}
	for _, m := range slices.SortedFunc(maps.Keys(reported), meter.Compare) {
		costs[m] = 0
		if reported[m].Sign() < 0 {
			continue
		}
		amount, err := money.Floor(new(big.Rat).Mul(reported[m].Rat(), big.NewRat(money.PerUnit, 1)))
		if err != nil || amount > charge.DefaultMaxAmount {
			return nil, fmt.Errorf("the idle cost %s of %s is implausible", reported[m], m)
		}
		costs[m] = amount
	}
	return costs, nil
}

// Reprice converts costs that OpenCost computed with some prices to the rates due, and
// returns the prices that then apply. A cost that cannot be converted, such as one computed
// with a rate of zero, keeps its rate.
func (c Costs) Reprice(used Prices, due charge.Rates) (Costs, Prices) {
	costs := maps.Clone(c)
	used.Rates = maps.Clone(used.Rates)
	for m, from := range used.Rates {
		if from == 0 {
			continue
		}
		exact := big.NewRat(int64(due[m]), int64(from))
		if amount, err := money.Floor(exact.Mul(exact, big.NewRat(int64(c[m]), 1))); err == nil && amount <= charge.DefaultMaxAmount {
			costs[m] = amount
			used.Rates[m] = due[m]
		}
	}
	return costs, used
}

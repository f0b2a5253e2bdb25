package pricing

import (
	"math/big"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

// A CustomRate is the price of a custom meter's class or, without a Class, of all classes
// that have none of their own. PriceBook versions and re-ratings store its JSON.
type CustomRate struct {
	Meter    meter.Name      `json:"meter"`
	Class    string          `json:"class,omitempty"`
	Price    decimal.Decimal `json:"price"` // In currency units.
	PerMonth bool            `json:"perMonth,omitempty"`
}

// CustomRates have at most one rate per meter and class.
type CustomRates []CustomRate

// Lookup returns the rate of a source, or false if it is unrated.
func (rates CustomRates) Lookup(source meter.Name) (rate CustomRate, rated bool) {
	name := source.Meter()
	class := source.Class()
	for _, r := range rates {
		switch {
		case r.Meter != name:
		case r.Class == class:
			return r, true
		case r.Class == "":
			rate = r
			rated = true
		}
	}
	return rate, rated
}

// UnitPrice returns the exact price of one unit in the given hour, in micros. An absolute
// margin is in the terms of the rate, so it is per month if the rate is.
func (r CustomRate) UnitPrice(margin money.Margin, hour time.Time) *big.Rat {
	price := r.Price.Rat()
	price = margin.ApplyExact(price.Mul(price, big.NewRat(int64(money.PerUnit), 1)))
	if r.PerMonth {
		year, month, _ := hour.UTC().Date()
		days := time.Date(year, month+1, 0, 0, 0, 0, 0, time.UTC).Day()
		price.Quo(price, big.NewRat(int64(days)*24, 1))
	}
	return price
}

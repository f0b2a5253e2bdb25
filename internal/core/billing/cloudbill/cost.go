// Package cloudbill decides who pays the costs on a cloud's bill. Each cost is billed to one
// Subscription, excluded as the cluster's own, or left for a SharedCost.
package cloudbill

import (
	"math/big"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
)

// A Cost is the exact sum of the rows of one delivery that agree in its other fields.
type Cost struct {
	bill.Period // The whole UTC days that the rows' charge periods touch.

	Namespace string // The value of the tag, or empty.
	Service   string
	Currency  string
	Excluded  bool

	Rows   int64
	Amount decimal.Decimal
	Usage  decimal.Decimal // The part of Amount in the charge category Usage.
}

// A Delivery is one source's bill of a month.
type Delivery struct {
	Source       string
	CoveredUntil time.Time                  // The end of the latest usage.
	Rates        map[string]decimal.Decimal // By currency, into the billing currency.
	Costs        []Cost
}

// convert returns the factor that turns a currency into the billing currency, and the code of
// the result. Without a billing currency, one that has no rate stays as it is.
func (d *Delivery) convert(currency, billing string) (rate decimal.Decimal, result string, known bool) {
	rate, hasRate := d.Rates[currency]
	if currency == billing || billing == bill.UnknownCurrency && !hasRate {
		return decimal.FromInt(1), currency, true
	}
	return rate, billing, hasRate
}

// remaining returns the time of the month that the delivery lacks, as a multiple of what it covers.
func (d *Delivery) remaining(month bill.Month) *big.Rat {
	if !d.CoveredUntil.After(month.Start()) || !d.CoveredUntil.Before(month.End()) {
		return new(big.Rat)
	}
	return big.NewRat(int64(month.End().Sub(d.CoveredUntil)), int64(d.CoveredUntil.Sub(month.Start())))
}

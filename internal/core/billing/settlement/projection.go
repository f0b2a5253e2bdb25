package settlement

import (
	"iter"
	"math/big"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

// Project returns the lines that turn a month's charges into a forecast. They cancel the
// provisional charges of the selected Subscriptions, and add the projected lines. Those get the
// quantity that their amount buys at the month's average price so far, for monthly terms.
// charges yields each charge and whether it is final.
func Project(charges iter.Seq2[Line, bool], projected []Line, selected bill.Selection) []Line {
	type source struct {
		uid      string
		meter    meter.Name
		currency string
	}
	type total struct {
		amount   money.Micros
		quantity decimal.Decimal
	}
	lines := make([]Line, 0, len(projected))
	totals := map[source]total{}
	for l, final := range charges {
		key := source{l.UID, l.Meter, l.Currency}
		t := totals[key]
		t.amount += l.Amount
		t.quantity = t.quantity.Add(l.Quantity)
		totals[key] = t
		if !final && selected.Has(l.UID) {
			lines = append(lines, l.negated())
		}
	}
	for _, l := range projected {
		t := totals[source{l.UID, l.Meter, l.Currency}]
		if t.amount > 0 && t.quantity.Sign() > 0 {
			quantity := new(big.Rat).Mul(t.quantity.Rat(), big.NewRat(int64(l.Amount), int64(t.amount)))
			l.Quantity = decimal.FromBig(charge.DecimalQuantity(quantity), -charge.QuantityDigits)
		}
		lines = append(lines, l)
	}
	return lines
}

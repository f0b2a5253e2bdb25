package whatif

import (
	"cmp"
	"maps"
	"math/big"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

// A lineKey identifies the charges of one version, source and currency.
type lineKey struct {
	version  *version
	meter    meter.Name
	currency string
}

// A total sums the lines of a period, as charged and at the proposed prices.
type total struct {
	amount   [sides]money.Micros
	quantity [sides]big.Int // Zero for the fee. For built-in meters, see repricer.countsBilled.
}

type totals map[lineKey]*total

func (ts totals) add(l *line) error {
	t := ts[l.lineKey]
	if t == nil {
		t = &total{}
		ts[l.lineKey] = t
	}
	for at := range sides {
		t.quantity[at].Add(&t.quantity[at], &l.quantity[at])
	}
	if err := addTo(l.stored, &t.amount[original]); err != nil {
		return err
	}
	return addTo(l.computed[proposed], &t.amount[proposed])
}

// keys returns the keys by uid, source, currency and version.
func (ts totals) keys() []lineKey {
	return slices.SortedFunc(maps.Keys(ts), func(a, b lineKey) int {
		return cmp.Or(cmp.Compare(a.version.subscription.uid, b.version.subscription.uid), cmp.Compare(a.meter, b.meter),
			cmp.Compare(a.currency, b.currency), cmp.Compare(a.version.id, b.version.id))
	})
}

// addStoredQuantity adds the quantity of a sum of usage charges to the original side and,
// unless it is repriced, to the proposed one.
func (s *subscription) addStoredQuantity(v *version, sum charge.Row, repriced bool) {
	add := func(currency string, quantity *big.Rat) {
		q := &s.line(v, sum.Source, currency).quantity
		scaled := charge.DecimalQuantity(quantity)
		q[original].Add(&q[original], scaled)
		if !repriced {
			q[proposed].Add(&q[proposed], scaled)
		}
	}
	if len(sum.Details.Books) == 0 {
		add(sum.Currency, sum.Quantity)
	}
	for _, share := range sum.Details.Books {
		if quantity, valid := new(big.Rat).SetString(share.Quantity); valid {
			add(share.Currency, quantity)
		}
	}
}

// countBilled adds the selected hour's quantities of built-in meters at the proposed prices.
func (s *subscription) countBilled(acc *charge.Accumulator) {
	for _, part := range s.offering.byCurrency {
		if quantity := acc.Quantity(s.tally(proposed), part.Tariff); quantity.Sign() != 0 {
			sum := &s.line(s.version, part.Name, part.currency).quantity[proposed]
			sum.Add(sum, quantity)
		}
	}
}

// A currencyTariff has only the PriceBooks of one currency.
type currencyTariff struct {
	*charge.Tariff

	currency string
}

func splitByCurrency(t *charge.Tariff) (parts []currencyTariff) {
	for id, book := range t.Books {
		i := slices.IndexFunc(parts, func(p currencyTariff) bool { return p.currency == book.Currency })
		if i < 0 {
			i = len(parts)
			parts = append(parts, currencyTariff{&charge.Tariff{Meter: t.Meter, Books: charge.PriceBooks{}}, book.Currency})
		}
		parts[i].Books[id] = book
	}
	return parts
}

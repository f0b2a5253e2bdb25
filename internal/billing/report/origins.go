package report

import (
	"cmp"
	"context"
	"maps"
	"math/big"
	"slices"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

// An originReader divides charges among the workloads that caused them. It holds one day at a
// time, so that neither memory nor rounding depends on the period.
type originReader struct {
	entries *entryReader

	// These are read when the first day needs them.
	active     map[string]tick.ActivePeriod // By uid.
	meters     meter.History
	terms      map[int64]charge.Terms      // By Offering version.
	visibility map[string]store.Visibility // By namespace.
}

func newOriginReader(entries *entryReader) *originReader {
	return &originReader{entries: entries, terms: map[int64]charge.Terms{}, visibility: map[string]store.Visibility{}}
}

// withOrigin gives an origin to the entries that have none.
func withOrigin(visit entryVisitor, origin func(bill.Entry) bill.Origin) entryVisitor {
	return func(e bill.Entry, provisional bill.Micros) error {
		if e.Origin == (bill.Origin{}) {
			e.Origin = origin(e)
		}
		return visit(e, provisional)
	}
}

// A weight is the quantity or the amount of an origin. A hidden origin is replaced only after
// rounding, so that the named amounts are the same for every caller.
type weight struct {
	origin bill.Origin
	hidden bool
	value  *big.Int
}

type weights []weight

// merged returns one weight per origin, in an order that does not depend on the query plan.
func (ws weights) merged() weights {
	compare := func(a, b weight) int {
		order := cmp.Compare(a.origin.Workload, b.origin.Workload)
		switch {
		case order != 0 || a.hidden == b.hidden:
			return order
		case a.hidden:
			return 1
		}
		return -1
	}
	var merged weights
	for _, w := range slices.SortedFunc(slices.Values(ws), compare) {
		if last := len(merged) - 1; last >= 0 && compare(merged[last], w) == 0 {
			merged[last].value = new(big.Int).Add(merged[last].value, w.value)
		} else {
			merged = append(merged, w)
		}
	}
	return merged
}

// divide apportions an amount by weight. If no weight is positive, fallback gets the whole amount.
func (ws weights) divide(amount bill.Micros, fallback bill.Origin) weights {
	parts := ws.merged()
	values := make([]*big.Int, len(parts))
	for i, w := range parts {
		values[i] = w.value
	}
	amounts := money.Apportion(money.Micros(amount), values)
	if amounts == nil {
		return weights{{origin: fallback, value: big.NewInt(int64(amount))}}
	}
	for i, part := range amounts {
		parts[i].value = big.NewInt(int64(part))
	}
	return slices.DeleteFunc(parts, func(w weight) bool { return w.value.Sign() == 0 })
}

// A chargeKey identifies the entries of a day that have the same origins.
type chargeKey struct {
	version  *bill.Version
	source   meter.Name
	currency string
}

// readCharges is entryReader.sumCharges for at most a day, with an entry per origin. The
// amounts are those of the bill whatever the usage, which only supplies their proportions.
func (o *originReader) readCharges(ctx context.Context, day bill.Period, visit entryVisitor) error {
	shares, err := o.readShares(ctx, day)
	if err != nil {
		return err
	}
	return o.entries.sumCharges(ctx, day, func(e bill.Entry, provisional bill.Micros) error {
		source := meter.Name(e.Meter)
		if source == meter.Subscription {
			e.Origin = bill.Fees
			return visit(e, provisional)
		}
		ws, found := shares[chargeKey{e.Version, source, e.Currency}]
		if !found { // The currency is an assumed one.
			ws = shares[chargeKey{e.Version, source, bill.UnknownCurrency}]
		}
		for _, part := range ws.divide(e.Amount, bill.UsageNotStored) {
			e.Origin = part.origin
			e.Amount = bill.Micros(part.value.Int64())
			if part.hidden {
				e.Origin = bill.OtherNamespaces
			}
			if e.Amount == 0 {
				continue
			}
			if err := visit(e, provisional); err != nil {
				return err
			}
			provisional = 0 // It appears only in totals, so the first part carries all of it.
		}
		return nil
	})
}

// readShares divides each group of usage charges by the quantities that it has billed.
func (o *originReader) readShares(ctx context.Context, day bill.Period) (map[chargeKey]weights, error) {
	spans, err := o.readSpans(ctx, day)
	if err != nil {
		return nil, err
	}
	if len(spans) == 0 {
		return map[chargeKey]weights{}, nil
	}
	if err := o.readUsage(ctx, day, spans); err != nil {
		return nil, err
	}
	shares := map[chargeKey]weights{}
	for _, s := range spans {
		for _, c := range s.charges {
			fallback := bill.UsageNotStored
			if m, _ := o.meters.At(c.Source.Meter(), c.Last.Add(hour.Length-1)); m.Kind == meter.Declared {
				fallback = bill.DeclaredQuantities
			}
			quantities, found := s.usage[c.Source][c.BookID]
			if !found { // The usage was repriced after its provisional charge.
				quantities = slices.Concat(slices.Collect(maps.Values(s.usage[c.Source]))...)
			}
			key := chargeKey{s.version, c.Source, c.Currency}
			shares[key] = append(shares[key], quantities.divide(max(c.Amount, 0), fallback)...)
		}
		s.usage = nil
	}
	return shares, nil
}

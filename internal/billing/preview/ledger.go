package preview

import (
	"cmp"
	"maps"
	"math/big"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

const day = 24 * time.Hour

// A ledger holds the running sums of the charges, in place of the database.
type ledger struct {
	byDay, byOrigin bool // What the keys need.

	sums    map[sumKey]*store.ChargeSum // For the settlement and the statements.
	entries map[entryKey]money.Micros   // For the bill.
}

type sumKey struct {
	payer  *payer
	source meter.Name
	month  bill.Month
	bookID int64
}

type entryKey struct {
	payer    *payer
	source   meter.Name
	currency string
	start    int64 // Of the day or the month, in Unix seconds.
	origin   bill.Origin
}

func newLedger(by []bill.Key) ledger {
	return ledger{
		byDay: slices.Contains(by, bill.ByDay), byOrigin: bill.ByOrigin(by),
		sums: map[sumKey]*store.ChargeSum{}, entries: map[entryKey]money.Micros{},
	}
}

func (l *ledger) newTally() *tally {
	if l.byOrigin {
		return &tally{byOrigin: map[bill.Origin]decimal.Decimal{}}
	}
	return &tally{}
}

// add adds the charges of an hour, in the order of the hours. usage divides them among workloads.
func (l *ledger) add(p *payer, rows []charge.Row, usage map[bill.Origin]decimal.Decimal) error {
	for i := range rows {
		if err := l.addSum(p, &rows[i]); err != nil {
			return err
		}
		if err := l.addEntries(p, &rows[i], usage); err != nil {
			return err
		}
	}
	return nil
}

// stored returns a number at the precision of the database, on which monthly terms depend.
func stored(q *big.Rat) decimal.Decimal {
	return decimal.FromBig(charge.DecimalQuantity(q), -charge.QuantityDigits)
}

func (l *ledger) addSum(p *payer, row *charge.Row) (err error) {
	key := sumKey{payer: p, source: row.Source, month: bill.MonthOf(row.Window), bookID: row.BookID}
	sum := l.sums[key]
	if sum == nil {
		sum = &store.ChargeSum{UID: p.version.UID, VersionID: p.id, Meter: row.Source, Currency: row.Currency, Final: true, HasPrice: true, First: row.Window}
		if row.ExactPrice != nil {
			sum.UnitPrice = stored(row.ExactPrice)
		} else {
			sum.UnitPrice = decimal.FromInt(int64(*row.UnitPrice))
		}
		l.sums[key] = sum
	}
	sum.Last = row.Window
	sum.Quantity = sum.Quantity.Add(stored(row.Quantity))
	sum.Amount, err = money.Sum(sum.Amount, row.Amount)
	return err
}

func (l *ledger) addEntries(p *payer, row *charge.Row, usage map[bill.Origin]decimal.Decimal) (err error) {
	key := entryKey{payer: p, source: row.Source, currency: row.Currency, start: bill.MonthOf(row.Window).Start().Unix()}
	if l.byDay {
		key.start = row.Window.Truncate(day).Unix()
	}
	origins := []bill.Origin{fixedOrigin(row.Source)}
	parts := []money.Micros{row.Amount}
	if usage != nil {
		origins = slices.SortedFunc(maps.Keys(usage), func(a, b bill.Origin) int { return cmp.Compare(a.Workload, b.Workload) })
		parts = money.Apportion(row.Amount, weights(origins, usage))
	}
	for i, part := range parts {
		if l.byOrigin {
			key.origin = origins[i]
		}
		if l.entries[key], err = money.Sum(l.entries[key], part); err != nil {
			return err
		}
	}
	return nil
}

// weights returns each origin's share of the usage, which is above zero in all, as an integer.
func weights(origins []bill.Origin, usage map[bill.Origin]decimal.Decimal) []*big.Int {
	var total decimal.Decimal
	for _, used := range usage {
		total = total.Add(used)
	}
	all := make([]*big.Int, len(origins))
	for i, origin := range origins {
		all[i] = charge.DecimalQuantity(new(big.Rat).Quo(usage[origin].Rat(), total.Rat()))
	}
	return all
}

// charges returns the sums in a fixed order.
func (l *ledger) charges() []store.ChargeSum {
	all := make([]store.ChargeSum, 0, len(l.sums))
	for _, sum := range l.sums {
		all = append(all, *sum)
	}
	slices.SortFunc(all, func(a, b store.ChargeSum) int {
		return cmp.Or(cmp.Compare(a.VersionID, b.VersionID), cmp.Compare(a.Meter, b.Meter), a.First.Compare(b.First))
	})
	return all
}

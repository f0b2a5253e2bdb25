package statements

import (
	"cmp"
	"context"
	"encoding/json"
	"math/big"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

// A chargeKey identifies the line of a close that bills some charges.
type chargeKey struct {
	uid      string
	period   bill.Month
	currency string
	source   meter.Name
}

// A priceList holds the quantities and unit prices of the charges that a close bills.
type priceList struct {
	prices map[chargeKey][]statement.Price // With the hours of the charges, and fees in whole periods.
	fees   map[string]fee                  // By Subscription uid.

	perMonth map[chargeHour]bool // Whether the rate was per month, by the first hour of each price.
}

type chargeHour struct {
	uid    string
	source meter.Name
	hour   int64 // In Unix seconds.
}

type fee struct {
	tick.Terms
	tick.ActivePeriod
}

// readPrices needs charges from a [store.ChargeReader] that is Priced.
func readPrices(ctx context.Context, snap *store.Snapshot, charges []chargeSum, assumedCurrency string) (priceList, error) {
	charges, err := store.ChargeReader{Snapshot: snap, Priced: true}.SplitPrices(ctx, charges)
	if err != nil {
		return priceList{}, err
	}
	list := newPriceList(charges, assumedCurrency)
	if list.perMonth, err = list.readPerMonth(ctx, snap); err != nil {
		return priceList{}, err
	}
	list.fees, err = readFees(ctx, snap)
	return list, err
}

// newPriceList returns a list without fees and perMonth.
func newPriceList(charges []chargeSum, assumedCurrency string) priceList {
	list := priceList{prices: make(map[chargeKey][]statement.Price, len(charges))}
	for i := range charges {
		c := &charges[i]
		if c.Amount == 0 && c.Quantity.Sign() == 0 && c.Meter != meter.Subscription {
			continue
		}
		l := c.Line(assumedCurrency)
		key := chargeKey{l.UID, l.Period, l.Currency, l.Meter}
		list.prices[key] = addPrice(list.prices[key], c)
	}
	return list
}

// readPerMonth reads one charge per price of a custom meter, because sums do not name their PriceBook.
func (list priceList) readPerMonth(ctx context.Context, snap *store.Snapshot) (map[chargeHour]bool, error) {
	var uids, sources []string
	var hours []time.Time
	for key, prices := range list.prices {
		if !key.source.Custom() {
			continue
		}
		for i := range prices {
			uids = append(uids, key.uid)
			sources = append(sources, string(key.source))
			hours = append(hours, prices[i].From)
		}
	}
	perMonth := map[chargeHour]bool{}
	if len(uids) == 0 {
		return perMonth, nil
	}
	books, err := postgres.RecordedPriceBooks(ctx, snap.Tx, snap.ClusterID)
	if err != nil {
		return nil, err
	}
	type row struct {
		UID    string
		Source meter.Name
		Hour   time.Time
		BookID int64
	}
	q := snap.Query("the PriceBooks of the charges", sqlFile("charge_books"), pgx.NamedArgs{"uids": uids, "sources": sources, "hours": hours})
	err = postgres.Each(ctx, snap.Tx, q, func(r *row) error {
		rate, _ := books[r.BookID].Custom.Lookup(r.Source)
		perMonth[chargeHour{r.UID, r.Source, r.Hour.Unix()}] = rate.PerMonth
		return nil
	})
	return perMonth, err
}

// monthlyPrices returns [statement.LineDetails.MonthlyPrices].
func (list priceList) monthlyPrices(l *statement.Line, prices []statement.Price) (monthly []*decimal.Decimal) {
	for i, p := range prices {
		if p.UnitPrice == nil || !list.perMonth[chargeHour{l.UID, l.Source(), p.From.Unix()}] {
			continue
		}
		if monthly == nil {
			monthly = make([]*decimal.Decimal, len(prices))
		}
		monthly[i] = new(monthlyPrice(*p.UnitPrice, l.Period))
	}
	return monthly
}

// monthlyPrice returns the shortest price per month that gives a unit price, which was truncated
// when it was stored. Unlike the PriceBook's rate, it includes the margin.
func monthlyPrice(unitPrice decimal.Decimal, month bill.Month) decimal.Decimal {
	const storedDecimals = 18
	hours := decimal.FromInt(int64(month.End().Sub(month.Start()) / hour.Length))
	least := unitPrice.Mul(hours)
	width := decimal.FromBig(big.NewInt(1), -storedDecimals).Mul(hours)
	middle := new(big.Rat).Add(least.Rat(), new(big.Rat).Quo(width.Rat(), big.NewRat(2, 1)))
	for decimals := range storedDecimals {
		if price, _ := decimal.Parse(middle.FloatString(decimals)); price.Cmp(least) >= 0 && price.Cmp(least.Add(width)) < 0 {
			return price
		}
	}
	return least
}

func addPrice(prices []statement.Price, c *chargeSum) []statement.Price {
	added := statement.Price{From: c.First, To: c.Last.Add(hour.Length), Quantity: c.Quantity, Exact: bill.Micros(c.Amount)}
	if c.HasPrice {
		added.UnitPrice = new(c.UnitPrice.Mul(decimal.FromMicros(1)))
	}
	i := slices.IndexFunc(prices, func(p statement.Price) bool { return comparePrices(p, added) == 0 })
	if i < 0 {
		return append(prices, added)
	}
	p := &prices[i]
	p.From = hour.Earlier(p.From, added.From)
	p.To = hour.Later(p.To, added.To)
	p.Quantity = p.Quantity.Add(added.Quantity)
	p.Exact += added.Exact
	return prices
}

// comparePrices orders by unit price, an unknown one first.
func comparePrices(a, b statement.Price) int {
	unknown := decimal.FromInt(-1)
	return cmp.Or(a.UnitPrice, &unknown).Cmp(*cmp.Or(b.UnitPrice, &unknown))
}

// readFees omits a fee that is invalid, because it is not charged.
func readFees(ctx context.Context, snap *store.Snapshot) (map[string]fee, error) {
	type row struct {
		tick.ActivePeriod

		UID, Fee string
	}
	fees := map[string]fee{}
	parsed := map[string]tick.Terms{}
	err := postgres.Each(ctx, snap.Tx, snap.Query("the fees", sqlFile("fees"), nil), func(r *row) error {
		terms, seen := parsed[r.Fee]
		if !seen {
			terms = parseFee(r.Fee)
			parsed[r.Fee] = terms
		}
		if terms.PriceMicros > 0 {
			fees[r.UID] = fee{terms, r.ActivePeriod}
		}
		return nil
	})
	return fees, err
}

// parseFee returns terms without a price if the fee is invalid.
func parseFee(text string) tick.Terms {
	var spec v1alpha1.SubscriptionFee
	if err := json.Unmarshal([]byte(text), &spec); err != nil {
		return tick.Terms{}
	}
	terms, _ := objects.FeeTerms(&spec)
	return terms
}

// details returns the quantities and prices of a line of kind Charge.
func (list priceList) details(currency string, l *statement.Line) statement.LineDetails {
	d := statement.LineDetails{Prices: slices.Clone(list.prices[chargeKey{l.UID, l.Period, currency, l.Source()}])}
	slices.SortFunc(d.Prices, func(a, b statement.Price) int {
		return cmp.Or(a.From.Compare(b.From), a.To.Compare(b.To), comparePrices(a, b))
	})
	if l.Source() != meter.Subscription {
		d.MonthlyPrices = list.monthlyPrices(l, d.Prices)
		return d
	}
	// A fee has a row in every hour, even if no period ends in it.
	d.Prices = slices.DeleteFunc(d.Prices, func(p statement.Price) bool { return p.Exact == 0 })
	f, known := list.fees[l.UID]
	for i := range d.Prices {
		p := &d.Prices[i]
		if p.UnitPrice != nil && p.UnitPrice.Sign() > 0 {
			periods := new(big.Rat).Quo(decimal.FromMicros(int64(p.Exact)).Rat(), p.UnitPrice.Rat())
			if paid := decimal.FromBig(charge.DecimalQuantity(periods), -charge.QuantityDigits); paid.Cmp(p.Quantity) < 0 {
				p.Quantity = paid
				d.Proration = f.proration()
			}
		}
		if known {
			d.FeePeriod = f.Period.String()
			p.From, p.To = f.paidFor(p.From, p.To)
			d.Ended = cmp.Or(d.Ended, f.endingBefore(p.To))
		}
	}
	return d
}

// endingBefore returns the deactivation if the terms charge the time from it until end.
func (f fee) endingBefore(end time.Time) statement.Ending {
	at := f.DeactivatedAt.Truncate(time.Second).UTC()
	schedule := f.Apply(f.ActivePeriod)
	if !f.Ended() || !at.Before(hour.Earlier(end, schedule.PaidUntil())) {
		return statement.Ending{}
	}
	return statement.Ending{At: at, MinimumTerm: f.BillMinPeriods && !schedule.MinPeriodsPassed(at)}
}

func (f fee) proration() statement.Proration {
	if f.Period.Alignment() == tick.MonthBoundary && !f.Exact {
		return statement.ByAverageMonth
	}
	return statement.ByLength
}

// paidFor returns the time that is paid for by the fee periods that end in (from, to].
func (f fee) paidFor(from, to time.Time) (start, end time.Time) {
	schedule := f.Apply(f.ActivePeriod)
	before := schedule.Ticks(from)
	through := schedule.Ticks(to)
	start = f.ActivatedAt.Truncate(time.Second)
	end = schedule.Boundary(max(through, 1))
	if before > 0 {
		start = schedule.Boundary(before)
	}
	if f.Ended() {
		end = hour.Earlier(end, schedule.PaidUntil())
	}
	if through == before || !start.Before(end) { // The charges do not follow from the recorded terms.
		return from, to
	}
	return start, end
}

package reference

import (
	"cmp"
	"maps"
	"math/big"
	"slices"
	"time"
)

// An Item is what a Subscription owes for one meter of one month.
type Item struct {
	Account, UID, Month, Meter, Currency string
	Idle                                 bool // The idle shares, and not the charges.
}

// A Share is a Subscription's part of the idle cost of one hour and meter.
type Share struct {
	Item

	Hour     time.Time
	Quantity *big.Rat // What the Subscription is charged for.
	Cost     *big.Rat // The whole idle cost in micros, at the Subscription's rate.
	Micros   int64
}

// A Month is what the final hours of a calendar month cost.
type Month struct {
	Amounts map[Item]int64 // In micros. None is zero.
	Shares  []Share

	start time.Time
}

// Owed returns the month that begins at start.
func (h *History) Owed(start time.Time) Month {
	m := Month{Amounts: map[Item]int64{}, start: start}
	end := start.AddDate(0, 1, 0)
	for _, record := range h.Records {
		h.addFees(&m, record, earlier(end, record.Final()))
	}
	for hour := range h.Hours {
		if !hour.Before(start) && hour.Before(end) {
			for _, meter := range Meters {
				h.addUsage(&m, hour, meter)
			}
		}
	}
	maps.DeleteFunc(m.Amounts, func(_ Item, micros int64) bool { return micros == 0 })
	return m
}

func (m *Month) item(r *Record, meter, currency string) Item {
	return Item{Account: r.Account, UID: r.UID, Month: m.start.Format("2006-01"), Meter: meter, Currency: currency}
}

func (h *History) addFees(m *Month, record *Record, end time.Time) {
	if record.Offering.Fee == nil {
		return
	}
	if !record.Deactivated.IsZero() {
		end = earlier(end, record.Offering.Fee.Snap(record.Activated, record.Deactivated))
	}
	for _, boundary := range record.Offering.Fee.Boundaries(record.Activated, end) {
		if hour := boundary.Add(-time.Second).Truncate(time.Hour); !hour.Before(m.start) {
			fee, currency := h.feeAt(record, hour)
			m.Amounts[m.item(record, FeeMeter, currency)] += record.subscription(fee).Between(hour, hour.Add(time.Hour)).Int64()
		}
	}
}

// A payer is a Subscription that has a meter in an hour.
type payer struct {
	Subscription

	meter Meter
	rated bool
}

// addUsage charges one meter of an hour, and divides its idle cost among everything that ran.
func (h *History) addUsage(m *Month, hour time.Time, meter string) {
	var (
		payers []payer
		shares []Share
	)
	rows := h.Hours[hour].Rows
	divisor := new(big.Rat)
	measured := new(big.Rat)
	for _, record := range h.Records {
		p := h.priceAt(record, hour, meter)
		if p.meter == nil || !hour.Before(record.Final()) {
			continue
		}
		rate, rated := p.book.Rates[meter]
		who := payer{record.subscription(nil), *p.meter, rated}
		payers = append(payers, who)
		if !rated {
			continue
		}
		own := who.total(hour, rows...)
		divisor.Add(divisor, own)
		m.Amounts[m.item(record, meter, p.book.Currency)] += floor(product(own, new(big.Rat).SetInt(p.meter.unitPrice(rate))))
		cost := h.Hours[hour].Idle[meter].valued(rate, p.book.Currency)
		if p.shareIdle && !h.Waived[m.start] && own.Sign() > 0 {
			shares = append(shares, Share{Item: m.item(record, meter, p.book.Currency), Hour: hour, Quantity: own, Cost: cost})
		}
	}
	if len(shares) == 0 {
		return
	}
	for _, row := range rows {
		divisor.Add(divisor, unbilled(meter, hour, row, payers))
		measured.Add(measured, unbilled(meter, hour, row, nil))
	}
	if divisor.Cmp(measured) < 0 {
		divisor = measured
	}
	for _, s := range shares {
		s.Idle = true
		s.Micros = floor(product(s.Cost, s.Quantity, new(big.Rat).Inv(divisor)))
		m.Amounts[s.Item] += s.Micros
		m.Shares = append(m.Shares, s)
	}
}

// total returns the quantity of the selected rows on the meter's basis.
func (p payer) total(hour time.Time, rows ...Allocation) *big.Rat {
	sum := new(big.Rat)
	for _, row := range rows {
		if !p.selects(row) {
			continue
		}
		if q, counts := p.billed(p.meter, hour, row); counts {
			sum.Add(sum, q)
		}
	}
	return sum
}

// unbilled returns the quantity of the seconds of a row that no charge covers: what would
// be charged if only a rate is missing, and otherwise the usage.
func unbilled(meter string, hour time.Time, row Allocation, payers []payer) *big.Rat {
	cuts := []time.Time{row.Start, row.End}
	for _, p := range payers {
		cuts = append(cuts, p.Activated, p.Deactivated)
	}
	cuts = slices.DeleteFunc(cuts, func(t time.Time) bool { return t.Before(row.Start) || t.After(row.End) })
	slices.SortFunc(cuts, time.Time.Compare)
	sum := new(big.Rat)
	for i, from := range cuts[:len(cuts)-1] {
		quantity, ran := Subscription{Activated: from, Deactivated: cuts[i+1]}.quantity(meter, hour, row)
		charged := false
		largest := new(big.Rat)
		for _, p := range payers {
			p.Activated = later(p.Activated, from)
			p.Deactivated = earlier(cmp.Or(p.Deactivated, row.End), cuts[i+1])
			own := p.total(hour, row)
			charged = charged || p.rated && own.Sign() > 0
			if own.Cmp(largest) > 0 {
				largest = own
				quantity = own
			}
		}
		if ran && !charged {
			sum.Add(sum, quantity)
		}
	}
	return sum
}

// valued returns the cost at the rate and in the currency of a charge. It is 0 if OpenCost
// had no rate, or own prices in another currency.
func (c IdleCost) valued(rate int64, currency string) *big.Rat {
	switch {
	case c.OwnPrices && c.Currency == currency:
		return big.NewRat(c.Micros, 1)
	case c.OwnPrices || c.Rate == 0:
		return new(big.Rat)
	}
	return product(big.NewRat(c.Micros, 1), big.NewRat(rate, c.Rate))
}

func floor(n *big.Rat) int64 { return new(big.Int).Div(n.Num(), n.Denom()).Int64() }

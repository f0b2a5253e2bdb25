package idle

import (
	"cmp"
	"maps"
	"math/big"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

// A Division divides the idle cost of a month. Its memory does not grow with the number of
// charges.
type Division struct {
	hours   map[hourKey]*dividedHour
	shares  map[shareKey]*Share
	missing map[int64]bool

	product, divisor, factor, remainder big.Int
}

type hourKey struct {
	start int64 // Unix time.
	meter meter.Name
}

type shareKey struct {
	uid, currency string
	meter         meter.Name
}

type dividedHour struct {
	Hour

	total *big.Int
	costs map[string]money.Micros // By currency, at the highest rate that a share has.
}

// NewDivision returns a Division of the hours whose idle cost and quantities are known.
func NewDivision(hours []Hour) *Division {
	d := &Division{hours: make(map[hourKey]*dividedHour, len(hours)), shares: map[shareKey]*Share{}, missing: map[int64]bool{}}
	for _, h := range hours {
		d.hours[hourKey{h.Start.Unix(), h.Meter}] = &dividedHour{Hour: h, total: h.divisor(), costs: map[string]money.Micros{}}
	}
	return d
}

// Add adds the share of one charge: the hour's idle cost at the charge's rate × its
// quantity ÷ the quantity of everything that ran, rounded down. The only error is
// [money.ErrOverflow].
func (d *Division) Add(u *Usage) error {
	if u.Quantity.Sign() == 0 {
		return nil
	}
	h := d.hours[hourKey{u.Start.Unix(), u.Meter}]
	if h == nil || h.total.Sign() == 0 {
		d.missing[u.Start.Unix()] = true
		return nil
	}
	to, from, currency, known := h.price(u)
	if !known {
		d.missing[u.Start.Unix()] = true
		return nil
	}
	cost, err := d.scale(h.Cost, to, from, one, one)
	if err != nil {
		return err
	}
	amount, err := d.scale(h.Cost, to, from, u.Quantity, h.total)
	if err != nil {
		return err
	}
	h.costs[currency] = max(h.costs[currency], cost)
	key := shareKey{u.UID, currency, u.Meter}
	share := d.shares[key]
	if share == nil {
		share = &Share{UID: u.UID, Meter: u.Meter, Currency: currency}
		d.shares[key] = share
	}
	share.VersionID = max(share.VersionID, u.VersionID)
	share.Amount, err = money.Sum(share.Amount, amount)
	return err
}

var one = big.NewInt(1)

// scale returns cost × to × part ÷ (from × whole), rounded down.
func (d *Division) scale(cost, to, from money.Micros, part, whole *big.Int) (money.Micros, error) {
	d.product.Mul(part, d.factor.SetInt64(int64(cost)))
	if to != from {
		d.product.Mul(&d.product, d.factor.SetInt64(int64(to)))
		whole = d.divisor.Mul(whole, d.factor.SetInt64(int64(from)))
	}
	d.factor.QuoRem(&d.product, whole, &d.remainder)
	return money.FromInt(&d.factor)
}

// Shares returns the sums of the hourly shares, in no order. Some may be zero.
func (d *Division) Shares() []Share {
	shares := make([]Share, 0, len(d.shares))
	for _, s := range d.shares {
		shares = append(shares, *s)
	}
	return shares
}

// Missing returns, in ascending order, the hours in which a charge got no share because the
// idle cost, or its amount at the charge's rate, is unknown.
func (d *Division) Missing() []time.Time {
	var hours []time.Time
	for _, start := range slices.Sorted(maps.Keys(d.missing)) {
		hours = append(hours, time.Unix(start, 0).UTC())
	}
	return hours
}

// Pools returns the totals of the hours that were divided, ordered by meter and currency.
// The only error is [money.ErrOverflow].
func (d *Division) Pools() ([]Pool, error) {
	var pools []Pool
	unit := charge.DecimalQuantity(big.NewRat(1, 1))
	for _, h := range d.hours {
		for currency, cost := range h.costs {
			i := slices.IndexFunc(pools, func(p Pool) bool { return p.Meter == h.Meter && p.Currency == currency })
			if i < 0 {
				i = len(pools)
				pools = append(pools, Pool{Meter: h.Meter, Currency: currency, Measured: new(big.Rat), Billed: new(big.Rat)})
			}
			p := &pools[i]
			p.Measured.Add(p.Measured, new(big.Rat).SetFrac(h.Measured, unit))
			p.Billed.Add(p.Billed, new(big.Rat).SetFrac(h.Billed, unit))
			var err error
			if p.Idle, err = money.Sum(p.Idle, cost); err != nil {
				return nil, err
			}
		}
	}
	slices.SortFunc(pools, func(a, b Pool) int { return cmp.Or(cmp.Compare(a.Meter, b.Meter), cmp.Compare(a.Currency, b.Currency)) })
	return pools, nil
}

package charge

import (
	"math/big"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/finops/money"
	"github.com/provider-finops/provider-finops/internal/finops/tick"
)

// Indexes of [Reading.Values]. The units are those of [Measurement].
const (
	valueCores = iota
	valueGPUs
	valueBytes
	valuePVByteHours
	valueNetworkBytes
	valueCount
)

var (
	valueMeters = Sources()[1:]
	// valueUnits converts each sum, such as core-seconds, to the unit of its meter.
	valueUnits = [valueCount]int64{secondsPerHour, secondsPerHour, secondsPerHour * gibibyte, gibibyte, gibibyte}
)

// Scaled is the non-negative number Int / 10^Digits.
type Scaled struct {
	Int    big.Int
	Digits int
}

// A Reading is a [Measurement] in a form that can be reused for many allocations.
type Reading struct {
	Start, End    time.Time
	BookID        int64
	CPUOverWindow bool

	// Values are in the order of the usage meters in [Sources].
	Values [valueCount]Scaled
}

// A Tally is the exact usage of one Subscription in one hour.
type Tally struct{ parts []tallyPart }

// A tallyPart is like a [Usage], except that every sum is multiplied by share.
type tallyPart struct {
	bookID, share int64
	sums          [valueCount]Scaled
}

// Reset empties the tally and keeps its memory.
func (t *Tally) Reset() { t.parts = t.parts[:0] }

func (t *Tally) part(bookID, share int64) *tallyPart {
	for i := range t.parts {
		if p := &t.parts[i]; p.bookID == bookID && p.share == share {
			return p
		}
	}
	t.parts = slices.Grow(t.parts, 1)[:len(t.parts)+1]
	p := &t.parts[len(t.parts)-1]
	p.bookID, p.share = bookID, share
	for i := range p.sums {
		p.sums[i].Int.SetInt64(0)
	}
	return p
}

// A Calculator sums and prices usage with the same result as [Bill.ClosedRows]. It
// is for millions of hours: it reuses its memory and avoids reducing fractions. The
// zero value is ready to use, by one goroutine.
type Calculator struct {
	factor, product, divisor, quotient, remainder big.Int
	powers                                        []*big.Int
}

func (c *Calculator) pow10(n int) *big.Int {
	for len(c.powers) <= n {
		c.powers = append(c.powers, new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(len(c.powers))), nil))
	}
	return c.powers[n]
}

// Add adds to t the part of r that lies in the active period and the hour.
func (c *Calculator) Add(t *Tally, r *Reading, active tick.ActivePeriod, window time.Time) {
	span, whole := Bill{active: active}.Billable(Measurement{Start: r.Start, End: r.End}, window)
	if span == 0 {
		return
	}
	share := whole
	if span == whole {
		span, share = 1, 1
	}
	seconds := [valueCount]int64{whole, whole, whole, 1, 1} // Averages, then totals.
	if r.CPUOverWindow {
		seconds[valueCores] = secondsPerHour
	}
	p := t.part(r.BookID, share)
	for i := range r.Values {
		value, sum := &r.Values[i], &p.sums[i]
		if value.Int.Sign() == 0 {
			continue
		}
		term := c.product.Mul(&value.Int, c.factor.SetInt64(seconds[i]*span))
		if value.Digits > sum.Digits {
			sum.Int.Mul(&sum.Int, c.pow10(value.Digits-sum.Digits))
			sum.Digits = value.Digits
		} else if value.Digits < sum.Digits {
			term.Mul(term, c.pow10(sum.Digits-value.Digits))
		}
		sum.Int.Add(&sum.Int, term)
	}
}

// Price returns the charge for one meter, of which only Amount, Currency and Details
// are meaningful. It is zero without usage or a rate. The error is [money.ErrOverflow].
func (c *Calculator) Price(t *Tally, m Meter, books PriceBooks) (Row, error) {
	if len(t.parts) == 0 {
		return Row{}, nil
	}
	if len(t.parts) > 1 {
		row, _, err := m.row(time.Time{}, c.usage(t), books)
		return row, err
	}
	p := &t.parts[0]
	field, _ := m.Name.Field()
	book := books[p.bookID]
	rate, rated := book.Rates[field]
	if !rated {
		return Row{}, nil
	}
	price, err := m.Margin.Apply(rate)
	if err != nil {
		return Row{}, err
	}
	i := slices.Index(valueMeters, m.Name)
	c.product.Mul(&p.sums[i].Int, c.factor.SetInt64(int64(price)))
	c.divisor.Mul(c.pow10(p.sums[i].Digits), c.factor.SetInt64(valueUnits[i]*p.share))
	c.quotient.QuoRem(&c.product, &c.divisor, &c.remainder)
	amount, err := money.FromInt(&c.quotient)
	return Row{Amount: amount, Currency: book.Currency}, err
}

func (c *Calculator) usage(t *Tally) []Usage {
	usage := make([]Usage, len(t.parts))
	for n := range t.parts {
		p := &t.parts[n]
		exact := func(i int) *big.Rat {
			return new(big.Rat).SetFrac(&p.sums[i].Int, c.divisor.Mul(c.pow10(p.sums[i].Digits), big.NewInt(p.share)))
		}
		usage[n] = Usage{
			BookID: p.bookID, ShareSeconds: 1,
			CoreSeconds: exact(valueCores), GPUSeconds: exact(valueGPUs), ByteSeconds: exact(valueBytes),
			PVByteHours: exact(valuePVByteHours), NetworkBytes: exact(valueNetworkBytes),
		}
	}
	return usage
}

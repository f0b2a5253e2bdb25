package charge

import (
	"math/big"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

// Indexes of the quantities in an OpenCost usage record, [Reading.Values]. Cores, GPUs
// and memory bytes are averages; the other two are totals.
const (
	valueCores = iota
	valueGPUs
	valueBytes
	valuePVByteHours
	valueNetworkBytes
	valueCount
)

// requestCount is the number of values that have a request: the averages.
const requestCount = valuePVByteHours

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

// A Reading is one OpenCost usage record, like a [Measurement], but its memory can be
// reused for the next record.
type Reading struct {
	Start, End    time.Time
	BookID        int64
	CPUOverWindow bool

	// Values are in the order of the usage meters in [Sources].
	Values [valueCount]Scaled

	// Requests correspond to the first Values. They are averages from Start to End, and
	// valid only where HasRequest is true.
	Requests   [requestCount]Scaled
	HasRequest [requestCount]bool
}

// A Tally is the exact usage of one Subscription in one hour.
type Tally struct {
	bases [valueCount]pricing.Basis
	parts []tallyPart
}

// A tallyPart sums the records that have the same PriceBook and share. The real usage is
// sums / share; the division is deferred to stay exact. share is 1 for fully billable
// records, and otherwise their duration in seconds: 100 network bytes over 60 seconds, 30
// of them billable, are held as 3,000 with share 60.
type tallyPart struct {
	bookID, share int64
	sums          [valueCount]Scaled
}

// Reset empties the tally and keeps its memory. Further records are added on the given bases.
func (t *Tally) Reset(b pricing.Bases) {
	t.bases[valueCores], t.bases[valueGPUs], t.bases[valueBytes] = b.CPU, b.GPU, b.RAM
	t.parts = t.parts[:0]
}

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

// Add adds to t the part of r during which the Subscription was active, within the hour
// that starts at window.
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
		if b := t.bases[i]; b != pricing.BasisUsage && r.HasRequest[i] && b.ChargesRequest(c.exceeds(&r.Requests[i], whole, value, seconds[i])) {
			value, seconds[i] = &r.Requests[i], whole
		}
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

// exceeds reports whether a × aSeconds is greater than b × bSeconds.
func (c *Calculator) exceeds(a *Scaled, aSeconds int64, b *Scaled, bSeconds int64) bool {
	c.product.Mul(&a.Int, c.factor.SetInt64(aSeconds)).Mul(&c.product, c.pow10(b.Digits))
	c.quotient.Mul(&b.Int, c.factor.SetInt64(bSeconds)).Mul(&c.quotient, c.pow10(a.Digits))
	return c.product.Cmp(&c.quotient) > 0
}

// A Tariff is a meter with the PriceBooks that price it. It caches the last unit price.
type Tariff struct {
	Meter

	Books PriceBooks

	cached   bool
	bookID   int64
	value    int          // The meter's index in [Reading.Values].
	price    money.Micros // Zero without a rate.
	currency string
}

func (t *Tariff) selectBook(id int64) (err error) {
	if t.cached && t.bookID == id {
		return nil
	}
	field, _ := t.Name.Field()
	t.bookID, t.value, t.price, t.currency = id, slices.Index(valueMeters, t.Name), 0, t.Books[id].Currency
	if rate, rated := t.Books[id].Rates[field]; rated {
		t.price, err = t.Margin.Apply(rate)
	}
	t.cached = err == nil
	return err
}

// Price calls add with the charge for one meter, split as by [Row.EachCurrency]. Usage
// without a rate costs nothing. It returns [money.ErrOverflow] or the error of add.
func (c *Calculator) Price(t *Tally, tariff *Tariff, add func(currency string, amount money.Micros) error) error {
	if len(t.parts) == 0 {
		return nil
	}
	if len(t.parts) > 1 {
		row, _, err := tariff.row(time.Time{}, c.usage(t), tariff.Books)
		if err != nil {
			return err
		}
		return row.EachCurrency(add)
	}
	p := &t.parts[0]
	if err := tariff.selectBook(p.bookID); err != nil {
		return err
	}
	sum := &p.sums[tariff.value]
	c.product.Mul(&sum.Int, c.factor.SetInt64(int64(tariff.price)))
	// Two divisions by one machine word are faster than one by their product.
	c.quotient.QuoRem(&c.product, c.pow10(sum.Digits), &c.remainder)
	c.quotient.QuoRem(&c.quotient, c.divisor.SetInt64(valueUnits[tariff.value]*p.share), &c.remainder)
	amount, err := money.FromInt(&c.quotient)
	if err != nil {
		return err
	}
	return add(tariff.currency, amount)
}

// Quantity returns the quantity of the charge for one meter, at the precision of
// [DecimalQuantity]. It omits usage without a rate.
func (c *Calculator) Quantity(t *Tally, tariff *Tariff) *big.Int {
	field, _ := tariff.Name.Field()
	value := slices.Index(valueMeters, tariff.Name)
	sum, divisor := new(big.Int), big.NewInt(1) // A fraction that is not reduced.
	for i := range t.parts {
		p := &t.parts[i]
		if _, rated := tariff.Books[p.bookID].Rates[field]; rated {
			c.divisor.Mul(c.pow10(p.sums[value].Digits), c.factor.SetInt64(p.share))
			sum.Mul(sum, &c.divisor).Add(sum, c.product.Mul(&p.sums[value].Int, divisor))
			divisor.Mul(divisor, &c.divisor)
		}
	}
	return sum.Mul(sum, quantityScale).Quo(sum, divisor.Mul(divisor, c.factor.SetInt64(valueUnits[value])))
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

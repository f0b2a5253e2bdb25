package charge

import (
	"fmt"
	"math/big"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

// A Measurement is one stored allocation: a workload's usage as OpenCost reported
// it. Its averages and totals apply to the interval from Start to End.
type Measurement struct {
	Workload

	Start, End time.Time
	BookID     int64 // Zero if the allocation has no PriceBook.

	Cores, GPUs, Bytes        *big.Rat // Averages.
	PVByteHours, NetworkBytes *big.Rat // Totals.

	// Requests are averages from Start to End, even with CPUOverWindow. Each is nil if
	// it was not recorded.
	RequestedCores, RequestedGPUs, RequestedBytes *big.Rat

	// CPUOverWindow is true if Cores is averaged over the whole hour instead. It is
	// then the total in core-hours.
	CPUOverWindow bool
}

// Billable returns the seconds of m that lie in both the hour and the active
// period (span), and those that lie in the hour (whole).
func (b Bill) Billable(m Measurement, window time.Time) (span, whole int64) {
	from, to := max(m.Start.Unix(), window.Unix()), min(m.End.Unix(), window.Add(hour.Length).Unix())
	whole = max(0, to-from)
	from = max(from, b.active.ActivatedAt.Unix())
	if b.active.Ended() {
		to = min(to, b.active.DeactivatedAt.Unix())
	}
	return max(0, to-from), whole
}

// A Line is one allocation's contribution to a charge.
type Line struct {
	Measurement

	SpanSeconds, WholeSeconds int64 // See [Bill.Billable].

	// Rated is true if the allocation's PriceBook has a rate for the meter. Unrated
	// allocations are not billed.
	Rated    bool
	Rate     money.Micros
	Price    money.Micros // The rate after applying the margin.
	Quantity *big.Rat     // Used or Requested, as the meter's basis selects.
	Amount   *big.Rat     // Exact micros. Only the sum of all lines is rounded.

	// Used and Requested are in the meter's unit. Requested is nil if no request was
	// recorded or nothing is billable.
	Used, Requested *big.Rat
}

// Line prices one allocation for one meter. The lines of an hour add up to the
// row that [Bill.ClosedRows] returns.
func (b Bill) Line(m Measurement, window time.Time, meter Meter, books PriceBooks) (Line, error) {
	l := Line{Measurement: m, Quantity: new(big.Rat), Amount: new(big.Rat), Used: new(big.Rat)}
	l.SpanSeconds, l.WholeSeconds = b.Billable(m, window)
	field, _ := meter.Name.Field()
	l.Rate, l.Rated = books[m.BookID].Rates[field]
	if l.SpanSeconds == 0 {
		return l, nil
	}

	l.Used, l.Requested = m.usage(l.SpanSeconds, l.WholeSeconds).quantity(meter.Name), m.requested(meter.Name, l.SpanSeconds)
	l.Quantity = l.Used
	if l.Requested != nil && meter.Basis.ChargesRequest(l.Requested.Cmp(l.Used) > 0) {
		l.Quantity = l.Requested
	}
	if !l.Rated {
		return l, nil
	}
	var err error
	if l.Price, err = meter.Margin.Apply(l.Rate); err != nil {
		return Line{}, fmt.Errorf("cannot price a row of pricebook %d: %w", m.BookID, err)
	}
	l.Amount.Mul(l.Quantity, new(big.Rat).SetInt64(int64(l.Price)))
	return l, nil
}

// usage returns the usage of m for span out of its whole seconds.
func (m Measurement) usage(span, whole int64) Usage {
	seconds := new(big.Rat).SetInt64(span)
	times := func(q *big.Rat) *big.Rat { return new(big.Rat).Mul(q, seconds) }
	coreSeconds := times(m.Cores)
	if m.CPUOverWindow {
		coreSeconds.Mul(coreSeconds, big.NewRat(secondsPerHour, whole))
	}
	return Usage{
		BookID: m.BookID, ShareSeconds: whole,
		CoreSeconds: coreSeconds, GPUSeconds: times(m.GPUs), ByteSeconds: times(m.Bytes),
		PVByteHours: times(m.PVByteHours), NetworkBytes: times(m.NetworkBytes),
	}
}

// requested returns the request for span seconds in the meter's unit, or nil.
func (m Measurement) requested(meter pricing.Meter, span int64) *big.Rat {
	for i, average := range [requestCount]*big.Rat{m.RequestedCores, m.RequestedGPUs, m.RequestedBytes} {
		if valueMeters[i] == meter && average != nil {
			return new(big.Rat).Mul(average, big.NewRat(span, valueUnits[i]))
		}
	}
	return nil
}

// Meter returns the named meter, or false if the bill does not charge for it.
func (b Bill) Meter(name pricing.Meter) (Meter, bool) {
	if !b.metered {
		return Meter{}, false
	}
	for _, m := range b.terms.Meters {
		if m.Name == name {
			return m, true
		}
	}
	return Meter{}, false
}

// Fee returns the fee's terms and calculator, or false if there is no fee.
func (b Bill) Fee() (tick.Terms, tick.Fee, bool) {
	if b.fee == nil {
		return tick.Terms{}, tick.Fee{}, false
	}
	return *b.terms.Fee, *b.fee, true
}

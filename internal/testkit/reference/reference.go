// Package reference is an independent implementation of billing, used as a test
// oracle.
//
// It shares no code with the provider and prefers clarity to speed: it iterates
// instead of using closed forms, visits every row instead of aggregating, and
// keeps exact fractions until the final rounding.
package reference

import (
	"math/big"
	"strconv"
	"strings"
	"time"
)

// Values of subscriptionFee.tickAlignment, and workload kinds.
const (
	activatedAt   = "ActivatedAt"
	hourBoundary  = "HourBoundary"
	dayBoundary   = "DayBoundary"
	monthBoundary = "MonthBoundary"

	pod = "Pod"
	job = "job"
)

// A Fee is an Offering's subscriptionFee. Price is in micros, millionths of the
// currency.
type Fee struct {
	Alignment string
	Period    string
	Price     int64
}

// A Meter is an entry of resourcePricing. Its margin adds Absolute micros to the
// PriceBook's rate, or multiplies the rate by Factor thousandths.
type Meter struct {
	Name             string
	Absolute, Factor *int64
	Basis            string // Request or Max; anything else is the usage.
}

// A Source is an entry of usageSources.
type Source struct {
	Kind, Name, Namespace string
}

// A Subscription holds the terms and the active period to bill.
type Subscription struct {
	Fee         *Fee
	Meters      []Meter
	Sources     []Source
	Activated   time.Time
	Deactivated time.Time // Zero while active.
}

// An Allocation is one usage row. Quantities are decimal strings.
type Allocation struct {
	Namespace, Controller, Kind, Pod string
	Start, End                       time.Time
	CPU, RAM, GPU                    string // Averages: cores, bytes, devices.
	CPURequest, RAMRequest, GPUCount string // Averages from Start to End; empty if not recorded.
	PVByteHours, Sent, Received      string
	PriceBook                        *PriceBook

	// How to interpret the row, as recorded when its hour was collected. Both are false
	// for hours collected by older releases.
	CPUOverWindow bool // CPU is averaged over the whole hour.
	OpenCostNames bool // Sources also match the names that OpenCost derives.
}

// A PriceBook holds rates in micros by meter name.
type PriceBook struct {
	Currency string // Only a History reads it.
	Rates    map[string]int64
}

// Boundaries returns the times in (activated, until] at which a fee period (tick)
// ends and is charged.
func (f Fee) Boundaries(activated, until time.Time) []time.Time {
	digits := strings.TrimRight(f.Period, "hmsdo")
	n, err := strconv.Atoi(digits)
	if err != nil {
		panic(err)
	}
	unit := strings.TrimPrefix(f.Period, digits)

	var all []time.Time
	switch f.Alignment {
	case activatedAt:
		step := map[string]time.Duration{"h": time.Hour, "m": time.Minute, "s": time.Second}[unit] * time.Duration(n)
		for b := activated.Add(step); !b.After(until); b = b.Add(step) {
			all = append(all, b)
		}
	case hourBoundary:
		// Multiples of n hours since the epoch.
		step := int64(n) * 3600
		for b := activated.Unix() / step * step; b <= until.Unix(); b += step {
			if b > activated.Unix() {
				all = append(all, time.Unix(b, 0).UTC())
			}
		}
	case dayBoundary:
		y, m, d := activated.Date()
		for b := time.Date(y, m, d+1, 0, 0, 0, 0, time.UTC); !b.After(until); b = b.AddDate(0, 0, n) {
			all = append(all, b)
		}
	case monthBoundary:
		y, m, _ := activated.Date()
		for b := time.Date(y, m+time.Month(n), 1, 0, 0, 0, 0, time.UTC); !b.After(until); b = b.AddDate(0, n, 0) {
			all = append(all, b)
		}
	default:
		panic("unknown alignment " + f.Alignment)
	}
	return all
}

// openingPrice returns the prorated price of the first tick, which ends at b1. A
// nominal month has 2,629,800 seconds: 365.25 days / 12.
func (f Fee) openingPrice(activated, b1 time.Time) *big.Int {
	n, _ := strconv.ParseInt(strings.TrimRight(f.Period, "hmsdo"), 10, 64)
	full := map[string]int64{hourBoundary: 3600, dayBoundary: 86400, monthBoundary: 2629800}[f.Alignment] * n
	price := big.NewInt(f.Price)
	if full == 0 {
		return price
	}
	opening := new(big.Int).Mul(price, big.NewInt(b1.Unix()-activated.Unix()))
	opening.Div(opening, big.NewInt(full))
	if opening.Cmp(price) > 0 {
		return price
	}
	return opening
}

// Snap returns the end of the last fee period, which is charged in full: the first
// boundary at or after the deactivation.
func (f Fee) Snap(activated, deactivated time.Time) time.Time {
	for reach := deactivated.AddDate(0, 0, 1); ; reach = reach.AddDate(1, 0, 0) {
		for _, b := range f.Boundaries(activated, reach) {
			if !b.Before(deactivated) {
				return b
			}
		}
	}
}

// Between returns the fee for (start, end], in micros.
func (s Subscription) Between(start, end time.Time) *big.Int {
	total := new(big.Int)
	if s.Fee == nil {
		return total
	}
	if !s.Deactivated.IsZero() {
		if snap := s.Fee.Snap(s.Activated, s.Deactivated); end.After(snap) {
			end = snap
		}
	}
	for i, b := range s.Fee.Boundaries(s.Activated, end) {
		if !b.After(start) {
			continue
		}
		if i == 0 {
			total.Add(total, s.Fee.openingPrice(s.Activated, b))
		} else {
			total.Add(total, big.NewInt(s.Fee.Price))
		}
	}
	return total
}

// Hour returns the charges of a closed hour by source, in micros. It omits meters
// that have no matching, rated row in the active period.
func (s Subscription) Hour(hour time.Time, rows []Allocation) map[string]*big.Int {
	bill := map[string]*big.Int{}
	if s.Fee != nil {
		bill["subscription"] = s.Between(hour, hour.Add(time.Hour))
	}
	for _, m := range s.Meters {
		if m.Name == "subscription" {
			continue
		}
		total := new(big.Rat)
		used := false
		for _, row := range rows {
			if !s.selects(row) || row.PriceBook == nil {
				continue
			}
			rate, rated := row.PriceBook.Rates[m.Name]
			if !rated {
				continue
			}
			q, counts := s.billed(m, hour, row)
			if !counts {
				continue
			}
			used = true
			total.Add(total, q.Mul(q, new(big.Rat).SetInt(m.unitPrice(rate))))
		}
		if used {
			bill[m.Name] = new(big.Int).Div(total.Num(), total.Denom())
		}
	}
	return bill
}

func (m Meter) unitPrice(rate int64) *big.Int {
	u := big.NewInt(rate)
	if m.Absolute != nil {
		u.Add(u, big.NewInt(*m.Absolute))
	}
	if m.Factor != nil {
		u.Mul(u, big.NewInt(*m.Factor)).Div(u, big.NewInt(1000))
	}
	if u.Sign() < 0 {
		u.SetInt64(0)
	}
	return u
}

// billed returns the row's quantity on the meter's basis. A request counts like a row
// that used exactly that much for as long as it ran.
func (s Subscription) billed(m Meter, hour time.Time, row Allocation) (*big.Rat, bool) {
	used, counts := s.quantity(m.Name, hour, row)
	request := map[string]string{"cpuHour": row.CPURequest, "ramGbHour": row.RAMRequest, "gpuHour": row.GPUCount}[m.Name]
	if !counts || request == "" {
		return used, counts
	}
	requested, _ := s.quantity(m.Name, hour, Allocation{Start: row.Start, End: row.End, CPU: request, RAM: request, GPU: request})
	if m.Basis == "Request" || m.Basis == "Max" && requested.Cmp(used) > 0 {
		return requested, true
	}
	return used, true
}

// quantity returns the row's usage while the Subscription was active, in the meter's
// unit, or false if they do not overlap. Averages are multiplied by the hours of the
// overlap, and totals by its share of the row's duration.
func (s Subscription) quantity(meter string, hour time.Time, row Allocation) (*big.Rat, bool) {
	start := later(row.Start, hour)
	end := earlier(row.End, hour.Add(time.Hour))
	whole := seconds(start, end)
	start = later(start, s.Activated)
	if !s.Deactivated.IsZero() {
		end = earlier(end, s.Deactivated)
	}
	span := seconds(start, end)
	if span == 0 {
		return nil, false
	}
	hours := big.NewRat(span, 3600)
	share := big.NewRat(span, whole)
	gib := big.NewRat(1, 1<<30)
	switch meter {
	case "cpuHour":
		if row.CPUOverWindow {
			return product(number(row.CPU), share), true
		}
		return product(number(row.CPU), hours), true
	case "gpuHour":
		return product(number(row.GPU), hours), true
	case "ramGbHour":
		return product(number(row.RAM), gib, hours), true
	case "pvGbHour":
		return product(number(row.PVByteHours), gib, share), true
	case "networkGb":
		return product(number(row.Sent).Add(number(row.Sent), number(row.Received)), gib, share), true
	}
	panic("unknown meter " + meter)
}

func (s Subscription) selects(row Allocation) bool {
	for _, src := range s.Sources {
		if src.Selects(row) {
			return true
		}
	}
	return false
}

// Selects reports whether the usage source matches row.
func (s Source) Selects(row Allocation) bool {
	if s.Name == "" && s.Namespace == "" && (s.Kind == "" || s.Kind == pod) {
		return false
	}
	// OpenCost reports cost without a workload under these names. Only a source that
	// names one selects it.
	pseudo := row.Namespace == "__idle__" || row.Namespace == "__unmounted__" || row.Namespace == "__unallocated__"
	if s.Namespace == "" && pseudo || s.Namespace != "" && s.Namespace != row.Namespace {
		return false
	}
	if s.Name != "" && s.selectsRenamed(row) {
		return true
	}
	if s.Kind == pod {
		return s.Name == "" || s.Name == row.Pod
	}
	kind := strings.ToLower(row.Kind)
	return (s.Kind == "" || strings.ToLower(s.Kind) == kind) && (s.Name == "" || s.Name == row.Controller)
}

func seconds(start, end time.Time) int64 {
	if n := end.Unix() - start.Unix(); n > 0 {
		return n
	}
	return 0
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

func earlier(a, b time.Time) time.Time {
	if a.Before(b) {
		return a
	}
	return b
}

func number(text string) *big.Rat {
	if text == "" {
		return new(big.Rat)
	}
	n, ok := new(big.Rat).SetString(text)
	if !ok {
		panic("invalid number " + text)
	}
	return n
}

func product(factors ...*big.Rat) *big.Rat {
	p := big.NewRat(1, 1)
	for _, f := range factors {
		p.Mul(p, f)
	}
	return p
}

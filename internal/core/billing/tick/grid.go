package tick

import "time"

// A grid is the sequence of times (boundaries) at which a Subscription's fee
// periods (ticks) end, numbered from 1. All times are Unix seconds.
type grid struct {
	period    Period
	activated int64
}

// ticks counts the boundaries b with activated < b <= t.
func (g grid) ticks(t int64) int64 {
	if g.period.alignment == MonthBoundary {
		// Months vary in length, so count the month starts after the activation.
		return max(0, floorDiv(monthOf(t)-monthOf(g.activated), g.period.count))
	}
	first := g.first()
	if t < first {
		return 0
	}
	return 1 + (t-first)/g.period.seconds
}

// boundary returns the nth boundary, n >= 0.
func (g grid) boundary(n int64) int64 {
	if g.period.alignment == MonthBoundary {
		return startOfMonth(monthOf(g.activated) + n*g.period.count)
	}
	return g.first() + (n-1)*g.period.seconds
}

// start returns the start of the whole period that ends at the nth boundary. For the first,
// that may be before the activation.
func (g grid) start(n int64) int64 { return g.boundary(n - 1) }

// first returns the first boundary. It is strictly after the activation, even if
// the activation is aligned.
func (g grid) first() int64 {
	switch g.period.alignment {
	case HourBoundary:
		return (floorDiv(g.activated, g.period.seconds) + 1) * g.period.seconds
	case DayBoundary:
		// The next midnight, regardless of the period's length.
		return (floorDiv(g.activated, secondsPerDay) + 1) * secondsPerDay
	case MonthBoundary:
		return g.boundary(1)
	case ActivatedAt:
	}
	return g.activated + g.period.seconds
}

// snap returns the first boundary at or after t.
func (g grid) snap(t int64) int64 {
	n := g.ticks(t)
	if n > 0 && g.boundary(n) == t {
		return t
	}
	return g.boundary(n + 1)
}

// monthOf returns the number of months from January of year 0 to t.
func monthOf(t int64) int64 {
	year, month, _ := time.Unix(t, 0).UTC().Date()
	return int64(year)*monthsPerYear + int64(month-time.January)
}

// startOfMonth returns the start of a month numbered by monthOf.
func startOfMonth(month int64) int64 {
	year := floorDiv(month, monthsPerYear)
	return time.Date(int(year), time.January+time.Month(month-year*monthsPerYear), 1, 0, 0, 0, 0, time.UTC).Unix()
}

// floorDiv returns a/b rounded down, for b > 0. Go's division truncates towards
// zero, which is wrong for times before 1970.
func floorDiv(a, b int64) int64 {
	q := a / b
	if a%b < 0 {
		q--
	}
	return q
}

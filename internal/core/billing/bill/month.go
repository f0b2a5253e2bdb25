package bill

import (
	"fmt"
	"time"
)

// A Month is a calendar month in UTC. Months can be compared with < and ==, and used as map
// keys. The zero Month means none, and precedes all others. Its text and JSON form is 2027-01,
// or the empty string for none.
type Month int32 //nolint:recvcheck // Only UnmarshalText changes it.

const monthsPerYear = 12

// MonthOf returns the month that contains t.
func MonthOf(t time.Time) Month {
	year, month, _ := t.UTC().Date()
	return Month(year*monthsPerYear + int(month)) //nolint:gosec // Years have four digits.
}

// MonthNamed reverses [Month.String]. It returns the zero Month for any other text.
func MonthNamed(name string) Month {
	start, err := time.Parse(monthLayout, name)
	if err != nil {
		return 0
	}
	return MonthOf(start)
}

// ParseMonth is [ParsePeriod] for whole months only.
func ParseMonth(text string, now time.Time) (Month, error) {
	p, err := ParsePeriod(text, now)
	if err != nil || !p.IsMonth() {
		return 0, Invalidf("invalid month %q: use a UTC month such as 2027-01, this-month or last-month", text)
	}
	return MonthOf(p.From), nil
}

// IsZero reports whether m is no month.
func (m Month) IsZero() bool { return m == 0 }

// Next returns the month after m, which must not be zero.
func (m Month) Next() Month { return m + 1 }

// Previous returns the month before m, which must not be zero.
func (m Month) Previous() Month { return m - 1 }

// Start returns the first instant of the month, or the zero time for the zero Month.
func (m Month) Start() time.Time {
	if m.IsZero() {
		return time.Time{}
	}
	return time.Date(0, time.Month(m), 1, 0, 0, 0, 0, time.UTC)
}

// End returns the start of the next month, or the zero time for the zero Month.
func (m Month) End() time.Time {
	if m.IsZero() {
		return time.Time{}
	}
	return m.Next().Start()
}

// Period returns the hours of the month.
func (m Month) Period() Period { return Period{From: m.Start(), To: m.End()} }

// String returns the month as in 2027-01.
func (m Month) String() string {
	if m.IsZero() {
		return ""
	}
	return m.Start().Format(monthLayout)
}

// MarshalText implements encoding.TextMarshaler.
func (m Month) MarshalText() ([]byte, error) { return []byte(m.String()), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (m *Month) UnmarshalText(text []byte) error {
	*m = MonthNamed(string(text))
	if m.IsZero() && len(text) > 0 {
		return fmt.Errorf("invalid month %q: use a month such as 2027-01", text)
	}
	return nil
}

package tick

import (
	"fmt"
	"strconv"
	"strings"
)

// An Alignment determines where fee periods (ticks) end.
type Alignment string

// Supported alignments.
const (
	ActivatedAt   Alignment = "ActivatedAt"   // Every period from the activation.
	HourBoundary  Alignment = "HourBoundary"  // Every n hours since the Unix epoch.
	DayBoundary   Alignment = "DayBoundary"   // Midnight, then every n days.
	MonthBoundary Alignment = "MonthBoundary" // The first day of every nth month after the activation month.
)

const (
	secondsPerMinute = 60
	secondsPerHour   = 60 * secondsPerMinute
	secondsPerDay    = 24 * secondsPerHour

	// secondsPerMonth is the nominal month used for proration: 365.25 days / 12.
	secondsPerMonth = 2_629_800

	monthsPerYear = 12
)

// maxPeriodLength is the maximum length of a period string.
const maxPeriodLength = 8

// A Period is the length and alignment of a tick. Use [ParsePeriod] to create
// one; the zero value is invalid.
type Period struct {
	alignment Alignment
	count     int64
	suffix    string // The unit, such as "mo".
	seconds   int64  // The nominal length of the whole period.
}

type unit struct {
	suffix  string
	seconds int64
}

// A rule is the period syntax of one alignment.
type rule struct {
	units     []unit
	bare      bool // The unit suffix is optional.
	maxDigits int  // Without leading zeros.
}

var rules = map[Alignment]rule{
	ActivatedAt:   {units: []unit{{"h", secondsPerHour}, {"m", secondsPerMinute}, {"s", 1}}, maxDigits: maxPeriodLength - 1},
	HourBoundary:  {units: []unit{{"h", secondsPerHour}}, bare: true, maxDigits: 6},
	DayBoundary:   {units: []unit{{"d", secondsPerDay}}, bare: true, maxDigits: 5},
	MonthBoundary: {units: []unit{{"mo", secondsPerMonth}}, bare: true, maxDigits: 3},
}

// ParsePeriod parses a positive integer followed by a unit. The unit is optional
// for all alignments except ActivatedAt.
func ParsePeriod(alignment Alignment, text string) (Period, error) {
	r, known := rules[alignment]
	if !known {
		return Period{}, fmt.Errorf("invalid period %q: unknown tickAlignment %q", text, alignment)
	}
	if len(text) > maxPeriodLength {
		return Period{}, fmt.Errorf("invalid period %q: longer than %d characters", text, maxPeriodLength)
	}

	digits := strings.TrimRight(text, "abcdefghijklmnopqrstuvwxyz")
	u, ok := r.unit(text[len(digits):])
	if !ok {
		return Period{}, fmt.Errorf("invalid period %q for tickAlignment %s: the unit must be one of %s", text, alignment, r)
	}

	count := strings.TrimLeft(digits, "0")
	if strings.Trim(digits, "0123456789") != "" || count == "" {
		return Period{}, fmt.Errorf("invalid period %q for tickAlignment %s: want a whole number greater than zero", text, alignment)
	}
	if len(count) > r.maxDigits {
		return Period{}, fmt.Errorf("invalid period %q for tickAlignment %s: more than %d digits", text, alignment, r.maxDigits)
	}

	n, err := strconv.ParseInt(count, 10, 64)
	if err != nil {
		return Period{}, fmt.Errorf("invalid period %q for tickAlignment %s: %w", text, alignment, err)
	}
	return Period{alignment: alignment, count: n, suffix: u.suffix, seconds: n * u.seconds}, nil
}

// Alignment returns the period's alignment.
func (p Period) Alignment() Alignment { return p.alignment }

// String returns the canonical form: no leading zeros and an explicit unit. The
// unit is never converted, so "60m" does not become "1h".
func (p Period) String() string { return strconv.FormatInt(p.count, 10) + p.suffix }

// Seconds returns the nominal length of a full period. Every month counts as
// 2,629,800 seconds.
func (p Period) Seconds() int64 { return p.seconds }

func (r rule) unit(suffix string) (unit, bool) {
	if suffix == "" && r.bare {
		return r.units[0], true
	}
	for _, u := range r.units {
		if u.suffix == suffix {
			return u, true
		}
	}
	return unit{}, false
}

// String lists the suffixes for a message.
func (r rule) String() string {
	names := make([]string, 0, len(r.units)+1)
	for _, u := range r.units {
		names = append(names, strconv.Quote(u.suffix))
	}
	if r.bare {
		names = append(names, "none")
	}
	return strings.Join(names, ", ")
}

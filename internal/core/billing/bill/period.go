package bill

import (
	"strings"
	"time"
)

const (
	monthLayout = "2006-01"
	hourLayout  = "2006-01-02T15"

	day = 24 * time.Hour

	// LastMonth names the month before the current one.
	LastMonth = "last-month"
	// ThisMonth names the current month.
	ThisMonth = "this-month"
)

// A Period is a range of whole UTC hours. To is exclusive.
type Period struct {
	From time.Time `json:"from"`
	To   time.Time `json:"to"`
}

// ParsePeriod parses 2027-01, 2027-01-15, 2027-01-15T09, or this-month or last-month,
// which are relative to now. It returns an *InputError for anything else.
func ParsePeriod(text string, now time.Time) (Period, error) {
	trimmed := strings.TrimSpace(text)
	switch strings.ToLower(trimmed) {
	case ThisMonth:
		return MonthOf(now).Period(), nil
	case LastMonth:
		return MonthOf(now).Previous().Period(), nil
	}
	for layout, length := range map[string]time.Duration{monthLayout: 0, time.DateOnly: 24 * time.Hour, hourLayout: time.Hour} {
		t, err := time.Parse(layout, trimmed)
		switch {
		case err != nil || t.Year() < 1970 || t.Year() > 9998: // The end must have a four-digit year too.
			continue
		case layout == monthLayout:
			return MonthOf(t).Period(), nil
		default:
			return Period{From: t, To: t.Add(length)}, nil
		}
	}
	return Period{}, Invalidf("invalid period %q: use a UTC month (2027-01), day (2027-01-15) or hour (2027-01-15T09), this-month or last-month", text)
}

// ParseRange is ParsePeriod that also accepts FIRST..LAST, which includes both periods. For
// periods in the wrong order, it returns their ends along with the error.
func ParseRange(text string, now time.Time) (Period, error) {
	first, last, isRange := strings.Cut(text, "..")
	from, err := ParsePeriod(first, now)
	if err != nil {
		return Period{}, err
	}
	if !isRange {
		return from, nil
	}
	to, err := ParsePeriod(last, now)
	if err != nil {
		return Period{}, err
	}
	p := Period{From: from.From, To: to.To}
	if !p.From.Before(p.To) {
		return p, Invalidf("invalid range %q: name the earlier period first, such as 2027-01-10..2027-01-20", text)
	}
	return p, nil
}

// Range returns the form that ParseRange reads.
func (p Period) Range() string {
	if name, named := p.Name(); named {
		return name
	}
	layout, unit := p.precision()
	return p.From.UTC().Format(layout) + ".." + p.To.UTC().Add(-unit).Format(layout)
}

// Split cuts p at the start of each month or, with byDay, of each day.
func (p Period) Split(byDay bool) []Period {
	var parts []Period
	for p.From.Before(p.To) {
		end := p.Month().End()
		if byDay {
			end = p.From.Truncate(day).Add(day)
		}
		if end.After(p.To) {
			end = p.To
		}
		parts = append(parts, Period{From: p.From, To: end})
		p.From = end
	}
	return parts
}

// Within returns the part of p that lies in limits. If there is none, its To is not after its From.
func (p Period) Within(limits Period) Period {
	if limits.From.After(p.From) {
		p.From = limits.From
	}
	if limits.To.Before(p.To) {
		p.To = limits.To
	}
	return p
}

// Including returns the shortest period that contains both p and other.
func (p Period) Including(other Period) Period {
	if other.From.Before(p.From) {
		p.From = other.From
	}
	if other.To.After(p.To) {
		p.To = other.To
	}
	return p
}

// SameDays shortens two months that have begun to the complete days that both have at now. On
// the first day of one, it keeps the complete hours, and at least one.
func SameDays(a, b Period, now time.Time) (Period, Period) {
	passed := min(a.To.Sub(a.From), b.To.Sub(b.From), now.Sub(a.From), now.Sub(b.From))
	length := passed.Truncate(day)
	if length <= 0 {
		length = max(passed.Truncate(time.Hour), time.Hour)
	}
	return Period{From: a.From, To: a.From.Add(length)}, Period{From: b.From, To: b.From.Add(length)}
}

// IsMonth reports whether p is exactly one calendar month.
func (p Period) IsMonth() bool {
	month := p.Month()
	return p.From.Equal(month.Start()) && p.To.Equal(month.End())
}

// Month returns the month in which p starts.
func (p Period) Month() Month { return MonthOf(p.From) }

// LastMonth returns the month of the last hour of p.
func (p Period) LastMonth() Month { return MonthOf(p.To.Add(-time.Nanosecond)) }

// String returns the form that ParsePeriod reads, or both ends of any other range.
func (p Period) String() string {
	if name, named := p.Name(); named {
		return name
	}
	from, to := p.Ends()
	return from + " until " + to
}

// Name returns the form that ParsePeriod reads. It returns false unless p is one month, day or hour.
func (p Period) Name() (string, bool) {
	layout, unit := p.precision()
	switch {
	case p.IsMonth():
		return p.Month().String(), true
	case p.To.Sub(p.From) == unit:
		return p.From.UTC().Format(layout), true
	}
	return "", false
}

// Ends returns the days or hours that start at From and To, in the form that ParsePeriod reads.
func (p Period) Ends() (from, to string) {
	layout, _ := p.precision()
	return p.From.UTC().Format(layout), p.To.UTC().Format(layout)
}

// precision returns the layout and length of a day if p consists of whole days, or else of an hour.
func (p Period) precision() (layout string, unit time.Duration) {
	if p.From.Truncate(day).Equal(p.From) && p.To.Truncate(day).Equal(p.To) {
		return time.DateOnly, day
	}
	return hourLayout, time.Hour
}

package demo

import (
	"testing"
	"time"
)

func TestBilledMonth(t *testing.T) {
	for name, tc := range map[string]struct{ reason, now, want string }{
		"FirstDay":   {"The month is the same on any day.", "2026-03-01T00:00:00Z", "2027-01"},
		"LastDay":    {"The month is the same on any day.", "2026-11-30T23:59:59Z", "2027-01"},
		"NewYearEve": {"The wall clock must not overtake the simulated one.", "2029-12-31T23:30:00Z", "2031-01"},
		"LeapYear":   {"February always has 28 days.", "2027-01-01T00:00:00Z", "2029-01"},
	} {
		now, err := time.Parse(time.RFC3339, tc.now)
		if got := billedMonth(now).Format(time.RFC3339); err != nil || got != tc.want+"-01T00:00:00Z" {
			t.Errorf("%s: %s Got %s, %v; want %s", name, tc.reason, got, err, tc.want)
		}
	}
}

// 1.004 and 0.001 in January round up to 1.01. The other hours are outside it.
func TestExpectedTotal(t *testing.T) {
	month := time.Date(2027, time.January, 1, 0, 0, 0, 0, time.UTC)
	at := func(hour int64) key { return key{Hour: month.Unix() + 3600*hour} }
	if got := expectedTotal(map[key]int64{at(-1): 5e6, at(0): 1_004_000, at(743): 1000, at(744): 7e6}, month); got != 1_010_000 {
		t.Errorf("got %d micros, want 1010000", got)
	}
}

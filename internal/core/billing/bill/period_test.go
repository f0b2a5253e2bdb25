package bill

import (
	"testing"
	"time"
)

func TestSameDays(t *testing.T) {
	cases := map[string]struct{ reason, now, want string }{
		"Running":      {"Today is not complete.", "2027-03-10T12", "2027-02-01..2027-02-09 2027-03-01..2027-03-09"},
		"ShorterMonth": {"February has no 29th.", "2027-03-31T00", "2027-02 2027-03-01..2027-03-28"},
		"FirstDay":     {"No day is complete.", "2027-03-01T05", "2027-02-01T00..2027-02-01T04 2027-03-01T00..2027-03-01T04"},
		"FirstHour":    {"A period cannot be empty.", "2027-03-01T00", "2027-02-01T00 2027-03-01T00"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			now, _ := time.Parse(hourLayout, tc.now)
			before, after := SameDays(MonthNamed("2027-02").Period(), MonthNamed("2027-03").Period(), now)
			if got := before.Range() + " " + after.Range(); got != tc.want {
				t.Errorf("%s\ngot %s, want %s", tc.reason, got, tc.want)
			}
			if parsed, err := ParseRange(after.Range(), now); err != nil || parsed != after {
				t.Errorf("ParseRange(%q) = %v, %v", after.Range(), parsed, err)
			}
		})
	}
}

func TestWithinAndIncluding(t *testing.T) {
	cases := map[string]struct{ other, within, including string }{
		"Inside":   {"2027-02-03", "2027-02-03", "2027-02"},
		"Overlaps": {"2027-01-20..2027-02-10", "2027-02-01..2027-02-10", "2027-01-20..2027-02-28"},
		"Apart":    {"2027-03-05", "", "2027-02-01..2027-03-05"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			february := MonthNamed("2027-02").Period()
			other, err := ParseRange(tc.other, february.From)
			if err != nil {
				t.Fatal(err)
			}
			var within string
			if p := other.Within(february); p.From.Before(p.To) {
				within = p.Range()
			}
			if including := february.Including(other).Range(); within != tc.within || including != tc.including {
				t.Errorf("got %q and %q, want %q and %q", within, including, tc.within, tc.including)
			}
		})
	}
}

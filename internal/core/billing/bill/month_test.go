package bill

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

func TestMonth(t *testing.T) {
	for name, tc := range map[string]struct {
		at   string
		want []string // The month, the previous one, the next one, and the start and end.
	}{
		"December": {"2026-12-31T23:59:59Z", []string{"2026-12", "2026-11", "2027-01", "2026-12-01", "2027-01-01"}},
		"January":  {"2027-01-01T00:00:00Z", []string{"2027-01", "2026-12", "2027-02", "2027-01-01", "2027-02-01"}},
		"LeapDay":  {"2028-02-29T12:00:00Z", []string{"2028-02", "2028-01", "2028-03", "2028-02-01", "2028-03-01"}},
		"OtherDayInUTC": {
			"2027-03-01T00:30:00+01:00", []string{"2027-02", "2027-01", "2027-03", "2027-02-01", "2027-03-01"},
		},
	} {
		at, err := time.Parse(time.RFC3339, tc.at)
		if err != nil {
			t.Fatal(err)
		}
		m := MonthOf(at)
		got := []string{m.String(), m.Previous().String(), m.Next().String(), m.Start().Format(time.DateOnly), m.End().Format(time.DateOnly)}
		if diff := cmp.Diff(tc.want, got); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
		if p := m.Period(); !p.IsMonth() || p.Month() != m || p.LastMonth() != m {
			t.Errorf("%s: the period %s does not lead back to %s", name, p, m)
		}
	}
}

func TestMonthInJSON(t *testing.T) {
	type months struct {
		Set     Month `json:"set"`
		None    Month `json:"none"`
		Omitted Month `json:"omitted,omitempty"`
	}
	const text = `{"set":"2027-01","none":""}`
	var decoded months
	if err := json.Unmarshal([]byte(text), &decoded); err != nil {
		t.Fatal(err)
	}
	if want := time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC); !decoded.Set.Start().Equal(want) || decoded.None.Period() != (Period{}) {
		t.Errorf("got %+v from %s", decoded, text)
	}
	if encoded, err := json.Marshal(decoded); err != nil || string(encoded) != text {
		t.Errorf("got %s and error %v, want %s", encoded, err, text)
	}
	for _, invalid := range []string{`"2027-13"`, `"2027-01-01"`, `"January"`, `202701`} {
		if err := json.Unmarshal([]byte(invalid), new(Month)); err == nil {
			t.Errorf("%s was accepted", invalid)
		}
	}
}

package statement

import (
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
)

// By itself, 105.826 would round to 105.83, and 52.913 to 52.91.
func TestNotesQuoteTheLines(t *testing.T) {
	lines := []Line{
		{Exact: 105_826_000, Amount: "105.82"},
		{Exact: -52_913_000, Amount: "-52.92"},
		{Exact: -5_291_300, Amount: "-5.29"},
		{Exact: 52_378_300, Amount: "52.39"},
	}
	lines[1].Terms = &MonthlyTerms{Charged: 105_826_000, Due: 52_913_000}
	lines[2].Percent, lines[2].Base = decimal.FromInt(10), 52_913_000
	lines[3].Minimum, lines[3].Base = 100e6, 47_621_700
	for i, kind := range []bill.Kind{bill.KindCharge, bill.KindTerms, bill.KindDiscount, bill.KindShortfall} {
		if lines[i].Kind, lines[i].Period = kind, bill.MonthNamed("2027-01"); i < 2 {
			lines[i].UID, lines[i].Meter = "a", "cpuHour"
		}
	}
	s := Statement{Period: bill.MonthNamed("2027-01"), Total: "100.00", Lines: lines}
	s.Describe()
	for i, want := range map[int]string{1: "52.90 instead of 105.82.", 2: "10% of 52.90.", 3: "less 47.61 charged"} {
		if got := strings.Join(s.Lines[i].Notes, " "); !strings.Contains(got, want) {
			t.Errorf("got %q, want %q in it", got, want)
		}
	}

	s.Lines[2].Base = 80_006_000 // A part of it is on an earlier statement.
	if s.Describe(); s.Lines[2].Notes[0] != "10% of 80.01." {
		t.Errorf("got %q, want the rounded base", s.Lines[2].Notes)
	}
}

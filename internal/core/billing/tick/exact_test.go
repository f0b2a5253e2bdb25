package tick_test

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

func in2027(t *testing.T, text string) time.Time {
	t.Helper()
	if text == "" {
		return time.Time{}
	}
	parsed, err := time.Parse("2006-01-02T15:04", "2027-"+text)
	if err != nil {
		t.Fatal(err)
	}
	return parsed
}

// Each period costs 100.00. want has the amounts by the hour in which they are charged.
func TestExactAndBilledMinimum(t *testing.T) {
	type amounts = map[string]money.Micros
	cases := map[string]struct {
		reason, terms, proration string
		billed                   int64
		from, to                 string
		want                     amounts
	}{
		"WholeFebruary":  {"A short month costs the price.", "MonthBoundary 1", "Exact", 0, "02-01T00:00", "03-01T00:00", amounts{"02-28T23": 100e6}},
		"NominalMonth":   {"By default February is 28 of 30.4375 days.", "MonthBoundary 1", "", 0, "02-01T00:00", "03-01T00:00", amounts{"02-28T23": 91_991_786}},
		"BothEnds":       {"14 of 28 days, then 15 of 30.", "MonthBoundary 1", "Exact", 0, "02-15T00:00", "04-16T00:00", amounts{"02-28T23": 50e6, "03-31T23": 100e6, "04-30T23": 50e6}},
		"WithinOneMonth": {"10 of 31 days, rounded down once.", "MonthBoundary 1", "Exact", 0, "03-05T00:00", "03-15T00:00", amounts{"03-31T23": 32_258_064}},
		"Quarter":        {"30 of the 90 days from January 1.", "MonthBoundary 3", "Exact", 0, "01-11T00:00", "02-10T00:00", amounts{"03-31T23": 33_333_333}},
		"NoTime":         {"No active time costs nothing.", "MonthBoundary 1", "Exact", 0, "03-05T00:00", "03-05T00:00", amounts{}},
		"Days":           {"12 of 48 hours, then 24 of 48.", "DayBoundary 2", "Exact", 0, "03-05T12:00", "03-07T00:00", amounts{"03-05T23": 25e6, "03-07T23": 50e6}},
		"Hours":          {"45 and 6 of 60 minutes.", "HourBoundary 1", "Exact", 0, "03-05T09:15", "03-05T10:06", amounts{"03-05T09": 75e6, "03-05T10": 10e6}},
		"SeveralTicks":   {"Two and a half ticks in one hour.", "ActivatedAt 20m", "Exact", 0, "03-05T09:00", "03-05T09:50", amounts{"03-05T09": 250e6}},
		"Minimum":        {"The rest is due period by period.", "DayBoundary 1", "", 3, "03-05T12:00", "03-05T13:00", amounts{"03-05T23": 50e6, "03-06T23": 100e6, "03-07T23": 100e6}},
		"ExactMinimum":   {"The term is not prorated at its end.", "MonthBoundary 1", "Exact", 2, "02-15T00:00", "03-10T00:00", amounts{"02-28T23": 50e6, "03-31T23": 100e6}},
		"AfterMinimum":   {"After the term, the last period is prorated.", "ActivatedAt 1h", "Exact", 1, "03-05T09:00", "03-05T10:30", amounts{"03-05T09": 100e6, "03-05T10": 50e6}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			alignment, period, _ := strings.Cut(tc.terms, " ")
			terms, err := tick.ParseTerms(tick.Alignment(alignment), period, 100e6, tc.billed)
			if err == nil {
				terms, err = terms.With(tc.proration, tc.billed > 0)
			}
			if err != nil {
				t.Fatal(err)
			}
			fee := terms.Apply(tick.ActivePeriod{ActivatedAt: in2027(t, tc.from), DeactivatedAt: in2027(t, tc.to)})
			first, end := in2027(t, "01-01T00:00"), in2027(t, "07-01T00:00")
			got, sum := amounts{}, money.Micros(0)
			for h := first; h.Before(end); h = h.Add(time.Hour) {
				if amount, _ := fee.Amount(h, h.Add(time.Hour)); amount != 0 {
					got[h.Format("01-02T15")], sum = amount, sum+amount
				}
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("%s\n-want +got:\n%s", tc.reason, diff)
			}
			if total, err := fee.Amount(first, end); total != sum || err != nil {
				t.Errorf("the whole span costs %d, %v, but its hours %d", total, err, sum)
			}
		})
	}
}

func TestExactFeeAccruesUntilTheEnd(t *testing.T) {
	terms, _ := tick.ParseTerms(tick.MonthBoundary, "1", 300e6, 0)
	terms.Exact = true
	fee := terms.Apply(tick.ActivePeriod{ActivatedAt: in2027(t, "03-01T00:00"), DeactivatedAt: in2027(t, "04-16T00:00")})
	for now, want := range map[string]money.Micros{"04-11T00:00": 100e6, "04-16T00:00": 150e6, "04-25T00:00": 150e6, "05-02T00:00": 0} {
		if got, _, err := fee.Accrued(in2027(t, now)); got != want || err != nil {
			t.Errorf("Accrued(%s) = %d, %v, want %d", now, got, err, want)
		}
	}
}

func TestWithRejectsInvalidFields(t *testing.T) {
	if _, err := (tick.Terms{}).With("exact", false); err == nil {
		t.Error("an unknown proration is accepted")
	}
	for _, n := range []int64{0, 100_001} {
		if _, err := (tick.Terms{MinPeriods: n}).With("", true); err == nil {
			t.Errorf("billMinPeriods with minPeriods %d is accepted", n)
		}
	}
}

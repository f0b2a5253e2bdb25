package forecast

import (
	"errors"
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

var (
	january = bill.MonthOf(at("01T00:00"))
	cpu     = Source{"cpuHour", "EUR"}
	ram     = Source{"ramGbHour", "EUR"}
	fee     = Source{"subscription", "EUR"}
)

// at parses a time in January 2027.
func at(text string) time.Time {
	t, err := time.Parse("2006-01-02T15:04", "2027-01-"+text)
	if err != nil {
		panic(err)
	}
	return t
}

func terms(t *testing.T, alignment tick.Alignment, price money.Micros) *tick.Terms {
	t.Helper()
	terms, err := tick.ParseTerms(alignment, "1", price, 0)
	if err != nil {
		t.Fatal(err)
	}
	return &terms
}

func sums(t *testing.T, s Subscription, byDay bool) map[Source]bill.Micros {
	t.Helper()
	s.FeeCurrency = "EUR"
	entries, err := s.Project(january, byDay)
	if err != nil {
		t.Fatal(err)
	}
	sums := map[Source]bill.Micros{}
	for _, e := range entries {
		sums[Source{e.Meter, e.Currency}] += e.Amount
	}
	return sums
}

func TestProject(t *testing.T) {
	lastYear := tick.ActivePeriod{ActivatedAt: january.Start().AddDate(-1, 0, 0)}
	for name, tc := range map[string]struct {
		reason string
		in     Subscription
		want   map[Source]bill.Micros
	}{
		"Week": {
			reason: "240 hours are left: 10 daily fees of 3.00, and 16.80 × 240 ÷ 168.",
			in:     Subscription{Active: lastYear, FinalEnd: at("22T00:00"), Fee: terms(t, tick.DayBoundary, 3e6), Usage: map[Source]bill.Micros{cpu: 16_800_000}},
			want:   map[Source]bill.Micros{fee: 30e6, cpu: 24e6},
		},
		"IdleShares": {
			reason: "The 21 final days of the month have 42.00 of shares, and 10 days are left.",
			in:     Subscription{Active: lastYear, FinalEnd: at("22T00:00"), Idle: map[Source]bill.Micros{cpu: 42e6}},
			want:   map[Source]bill.Micros{cpu: 20e6},
		},
		"OneDay": {
			reason: "24 final hours, including the partial first one, are enough.",
			in:     Subscription{Active: tick.ActivePeriod{ActivatedAt: at("29T00:30")}, FinalEnd: at("30T00:00"), Usage: map[Source]bill.Micros{cpu: 100}},
			want:   map[Source]bill.Micros{cpu: 200},
		},
		"LessThanADay": {
			reason: "23 final hours are not extrapolated.",
			in:     Subscription{Active: tick.ActivePeriod{ActivatedAt: at("29T01:00")}, FinalEnd: at("30T00:00"), Usage: map[Source]bill.Micros{cpu: 100}},
		},
		"NeverCharged": {
			reason: "The first half hour is prorated, and two whole hours follow.",
			in:     Subscription{Active: tick.ActivePeriod{ActivatedAt: at("31T21:30")}, Fee: terms(t, tick.HourBoundary, 100)},
			want:   map[Source]bill.Micros{fee: 250},
		},
		"FinalHoursInLastMonth": {
			reason: "December's open hours belong to December; January has 744.",
			in: Subscription{
				Active: lastYear, FinalEnd: january.Start().Add(-5 * time.Hour),
				Fee: terms(t, tick.HourBoundary, 1), Usage: map[Source]bill.Micros{cpu: 168},
			},
			want: map[Source]bill.Micros{fee: 744, cpu: 744},
		},
		"Deactivated": {
			reason: "Usage stops after the hour of the deactivation, and the monthly fee is due in full.",
			in: Subscription{
				Active: tick.ActivePeriod{ActivatedAt: lastYear.ActivatedAt, DeactivatedAt: at("22T02:10")}, FinalEnd: at("22T00:00"),
				Fee: terms(t, tick.MonthBoundary, 500), Usage: map[Source]bill.Micros{cpu: 168},
			},
			want: map[Source]bill.Micros{fee: 500, cpu: 3},
		},
		"DeactivatedOnTheHour": {
			reason: "Nothing is billed after a deactivation at the end of the final hours.",
			in: Subscription{
				Active: tick.ActivePeriod{ActivatedAt: lastYear.ActivatedAt, DeactivatedAt: at("22T00:00")}, FinalEnd: at("22T00:00"),
				Fee: terms(t, tick.HourBoundary, 500), Usage: map[Source]bill.Micros{cpu: 168},
			},
		},
		"OneRoundingPerCurrency": {
			reason: "In EUR, two half micros make one. The half micro in USD is rounded down.",
			in:     Subscription{Active: lastYear, FinalEnd: at("31T23:00"), Usage: map[Source]bill.Micros{cpu: 84, ram: 84, {"cpuHour", "USD"}: 84}},
			want:   map[Source]bill.Micros{ram: 1},
		},
	} {
		t.Run(name, func(t *testing.T) {
			for _, byDay := range []bool{false, true} {
				if diff := cmp.Diff(tc.want, sums(t, tc.in, byDay), cmpopts.EquateEmpty()); diff != "" {
					t.Errorf("%s\nby day %t: -want, +got:\n%s", tc.reason, byDay, diff)
				}
			}
		})
	}
}

func TestUsageEqualsFormula(t *testing.T) {
	random := rand.New(rand.NewPCG(20, 1))
	for range 500 {
		final, left := 24+random.Int64N(400), random.Int64N(745)
		a, b := random.Int64N(1e12), random.Int64N(1e12)
		s := Subscription{FinalEnd: january.End().Add(-time.Duration(left) * time.Hour), Usage: map[Source]bill.Micros{cpu: bill.Micros(a), ram: bill.Micros(b)}}
		s.Active.ActivatedAt = s.FinalEnd.Add(-time.Duration(final) * time.Hour)
		whole := sums(t, s, false)
		if got, want := int64(whole[cpu]+whole[ram]), (a+b)*left/min(final, 168); got != want || !cmp.Equal(whole, sums(t, s, true)) {
			t.Fatalf("%+v: got %d, by day %v, want %d", s, got, sums(t, s, true), want)
		}
	}
}

func TestOverflowIsAnError(t *testing.T) {
	for _, s := range []Subscription{
		{Fee: terms(t, tick.HourBoundary, math.MaxInt64)},
		{Usage: map[Source]bill.Micros{cpu: math.MaxInt64}},
	} {
		s.Active.ActivatedAt, s.FinalEnd = at("01T00:00"), at("03T00:00")
		if _, err := s.Project(january, false); !errors.Is(err, money.ErrOverflow) {
			t.Errorf("%+v: got %v, want an overflow", s, err)
		}
	}
}

func TestAccrued(t *testing.T) {
	lastYear := tick.ActivePeriod{ActivatedAt: january.Start().AddDate(-1, 0, 0)}
	quarterly, err := tick.ParseTerms(tick.ActivatedAt, "2160h", 900e6, 0)
	if err != nil {
		t.Fatal(err)
	}
	for name, tc := range map[string]struct {
		in   Subscription
		want bill.Micros
	}{
		"TenOf31Days":   {Subscription{Active: lastYear, Fee: terms(t, tick.MonthBoundary, 310e6), ChargedEnd: at("11T00:00")}, 100e6},
		"AtABoundary":   {Subscription{Active: lastYear, Fee: terms(t, tick.DayBoundary, 24e6), ChargedEnd: at("11T00:00")}, 0},
		"OpeningPeriod": {Subscription{Active: tick.ActivePeriod{ActivatedAt: at("11T12:00")}, Fee: terms(t, tick.DayBoundary, 24e6), ChargedEnd: at("11T15:00")}, 3e6},
		"DueNextMonth":  {Subscription{Active: tick.ActivePeriod{ActivatedAt: at("01T00:00")}, Fee: &quarterly, ChargedEnd: at("11T00:00")}, 0},
		"NeverCharged":  {Subscription{Active: lastYear, Fee: terms(t, tick.MonthBoundary, 310e6)}, 0},
		"AfterTheEnd": {Subscription{
			Active: tick.ActivePeriod{ActivatedAt: at("01T00:00"), DeactivatedAt: at("05T10:00")}, Fee: terms(t, tick.DayBoundary, 24e6), ChargedEnd: at("11T15:00"),
		}, 0},
	} {
		if got, err := tc.in.Accrued(january); got.Amount != tc.want || err != nil {
			t.Errorf("%s: got %d and error %v, want %d", name, got.Amount, err, tc.want)
		}
	}
}

package accrual

import (
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

func period(text string) bill.Period {
	p, err := bill.ParseRange(text, time.Time{})
	if err != nil {
		panic(err)
	}
	return p
}

func at(text string) time.Time { return period(text).From }

func terms(alignment tick.Alignment, length string, price money.Micros) tick.Terms {
	t, err := tick.ParseTerms(alignment, length, price, 0)
	if err != nil {
		panic(err)
	}
	return t
}

// accrued charges f like the charge run, under its last version, and returns the view's amounts
// by tenant and first day of a span.
func accrued(t *testing.T, v View, f Fee) map[string]bill.Micros {
	t.Helper()
	sums := map[string]bill.Micros{}
	add := func(e bill.Entry, _ bill.Micros) error {
		key := e.Version.Tenant + e.Value(bill.ByDay)
		if sums[key] += e.Amount; sums[key] == 0 {
			delete(sums, key)
		}
		return nil
	}
	f.Currency = func(time.Time) string { return "" }
	if f.Versions == nil {
		f.Versions = []Version{{Version: &bill.Version{}}}
	}
	for _, span := range v.spans {
		amount, err := f.Terms.Apply(f.Active).Amount(span.From, hour.Earlier(span.To, f.ChargedEnd))
		if err != nil {
			t.Fatal(err)
		}
		e := bill.Entry{Version: f.Versions[len(f.Versions)-1].Version, Time: span.From, Amount: bill.Micros(amount)}
		f.Charged(e)
		_ = add(e, 0)
	}
	if err := v.Accrue(&f, add); err != nil {
		t.Fatal(err)
	}
	return sums
}

func TestAccrue(t *testing.T) {
	monthly, since := terms(tick.MonthBoundary, "1", 100e6), tick.ActivePeriod{ActivatedAt: at("2026-12")}
	cancelled := tick.ActivePeriod{ActivatedAt: at("2026-12"), DeactivatedAt: at("2027-02-05")}
	exact := monthly
	exact.Exact = true
	cases := map[string]struct {
		reason, period string
		byDay          bool
		fee            Fee
		want           map[string]bill.Micros
	}{
		"CompleteMonth": {
			reason: "A month with a calendar fee equals its bill.", period: "2027-01",
			fee: Fee{Terms: monthly, Active: since}, want: map[string]bill.Micros{"2027-01-01": 100e6},
		},
		"WithoutTheLastDay": {
			reason: "30 of 31 days cost that share, although the last day has the charge.", period: "2027-01-01..2027-01-30",
			fee: Fee{Terms: monthly, Active: since}, want: map[string]bill.Micros{"2027-01-01": 96_774_193},
		},
		"Days": {
			reason: "The days differ by at most a micro, and the last has no spike.", period: "2027-01-29..2027-02-01", byDay: true,
			fee:  Fee{Terms: monthly, Active: since},
			want: map[string]bill.Micros{"2027-01-29": 3_225_807, "2027-01-30": 3_225_806, "2027-01-31": 3_225_807, "2027-02-01": 3_571_428},
		},
		"RunningMonth": {
			reason: "228 of 672 hours are not charged yet.", period: "2027-02",
			fee: Fee{Terms: monthly, Active: since}, want: map[string]bill.Micros{"2027-02-01": 33_928_571},
		},
		"ClosingFee": {
			reason: "A closing fee that was charged in advance accrues through the hour in progress, the 13th of the day.", period: "2027-02-09..2027-03", byDay: true,
			fee:  Fee{Terms: monthly, Active: cancelled, ChargedEnd: at("2027-03"), Released: true},
			want: map[string]bill.Micros{"2027-02-09": 3_571_429, "2027-02-10": 1_934_523},
		},
		"ExactClosingFee": {
			reason: "A prorated closing fee pays for 4 days, and has accrued in full.", period: "2027-02-04..2027-03", byDay: true,
			fee:  Fee{Terms: exact, Active: cancelled, ChargedEnd: at("2027-03"), Released: true},
			want: map[string]bill.Micros{"2027-02-04": 3_571_429},
		},
		"NeverCharged": {
			reason: "A period that will not be charged does not accrue.", period: "2027-02",
			fee: Fee{Terms: monthly, Active: cancelled, ChargedEnd: at("2027-02-05"), Released: true},
		},
		"Quarter": {
			reason: "A fee for 90 days counts in the months before it is charged.", period: "2026-12..2027-02",
			fee:  Fee{Terms: terms(tick.MonthBoundary, "3", 900e6), Active: tick.ActivePeriod{ActivatedAt: at("2026-09")}},
			want: map[string]bill.Micros{"2026-12-01": 310e6, "2027-01-01": 310e6, "2027-02-01": 95e6},
		},
		"ChangedLabel": {
			reason: "The whole period has the labels of its charge, even if they were recorded after it was due.", period: "2027-01-30..2027-01-31", byDay: true,
			fee: Fee{Terms: terms(tick.MonthBoundary, "1", 31e6), Active: since, Versions: []Version{
				{&bill.Version{Tenant: "old "}, at("2026-12")}, {&bill.Version{Tenant: "new "}, at("2027-02")},
			}},
			want: map[string]bill.Micros{"new 2027-01-30": 1e6, "new 2027-01-31": 1e6},
		},
	}
	now := at("2027-02-10T12")
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if tc.fee.ChargedEnd.IsZero() {
				tc.fee.ChargedEnd = now
			}
			if diff := cmp.Diff(tc.want, accrued(t, NewView(period(tc.period), tc.byDay, now), tc.fee), cmpopts.EquateEmpty()); diff != "" {
				t.Errorf("%s\n-want +got:\n%s", tc.reason, diff)
			}
		})
	}
}

// TestAccrueAgainstHours compares fees from the activation with a loop over their hours.
func TestAccrueAgainstHours(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 200 {
		length, price := 1+random.Int64N(1000), 1+random.Int64N(1e9)
		start := at("2027-01").Add(time.Duration(random.IntN(1000)) * time.Hour)
		now := start.Add(time.Duration(1+random.IntN(2000)) * time.Hour)
		p := period("2027-01-20..2027-03-10")
		want := map[string]bill.Micros{}
		for n, h := int64(0), start; h.Before(now) && h.Before(p.To); n, h = n+1, h.Add(time.Hour) {
			if i := n % length; !h.Before(p.From) {
				want[h.Format(time.DateOnly)] += bill.Micros(price*(i+1)/length - price*i/length)
			}
		}
		hours, _ := bill.Micros(length).MarshalText()
		f := Fee{Terms: terms(tick.ActivatedAt, string(hours)+"h", money.Micros(price)), Active: tick.ActivePeriod{ActivatedAt: start}, ChargedEnd: now}
		if diff := cmp.Diff(want, accrued(t, NewView(p, true, now), f)); diff != "" {
			t.Fatalf("%d micros per %d hours from %s until %s: -want +got:\n%s", price, length, start, now, diff)
		}
	}
}

func TestSpread(t *testing.T) {
	cases := map[string]struct {
		reason, month, period string
		amount                bill.Micros
		want                  []bill.Micros
	}{
		"PastMonth":    {"Each day gets a 31st.", "2027-01", "2027-01-30..2027-02-02", -310e6, []bill.Micros{-10e6, -10e6}},
		"RunningMonth": {"The 60 hours that have begun get all of it.", "2027-02", "2027-01..2027-02", 101, []bill.Micros{40, 40, 21}},
		"Largest":      {"No product overflows.", "2027-02", "2027-02", math.MaxInt64, []bill.Micros{3689348814741910322, 3689348814741910323, 1844674407370955162}},
		"FutureMonth":  {"Nothing has accrued.", "2027-03", "2027-02..2027-03", 1e6, nil},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			var got []bill.Micros
			err := NewView(period(tc.period), true, at("2027-02-03T11")).Spread(bill.Entry{Time: at(tc.month), Amount: tc.amount}, func(e bill.Entry) error {
				got = append(got, e.Amount)
				return nil
			})
			if diff := cmp.Diff(tc.want, got); err != nil || diff != "" {
				t.Errorf("%s\nerror %v, -want +got:\n%s", tc.reason, err, diff)
			}
		})
	}
}

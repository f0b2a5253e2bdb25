package docs_test

import (
	"fmt"
	"math/big"
	"strings"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

// TestUsageExamples recomputes the usage table on the billing page. Rates are in
// micros (millionths of the currency) per unit.
func TestUsageExamples(t *testing.T) {
	inManual(t)
	page := read(t, "concepts/charges.md")
	hour := time.Date(2026, time.April, 1, 10, 0, 0, 0, time.UTC)
	minute := func(n int) time.Time { return hour.Add(time.Duration(n) * time.Minute) }
	plus, factor := int64(200), int64(1150)
	const gib = 1 << 30

	cases := map[string]struct {
		meter    meter.Name
		rate     money.Micros
		margin   money.Margin
		period   tick.ActivePeriod
		measured charge.Scaled
		line     string
	}{
		"Opening": {
			meter.CPUHour, 31000,
			money.Margin{FactorMilli: &factor},
			tick.ActivePeriod{ActivatedAt: minute(15)},
			charge.Scaled{Int: *big.NewInt(25), Digits: 1},
			"| 2.5 cores for an hour, activated at minute 15; rate 31000, factor 1150 |",
		},
		"Memory": {
			meter.RAMGbHour, 4000,
			money.Margin{AbsoluteMicros: &plus},
			tick.ActivePeriod{ActivatedAt: minute(0)},
			charge.Scaled{Int: *big.NewInt(3 * gib)},
			"| 3 GiB for an hour; rate 4000, plus 200 |",
		},
		"Ending": {
			meter.RAMGbHour, 4000,
			money.Margin{AbsoluteMicros: &plus},
			tick.ActivePeriod{ActivatedAt: minute(0), DeactivatedAt: minute(45)},
			charge.Scaled{Int: *big.NewInt(3 * gib)},
			"| the same, ended at minute 45 |",
		},
		"Volume": {
			meter.PVGbHour, 120,
			money.Margin{},
			tick.ActivePeriod{ActivatedAt: minute(0)},
			charge.Scaled{Int: *big.NewInt(10 * gib)},
			"| 10 GiB of volume for an hour; rate 120 |",
		},
		"Network": {
			meter.NetworkGb, 90000,
			money.Margin{},
			tick.ActivePeriod{ActivatedAt: minute(0)},
			charge.Scaled{Int: *big.NewInt(2 * gib)},
			"| 1.5 GiB sent and 0.5 GiB received; rate 90000 |",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			m := charge.Meter{Name: tc.meter, Margin: tc.margin}
			terms, err := charge.NewTerms(nil, []charge.Meter{m})
			if err != nil {
				t.Fatal(err)
			}
			a := &charge.Allocation{Start: minute(0), End: minute(60), BookID: 1, Readings: []charge.Reading{{Meter: new(meter.Lookup(tc.meter)), Used: tc.measured}}}
			books := charge.PriceBooks{1: {ID: 1, Rates: charge.Rates{tc.meter: tc.rate}}}
			l, err := charge.NewCalculator(terms, tc.period, true).Line(a, hour, m, books)
			if err != nil {
				t.Fatal(err)
			}
			amount, err := money.Floor(l.Amount)
			if err != nil {
				t.Fatal(err)
			}
			digits, _ := l.Quantity.FloatPrec()
			want := fmt.Sprintf("%s %s | %d | %d", tc.line, l.Quantity.FloatString(digits), l.Price, amount)
			if !strings.Contains(page, want+" |") && !strings.Contains(page, want+" (of ") {
				t.Errorf("the page lacks %q", want)
			}
		})
	}
}

// TestClosingTickExamples recomputes the guide's charges, in micros, for the last
// fee period (closing tick) of a deleted Subscription.
func TestClosingTickExamples(t *testing.T) {
	inManual(t)
	guide := read(t, "concepts/charges.md")
	at := func(text string) time.Time {
		when, err := time.Parse(time.RFC3339, text)
		if err != nil {
			t.Fatal(err)
		}
		return when
	}
	cases := map[string]struct {
		alignment        tick.Alignment
		period           string
		price            money.Micros
		activated, ended string
		figure           string
		closing          string // The hour of the closing tick.
		total, last      string
	}{
		"Hourly": {
			tick.ActivatedAt, "1h", 250000, "2031-03-03T08:20:00Z", "2031-03-03T12:30:00Z",
			"| `ActivatedAt`, `1h`, 250000 | March 3, 08:20 | 12:30 | 13:20 | 5 × 250000 = 1250000 | 13:00 |", "2031-03-03T13:00:00Z", "1250000", "250000",
		},
		// March is prorated: 500000000 × 22 days / 30.4375 (the average month) = 361396303.
		"Monthly": {
			tick.MonthBoundary, "1", 500000000, "2031-03-10T00:00:00Z", "2031-04-15T13:00:00Z",
			"| `MonthBoundary`, `1`, 500000000 | March 10, 00:00 | April 15, 13:00 | May 1 | 361396303 + 500000000 = 861396303 | April 30, 23:00 |", "2031-04-30T23:00:00Z", "861396303", "500000000",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			terms, err := tick.ParseTerms(tc.alignment, tc.period, tc.price, 0)
			if err != nil {
				t.Fatal(err)
			}
			fee := terms.Apply(tick.ActivePeriod{ActivatedAt: at(tc.activated), DeactivatedAt: at(tc.ended)})
			total, err := fee.Amount(at(tc.activated), at(tc.activated).AddDate(1, 0, 0))
			if err != nil {
				t.Fatal(err)
			}
			last, err := fee.Amount(at(tc.closing), at(tc.closing).Add(time.Hour))
			if err != nil {
				t.Fatal(err)
			}
			if fmt.Sprint(total) != tc.total || fmt.Sprint(last) != tc.last {
				t.Errorf("total, closing tick = %d, %d, want %s, %s", total, last, tc.total, tc.last)
			}
			if !strings.Contains(tc.figure, fmt.Sprint(total)) || !strings.Contains(guide, tc.figure) {
				t.Errorf("the guide lacks %q", tc.figure)
			}
		})
	}
}

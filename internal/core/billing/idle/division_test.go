package idle

import (
	"fmt"
	"math/big"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/rerating"
	"github.com/provider-finops/provider-finops/internal/testkit/reference"
)

var start = time.Date(2027, 1, 10, 0, 0, 0, 0, time.UTC)

func scaled(text string) *big.Int { return charge.DecimalQuantity(rat(text)) }

func rate(micros money.Micros, currency string) rerating.Rate {
	return rerating.Rate{Currency: currency, Micros: micros, Known: true}
}

// The hour has 7.00 of idle cost. A charge of 4 cores is for 1 core that was used, and 3
// more ran unbilled, so its share is 4.00 at the rate that OpenCost had.
func TestDivision(t *testing.T) {
	charged := rate(50_000, "EUR")
	for name, tc := range map[string]struct {
		change func(*Hour, *Usage)
		want   string
	}{
		"BilledPlusUnbilled":   {func(*Hour, *Usage) {}, "4000000 EUR of 7000000"},
		"MeasuredIsLarger":     {func(h *Hour, _ *Usage) { h.Measured = scaled("14") }, "2000000 EUR of 7000000"},
		"NoUsage":              {func(_ *Hour, u *Usage) { u.Quantity = scaled("0") }, ""},
		"AnotherHour":          {func(_ *Hour, u *Usage) { u.Start = start.Add(time.Hour) }, "missing"},
		"AnotherMeter":         {func(_ *Hour, u *Usage) { u.Meter = meter.GPUHour }, "missing"},
		"Rerated":              {func(_ *Hour, u *Usage) { u.Rate = rate(500, "EUR") }, "40000 EUR of 70000"},
		"ReratedCurrency":      {func(_ *Hour, u *Usage) { u.Rate = rate(5_000_000, "JPY") }, "400000000 JPY of 700000000"},
		"ReratedToZero":        {func(_ *Hour, u *Usage) { u.Rate = rate(0, "EUR") }, "0 EUR of 0"},
		"CollectedAtLaterRate": {func(h *Hour, _ *Usage) { h.Rate, h.Currency = new(money.Micros(5_000_000)), "JPY" }, "40000 EUR of 70000"},
		"RateNotRecorded":      {func(h *Hour, u *Usage) { h.Rate, u.Rate = nil, rate(25_000, "EUR") }, "2000000 EUR of 3500000"},
		"OtherCurrencyNoRate":  {func(h *Hour, _ *Usage) { h.Rate, h.Currency = nil, "JPY" }, "missing"},
		"CollectedAtZero":      {func(h *Hour, _ *Usage) { h.Rate, h.Cost = new(money.Micros(0)), 0 }, "missing"},
		"OwnPrices":            {func(h *Hour, u *Usage) { h.Rate, h.OwnPrices, u.Rate = nil, true, rate(500, "EUR") }, "4000000 EUR of 7000000"},
	} {
		h := Hour{
			Start: start, Meter: meter.CPUHour, Cost: 7_000_000, Currency: "EUR", Rate: &charged.Micros,
			Measured: scaled("4"), Unbilled: scaled("3"), Billed: scaled("4"),
		}
		u := Usage{UID: "a", Start: start, Meter: meter.CPUHour, Quantity: scaled("4"), Charged: charged, Rate: charged}
		tc.change(&h, &u)
		d := NewDivision([]Hour{h})
		if err := d.Add(&u); err != nil {
			t.Fatal(err)
		}
		pools, err := d.Pools()
		got := strings.Repeat("missing", len(d.Missing()))
		if shares := d.Shares(); len(shares) > 0 {
			got += fmt.Sprintf("%d %s of %d", shares[0].Amount, shares[0].Currency, pools[0].Idle)
		}
		if got != tc.want || err != nil {
			t.Errorf("%s: got %q and error %v, want %q", name, got, err, tc.want)
		}
	}
}

func TestDivisionAgreesWithReferenceAndNeverExceedsTheCost(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 4))
	quantity := func() string { return fmt.Sprintf("%d.%012d", r.Int64N(1+r.Int64N(1000)), r.Int64N(1e12)*r.Int64N(2)) }
	for n := range 3000 {
		cost, measured, ran := r.Int64()>>r.IntN(63), quantity(), []string{quantity()} // The first is unbilled.
		h := Hour{Start: start, Cost: money.Micros(cost), Measured: scaled(measured), Unbilled: scaled(ran[0]), Billed: new(big.Int)}
		for range 1 + r.IntN(6) {
			ran = append(ran, quantity())
			h.Billed.Add(h.Billed, scaled(ran[len(ran)-1]))
		}
		d := NewDivision([]Hour{h})
		for i := 1; i < len(ran); i++ {
			if err := d.Add(&Usage{UID: strconv.Itoa(i), VersionID: int64(i), Start: start, Quantity: scaled(ran[i])}); err != nil {
				t.Fatal(err)
			}
		}
		rest := cost
		for _, s := range d.Shares() {
			if rest -= int64(s.Amount); rest < 0 || int64(s.Amount) != reference.IdleShare(cost, ran[s.VersionID], measured, ran) {
				t.Fatalf("case %d: share %s of %d micros by %v and %s is %d, leaving %d", n, s.UID, cost, ran, measured, s.Amount, rest)
			}
		}
	}
}

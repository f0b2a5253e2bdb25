package charge

import (
	"math/big"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

var februaryHour = time.Date(2027, time.February, 10, 9, 0, 0, 0, time.UTC)

func TestMinutesOfAPlanChange(t *testing.T) {
	var values [MinutesPerHour]decimal.Decimal
	values[15] = decimal.FromMicros(2_500_000)
	for i := 16; i < len(values); i++ {
		values[i] = decimal.FromInt(3)
	}
	s := Series{Minutes: EncodeMinutes(&values), Total: big.NewRat(269, 2), SumPerUnit: big.NewRat(1, 1)}
	if want := Minutes("0*15 2.5 3*44"); s.Minutes != want {
		t.Fatalf("EncodeMinutes = %q, want %q", s.Minutes, want)
	}
	change := februaryHour.Add(17*time.Minute + 20*time.Second)
	for want, active := range map[string]tick.ActivePeriod{
		"5.5":   {ActivatedAt: februaryHour.AddDate(0, -1, 0), DeactivatedAt: change},
		"129.0": {ActivatedAt: change},
		"134.5": {ActivatedAt: februaryHour},
		"0.0":   {ActivatedAt: februaryHour.Add(time.Hour)},
	} {
		if got, err := s.Quantity(ActiveMinutes(active, februaryHour)); err != nil || got.FloatString(1) != want {
			t.Errorf("Quantity for %v = %v, %v, want %s", active, got, err, want)
		}
	}
	for _, bad := range []Minutes{"", "1*59", "1*61", "-1*60", "x*60", "1*0 1*60"} {
		if _, err := bad.Sum(0, 1); err == nil {
			t.Errorf("Sum of %q succeeded", bad)
		}
	}
}

func TestDeclaredChangesWithinAnHour(t *testing.T) {
	history := []Declaration{
		{From: februaryHour.Add(20 * time.Minute), Quantities: map[meter.Name]decimal.Decimal{"db": decimal.FromInt(10)}},
		{From: februaryHour.Add(45*time.Minute + time.Millisecond), Quantities: map[meter.Name]decimal.Decimal{"db": decimal.FromInt(50)}},
	}
	got := Declared(history, tick.ActivePeriod{ActivatedAt: februaryHour.Add(15 * time.Minute)}, februaryHour)
	if want := big.NewRat(35, 2); len(got) != 1 || got["db"].Cmp(want) != 0 { // 10 for 30 minutes, 50 for 15.
		t.Errorf("Declared = %v, want %v", got, want)
	}
}

func TestCustomRows(t *testing.T) {
	books := PriceBooks{1: {ID: 1, Currency: "EUR", Custom: pricing.CustomRates{
		{Meter: "storage", Price: decimal.FromMicros(40_000), PerMonth: true},
		{Meter: "storage", Class: "ssd", Price: decimal.FromMicros(100_000), PerMonth: true},
		{Meter: "gpu", Class: "a100", Price: decimal.FromMicros(1_803_000)},
	}}}
	meters := Meters{{Name: "storage", Margin: money.Margin{FactorMilli: new(int64(1100))}}, {Name: "gpu"}}
	var usage []Usage
	for _, source := range []meter.Name{"storage/ssd", "storage/hdd", "storage/ssd", "gpu/a100", "gpu/h100", "other"} {
		usage = append(usage, Usage{Meter: source, BookID: 1, Quantity: big.NewRat(50, 1)})
	}
	rows, err := meters.CustomRows(februaryHour, usage, books)
	if err != nil {
		t.Fatal(err)
	}
	got := map[meter.Name]money.Micros{}
	for _, r := range rows {
		got[r.Source] = r.Amount
	}
	// February has 672 hours: 100 × 0.11 ÷ 672 and 50 × 0.044 ÷ 672.
	if diff := cmp.Diff(map[meter.Name]money.Micros{"storage/ssd": 16_369, "storage/hdd": 3_273, "gpu/a100": 90_150_000}, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

func TestFinalityOfCustomMeters(t *testing.T) {
	at := func(h int) time.Time { return februaryHour.Add(time.Duration(h) * time.Hour) }
	run := Run{Hour: at(9), FinalBefore: at(5), Custom: map[meter.Name]MeterProgress{
		"healthy": {FinalBefore: at(8)}, "failing": {FinalBefore: at(2)}, "declared": {FinalBefore: at(7), Declared: true},
	}}
	for name, tc := range map[string]struct {
		terms   Terms
		sources bool
		want    int // The number of final hours.
	}{
		"OnlyCustom":          {Terms{Custom: Meters{{Name: "healthy"}}}, true, 8},
		"WithBuiltIn":         {Terms{Meters: Meters{{Name: meter.CPUHour}}, Custom: Meters{{Name: "healthy"}}}, true, 5},
		"Failing":             {Terms{Custom: Meters{{Name: "failing"}, {Name: "healthy"}}}, true, 2},
		"FailingWithNoSource": {Terms{Custom: Meters{{Name: "failing"}}}, false, 9},
		"Declared":            {Terms{Meters: Meters{{Name: meter.CPUHour}}, Custom: Meters{{Name: "declared"}}}, false, 7},
		"Unknown":             {Terms{Custom: Meters{{Name: "unknown"}}}, false, 0},
	} {
		c := NewCalculator(tc.terms, tick.ActivePeriod{ActivatedAt: at(0)}, tc.sources)
		if c.Final(run, at(tc.want)) || tc.want > 0 && !c.Final(run, at(tc.want-1)) {
			t.Errorf("%s: hours are final before %s, want %s", name, c.finalEnd(run), at(tc.want))
		}
	}
}

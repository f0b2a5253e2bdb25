package charge_test

import (
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

// TestGatesWithoutObject checks when charging is complete for a Subscription that
// was force-deleted or superseded by a restored copy.
//
// It is active from 00:00 to 01:00. Its last six-hour fee period (the closing
// tick) ends at 06:00, and its 13 minPeriods end three days later. Usage is final
// before the hour finalBefore. want names the check that still blocks, if any.
func TestGatesWithoutObject(t *testing.T) {
	clock := func(h int) time.Time { return time.Date(2026, 4, 1, h, 0, 0, 0, time.UTC) }
	fee, err := tick.ParseTerms("ActivatedAt", "6h", 10, 13)
	if err != nil {
		t.Fatal(err)
	}
	period := tick.ActivePeriod{ActivatedAt: clock(0), DeactivatedAt: clock(1)}
	bill := charge.NewCalculator(charge.Terms{Fee: &fee, Meters: []charge.Meter{{Name: meter.CPUHour}}}, period, true)
	supersededAt := func(at time.Time) charge.Chain {
		return charge.SupersededGates(charge.Windows{First: clock(0), End: clock(6)}.Before(at))
	}
	cases := map[string]struct {
		gates       charge.Chain
		finalBefore int
		failure     string
		want        charge.Gate
	}{
		"ClosingTickProvisional":   {charge.MissingObjectGates, 5, "", charge.GateMinPeriods},
		"ClosingTickFinal":         {charge.MissingObjectGates, 6, "", ""},
		"Failed":                   {charge.MissingObjectGates, 6, "failed", charge.GateError},
		"SupersededProvisional":    {supersededAt(clock(3).Add(time.Minute)), 2, "", charge.GateFinalized},
		"SupersededFinal":          {supersededAt(clock(3).Add(time.Minute)), 3, "", ""},
		"SupersededFromActivation": {supersededAt(clock(0)), 0, "", ""},
		"SupersededFailed":         {supersededAt(clock(0)), 6, "failed", charge.GateError},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			run := charge.Run{Hour: clock(8), FinalBefore: clock(tc.finalBefore)}
			if got := tc.gates.Check(charge.FinalizerInput{Run: run, ActivePeriod: period, Calculator: &bill, Failure: tc.failure}); got.Gate != tc.want {
				t.Errorf("Gate: want %q, got %+v", tc.want, got)
			}
		})
	}
}

package pricebook

import (
	"context"
	"fmt"
	"testing"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

// The active prices change from 0.025 EUR (25000 micros) to 4 JPY per CPU hour. Both
// warnings must appear however the change is made, even across a restart.
func TestPriceChangeWarnings(t *testing.T) {
	yen := func(p *v1alpha1.PriceBook) { p.Spec.Currency, p.Spec.Rates.CPUHour = "JPY", "4" }
	type change func(*testing.T, *testEnv, *v1alpha1.PriceBook) *v1alpha1.PriceBook
	edit := func(t *testing.T, env *testEnv, first *v1alpha1.PriceBook) *v1alpha1.PriceBook {
		env.edit(t, first, yen)
		return first
	}
	elect := func(t *testing.T, env *testEnv, _ *v1alpha1.PriceBook) *v1alpha1.PriceBook {
		return env.createBook(t, env.nsB, "second", func(p *v1alpha1.PriceBook) {
			yen(p)
			annotate("true")(p)
		})
	}
	replace := func(t *testing.T, env *testEnv, first *v1alpha1.PriceBook) *v1alpha1.PriceBook {
		env.remove(t, first)
		return env.createBook(t, env.nsB, "second", yen)
	}
	for name, tc := range map[string]struct {
		change  change
		restart bool
	}{
		"Edit": {edit, false}, "Election": {elect, false}, "Replacement": {replace, false},
		"EditWhileDown": {edit, true}, "ElectionWhileDown": {elect, true},
	} {
		t.Run(name, func(t *testing.T) {
			env := newTestEnv(t)
			env.createDeployment(t)
			first := env.createBook(t, env.nsA, "first", nil)
			activate := func(t *testing.T) {
				env.startController(t)
				apitest.Eventually(t, "observed prices", func(ctx context.Context) error {
					if err := env.c.Get(ctx, client.ObjectKeyFromObject(first), first); err != nil {
						return err
					}
					if p := first.Status.ObservedPrices; p == nil || p.RateMicros["cpuHour"] != 25000 {
						return fmt.Errorf("got %+v", p)
					}
					return nil
				})
			}
			if tc.restart {
				t.Run("Activate", activate)
			} else {
				activate(t)
			}
			active := tc.change(t, env, first)
			if tc.restart {
				env.mgr, env.writes = apitest.Manager(t)
				env.startController(t)
			}
			env.waitForEvent(t, active, "CurrencyChanged")
			env.waitForEvent(t, active, "LargeRateChange")
		})
	}
}

// Each step gives a rate and the expected number of warnings. The overflowing rate
// is skipped, so 40 is compared with 0.04.
func TestPriceTrackerSkipsUnusableRates(t *testing.T) {
	var tracker priceTracker
	for i, step := range []struct {
		rate string
		want int
	}{{"0.031", 0}, {"0.04", 0}, {"99999999999999999999", 0}, {"40", 1}, {"40", 0}} {
		b := &v1alpha1.PriceBook{Spec: v1alpha1.PriceBookSpec{Currency: "EUR", ValuationMode: "currency", Rates: &v1alpha1.PriceRates{CPUHour: step.rate}}}
		tracker.observe(b, time.Time{})
		if got := tracker.commit(b); len(got) != step.want {
			t.Errorf("step %d: got %q, want %d warnings", i, got, step.want)
		}
	}
}

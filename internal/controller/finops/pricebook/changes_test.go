package pricebook

import (
	"context"
	"fmt"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

func TestPriceChangeWarnings(t *testing.T) {
	yen := func(p *v1alpha1.PriceBook) { p.Spec.Currency, p.Spec.Rates.CPUHour = "JPY", "4" }
	type change func(*testing.T, *testEnv, *v1alpha1.PriceBook) *v1alpha1.PriceBook
	edit := func(t *testing.T, b *testEnv, first *v1alpha1.PriceBook) *v1alpha1.PriceBook {
		b.edit(t, first, yen)
		return first
	}
	elect := func(t *testing.T, b *testEnv, _ *v1alpha1.PriceBook) *v1alpha1.PriceBook {
		return b.createBook(t, b.nsB, "second", func(p *v1alpha1.PriceBook) {
			yen(p)
			annotate("true")(p)
		})
	}
	replace := func(t *testing.T, b *testEnv, first *v1alpha1.PriceBook) *v1alpha1.PriceBook {
		b.remove(t, first)
		return b.createBook(t, b.nsB, "second", yen)
	}
	for name, tc := range map[string]struct {
		change  change
		restart bool
	}{
		"Edit": {edit, false}, "Election": {elect, false}, "Replacement": {replace, false},
		"EditWhileDown": {edit, true}, "ElectionWhileDown": {elect, true},
	} {
		t.Run(name, func(t *testing.T) {
			b := newTestEnv(t)
			b.createDeployment(t)
			first := b.createBook(t, b.nsA, "first", nil)
			activate := func(t *testing.T) {
				b.startController(t)
				apitest.Eventually(t, "observed prices", func(ctx context.Context) error {
					if err := b.c.Get(ctx, client.ObjectKeyFromObject(first), first); err != nil {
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
			active := tc.change(t, b, first)
			if tc.restart {
				b.mgr, b.writes = apitest.Manager(t)
				b.startController(t)
			}
			b.waitForEvent(t, active, "CurrencyChanged")
			b.waitForEvent(t, active, "LargeRateChange")
		})
	}
}

func TestPriceTrackerSkipsUnusableRates(t *testing.T) {
	var tracker priceTracker
	for i, step := range []struct {
		rate string
		want int
	}{{"0.031", 0}, {"0.04", 0}, {"99999999999999999999", 0}, {"40", 1}, {"40", 0}} {
		b := &v1alpha1.PriceBook{Spec: v1alpha1.PriceBookSpec{Currency: "EUR", ValuationMode: "currency", Rates: &v1alpha1.PriceRates{CPUHour: step.rate}}}
		tracker.observe(b)
		if got := tracker.commit(b); len(got) != step.want {
			t.Errorf("step %d: got %q, want %d warnings", i, got, step.want)
		}
	}
}

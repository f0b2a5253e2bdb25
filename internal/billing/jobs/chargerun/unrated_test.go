package chargerun_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/types"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

// TestUnratedIsReported checks that usage collected without a PriceBook is not billed
// and is reported once, when its hour becomes final.
func TestUnratedIsReported(t *testing.T) {
	s := newScenario(t)
	priceBook := s.storeRates("EUR", 20000)
	s.createCostJob("allocations", v1alpha1.CostJobTypeResourceCostCollection)
	s.createCostJob("charges", v1alpha1.CostJobTypeSubscriptionChargeCollection)
	s.createOffering("usage", withMeters(v1alpha1.OfferingSpec{}, v1alpha1.MeterCPUHour))
	s.createSubscription("sub", "usage", "2026-04-01T12:00:00Z", v1alpha1.UsageSource{Namespace: "app"})
	s.storeAllocation("2026-04-01T12:00:00Z", "api-1", "1", priceBook, false)
	s.exec("UPDATE provider_allocations SET pricebook_id = NULL, currency = NULL")
	s.settings.CostJob = types.NamespacedName{Namespace: s.namespace, Name: "charges"}

	const wantLog = "usage of 1 Subscriptions has no rate and is not billed: cpuHour in 1 hours"
	s.mustRun("2026-04-01T13:00:00Z")
	if strings.Contains(s.log.String(), wantLog) {
		t.Error("unrated usage was reported for a provisional hour")
	}
	s.exec("UPDATE provider_allocations SET is_finalized = true")
	s.exec("UPDATE allocation_hours SET state = 'final'")
	s.mustRun("2026-04-01T14:00:00Z")
	s.mustRun("2026-04-01T15:00:00Z")
	if n := strings.Count(s.log.String(), wantLog); n != 1 {
		t.Errorf("unrated usage was logged %d times, want 1", n)
	}
	events := slices.DeleteFunc(s.events(), func(e string) bool { return !strings.HasPrefix(e, "charges ") })
	if diff := cmp.Diff([]string{"charges UsageWithoutRate"}, events); diff != "" {
		t.Errorf("Events of the CostJob: -want, +got:\n%s", diff)
	}
	if rows := s.charges(); len(rows) != 0 {
		t.Errorf("charges = %v, want none without a rate", rows)
	}
}

func TestIdleCostThatIsNotCollected(t *testing.T) {
	s := newScenario(t)
	spec := withMeters(v1alpha1.OfferingSpec{}, v1alpha1.MeterCPUHour)
	spec.Pricing.ShareIdle = new(true)
	s.createOffering("shared", spec)
	s.createSubscription("web", "shared", "2026-04-01T12:00:00Z", v1alpha1.UsageSource{Namespace: "app"})
	s.settings.CostJob = types.NamespacedName{Namespace: s.namespace, Name: "charges"}
	// The field has no effect on the charge CostJob.
	for name, kind := range map[string]v1alpha1.CostJobType{"charges": v1alpha1.CostJobTypeSubscriptionChargeCollection, "usage": v1alpha1.CostJobTypeResourceCostCollection} {
		j := &v1alpha1.CostJob{Spec: v1alpha1.CostJobSpec{Type: kind, CollectIdle: name == "charges"}}
		j.Namespace, j.Name = s.namespace, name
		s.must(s.api.Create(s.Context(), j))
	}
	s.mustRun("2026-04-01T12:00:00Z")

	usage := &v1alpha1.CostJob{}
	s.must(s.api.Get(s.Context(), types.NamespacedName{Namespace: s.namespace, Name: "usage"}, usage))
	usage.Spec.CollectIdle = true
	s.must(s.api.Update(s.Context(), usage))
	s.mustRun("2026-04-01T13:00:00Z")
	if n := strings.Count(s.log.String(), "sets shareIdle"); n != 1 || !slices.Contains(s.events(), "charges IdleNotCollected") {
		t.Errorf("got %d warnings and the events %q, want one from the first run", n, s.events())
	}
}

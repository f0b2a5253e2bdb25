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

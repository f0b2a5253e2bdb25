package chargerun_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

// TestShortPodCPU charges the same recorded five-minute allocation in two hours that
// differ only in their kind of CPU average. At 31,000 micros per core-hour, 0.17558
// cores cost 5442 micros as an average over the whole hour ("window"), and a twelfth of
// that, 453, as an average over the five minutes ("lifetime").
func TestShortPodCPU(t *testing.T) {
	s := newScenario(t)
	priceBook := s.storeRates("EUR", 31000)
	s.createOffering("usage", withMeters(v1alpha1.OfferingSpec{}, v1alpha1.MeterCPUHour))
	s.createSubscription("sub", "usage", "2026-04-01T10:00:00Z", v1alpha1.UsageSource{Namespace: "app"})
	s.storeAllocation("2026-04-01T10:00:00Z", "etl", "0.17558", priceBook, true)
	s.storeAllocation("2026-04-01T11:00:00Z", "etl", "0.17558", priceBook, true)
	s.exec("UPDATE provider_allocations SET alloc_start = hour + interval '10 minutes', alloc_end = hour + interval '15 minutes'")
	s.exec("UPDATE allocation_hours SET cpu_average = 'window', name_matching = 1 WHERE hour = '2026-04-01T11:00:00Z'")

	s.mustRun("2026-04-01T12:00:00Z")
	got := s.queryStrings(`SELECT cpu_average || ' ' || amount_micros
		FROM subscription_charges JOIN allocation_hours ON hour = window_start WHERE finalized ORDER BY hour`)
	if diff := cmp.Diff([]string{"lifetime 453", "window 5442"}, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

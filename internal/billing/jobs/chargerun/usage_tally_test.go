package chargerun_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

// TestUnclaimedIsReported has two pods, of which a Subscription selects one. Each hour
// is counted once, by the first run after it becomes final. A result is "day hour meter
// measured unclaimed unrated" in core-hours. No Subscription selects unclaimed usage,
// and unrated usage has no price.
func TestUnclaimedIsReported(t *testing.T) {
	s := newScenario(t)
	priceBook := s.storeRates("EUR", 20000)
	s.createCostJob("allocations", v1alpha1.CostJobTypeResourceCostCollection)
	s.createOffering("usage", withMeters(v1alpha1.OfferingSpec{}, v1alpha1.MeterCPUHour))
	s.createSubscription("sub", "usage", "2026-04-01T12:15:00Z", v1alpha1.UsageSource{ResourceType: "Pod", Name: "api-1", Namespace: "app"})
	s.storeAllocation("2026-04-01T12:00:00Z", "api-1", "1.5", priceBook, true)
	s.storeAllocation("2026-04-01T12:00:00Z", "api-2", "0.5", priceBook, true)
	s.storeAllocation("2026-04-01T13:00:00Z", "api-1", "1", priceBook, false)
	counted := func() []string {
		return s.queryStrings(`SELECT concat_ws(' ', to_char(hour AT TIME ZONE 'UTC', 'DD HH24'), meter, trim_scale(measured), trim_scale(unclaimed), trim_scale(unrated))
			  FROM usage_claims WHERE cluster_id = $1 AND measured > 0 ORDER BY hour, meter`, s.cluster)
	}

	s.mustRun("2026-04-01T13:00:00Z")
	want := []string{"01 12 cpuHour 2 0.5 0"}
	if diff := cmp.Diff(want, counted()); diff != "" {
		t.Errorf("usage claims (a partly billed row is claimed; the current hour is not counted): -want, +got:\n%s", diff)
	}
	if wantLog := `"cpuHour"="2.00000 measured, 25.0 % unclaimed, 0.0 % without a rate"`; !strings.Contains(s.log.String(), wantLog) {
		t.Errorf("log does not contain %s", wantLog)
	}

	s.storeAllocation("2026-04-01T13:00:00Z", "api-2", "1", priceBook, false)
	s.exec("UPDATE provider_allocations SET is_finalized = true, pricebook_id = NULL, currency = NULL WHERE hour = '2026-04-01T13:00:00Z'")
	s.exec("UPDATE allocation_hours SET state = 'final'")
	s.mustRun("2026-04-01T14:00:00Z")
	s.mustRun("2026-04-01T14:00:00Z")
	s.mustRun("2026-04-01T15:00:00Z")
	want = append(want, "01 13 cpuHour 2 1 1")
	if diff := cmp.Diff(want, counted()); diff != "" {
		t.Errorf("usage claims with half unclaimed and half unrated: -want, +got:\n%s", diff)
	}
	if n := strings.Count(s.log.String(), "usage in newly finalized hours"); n != 2 {
		t.Errorf("usage was logged %d times, want once for each of two hours", n)
	}
}

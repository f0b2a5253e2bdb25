package chargerun_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
)

// TestIdleIsNotBilled charges a day in which only some hours have an __idle__
// allocation, as OpenCost reports for short windows (kubecost#2190). Idle capacity must
// affect neither the hourly charges nor their total. Each hour costs 1.5 cores x 20,000
// = 30,000 micros.
func TestIdleIsNotBilled(t *testing.T) {
	s := newScenario(t)
	priceBook := s.storeRates("EUR", 20000)
	s.createCostJob("allocations", v1alpha1.CostJobTypeResourceCostCollection)
	s.createOffering("usage", withMeters(v1alpha1.OfferingSpec{}, v1alpha1.MeterCPUHour))
	s.createSubscription("by-namespace", "usage", "2026-04-01T00:00:00Z", v1alpha1.UsageSource{Namespace: "app"})
	s.createSubscription("by-name", "usage", "2026-04-01T00:00:00Z", v1alpha1.UsageSource{Name: "api"}) // Matches any namespace.
	for n := range 24 {
		at := at("2026-04-01T00:00:00Z").Add(time.Duration(n) * hour.Length).Format(time.RFC3339)
		s.storeAllocation(at, "api-1", "1.5", priceBook, true)
		if n%3 == 0 {
			continue
		}
		s.exec(`
			INSERT INTO provider_allocations (cluster_id, aggregation, hour, namespace, name, controller, controller_kind,
			       alloc_start, alloc_end, collected_at, is_finalized, cpu_core_usage_avg, pricebook_id, currency)
			SELECT cluster_id, aggregation, hour, '__idle__', '__idle__', controller, controller_kind,
			       alloc_start, alloc_end, collected_at, is_finalized, 6.25, pricebook_id, currency
			  FROM provider_allocations WHERE cluster_id = $1 AND hour = $2`, s.cluster, at)
	}
	s.mustRun("2026-04-02T00:00:00Z")

	hourly := s.queryStrings(`
		SELECT DISTINCT concat_ws(' ', v.name, c.amount_micros, c.finalized)
		  FROM subscription_charges AS c JOIN subscriptions AS v ON v.uid = c.subscription_uid WHERE c.cluster_id = $1 ORDER BY 1`, s.cluster)
	if diff := cmp.Diff([]string{"by-name 30000 t", "by-namespace 30000 t"}, hourly); diff != "" {
		t.Errorf("distinct hourly charges for 1.5 cores: -want, +got:\n%s", diff)
	}
	claims := s.queryStrings(`SELECT DISTINCT concat_ws(' ', meter, trim_scale(measured), trim_scale(unclaimed)) FROM usage_claims WHERE cluster_id = $1 AND measured > 0`, s.cluster)
	if diff := cmp.Diff([]string{"cpuHour 1.5 0"}, claims); diff != "" {
		t.Errorf("usage claims, which must exclude idle capacity: -want, +got:\n%s", diff)
	}
	for _, name := range []string{"by-name", "by-namespace"} {
		for _, b := range s.get(name).Status.Costs {
			if b.Granularity == "month" && b.Current != 24*30000 {
				t.Errorf("%s: cost of the month from %s = %d, want %d", name, b.Start, b.Current, 24*30000)
			}
		}
	}
	s.checkInvariants(nil, "2026-04-02T00:00:00Z")
}

package chargerun_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/billing/unbilled"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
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
	// The log also counts the quarter of an hour before the activation.
	if wantLog := `"cpuHour"="2.00000 measured, 43.8 % unclaimed, 0.0 % without a rate"`; !strings.Contains(s.log.String(), wantLog) {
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

// A run records what the report computes. Two families select a pod with 2 cores and
// 10 GiB of storage, one of them from half past, and neither Offering meters storage.
func TestRecordedLeaksAgreeWithTheReport(t *testing.T) {
	s := newScenario(t)
	priceBook := s.storeRates("EUR", 20000)
	s.createCostJob("allocations", v1alpha1.CostJobTypeResourceCostCollection)
	s.createOffering("usage", withMeters(v1alpha1.OfferingSpec{}, v1alpha1.MeterCPUHour))
	s.createSubscription("first", "usage", "2026-04-01T12:00:00Z", v1alpha1.UsageSource{Namespace: "app"})
	s.createSubscription("second", "usage", "2026-04-01T12:30:00Z", v1alpha1.UsageSource{Namespace: "app", Name: "api"})
	s.storeAllocation("2026-04-01T12:00:00Z", "api-1", "2", priceBook, true)
	s.storeAllocation("2026-04-01T13:00:00Z", "api-1", "2", priceBook, true)
	s.exec("UPDATE provider_allocations SET pv_byte_hours = 10.0 * 2 ^ 30")
	s.mustRun("2026-04-01T14:00:00Z")

	recorded := s.queryStrings(`SELECT concat_ws(' ', meter, l ->> 'reason', l ->> 'quantity') FROM usage_claims, jsonb_array_elements(unbilled) AS l ORDER BY hour, meter`)
	got := []string{strings.Join(recorded, ", ")}
	db, now := store.Store{Pool: s.db.Pool, ClusterID: s.cluster, Aggregation: aggregation}, at("2026-04-01T14:00:00Z")
	s.must(db.Read(s.Context(), store.Scope{}, func(snap *store.Snapshot) error {
		r, err := unbilled.Build(s.Context(), snap, bill.MonthOf(now).Period(), now)
		s.must(err)
		for _, i := range r.Items {
			got = append(got, fmt.Sprint(i.Meter, " ", i.Reason, " ", i.Amount))
		}
		summary, err := unbilled.Summarize(s.Context(), snap, bill.MonthOf(now).Period(), now)
		for _, f := range summary.Findings {
			got = append(got, fmt.Sprint(f.Meter, " ", f.Amount, " ", len(f.Examples[0].Subscriptions)))
		}
		return err
	}))
	want := []string{
		"cpuHour BilledTwice 1, pvGbHour NoMeter 10, cpuHour BilledTwice 2, pvGbHour NoMeter 10",
		"cpuHour BilledTwice {3 map[EUR:60000]}", "pvGbHour NoMeter {20 map[]}",
		"cpuHour {3 map[EUR:60000]} 2", "pvGbHour {20 map[]} 2",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("recorded totals, report and summary: -want, +got:\n%s", diff)
	}
}

// A release without a charge collector can charge an hour that a removed collector has counted.
func TestReleaseRecountsUsage(t *testing.T) {
	s := newScenario(t)
	priceBook := s.storeRates("EUR", 20000)
	s.createCostJob("allocations", v1alpha1.CostJobTypeResourceCostCollection)
	s.createOffering("usage", withMeters(v1alpha1.OfferingSpec{}, v1alpha1.MeterCPUHour))
	s.createSubscription("other", "usage", "2026-04-01T12:00:00Z", v1alpha1.UsageSource{Namespace: "other"})
	s.storeAllocation("2026-04-01T12:00:00Z", "api-1", "2", priceBook, true)
	s.storeAllocation("2026-04-01T13:00:00Z", "api-1", "3", priceBook, true)
	s.mustRun("2026-04-01T14:00:00Z")

	s.createSubscription("late", "usage", "2026-04-01T12:00:00Z", v1alpha1.UsageSource{Namespace: "app"})
	s.deleteAndDeactivate("late", "2026-04-01T13:00:00Z")
	_, err := s.release(t.Context(), s.settings, s.get("late"), "2026-04-01T14:00:05Z")
	s.must(err)

	got := s.queryStrings(`SELECT concat_ws(' ', meter, l ->> 'reason', l ->> 'quantity') FROM usage_claims, jsonb_array_elements(unbilled) AS l ORDER BY hour, meter`)
	if diff := cmp.Diff([]string{"cpuHour NoSubscription 3"}, got); diff != "" {
		t.Errorf("unbilled usage: -want, +got:\n%s", diff)
	}
}

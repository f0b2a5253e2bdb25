package chargerun_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

// A deleted Subscription that pays for usage is released (loses its finalizer) only
// after the usage of its last hour is final. A charge is shown as "name day hour source
// micros currency", with ~ if it is not final. A core-hour costs 20,000 micros, and half
// of hour 13 is billable.
func TestMeteredWaitsForMeasurements(t *testing.T) {
	s := newScenario(t)
	s.createActivePriceBook()
	priceBook := s.storeRates("EUR", 20000)
	s.createCostJob("allocations", v1alpha1.CostJobTypeResourceCostCollection)
	s.createOffering("both", withMeters(fee(v1alpha1.TickAlignmentActivatedAt, "1h", 40000000), v1alpha1.MeterCPUHour))
	s.createSubscription("sub", "both", "2026-04-01T12:00:00Z", v1alpha1.UsageSource{Namespace: "app"})
	s.storeAllocation("2026-04-01T12:00:00Z", "api-1", "1", priceBook, true)
	s.storeAllocation("2026-04-01T13:00:00Z", "api-1", "1", priceBook, false)
	s.deleteAndDeactivate("sub", "2026-04-01T13:30:00Z")

	s.mustRun("2026-04-01T14:00:00Z")
	want := []string{
		"sub 01 12 cpuHour 20000 EUR", "sub 01 12 subscription 40000000 EUR",
		"sub 01 13 cpuHour 10000 EUR ~", "sub 01 13 subscription 40000000 EUR ~",
	}
	if diff := cmp.Diff(want, s.charges()); diff != "" {
		t.Errorf("charges while hour 13 is provisional: -want, +got:\n%s", diff)
	}
	if s.gone("sub") {
		t.Error("Subscription was released before its deactivation hour was final")
	}

	s.storeAllocation("2026-04-01T13:00:00Z", "api-1", "2", priceBook, true)
	s.mustRun("2026-04-01T15:00:00Z")
	want = []string{
		"sub 01 12 cpuHour 20000 EUR", "sub 01 12 subscription 40000000 EUR",
		"sub 01 13 cpuHour 20000 EUR", "sub 01 13 subscription 40000000 EUR",
	}
	if diff := cmp.Diff(want, s.charges()); diff != "" {
		t.Errorf("charges after hour 13 became final: -want, +got:\n%s", diff)
	}
	if !s.gone("sub") {
		t.Error("Subscription was not released")
	}
}

// TestVanishedUsage checks that a provisional usage charge is deleted, not set to
// zero, when its allocations disappear.
func TestVanishedUsage(t *testing.T) {
	s := newScenario(t)
	priceBook := s.storeRates("EUR", 20000)
	s.createOffering("usage", withMeters(v1alpha1.OfferingSpec{}, v1alpha1.MeterCPUHour))
	s.createSubscription("sub", "usage", "2026-04-01T12:00:00Z", v1alpha1.UsageSource{Namespace: "app"})
	s.storeAllocation("2026-04-01T12:00:00Z", "api-1", "1", priceBook, false)
	s.mustRun("2026-04-01T12:00:00Z")
	if diff := cmp.Diff([]string{"sub 01 12 cpuHour 20000 EUR ~"}, s.charges()); diff != "" {
		t.Errorf("Usage of the hour in progress: -want, +got:\n%s", diff)
	}

	s.exec("DELETE FROM provider_allocations")
	s.storeAllocation("2026-04-01T13:00:00Z", "other", "0", priceBook, false)
	s.exec("UPDATE provider_allocations SET namespace = 'elsewhere'")
	s.mustRun("2026-04-01T13:00:00Z")
	if rows := s.charges(); len(rows) != 0 {
		t.Errorf("charges = %v, want none", rows)
	}
	if diff := cmp.Diff([]string{"01 12"}, s.watermarks()); diff != "" {
		t.Errorf("watermark after an hour without charges: -want, +got:\n%s", diff)
	}
	s.checkInvariants(nil, "2026-04-01T13:00:00Z")
}

// TestCloseOut releases a Subscription whose last fee is due weeks later. It is charged
// in advance: 500 EUR x 1,339,200 s until May / 2,629,800 s of an average month.
func TestCloseOut(t *testing.T) {
	s := newScenario(t)
	s.createActivePriceBook()
	s.createOffering("monthly", fee(v1alpha1.TickAlignmentMonthBoundary, "1", 500000000))
	s.createSubscription("sub", "monthly", "2026-04-15T12:00:00Z")
	s.mustRun("2026-04-15T13:00:00Z")
	s.deleteAndDeactivate("sub", "2026-04-15T13:42:07Z")
	s.mustRun("2026-04-15T14:00:00Z")

	if !s.gone("sub") {
		t.Error("Subscription was not released after its deactivation hour closed")
	}
	want := []string{
		"sub 15 12 subscription 0 EUR",
		"sub 15 13 subscription 0 EUR",
		`sub 30 23 subscription 254620123 EUR {"closeOut": true, "proratedSeconds": 1339200}`,
	}
	if diff := cmp.Diff(want, s.charges()); diff != "" {
		t.Errorf("charges: -want, +got:\n%s", diff)
	}
}

// TestCloseOutDeletesProvisionalRows releases a Subscription in the second run of an
// hour. The first run's row for the current hour must be deleted, because no later run
// would finalize it.
func TestCloseOutDeletesProvisionalRows(t *testing.T) {
	s := newScenario(t)
	s.createActivePriceBook()
	priceBook := s.storeRates("EUR", 20000)
	s.createCostJob("allocations", v1alpha1.CostJobTypeResourceCostCollection)
	s.createOffering("daily", withMeters(fee(v1alpha1.TickAlignmentDayBoundary, "1", 24000000), v1alpha1.MeterCPUHour))
	s.createSubscription("sub", "daily", "2026-04-01T12:00:00Z", v1alpha1.UsageSource{Namespace: "app"})
	s.storeAllocation("2026-04-01T12:00:00Z", "api-1", "1", priceBook, false)
	s.deleteAndDeactivate("sub", "2026-04-01T12:30:00Z")

	s.mustRun("2026-04-01T13:00:00Z")
	want := []string{"sub 01 12 cpuHour 10000 EUR ~", "sub 01 12 subscription 0 EUR ~", "sub 01 13 subscription 0 EUR ~"}
	if diff := cmp.Diff(want, s.charges()); diff != "" {
		t.Errorf("charges while the deactivation hour is provisional: -want, +got:\n%s", diff)
	}

	s.storeAllocation("2026-04-01T12:00:00Z", "api-1", "1", priceBook, true)
	s.mustRun("2026-04-01T13:00:00Z")
	want = []string{
		"sub 01 12 cpuHour 10000 EUR", "sub 01 12 subscription 0 EUR",
		`sub 01 23 subscription 12000000 EUR {"closeOut": true, "proratedSeconds": 43200}`,
	}
	if diff := cmp.Diff(want, s.charges()); diff != "" {
		t.Errorf("charges after the release: -want, +got:\n%s", diff)
	}
	if !s.gone("sub") {
		t.Error("Subscription was not released after its deactivation hour became final")
	}
	s.checkInvariants(nil, "2026-04-01T13:00:00Z")
}

// TestGatesBlockRelease checks when each precondition (gate) of a release is met. A
// Subscription that was never activated is released immediately.
func TestGatesBlockRelease(t *testing.T) {
	minimum := fee(v1alpha1.TickAlignmentActivatedAt, "1h", 40000000)
	periods := int32(24)
	minimum.Pricing.SubscriptionFee.MinPeriods = &periods

	s := newScenario(t)
	s.createOffering("hourly", fee(v1alpha1.TickAlignmentActivatedAt, "1h", 40000000))
	s.createOffering("minimum", minimum)
	s.createSubscription("in-progress", "hourly", "2026-04-01T09:00:00Z")
	s.createSubscription("too-early", "minimum", "2026-04-01T09:00:00Z")
	s.createSubscription("never-activated", "hourly", "")
	s.createSubscription("not-ended", "hourly", "2026-04-01T09:00:00Z")
	s.deleteAndDeactivate("in-progress", "2026-04-01T12:10:00Z")
	s.deleteAndDeactivate("too-early", "2026-04-01T10:30:00Z")
	s.deleteAndDeactivate("never-activated", "2026-04-01T12:10:00Z")
	s.must(s.api.Delete(s.Context(), s.get("not-ended")))

	steps := []struct {
		hour string
		gone map[string]bool
	}{
		{"2026-04-01T12:00:00Z", map[string]bool{"in-progress": false, "too-early": false, "never-activated": true, "not-ended": false}},
		{"2026-04-01T13:00:00Z", map[string]bool{"in-progress": true, "too-early": false, "never-activated": true, "not-ended": false}},
		{"2026-04-02T08:00:00Z", map[string]bool{"in-progress": true, "too-early": false, "never-activated": true, "not-ended": false}},
		{"2026-04-02T09:00:00Z", map[string]bool{"in-progress": true, "too-early": true, "never-activated": true, "not-ended": false}},
	}
	for _, step := range steps {
		s.mustRun(step.hour) // A blocked release is not an error.
		got := map[string]bool{}
		for name := range step.gone {
			got[name] = s.gone(name)
		}
		if diff := cmp.Diff(step.gone, got); diff != "" {
			t.Errorf("released after the run of %s: -want, +got:\n%s", step.hour, diff)
		}
	}
	if rows := s.queryStrings("SELECT count(*)::text FROM subscription_charges AS c JOIN subscriptions AS v ON v.uid = c.subscription_uid WHERE v.name = 'never-activated'"); rows[0] != "0" {
		t.Errorf("rows of never-activated = %s, want 0", rows[0])
	}
	if !strings.Contains(s.log.String(), "MinPeriods not yet satisfied, keeping finalizer") {
		t.Error("log does not name the blocking gate")
	}
}

// TestChangedIsNotReleased checks that a Subscription edited after the list is not
// released based on stale data.
func TestChangedIsNotReleased(t *testing.T) {
	s := newScenario(t)
	s.createOffering("hourly", fee(v1alpha1.TickAlignmentActivatedAt, "1h", 40000000))
	s.createSubscription("sub", "hourly", "2026-04-01T09:00:00Z")
	s.deleteAndDeactivate("sub", "2026-04-01T10:30:00Z")

	// Edit just before the run writes the status, causing a conflict.
	once := true
	s.requests.onWrite = func(r *http.Request) error {
		if once && strings.HasSuffix(r.URL.Path, "/sub/status") {
			once = false
			sub := s.get("sub")
			sub.Spec.UsageSources = []v1alpha1.UsageSource{{Namespace: "app"}}
			return s.api.Update(s.Context(), sub)
		}
		return nil
	}
	s.mustRun("2026-04-01T11:00:00Z")
	if s.gone("sub") {
		t.Fatal("Subscription was released although it changed during the run")
	}
	if costs := s.get("sub").Status.Costs; len(costs) != 3 {
		t.Errorf("costs = %v, want three buckets despite the conflict", costs)
	}
	s.mustRun("2026-04-01T11:00:00Z")
	if !s.gone("sub") {
		t.Error("the second run did not release the Subscription")
	}
	s.checkInvariants(nil, "2026-04-01T11:00:00Z")
}

// TestAPIErrorBlocksOneSubscription fails the API writes for one Subscription. It
// keeps its finalizer and is reported, while the other is released.
func TestAPIErrorBlocksOneSubscription(t *testing.T) {
	for _, broken := range []string{"PATCH /bad/status", "PATCH /bad"} {
		t.Run(broken, func(t *testing.T) {
			s := newScenario(t)
			s.createOffering("hourly", fee(v1alpha1.TickAlignmentActivatedAt, "1h", 40000000))
			for _, name := range []string{"bad", "good"} {
				s.createSubscription(name, "hourly", "2026-04-01T09:00:00Z")
				s.deleteAndDeactivate(name, "2026-04-01T10:30:00Z")
			}
			method, path, _ := strings.Cut(broken, " ")
			s.requests.onWrite = func(r *http.Request) error {
				if r.Method == method && strings.HasSuffix(r.URL.Path, path) {
					return fmt.Errorf("injected API error")
				}
				return nil
			}
			err := s.run("2026-04-01T11:00:00Z")
			if err == nil || !strings.Contains(err.Error(), "injected API error") || !strings.Contains(err.Error(), "bad") {
				t.Errorf("Run() = %v, want the injected error and the Subscription's name", err)
			}
			if s.gone("bad") || !s.gone("good") {
				t.Errorf("released: bad %t, good %t, want only good", s.gone("bad"), s.gone("good"))
			}
			s.requests.onWrite = nil
			s.mustRun("2026-04-01T11:00:00Z")
			if !s.gone("bad") {
				t.Error("the second run did not release the Subscription")
			}
		})
	}
}

// TestStatusWritesStopAfterDeactivation keeps a deactivated Subscription. Its status
// is no longer written once it shows a month without costs.
func TestStatusWritesStopAfterDeactivation(t *testing.T) {
	s := newScenario(t)
	s.createOffering("hourly", fee(v1alpha1.TickAlignmentActivatedAt, "1h", 40000000))
	s.createSubscription("sub", "hourly", "2026-04-29T09:00:00Z")
	s.deactivate("sub", "2026-04-29T10:30:00Z")

	for _, step := range []struct {
		hour    string
		written int
		month   int64
	}{
		{"2026-04-29T12:00:00Z", 1, 80000000},
		{"2026-04-30T12:00:00Z", 1, 80000000},
		{"2026-05-01T00:00:00Z", 1, 0},
		{"2026-05-01T01:00:00Z", 0, 0},
		{"2026-06-07T05:00:00Z", 0, 0},
	} {
		s.requests.takeWrites()
		s.mustRun(step.hour)
		if got := s.requests.takeWrites(); len(got) != step.written {
			t.Errorf("Run of %s: want %d writes, got %v", step.hour, step.written, got)
		}
		costs := s.get("sub").Status.Costs
		if len(costs) != 3 || costs[2].Current != step.month {
			t.Errorf("Run of %s: want a month of %d, got %+v", step.hour, step.month, costs)
		}
	}
}

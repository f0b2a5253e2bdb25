package chargerun_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

// A usage source that has selected no workload in 24 collected hours sets the
// UsageUnmatched condition and emits one event. A single match, however old, prevents
// it.
func TestUnmatchedSourceWarnsOnce(t *testing.T) {
	s := newScenario(t)
	priceBook := s.storeRates("EUR", 20000)
	s.createOffering("usage", withMeters(v1alpha1.OfferingSpec{}, v1alpha1.MeterCPUHour))
	hour := func(n int) string {
		return at("2026-04-01T00:00:00Z").Add(time.Duration(n) * time.Hour).Format(time.RFC3339)
	}
	pod := func(name string) v1alpha1.UsageSource {
		return v1alpha1.UsageSource{ResourceType: "Pod", Name: name, Namespace: "app"}
	}
	s.createSubscription("typo", "usage", hour(0), pod("api-1"), v1alpha1.UsageSource{Namespace: "appp"})
	s.createSubscription("once", "usage", hour(0), pod("first-hour"), pod("first-hour"))
	s.createSubscription("daily", "usage", hour(0), pod("last-hour"))
	s.createSubscription("weekly", "usage", hour(0), pod("later"))
	s.createSubscription("ended", "usage", hour(0), pod("never"))
	s.deactivate("ended", hour(2))

	expect := func(n int, want ...string) {
		t.Helper()
		s.mustRun(hour(n))
		var got []string
		for _, name := range []string{"typo", "once", "daily", "weekly", "ended"} {
			if c := meta.FindStatusCondition(s.get(name).Status.Conditions, v1alpha1.TypeUsageUnmatched); c != nil {
				fields, _, _ := strings.Cut(c.Message, " matched no workload since "+hour(0))
				got = append(got, name+" "+fields)
			}
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("conditions at hour %d: -want, +got:\n%s", n, diff)
		}
	}

	s.storeAllocation(hour(0), "first-hour", "1", priceBook, true)
	for n := range 23 {
		s.storeAllocation(hour(n), "api-1", "1", priceBook, true)
	}
	expect(30) // Only 23 of these hours were collected.

	s.storeAllocation(hour(30), "last-hour", "1", priceBook, true)
	both := []string{"typo spec.usageSources[1]", "weekly spec.usageSources[0]"}
	expect(31, both...)
	const versions = "SELECT xmin::text || ctid::text FROM usage_source_matches ORDER BY ctid"
	before := s.queryStrings(versions)
	expect(32, both...)
	if diff := cmp.Diff(before, s.queryStrings(versions)); diff != "" {
		t.Errorf("a run without a new match wrote rows: -before, +after:\n%s", diff)
	}

	s.exec("ALTER TABLE usage_source_matches RENAME TO unavailable")
	expect(33, both...)
	s.exec("ALTER TABLE unavailable RENAME TO usage_source_matches")

	// A match clears the condition, and so does an edit. Moved entries keep their history.
	s.storeAllocation(hour(33), "later", "1", priceBook, true)
	edited := s.get("typo")
	edited.Spec.UsageSources = []v1alpha1.UsageSource{pod("not-started-yet"), pod("api-1")}
	s.must(s.api.Update(t.Context(), edited))
	expect(34)

	events := slices.DeleteFunc(s.events(), func(e string) bool { return !strings.Contains(e, "Unmatched") })
	slices.Sort(events)
	if diff := cmp.Diff([]string{"typo UsageSourceUnmatched", "weekly UsageSourceUnmatched"}, events); diff != "" {
		t.Errorf("events: -want, +got:\n%s", diff)
	}
}

// Earlier releases did not record matches. Before it warns, a run must search the stored
// allocations back to the activation, and only once.
func TestSourceMatchedBeforeUpgradeDoesNotWarn(t *testing.T) {
	s := newScenario(t)
	priceBook := s.storeRates("EUR", 20000)
	s.createOffering("usage", withMeters(v1alpha1.OfferingSpec{}, v1alpha1.MeterCPUHour))
	hour := func(n int) string {
		return at("2026-04-01T00:00:00Z").Add(time.Duration(n) * time.Hour).Format(time.RFC3339)
	}
	unmatched := map[string]bool{"weekly": false, "typo": true, "before-activation": true}
	for name := range unmatched {
		s.createSubscription(name, "usage", hour(1), v1alpha1.UsageSource{ResourceType: "Pod", Name: name, Namespace: "app"})
	}
	s.storeAllocation(hour(0), "before-activation", "1", priceBook, true)
	s.storeAllocation(hour(1), "weekly", "1", priceBook, true)
	collected := 0
	run := func(n int) {
		for ; collected < n; collected++ {
			s.storeAllocation(hour(collected), "api-1", "1", priceBook, true)
		}
		s.mustRun(hour(n))
	}
	run(12)
	s.exec("TRUNCATE usage_source_matches") // As after the migration.

	for _, n := range []int{40, 41} {
		run(n)
		for name, want := range unmatched {
			if got := meta.IsStatusConditionTrue(s.get(name).Status.Conditions, v1alpha1.TypeUsageUnmatched); got != want {
				t.Errorf("UsageUnmatched of %s at hour %d: want %t, got %t", name, n, want, got)
			}
		}
		s.storeAllocation(hour(n-38), "typo", "1", priceBook, true) // A repeated search would find this row.
	}
}

package chargerun_test

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

// The controller is down when a parent's end date passes at 10:30. The fee is 1.00 an hour,
// and the child uses one core at 0.01.
func TestNoChargeBeyondEndDate(t *testing.T) {
	s := newScenario(t)
	spec := hourlyFee("EUR", 1e6)
	spec.Pricing.SubscriptionFee.Proration = v1alpha1.ProrationExact
	s.createOffering("exact", spec)
	s.createOffering("cpu", withMeters(v1alpha1.OfferingSpec{}, "cpuHour"))
	parent := s.createSubscription("parent", "exact", "2026-04-01T09:00:00Z")
	parent.Spec.EndsAt, parent.Spec.Budget = new(metav1.NewTime(at("2026-04-01T10:30:00Z"))), &v1alpha1.Budget{AmountMicros: 2e6, Currency: "EUR"}
	s.must(s.api.Update(s.Context(), parent))
	child := &v1alpha1.Subscription{ObjectMeta: metav1.ObjectMeta{Namespace: s.namespace, Name: "child"}, Spec: v1alpha1.SubscriptionSpec{
		OfferingRef:  v1alpha1.ObjectReference{Namespace: s.namespace, Name: "cpu"},
		Parent:       &v1alpha1.SubscriptionParent{SubscriptionRef: v1alpha1.ObjectReference{Namespace: s.namespace, Name: "parent"}},
		UsageSources: []v1alpha1.UsageSource{{Namespace: "app"}},
	}}
	s.must(s.api.Create(s.Context(), child))
	child.Status.ActivatedAt = parent.Status.ActivatedAt
	s.must(s.api.Status().Update(s.Context(), child))
	book := s.storeRates("EUR", 10_000)
	for _, h := range []string{"09", "10", "11", "12"} {
		s.storeAllocation("2026-04-01T"+h+":00:00Z", "api-0", "1", book, true)
	}

	s.mustRun("2026-04-01T09:00:00Z")
	if got := s.get("parent").Status.Costs[2].Projected; got != 1_500_000 {
		t.Errorf("the month is projected at %d, want 1500000", got)
	}
	s.wantBudget("parent", "False/WithinBudget 2026-04: cost 0.000000, forecast 1.500000 and budget 2.000000 EUR")

	check := func(parentState, childState string) {
		t.Helper()
		want := []string{
			"child 01 09 cpuHour 10000 EUR", "child 01 10 cpuHour 5000 EUR" + childState, "parent 01 09 subscription 1000000 EUR",
			`parent 01 10 subscription 500000 EUR {"periodSeconds": 3600, "closingSeconds": 1800}` + parentState,
		}
		if diff := cmp.Diff(want, slices.Sorted(slices.Values(s.charges()))); diff != "" {
			t.Errorf("-want +got:\n%s", diff)
		}
	}
	s.mustRun("2026-04-01T13:00:00Z")
	check(" ~", " ~")
	s.deactivate("parent", "2026-04-01T10:30:00Z")
	s.mustRun("2026-04-01T13:00:00Z")
	check("", " ~")
	s.deactivate("child", "2026-04-01T10:30:00Z")
	s.mustRun("2026-04-01T13:00:00Z")
	check("", "")
}

// Both are deleted after half a day, at 24.00 a day.
func TestCloseOutOfExactAndBilledFees(t *testing.T) {
	s := newScenario(t)
	for name, billed := range map[string]bool{"exact": false, "term": true} {
		spec := fee(v1alpha1.TickAlignmentDayBoundary, "1", 24e6)
		f := spec.Pricing.SubscriptionFee
		if f.Proration = v1alpha1.ProrationExact; billed {
			f.MinPeriods, f.BillMinPeriods = new(int32(2)), &billed
		}
		s.createOffering(name, spec)
		s.createSubscription(name, name, "2026-04-01T00:00:00Z")
		s.deleteAndDeactivate(name, "2026-04-01T12:00:00Z")
	}
	s.mustRun("2026-04-01T13:00:00Z")
	if !s.gone("exact") || s.gone("term") {
		t.Error("want only the Subscription without a term to be released")
	}
	s.mustRun("2026-04-03T00:00:00Z")
	got := s.queryStrings(`SELECT concat_ws(' ', to_char(window_start AT TIME ZONE 'UTC', 'DD HH24'), amount_micros, finalized, details -> 'closeOut')
		FROM subscription_charges WHERE amount_micros > 0 ORDER BY 1`)
	if diff := cmp.Diff([]string{"01 23 12000000 t true", "01 23 24000000 t", "02 23 24000000 t"}, got); diff != "" || !s.gone("term") {
		t.Errorf("want both released; -want +got:\n%s", diff)
	}
}

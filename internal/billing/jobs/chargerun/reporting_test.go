package chargerun_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

// A charge above MaxAmount is withheld (parked). The ChargesParked condition must stay
// until the charge is written, even if a run fails in between.
func TestParkedSurvivesFailedBatch(t *testing.T) {
	s := newScenario(t)
	s.createOffering("hourly", fee(v1alpha1.TickAlignmentActivatedAt, "1h", 40000000))
	s.createSubscription("sub", "hourly", "2026-04-01T09:00:00Z")
	parked := func() *metav1.Condition {
		return meta.FindStatusCondition(s.get("sub").Status.Conditions, v1alpha1.TypeChargesParked)
	}

	strict := s.settings
	strict.MaxAmount = 1000
	s.must(s.runWith(strict, "2026-04-01T10:00:00Z"))
	before := parked()
	if before == nil || before.Status != metav1.ConditionTrue {
		t.Fatalf("ChargesParked: want True, got %v", before)
	}

	strict.Database.Tracer = &statementFailer{text: firstOfBatch, times: 1}
	if err := s.runWith(strict, "2026-04-01T11:00:00Z"); err == nil {
		t.Fatal("The batch did not fail")
	}
	if diff := cmp.Diff(before, parked()); diff != "" {
		t.Errorf("ChargesParked after a failed batch: -want, +got:\n%s", diff)
	}

	s.mustRun("2026-04-01T11:00:00Z")
	if got := parked(); got.Status != metav1.ConditionFalse {
		t.Errorf("ChargesParked after a successful charge: want False, got %v", got)
	}
}

func TestCostsKeepEveryDigit(t *testing.T) {
	s := newScenario(t)
	s.createOffering("hourly", fee(v1alpha1.TickAlignmentActivatedAt, "1h", 999999999999999))
	s.createSubscription("sub", "hourly", "2026-04-01T00:00:00Z")
	s.mustRun("2026-04-01T11:00:00Z")

	const want = 10999999999999989 // Eleven hourly fees; float64 cannot represent it.
	if day := s.get("sub").Status.Costs[1]; day.Current != want || day.Breakdown[0].Current != want {
		t.Errorf("Costs of the day: want %d, got %+v", int64(want), day)
	}
	s.requests.takeWrites()
	s.mustRun("2026-04-01T11:00:00Z")
	if writes := s.requests.takeWrites(); len(writes) != 0 {
		t.Errorf("Writes of a replay: want none, got %v", writes)
	}
}

// Two Subscriptions have two hours each of usage without a PriceBook. The event must
// count 2 Subscriptions and 4 hours, although the hours are in different transactions.
func TestUnratedEventCountsSubscriptionsOnce(t *testing.T) {
	s := newScenario(t)
	priceBook := s.storeRates("EUR", 20000)
	s.createCostJob("charges", v1alpha1.CostJobTypeSubscriptionChargeCollection)
	s.settings.CostJob = types.NamespacedName{Namespace: s.namespace, Name: "charges"}
	s.createOffering("usage", withMeters(v1alpha1.OfferingSpec{}, v1alpha1.MeterCPUHour))
	for _, name := range []string{"one", "two"} {
		s.createSubscription(name, "usage", "2026-04-01T12:00:00Z", v1alpha1.UsageSource{Namespace: "app"})
	}
	for _, h := range []string{"2026-04-01T12:00:00Z", "2026-04-02T13:00:00Z"} { // In two batches.
		s.storeAllocation(h, "api-1", "1", priceBook, false)
	}
	s.exec("UPDATE provider_allocations SET pricebook_id = NULL, currency = NULL, is_finalized = true")
	s.exec("UPDATE allocation_hours SET state = 'final'")
	s.mustRun("2026-04-06T14:00:00Z")

	const want = "usage of 2 Subscriptions has no rate and is not billed: cpuHour in 4 hours"
	if !strings.Contains(s.log.String(), want) {
		t.Errorf("The log lacks %q", want)
	}
	var job v1alpha1.CostJob
	s.must(s.api.Get(s.Context(), s.settings.CostJob, &job))
	var events corev1.EventList // Selected as kubectl describe does.
	s.must(s.api.List(s.Context(), &events, client.MatchingFields{"involvedObject.uid": string(job.UID), "reason": "UsageWithoutRate"}))
	if len(events.Items) != 1 || !strings.HasPrefix(events.Items[0].Message, want) {
		t.Errorf("Events of the CostJob: want %q, got %v", want, events.Items)
	}
}

package chargerun_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// TestOfferingGone checks that the terms stored in the database still apply after an
// Offering is deleted. That includes minPeriods, which delays finalizer removal
// (release). A charge is shown as "name day hour source micros", with ~ if it is not
// final.
func TestOfferingGone(t *testing.T) {
	s := newScenario(t)
	s.createActivePriceBook()
	terms := fee(v1alpha1.TickAlignmentActivatedAt, "1h", 40000000)
	periods := int32(3)
	terms.Pricing.SubscriptionFee.MinPeriods = &periods
	offering := s.createOffering("hourly", terms)
	s.createSubscription("active", "hourly", "2026-04-01T09:00:00Z")
	s.createSubscription("ended", "hourly", "2026-04-01T09:00:00Z")
	s.mustRun("2026-04-01T10:00:00Z")

	s.must(s.api.Delete(s.Context(), offering))
	s.deleteAndDeactivate("ended", "2026-04-01T10:30:00Z")
	s.mustRun("2026-04-01T11:00:00Z")
	if s.gone("ended") {
		t.Error("Subscription was released after two of three minimum periods")
	}
	s.mustRun("2026-04-01T12:00:00Z")
	if !s.gone("ended") {
		t.Error("Subscription was not released after three minimum periods")
	}
	want := []string{
		"active 01 09 subscription 40000000 EUR", "active 01 10 subscription 40000000 EUR", "active 01 11 subscription 40000000 EUR",
		"active 01 12 subscription 0 EUR ~",
		"ended 01 09 subscription 40000000 EUR", "ended 01 10 subscription 40000000 EUR",
	}
	got := s.charges()
	if strings.HasPrefix(got[0], "ended") { // Rows are ordered by uid, which is random.
		got = append(got[2:], got[:2]...)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("charges: -want, +got:\n%s", diff)
	}
	if !strings.Contains(s.log.String(), "using recorded offering terms") {
		t.Error("log does not mention the recorded terms")
	}
}

// TestOfferingUnknown checks that a Subscription whose Offering was never recorded is
// neither charged nor released, and does not affect others.
func TestOfferingUnknown(t *testing.T) {
	s := newScenario(t)
	s.createOffering("hourly", fee(v1alpha1.TickAlignmentActivatedAt, "1h", 40000000))
	s.createSubscription("lost", "never-existed", "2026-04-01T09:00:00Z")
	s.createSubscription("found", "hourly", "2026-04-01T09:00:00Z")
	s.deleteAndDeactivate("lost", "2026-04-01T09:30:00Z")

	err := s.run("2026-04-01T10:00:00Z")
	if err == nil || !strings.Contains(err.Error(), "never-existed") {
		t.Errorf("Run() = %v, want an error naming the Offering", err)
	}
	if s.allCharged {
		t.Error("OnAllCharged was called despite a failed Subscription")
	}
	if s.gone("lost") || len(s.get("lost").Status.Costs) != 0 {
		t.Error("the Subscription without terms was released or has costs")
	}
	if diff := cmp.Diff([]string{"found 01 09 subscription 40000000", "found 01 10 subscription 0 ~"}, s.charges()); diff != "" {
		t.Errorf("charges: -want, +got:\n%s", diff)
	}
}

// TestOfferingReplaced recreates an Offering under the same name. Active Subscriptions
// switch to it only if its terms are equal.
func TestOfferingReplaced(t *testing.T) {
	cases := map[string]struct {
		reason  string
		price   int64
		want    []string
		adopted bool
	}{
		"OtherTerms": {
			reason: "The terms at activation still apply.",
			price:  99000000,
			want:   []string{"sub 01 09 subscription 40000000", "sub 01 10 subscription 40000000", "sub 01 11 subscription 0 ~"},
		},
		"EqualTerms": {
			reason:  "Equal terms are adopted.",
			price:   40000000,
			want:    []string{"sub 01 09 subscription 40000000", "sub 01 10 subscription 40000000", "sub 01 11 subscription 0 ~"},
			adopted: true,
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			s := newScenario(t)
			old := s.createOffering("hourly", fee(v1alpha1.TickAlignmentActivatedAt, "1h", 40000000))
			s.createSubscription("sub", "hourly", "2026-04-01T09:00:00Z")
			s.mustRun("2026-04-01T10:00:00Z")
			s.must(s.api.Delete(s.Context(), old))
			s.createOffering("hourly", fee(v1alpha1.TickAlignmentActivatedAt, "1h", tc.price))
			s.mustRun("2026-04-01T11:00:00Z")

			if diff := cmp.Diff(tc.want, s.charges()); diff != "" {
				t.Errorf("%s\n-want, +got:\n%s", tc.reason, diff)
			}
			versions := s.queryStrings(`
				SELECT o.uid::text FROM subscription_charges AS c
				  JOIN offerings AS o ON o.cluster_id = c.cluster_id AND o.id = c.offering_version_id
				 ORDER BY c.window_start DESC LIMIT 1`)
			if adopted := versions[0] != string(old.UID); adopted != tc.adopted {
				t.Errorf("%s\nlatest charge references the new Offering: want %t, got %t", tc.reason, tc.adopted, adopted)
			}
		})
	}
}

// TestOfferingReplacedBeforeActivation replaces the Offering of a pending
// Subscription. The new terms apply even if the controller has not yet stored the
// activation.
func TestOfferingReplacedBeforeActivation(t *testing.T) {
	s := newScenario(t)
	old := s.createOffering("hourly", fee(v1alpha1.TickAlignmentActivatedAt, "1h", 40000000))
	waiting := s.createSubscription("sub", "hourly", "")
	spec := func(of any) []byte {
		text, err := json.Marshal(of)
		s.must(err)
		return text
	}
	before := at("2026-04-01T08:00:00Z")
	_, err := postgres.StoreOfferings(s.Context(), s.db.Pool, s.cluster, before, postgres.Offering{
		Object: postgres.Object{Namespace: s.namespace, Name: "hourly", UID: string(old.UID), Generation: 1, Spec: spec(old.Spec)},
	})
	s.must(err)
	_, err = postgres.StoreSubscriptions(s.Context(), s.db.Pool, s.cluster, before, postgres.Subscription{
		Object:            postgres.Object{Namespace: s.namespace, Name: "sub", UID: string(waiting.UID), Generation: 1, Spec: spec(waiting.Spec)},
		OfferingNamespace: s.namespace, OfferingName: "hourly", OfferingUID: string(old.UID),
	})
	s.must(err)

	s.must(s.api.Delete(s.Context(), old))
	replacement := s.createOffering("hourly", fee(v1alpha1.TickAlignmentActivatedAt, "1h", 99000000))
	waiting.Status.ActivatedAt = new(metav1.NewTime(at("2026-04-01T09:00:00Z")))
	waiting.Report(v1alpha1.Active(v1alpha1.ReasonActivationSucceeded, ""))
	s.must(s.api.Status().Update(s.Context(), waiting))
	s.mustRun("2026-04-01T10:00:00Z")

	if diff := cmp.Diff([]string{"sub 01 09 subscription 99000000", "sub 01 10 subscription 0 ~"}, s.charges()); diff != "" {
		t.Errorf("charges: -want, +got:\n%s", diff)
	}
	recorded := s.queryStrings(`SELECT offering_uid::text FROM subscriptions ORDER BY id DESC LIMIT 1`)
	if diff := cmp.Diff([]string{string(replacement.UID)}, recorded); diff != "" {
		t.Errorf("Offering uid of the latest version: -want, +got:\n%s", diff)
	}
	s.checkInvariants(nil, "2026-04-01T10:00:00Z")
}

// TestParked checks that an implausible charge sets ChargesParked without failing the
// run or affecting other Subscriptions, and is written once the limit is raised.
func TestParked(t *testing.T) {
	cases := map[string]struct {
		reason  string
		rate    int64
		cores   string
		message string
	}{
		"Implausible": {
			reason: "59 minutes of one core exceed MaxAmount.",
			rate:   2_000_000_000_000_000, cores: "1",
			message: "cpuHour of hour 2026-04-01T09:00:00Z is 1966666666666666 micros, more than 1000000000000000",
		},
		"Overflow": {
			reason: "The amount overflows int64.",
			rate:   9_000_000_000_000_000_000, cores: "64",
			message: "amount does not fit",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			s := newScenario(t)
			priceBook := s.storeRates("EUR", tc.rate)
			s.createOffering("both", withMeters(fee(v1alpha1.TickAlignmentActivatedAt, "1h", 1), v1alpha1.MeterCPUHour))
			s.createOffering("hourly", fee(v1alpha1.TickAlignmentActivatedAt, "1h", 40000000))
			s.createSubscription("large", "both", "2026-04-01T09:00:00Z", v1alpha1.UsageSource{Namespace: "app"})
			s.createSubscription("small", "hourly", "2026-04-01T09:00:00Z")
			s.storeAllocation("2026-04-01T09:00:00Z", "api-1", tc.cores, priceBook, true)
			s.deleteAndDeactivate("large", "2026-04-01T09:59:00Z")
			s.mustRun("2026-04-01T10:00:00Z")

			parked := meta.FindStatusCondition(s.get("large").Status.Conditions, v1alpha1.TypeChargesParked)
			if parked == nil || parked.Status != metav1.ConditionTrue || parked.Reason != v1alpha1.ReasonImplausibleCharge || !strings.Contains(parked.Message, tc.message) {
				t.Errorf("%s\nChargesParked: want True with %q, got %v", tc.reason, tc.message, parked)
			}
			if got := s.events(); len(got) != 1 || got[0] != "large ImplausibleCharge" {
				t.Errorf("%s\nEvents: want one on the Subscription, got %v", tc.reason, got)
			}
			if c := meta.FindStatusCondition(s.get("small").Status.Conditions, v1alpha1.TypeChargesParked); c != nil {
				t.Errorf("%s\nChargesParked of the other Subscription = %v, want none", tc.reason, c)
			}
			if rows := s.queryStrings("SELECT count(*)::text FROM subscription_charges AS c JOIN subscriptions AS v ON v.uid = c.subscription_uid WHERE v.name = 'large'"); rows[0] != "0" {
				t.Errorf("%s\nrows of the parked Subscription = %s, want 0", tc.reason, rows[0])
			}

			before := pgtest.Changes(t, s.db.Pool)
			s.requests.takeWrites()
			s.mustRun("2026-04-01T10:00:00Z")
			if diff := cmp.Diff(before, pgtest.Changes(t, s.db.Pool)); diff != "" || len(s.requests.takeWrites()) != 0 {
				t.Errorf("%s\na replay wrote to the database or API server: %s", tc.reason, diff)
			}
			if s.allCharged {
				t.Errorf("%s\nOnAllCharged was called despite a parked charge", tc.reason)
			}
			if name == "Overflow" {
				return
			}

			s.settings.MaxAmount = 9_000_000_000_000_000_000
			s.mustRun("2026-04-01T11:00:00Z")
			if !s.allCharged {
				t.Errorf("%s\nOnAllCharged was not called after the limit was raised", tc.reason)
			}
			if !s.gone("large") {
				t.Errorf("%s\nSubscription was not released after the limit was raised", tc.reason)
			}
		})
	}
}

// TestProjectionOverflow checks that charges are written, but costs are replaced by
// ChargesParked, if the monthly projection overflows int64.
func TestProjectionOverflow(t *testing.T) {
	s := newScenario(t)
	s.settings.MaxAmount = 9_000_000_000_000_000_000
	s.createOffering("large", fee(v1alpha1.TickAlignmentActivatedAt, "1h", 100_000_000_000_000_000))
	s.createSubscription("sub", "large", "2026-04-01T09:00:00Z")
	s.mustRun("2026-04-01T10:00:00Z")

	if diff := cmp.Diff([]string{"sub 01 09 subscription 100000000000000000", "sub 01 10 subscription 0 ~"}, s.charges()); diff != "" {
		t.Errorf("Rows: -want, +got:\n%s", diff)
	}
	status := s.get("sub").Status
	parked := meta.FindStatusCondition(status.Conditions, v1alpha1.TypeChargesParked)
	if len(status.Costs) != 0 || parked == nil || !strings.Contains(parked.Message, "amount does not fit") {
		t.Errorf("costs = %v, ChargesParked = %v, want no costs and an overflow message", status.Costs, parked)
	}
}

// TestSumOverflow checks that a total that overflows int64 is reported, not truncated.
func TestSumOverflow(t *testing.T) {
	s := newScenario(t)
	s.settings.MaxAmount = 9_000_000_000_000_000_000
	priceBook := s.storeRates("EUR", 9_000_000_000_000_000_000)
	s.createOffering("usage", withMeters(v1alpha1.OfferingSpec{}, v1alpha1.MeterCPUHour))
	s.createSubscription("sub", "usage", "2026-04-01T09:00:00Z", v1alpha1.UsageSource{Namespace: "app"})
	s.storeAllocation("2026-04-01T09:00:00Z", "api-1", "1", priceBook, true)
	s.storeAllocation("2026-04-01T10:00:00Z", "api-1", "1", priceBook, true)
	s.mustRun("2026-04-01T11:00:00Z")

	if rows := s.charges(); len(rows) != 2 {
		t.Errorf("Rows: want two, got %v", rows)
	}
	status := s.get("sub").Status
	parked := meta.FindStatusCondition(status.Conditions, v1alpha1.TypeChargesParked)
	if len(status.Costs) != 0 || parked == nil || !strings.Contains(parked.Message, "cannot compute the day total for cpuHour: 18000000000000000000 micros") {
		t.Errorf("costs = %v, ChargesParked = %v, want no costs and a message with the total", status.Costs, parked)
	}
}

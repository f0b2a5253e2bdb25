package chargerun_test

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

// TestRunStoresMissingVersions changes billing inputs while no controller updates the
// mirror, the database's versioned copy of the objects. The run must store each change
// once, or an audit would recompute the charges from outdated versions. A version is
// shown as "name number deactivation source-namespace".
func TestRunStoresMissingVersions(t *testing.T) {
	s := newScenario(t)
	priceBook := s.storeRates("EUR", 20000)
	s.createOffering("both", withMeters(fee(v1alpha1.TickAlignmentActivatedAt, "1h", 40000000), v1alpha1.MeterCPUHour))
	nul := v1alpha1.UsageSource{Name: "a\x00b"} // The mirror stores NUL differently, which must not count as a change.
	for _, name := range []string{"edited", "ended", "released", "same"} {
		s.createSubscription(name, "both", "2026-04-01T09:00:00Z", v1alpha1.UsageSource{Namespace: "app"}, nul)
	}
	s.storeAllocation("2026-04-01T09:00:00Z", "api-1", "1", priceBook, true)
	s.storeAllocation("2026-04-01T10:00:00Z", "api-1", "1", priceBook, true)
	s.mustRun("2026-04-01T10:00:00Z")

	edited := s.get("edited")
	edited.Spec.UsageSources = []v1alpha1.UsageSource{{Namespace: "elsewhere"}}
	s.must(s.api.Update(s.Context(), edited))
	s.deactivate("ended", "2026-04-01T10:15:00Z")
	s.deleteAndDeactivate("released", "2026-04-01T10:30:00Z")
	s.mustRun("2026-04-01T11:00:00Z")
	if !s.gone("released") {
		t.Error("the deleted Subscription was not released")
	}

	want := []string{
		"edited 1  app", "edited 2  elsewhere",
		"ended 1  app", "ended 2 10:15 app",
		"released 1  app", "released 2 10:30 app deleted",
		"same 1  app",
	}
	got := s.queryStrings(`
		SELECT concat_ws(' ', name, row_number() OVER (PARTITION BY uid ORDER BY id),
		                 coalesce(to_char(deactivated_at AT TIME ZONE 'UTC', 'HH24:MI'), ''),
		                 spec -> 'usageSources' -> 0 ->> 'namespace',
		                 CASE WHEN deleted_at IS NOT NULL THEN 'deleted' END)
		  FROM subscriptions ORDER BY name, id`)
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("mirror versions: -want, +got:\n%s", diff)
	}
	s.checkInvariants(nil, "2026-04-01T11:00:00Z")
}

// TestNewVersionKeepsControllerFields checks that a version stored by a run inherits
// the fields that only the controller can determine.
func TestNewVersionKeepsControllerFields(t *testing.T) {
	s := newScenario(t)
	offering := s.createOffering("hourly", fee(v1alpha1.TickAlignmentActivatedAt, "1h", 40000000))
	s.createSubscription("sub", "hourly", "2026-04-01T09:00:00Z")
	s.mustRun("2026-04-01T10:00:00Z")
	s.exec(`INSERT INTO subscriptions (cluster_id, uid, namespace, name, generation, content_hash, spec, offering_namespace, offering_name,
	               offering_uid, parent_uid, activated_at, namespace_labels, valid_from)
	        SELECT cluster_id, uid, namespace, name, generation, 'as the controller writes it', spec, offering_namespace, offering_name,
	               offering_uid, uid, activated_at, '{"stakater.com/tenant": "acme"}', valid_from + interval '1 hour'
	          FROM subscriptions`)
	s.must(s.api.Delete(s.Context(), offering))
	s.createOffering("hourly", fee(v1alpha1.TickAlignmentActivatedAt, "1h", 99000000)) // Same name, different terms.
	sub := s.get("sub")
	sub.Spec.UsageSources = []v1alpha1.UsageSource{{Namespace: "app"}}
	s.must(s.api.Update(s.Context(), sub))
	s.mustRun("2026-04-01T11:00:00Z")

	got := s.queryStrings(`
		SELECT concat_ws(' ', tenant, parent_uid = uid, offering_uid, spec -> 'usageSources' -> 0 ->> 'namespace', valid_from > '2026-04-01T10:00:00Z')
		  FROM subscriptions ORDER BY id DESC LIMIT 1`)
	if diff := cmp.Diff([]string{"acme t " + string(offering.UID) + " app t"}, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
	s.checkInvariants(nil, "2026-04-01T11:00:00Z")
}

// TestRecordedTimesOverrideStatus covers restored objects that were activated or
// deactivated again before the database was reachable. They are billed once, by the
// recorded times, and released.
func TestRecordedTimesOverrideStatus(t *testing.T) {
	s := newScenario(t)
	s.createOffering("hourly", fee(v1alpha1.TickAlignmentActivatedAt, "1h", 40000000))
	storePeriod := func(name, from, to string) {
		s.Helper()
		s.exec(`INSERT INTO subscriptions (cluster_id, uid, namespace, name, generation, content_hash, spec, offering_namespace, offering_name,
		               activated_at, deactivated_at, valid_from)
		        VALUES ($1, $2::text::uuid, $3, $4::text, 1, $4 || $6::text, '{}', $3, 'hourly', $5::text::timestamptz, nullif($6::text, '')::timestamptz, now())`,
			s.cluster, string(s.get(name).UID), s.namespace, name, from, to)
	}
	for _, name := range []string{"earlier-activation", "earlier-deactivation"} {
		s.createSubscription(name, "hourly", "2026-04-01T10:10:00Z")
	}
	storePeriod("earlier-activation", "2026-04-01T09:00:00Z", "")
	s.deleteAndDeactivate("earlier-deactivation", "2026-04-01T10:40:00Z")
	storePeriod("earlier-deactivation", "2026-04-01T10:10:00Z", "2026-04-01T10:20:00Z")
	s.mustRun("2026-04-01T11:00:00Z")
	s.deleteAndDeactivate("earlier-activation", "2026-04-01T11:30:00Z") // Not mirrored.
	s.mustRun("2026-04-01T12:00:00Z")

	charges := s.charges()
	slices.Sort(charges)
	want := []string{
		"earlier-activation 01 09 subscription 40000000", "earlier-activation 01 10 subscription 40000000", "earlier-activation 01 11 subscription 40000000",
		"earlier-deactivation 01 10 subscription 0", "earlier-deactivation 01 11 subscription 40000000 {\"closeOut\": true}",
	}
	if diff := cmp.Diff(want, charges); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
	if !s.gone("earlier-activation") || !s.gone("earlier-deactivation") {
		t.Errorf("released: earlier-activation %t, earlier-deactivation %t, want both", s.gone("earlier-activation"), s.gone("earlier-deactivation"))
	}
	s.checkInvariants(nil, "2026-04-01T12:00:00Z")
}

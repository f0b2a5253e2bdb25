package chargerun_test

import (
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/internal/billing/jobs/chargerun"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
)

// A Subscription restored from a backup has a new uid and must continue (adopt) the
// charges of the original. It must cost the same as a twin that was never lost: 10
// micros at 20 past each hour from 10:20, so 80 by 18:00. No controller runs here, so
// the charge run sees the restored object first.
//
// vanish deletes an object by force. A run settles such a Subscription by writing its
// last charges from the database, and releases a normally deleted one by removing its
// finalizer.
func TestAdoptionBillsEachHourOnce(t *testing.T) {
	for name, activated := range map[string]string{
		"WithStatus": "2026-04-01T09:20:00Z", "WithoutStatus": "", "ActivatedAgain": "2026-04-01T14:45:00Z",
	} {
		t.Run(name, func(t *testing.T) {
			s, original := newHourlyScenario(t)
			s.createSubscription("twin", "hourly", "2026-04-01T09:20:00Z")
			s.vanish("sub")
			s.mustRun("2026-04-01T13:00:00Z")
			restored := s.createSubscription("sub", "hourly", activated)

			s.mustRun("2026-04-01T18:00:00Z")
			s.wantSameAsTwin("sub")
			s.wantMissing(postgres.MissingCounts{})
			if costs := s.get("sub").Status.Costs; len(costs) != 3 || costs[1].Current != 80 {
				t.Errorf("Costs of the day: want 80 micros, got %+v", costs)
			}

			s.deleteAndDeactivate("sub", "2026-04-01T18:30:00Z")
			s.mustRun("2026-04-01T19:00:00Z")
			s.wantFinalTotal(original, 100) // 10:20 to 19:20.
			s.wantFinalTotal(restored, 0)
			if !s.gone("sub") {
				t.Error("The restored object was not released")
			}
			s.checkInvariants(nil, "2026-04-01T19:00:00Z")
		})
	}
}

// The original was deleted and fully charged (four fees, 10:20 to 13:20) before the
// restore.
func TestAdoptionOfReleasedRecordBillsNothing(t *testing.T) {
	s, original := newHourlyScenario(t)
	s.deleteAndDeactivate("sub", "2026-04-01T12:30:00Z")
	s.mustRun("2026-04-01T13:00:00Z")
	restored := s.createSubscription("sub", "hourly", "2026-04-01T09:20:00Z")
	s.mustRun("2026-04-01T18:00:00Z")
	s.deleteAndDeactivate("sub", "2026-04-01T18:30:00Z")
	s.mustRun("2026-04-01T19:00:00Z")
	s.wantFinalTotal(original, 40)
	s.wantFinalTotal(restored, 0)
	if !s.gone("sub") {
		t.Error("The restored object was not released")
	}
}

// Release, which removes one finalizer when there is no collector, must adopt too. The
// five fees are those from 10:20 to 14:20.
func TestAdoptionByFallbackRelease(t *testing.T) {
	s, original := newHourlyScenario(t)
	s.vanish("sub")
	restored := s.createSubscription("sub", "hourly", "2026-04-01T09:20:00Z")
	s.deleteAndDeactivate("sub", "2026-04-01T13:30:00Z")
	d := chargerun.Dependencies{Client: s.api, Clock: clocktesting.NewFakePassiveClock(at("2026-04-01T14:10:00Z")), Log: s.logger()}
	blocker, err := chargerun.Release(t.Context(), s.settings, d, chargerun.Target{Key: client.ObjectKeyFromObject(restored), UID: restored.UID})
	if err != nil || !s.gone("sub") {
		t.Fatalf("Release: %v, %v", blocker, err)
	}
	s.wantFinalTotal(original, 50)
	s.wantFinalTotal(restored, 0)
}

// An object restored just after the run's list must not be deactivated as missing.
func TestAdoptionExcludesSettlement(t *testing.T) {
	s, original := newHourlyScenario(t)
	s.settings.VanishedGracePeriod = 0
	s.vanish("sub")
	now := at("2026-04-01T13:00:00Z")
	stale, err := postgres.MissingRecords(t.Context(), s.db.Pool, s.cluster, []string{string(original.UID)})
	if err != nil || len(stale) != 1 {
		t.Fatalf("MissingRecords: %v, %v", stale, err)
	}

	s.afterList(func() {
		restored := s.createSubscription("sub", "hourly", "2026-04-01T09:20:00Z")
		_, err := postgres.AdoptSubscriptions(t.Context(), s.db.Pool, s.cluster, now, []postgres.RestoreCandidate{{
			UID: string(restored.UID), Namespace: s.namespace, Name: "sub", OfferingNamespace: s.namespace, OfferingName: "hourly",
		}})
		s.must(err)
	})
	s.mustRun("2026-04-01T13:00:00Z")
	s.wantMissing(postgres.MissingCounts{})
	if ended, err := postgres.DeactivateMissing(t.Context(), s.db.Pool, s.cluster, now, stale); err != nil || len(ended) != 0 {
		t.Errorf("DeactivateMissing of a record read before its adoption: want no change, got %v, %v", ended, err)
	}

	s.mustRun("2026-04-01T15:00:00Z")
	s.wantFinalTotal(original, 50)
	s.checkInvariants(nil, "2026-04-01T15:00:00Z")

	s.vanish("sub") // A restored object can vanish too.
	s.mustRun("2026-04-01T18:00:00Z")
	s.wantFinalTotal(original, 60)
	s.wantMissing(postgres.MissingCounts{Settled: 1})
}

func TestSecondLossGetsFullGracePeriod(t *testing.T) {
	s, _ := newHourlyScenario(t)
	s.settings.VanishedGracePeriod = 2 * time.Hour
	s.vanish("sub")
	s.mustRun("2026-04-01T13:00:00Z")

	// Only the controller sees the restored object.
	restored := s.createSubscription("sub", "hourly", "2026-04-01T09:20:00Z")
	_, err := postgres.AdoptSubscriptions(t.Context(), s.db.Pool, s.cluster, at("2026-04-01T14:00:00Z"), []postgres.RestoreCandidate{{
		UID: string(restored.UID), Namespace: s.namespace, Name: "sub", OfferingNamespace: s.namespace, OfferingName: "hourly",
	}})
	s.must(err)
	s.vanish("sub")

	s.mustRun("2026-04-01T20:00:00Z")
	s.mustRun("2026-04-01T21:00:00Z")
	s.wantMissing(postgres.MissingCounts{Vanished: 1})
	s.mustRun("2026-04-01T22:00:00Z")
	s.wantMissing(postgres.MissingCounts{Settled: 1})
}

// A restore creates the object before its status. By the time the status turns out
// to be that of an earlier Subscription, the object may be linked to the open record.
func TestAdoptionIgnoresStatusOfEarlierSubscription(t *testing.T) {
	s, original := newHourlyScenario(t)
	s.vanish("sub")
	restored := s.createSubscription("sub", "hourly", "2026-04-01T06:00:00Z")
	_, err := postgres.AdoptSubscriptions(t.Context(), s.db.Pool, s.cluster, at("2026-04-01T12:10:00Z"), []postgres.RestoreCandidate{{
		UID: string(restored.UID), Namespace: s.namespace, Name: "sub", OfferingNamespace: s.namespace, OfferingName: "hourly",
	}})
	s.must(err)
	s.deactivate("sub", "2026-04-01T07:30:00Z")

	s.mustRun("2026-04-01T13:00:00Z")
	if got := s.queryStrings("SELECT deactivated_at::text FROM subscriptions WHERE deactivated_at IS NOT NULL"); len(got) != 0 {
		t.Errorf("recorded deactivations = %v, want none", got)
	}
	s.wantMissing(postgres.MissingCounts{Vanished: 1})

	s.deleteAndDeactivate("sub", "2026-04-01T07:30:00Z")
	s.mustRun("2026-04-01T16:00:00Z")
	s.wantFinalTotal(original, 30) // 10:20, 11:20 and the last fee at 12:20.
	s.wantFinalTotal(restored, 0)
	if !s.gone("sub") {
		t.Error("The restored object was not released")
	}
}

// The namespace is recreated, and its new owner creates a Subscription with the same name
// at 12:10. The former one pays up to its closing tick at 12:20, and nothing for the new one.
func TestNewOwnerIsNotAdopted(t *testing.T) {
	s, former := newHourlyScenario(t)
	s.settings.VanishedGracePeriod = 2 * time.Hour
	bind := func(uid types.UID, namespace string) {
		_, err := s.db.Pool.Exec(t.Context(),
			"INSERT INTO subscription_namespaces (cluster_id, subscription_uid, namespace_uid) VALUES ($1, $2, md5($3)::uuid)", s.cluster, uid, namespace)
		s.must(err)
	}
	bind(former.UID, "former")
	s.vanish("sub")
	namesake := s.createSubscription("sub", "hourly", "2026-04-01T12:10:00Z")

	s.mustRun("2026-04-01T15:00:00Z") // The controller has not recorded the new namespace yet.
	s.wantMissing(postgres.MissingCounts{})
	s.wantFinalTotal(former, 20)
	s.wantFinalTotal(namesake, 0)
	s.wantEventReasons("sub RestoreUndecided")

	bind(namesake.UID, "current")
	s.mustRun("2026-04-01T16:00:00Z")
	s.mustRun("2026-04-01T18:00:00Z")
	s.wantFinalTotal(former, 30)   // 10:20 to 12:20.
	s.wantFinalTotal(namesake, 50) // 13:10 to 17:10.
	s.wantMissing(postgres.MissingCounts{Settled: 1})
	s.checkInvariants(nil, "2026-04-01T18:00:00Z")

	s.wantEventReasons("sub RestoreUndecided", "sub SettledFromDatabase", "sub SubscriptionVanished")
}

// A namesake in a recreated namespace is billed as new from 12:10. The former record still
// pays its closing tick at 12:20.
func TestNamesakeDoesNotSupersede(t *testing.T) {
	for name, change := range map[string]string{
		"LateEvidence":     "INSERT INTO restore_evidence (cluster_id, uid, original_uid, kind) VALUES ($1, $2, $3, 'annotation')",
		"UnknownNamespace": "DELETE FROM subscription_namespaces WHERE cluster_id = $1 AND subscription_uid <> $2 AND subscription_uid = $3",
	} {
		t.Run(name, func(t *testing.T) {
			s, former := newHourlyScenario(t)
			s.settings.VanishedGracePeriod = 0
			s.vanish("sub")
			namesake := s.createSubscription("sub", "hourly", "2026-04-01T12:10:00Z")
			s.storeVersion("sub", "2026-04-01T12:10:00Z")
			s.exec("INSERT INTO subscription_namespaces (cluster_id, subscription_uid, namespace_uid) SELECT DISTINCT cluster_id, uid, uid FROM subscriptions")
			_, err := s.db.Pool.Exec(t.Context(), change, s.cluster, namesake.UID, former.UID)
			s.must(err)

			s.mustRun("2026-04-01T16:00:00Z")
			s.wantFinalTotal(former, 30) // 10:20 to 12:20.
			s.wantEventReasons("sub SettledFromDatabase", "sub SubscriptionVanished")
		})
	}
}

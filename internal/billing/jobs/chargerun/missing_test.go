package chargerun_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/chargerun"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/testkit/invariants"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// storeVersion records a fee-only Subscription under its own uid, as the controller does.
func (s *scenario) storeVersion(name, now string) {
	s.Helper()
	o := s.get(name)
	v := postgres.Subscription{
		Object:            postgres.Object{Namespace: o.Namespace, Name: o.Name, UID: string(o.UID), Generation: o.Generation, Spec: []byte("{}")},
		OfferingNamespace: o.Namespace, OfferingName: o.Spec.OfferingRef.Name, ActivatedAt: o.Status.ActivatedAt.Time,
	}
	if o.Status.DeactivatedAt != nil {
		v.DeactivatedAt = o.Status.DeactivatedAt.Time
	}
	_, err := postgres.StoreSubscriptions(s.Context(), s.db.Pool, s.cluster, at(now), v)
	s.must(err)
}

// vanish deletes a Subscription without a deactivation.
func (s *scenario) vanish(name string) {
	s.Helper()
	s.must(s.api.Delete(s.Context(), s.get(name)))
	s.clearFinalizer(name)
}

// chargesOf returns the rows of the Subscriptions with a name, without the name.
func (s *scenario) chargesOf(name string) []string {
	s.Helper()
	var rows []string
	for _, line := range s.charges() {
		if row, found := strings.CutPrefix(line, name+" "); found {
			rows = append(rows, row)
		}
	}
	return rows
}

func (s *scenario) wantSameAsTwin(name string) {
	s.Helper()
	if diff := cmp.Diff(s.chargesOf("twin"), s.chargesOf(name)); diff != "" {
		s.Errorf("Charges: -twin, +%s:\n%s", name, diff)
	}
}

func (s *scenario) wantFinalTotal(o *v1alpha1.Subscription, want int64) {
	s.Helper()
	var got int64
	s.must(s.db.Pool.QueryRow(s.Context(),
		"SELECT coalesce(sum(amount_micros), 0) FROM subscription_charges WHERE subscription_uid = $1 AND finalized", string(o.UID)).Scan(&got))
	if got != want {
		s.Errorf("Final charges of %s: want %d micros, got %d", o.Name, want, got)
	}
}

func (s *scenario) wantMissing(want postgres.MissingCounts) {
	s.Helper()
	got, err := postgres.CountMissing(s.Context(), s.db.Pool, s.cluster)
	s.must(err)
	if got != want {
		s.Errorf("Missing Subscriptions: want %+v, got %+v", want, got)
	}
}

func (s *scenario) wantEventReasons(want ...string) {
	s.Helper()
	if diff := cmp.Diff(strings.Join(want, ", "), strings.Join(s.events(), ", ")); diff != "" {
		s.Errorf("Events: -want, +got:\n%s", diff)
	}
}

// A Subscription is missing if its object disappeared before its last charges were
// stored, as when its finalizer is removed by force. A run must write them from the
// database (settle it), with the same result as for a twin that was deleted normally.
func TestMissingIsSettledLikeTwin(t *testing.T) {
	for _, minPeriods := range []int32{0, 12} {
		for _, deactivated := range []bool{true, false} {
			t.Run(fmt.Sprintf("MinPeriods=%d,Deactivated=%t", minPeriods, deactivated), func(t *testing.T) {
				s := newScenario(t)
				s.settings.VanishedGracePeriod = 0
				s.createActivePriceBook()
				spec := fee(v1alpha1.TickAlignmentMonthBoundary, "1", 500000000)
				if minPeriods > 0 {
					spec.Pricing.SubscriptionFee.MinPeriods = &minPeriods
				}
				s.createOffering("monthly", spec)
				s.createSubscription("twin", "monthly", "2027-01-15T13:01:00Z")
				forced := s.createSubscription("forced", "monthly", "2027-01-15T13:01:00Z")
				s.mustRun("2027-01-15T14:00:00Z")

				s.deleteAndDeactivate("twin", "2027-01-15T14:30:00Z")
				reason := "forced SubscriptionVanished"
				if deactivated {
					reason = "forced FinalizerRemoved"
					s.deactivate("forced", "2027-01-15T14:30:00Z")
					s.storeVersion("forced", "2027-01-15T14:30:00Z")
				}
				s.vanish("forced")
				for _, h := range []string{"2027-01-15T15:00:00Z", "2027-01-31T23:00:00Z", "2027-02-01T00:00:00Z"} {
					s.mustRun(h)
					s.wantSameAsTwin("forced")
				}
				s.wantFinalTotal(forced, 500000000*1421940/2629800) // The fee x seconds until February 1 / seconds of an average month.
				s.wantMissing(postgres.MissingCounts{Settled: 1})
				if events := s.events(); !slices.Contains(events, reason) || !slices.Contains(events, "forced SettledFromDatabase") {
					t.Errorf("Events: want %s and SettledFromDatabase, got %v", reason, events)
				}
				s.checkInvariants(nil, "2027-02-01T00:00:00Z")
			})
		}
	}
}

func TestMissingWithoutOfferingAndNamespace(t *testing.T) {
	s := newScenario(t)
	s.createCostJob("charges", v1alpha1.CostJobTypeSubscriptionChargeCollection)
	s.createCostJob("allocations", v1alpha1.CostJobTypeResourceCostCollection)
	s.settings.CostJob = types.NamespacedName{Namespace: s.namespace, Name: "charges"}
	priceBook := s.storeRates("EUR", 20000)
	tenant := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{GenerateName: "tenant-"}}
	s.must(s.api.Create(s.Context(), tenant))
	s.namespace = tenant.Name
	offering := s.createOffering("daily", withMeters(fee(v1alpha1.TickAlignmentDayBoundary, "1", 24000000), v1alpha1.MeterCPUHour))
	sub := s.createSubscription("sub", "daily", "2026-04-01T12:00:00Z", v1alpha1.UsageSource{Namespace: "app"})
	s.storeAllocation("2026-04-01T12:00:00Z", "api-1", "1", priceBook, false)
	s.deleteAndDeactivate("sub", "2026-04-01T12:30:00Z")
	s.mustRun("2026-04-01T12:00:00Z")
	s.clearFinalizer("sub")
	s.must(s.api.Delete(s.Context(), offering))
	s.must(s.api.Delete(s.Context(), tenant)) // A terminating namespace rejects new events.
	s.namespace = s.settings.CostJob.Namespace

	s.mustRun("2026-04-01T13:00:00Z")
	s.wantFinalTotal(sub, 0) // The usage is still provisional.
	s.wantMissing(postgres.MissingCounts{Settling: 1})

	s.storeAllocation("2026-04-01T12:00:00Z", "api-1", "2", priceBook, true)
	s.mustRun("2026-04-01T14:00:00Z")
	s.wantFinalTotal(sub, 12000000+20000) // Half a day, and two cores for half an hour.
	got := slices.DeleteFunc(s.events(), func(e string) bool { return !strings.Contains(e, "Finalizer") && !strings.Contains(e, "Settled") })
	if diff := cmp.Diff([]string{"charges FinalizerRemoved", "charges SettledFromDatabase"}, got); diff != "" {
		t.Errorf("Events of the CostJob: -want, +got:\n%s", diff)
	}
	s.checkInvariants(nil, "2026-04-01T14:00:00Z")
}

// newHourlyScenario has a Subscription "sub" at 10 micros an hour from 09:20, charged at 12:00.
func newHourlyScenario(t *testing.T) (*scenario, *v1alpha1.Subscription) {
	t.Helper()
	s := newScenario(t)
	s.createActivePriceBook()
	s.settings.VanishedGracePeriod = 3 * time.Hour
	s.createOffering("hourly", fee(v1alpha1.TickAlignmentActivatedAt, "1h", 10))
	sub := s.createSubscription("sub", "hourly", "2026-04-01T09:20:00Z")
	s.mustRun("2026-04-01T12:00:00Z")
	return s, sub
}

func TestMissingWaitsForGracePeriod(t *testing.T) {
	s, sub := newHourlyScenario(t)
	s.vanish("sub")
	rows, final := s.dump(), invariants.Snapshot(t, s.invariantTarget())

	s.mustRun("2026-04-01T18:00:00Z") // The grace period starts when a run notices.
	changes := pgtest.Changes(t, s.db.Pool)
	runs := changes["charge_runs"]
	runs.Updated++ // Each run in a new hour records that hour.
	changes["charge_runs"] = runs
	s.mustRun("2026-04-01T20:00:00Z")
	if diff := cmp.Diff(rows, s.dump()) + cmp.Diff(changes, pgtest.Changes(t, s.db.Pool)); diff != "" {
		t.Errorf("Writes in the grace period: -before, +after:\n%s", diff)
	}
	s.wantMissing(postgres.MissingCounts{Vanished: 1})
	s.wantEventReasons("sub SubscriptionVanished")

	s.mustRun("2026-04-01T21:00:00Z")
	ended := s.queryStrings("SELECT to_char(max(deactivated_at) AT TIME ZONE 'UTC', 'HH24:MI:SS') FROM subscriptions")
	if ended[0] != "12:00:07" {
		t.Errorf("Deactivation: want the start of the last run that listed it, got %s", ended[0])
	}
	s.wantFinalTotal(sub, 30) // 10:20, 11:20 and the last fee at 12:20.
	s.checkInvariants(final, "2026-04-01T21:00:00Z")
}

func TestMissingParkedChargeIsReported(t *testing.T) {
	s, sub := newHourlyScenario(t)
	s.vanish("sub")
	s.settings.VanishedGracePeriod, s.settings.MaxAmount = 0, 1
	s.mustRun("2026-04-01T13:00:00Z")
	s.wantEventReasons("sub ImplausibleCharge", "sub SubscriptionVanished")
	var visible corev1.EventList // To a new owner of the namespace.
	s.must(s.api.List(t.Context(), &visible, client.InNamespace(s.namespace)))
	if len(visible.Items) != 1 || visible.Items[0].Reason != "SubscriptionVanished" {
		t.Errorf("Events in the namespace: want none with an amount, got %v", visible.Items)
	}
	s.wantMissing(postgres.MissingCounts{Settling: 1})

	s.settings.MaxAmount = 10
	s.mustRun("2026-04-01T14:00:00Z")
	s.wantFinalTotal(sub, 30)
}

// afterList calls do once, after the next run has listed the Subscriptions.
func (s *scenario) afterList(do func()) {
	done := false
	s.requests.onRead = func(r *http.Request) error {
		if !done && strings.HasSuffix(r.URL.Path, "/offerings") {
			done = true
			do()
		}
		return nil
	}
}

func TestMissingIgnoresCreationAfterList(t *testing.T) {
	s, _ := newHourlyScenario(t)
	s.settings.VanishedGracePeriod = 0
	s.afterList(func() {
		s.createSubscription("late", "hourly", "2026-04-01T13:00:00Z")
		s.storeVersion("late", "2026-04-01T13:00:00Z")
	})
	s.mustRun("2026-04-01T13:00:00Z")
	s.get("late")
	s.wantMissing(postgres.MissingCounts{})
	s.wantEventReasons()
}

func TestMissingNeverReopensReleased(t *testing.T) {
	s, sub := newHourlyScenario(t)
	s.deleteAndDeactivate("sub", "2026-04-01T12:30:00Z")
	s.mustRun("2026-04-01T13:00:00Z")
	// The controller stored a version concurrently with the release.
	s.exec(`INSERT INTO subscriptions (cluster_id, uid, namespace, name, generation, content_hash, spec, offering_namespace,
	                                   offering_name, activated_at, deactivated_at, valid_from)
	        SELECT cluster_id, uid, namespace, name, generation, 'concurrent', spec, offering_namespace,
	               offering_name, activated_at, deactivated_at, valid_from
	          FROM subscriptions WHERE deleted_at IS NOT NULL`)
	s.mustRun("2026-04-01T18:00:00Z")
	s.wantFinalTotal(sub, 40)
	s.wantEventReasons("sub Released")
	if left := s.queryStrings("SELECT uid::text FROM unsettled_subscriptions"); len(left) != 0 {
		t.Errorf("Unsettled records: want none, got %v", left)
	}
}

// The previous provider version billed a restored object under its new uid, so the
// original looks missing. The original has paid 20 micros. Its last fee of 10, for 11:20
// to 12:20, is added only if the copy was activated after that period.
func TestMissingAddsNothingToDoubleBill(t *testing.T) {
	cases := map[string]struct {
		copyActivated string
		total         int64
		event         string
	}{
		"WithStatus":      {"2026-04-01T09:20:00Z", 20, "sub SubscriptionSuperseded"},
		"InLastPeriod":    {"2026-04-01T12:10:00Z", 20, "sub SubscriptionSuperseded"},
		"AfterLastPeriod": {"2026-04-01T12:40:00Z", 30, "sub SettledFromDatabase"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			s, original := newHourlyScenario(t)
			s.vanish("sub")
			s.createSubscription("sub", "hourly", tc.copyActivated)
			s.storeVersion("sub", "2026-04-01T12:40:00Z")
			final := invariants.Snapshot(t, s.invariantTarget())
			s.mustRun("2026-04-01T13:00:00Z")
			s.mustRun("2026-04-01T16:00:00Z")
			s.wantFinalTotal(original, tc.total)
			s.wantEventReasons(tc.event, "sub SubscriptionVanished")
			s.wantMissing(postgres.MissingCounts{Settled: 1})
			s.checkInvariants(final, "2026-04-01T16:00:00Z")
		})
	}
}

func TestMissingWithoutCollector(t *testing.T) {
	s, sub := newHourlyScenario(t)
	other := s.createSubscription("other", "hourly", "2026-04-01T09:20:00Z")
	settle := func(now string) {
		t.Helper()
		s.must(chargerun.SettleMissing(t.Context(), s.settings, chargerun.Dependencies{
			Client: s.api, Clock: clocktesting.NewFakePassiveClock(at(now)), Log: s.logger(),
		}))
	}
	settle("2026-04-01T15:30:00Z")
	s.vanish("sub")
	settle("2026-04-01T16:30:00Z")
	s.wantFinalTotal(sub, 20)
	settle("2026-04-01T19:30:00Z")
	s.wantFinalTotal(sub, 70) // Last seen at 15:30, so 10:20 to 16:20.
	s.wantFinalTotal(other, 0)

	s.storeVersion("other", "2026-04-01T19:30:00Z")
	s.vanish("other")
	s.createCostJob("charges", v1alpha1.CostJobTypeSubscriptionChargeCollection)
	settle("2026-04-01T20:30:00Z")
	s.wantMissing(postgres.MissingCounts{Settled: 1})
}

func TestMissingSurvivesInterruption(t *testing.T) {
	for _, statement := range []string{"INSERT INTO missing_subscriptions", "'vanished'", "INSERT INTO subscription_watermarks", "SET deleted_at"} {
		t.Run(statement, func(t *testing.T) {
			s, sub := newHourlyScenario(t)
			s.settings.VanishedGracePeriod = 0
			s.vanish("sub")
			broken := s.settings
			broken.Database.Tracer = &statementFailer{text: statement, times: 1}
			if err := s.runWith(broken, "2026-04-01T13:00:00Z"); err == nil {
				t.Fatal("The run did not fail")
			}
			s.mustRun("2026-04-01T14:00:00Z")
			s.wantFinalTotal(sub, 30)
			s.wantMissing(postgres.MissingCounts{Settled: 1})
		})
	}
}

package subscription_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/crossplane/crossplane-runtime/v2/pkg/ratelimiter"
	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/clock"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/controller/billing/mirror"
	"github.com/provider-finops/provider-finops/internal/controller/billing/offering"
	"github.com/provider-finops/provider-finops/internal/controller/billing/subscription"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
	finops "github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// Without a charge collector, the controller settles deleted Subscriptions (writes
// their last charges) and releases them (removes the finalizer) after an hour.
//
// Two are activated at 12:00 and deleted at 12:30, so each owes one hourly fee of
// 40000000 micros. One is due at 13:30, the other at 15:00 because of minPeriods 3.
// Each must be settled once, although two replicas act as leader. The third stays
// active and must not be charged.
func TestBuiltinRelease(t *testing.T) {
	dsn := pgtest.Database(t).DSN
	r, s := startWithoutCollector(t, dsn)
	other, others := startWithoutCollector(t, dsn)
	at := func(now time.Time) {
		r.clock.SetTime(now)
		other.clock.SetTime(now)
	}
	r.createOffering("plain", fee)
	r.createOffering("bound", fee, func(s *v1alpha1.OfferingSpec) { s.Pricing.SubscriptionFee.MinPeriods = new(int32(3)) })
	plain, bound, existing := r.subscribe("plain", "", "plain"), r.subscribe("bound", "", "bound"), r.subscribe("active", "", "plain")
	for _, sub := range []*v1alpha1.Subscription{plain, bound, existing} {
		r.awaitState(sub, billed)
	}

	at(noon.Add(30 * time.Minute))
	for _, sub := range []*v1alpha1.Subscription{plain, bound} {
		if err := r.Delete(t.Context(), sub); err != nil {
			t.Fatal(err)
		}
	}
	r.awaitDeletingMessage(plain, fallbackMessage("12:30", "13:30", ""))
	r.awaitDeletingMessage(bound, fallbackMessage("12:30", "15:00", "")+
		"; minPeriods blocks the release until a charge run for the hour 2026-03-02T15:00:00Z or later")
	if got, want := r.awaitEvent(bound, "NoChargeCollector"), "the controller will settle the charges at 2026-03-02T15:00:00Z or later"; !strings.Contains(got, want) {
		t.Errorf("NoChargeCollector event: want %q in %q", want, got)
	}

	at(noon.Add(89 * time.Minute))
	r.awaitReconciles(20)
	if early := slices.Concat(s.callsFor("plain"), others.callsFor("plain"), r.charges(plain)); len(early) > 0 {
		t.Errorf("settled before it was due: %v", early)
	}
	at(noon.Add(90 * time.Minute))
	r.awaitRemoval(plain)
	if diff := cmp.Diff([]string{"12 subscription 40000000 final"}, r.charges(plain)); diff != "" {
		t.Errorf("charges: -want, +got:\n%s", diff)
	}
	if got, want := r.awaitEvent(plain, "Released"), "because no SubscriptionChargeCollection CostJob exists"; !strings.Contains(got, want) {
		t.Errorf("Released event: want %q in %q", want, got)
	}
	if n := r.events(plain)["Released"]; n != 1 {
		t.Errorf("got %d Released events, want 1", n)
	}
	if early := slices.Concat(s.callsFor("bound"), others.callsFor("bound"), r.charges(bound), r.charges(existing)); len(early) > 0 {
		t.Errorf("other Subscriptions were settled: %v", early)
	}

	at(noon.Add(3 * time.Hour))
	r.awaitRemoval(bound)
	if diff := cmp.Diff([]string{"12 subscription 40000000 final"}, r.charges(bound)); diff != "" { // Charges stop at deactivation, not at release.
		t.Errorf("charges: -want, +got:\n%s", diff)
	}
	r.awaitState(existing, billed)
	if rows := r.charges(existing); len(rows) > 0 {
		t.Errorf("the active Subscription was charged: %v", rows)
	}
}

// A blocked or failed attempt shows in the Deleting condition and is retried after
// ten minutes.
func TestBuiltinReleaseRetriesWhenBlocked(t *testing.T) {
	r, s := startWithoutCollector(t, pgtest.Database(t).DSN)
	r.createOffering("plain", fee)
	sub := r.subscribe("held", "", "plain")
	r.awaitState(sub, billed)
	r.awaitState(r.subscribe("bystander", "", "plain"), billed) // Keeps the reconcile counter advancing.
	if err := r.Delete(t.Context(), sub); err != nil {
		t.Fatal(err)
	}
	r.awaitDeletingMessage(sub, fallbackMessage("12:00", "13:00", ""))

	const open = "Charges not finalized through deactivation hour, keeping finalizer"
	s.setResult(finops.Blocker{Gate: finops.GateFinalized, Reason: open}, nil)
	r.clock.SetTime(noon.Add(time.Hour))
	r.awaitDeletingMessage(sub, fallbackMessage("12:00", "13:00", " ("+open+")"))
	r.clock.SetTime(noon.Add(69 * time.Minute))
	r.awaitReconciles(20)
	s.setResult(finops.Blocker{}, errUnavailable)
	r.clock.SetTime(noon.Add(70 * time.Minute))
	r.awaitDeletingMessage(sub, fallbackMessage("12:00", "13:00", " (the last attempt failed: the database is unavailable)"))
	s.setResult(finops.Blocker{}, nil)
	r.clock.SetTime(noon.Add(80 * time.Minute))
	r.awaitRemoval(sub)
	if diff := cmp.Diff([]string{"held 02 13:00", "held 02 13:10", "held 02 13:20"}, s.callsFor("held")); diff != "" {
		t.Errorf("attempts: -want, +got:\n%s", diff)
	}
}

// The controller settles nothing while a collector exists, and restarts the wait
// each time the collector is deleted.
func TestBuiltinReleaseDefersToCollector(t *testing.T) {
	r, s := startWithoutCollector(t, pgtest.Database(t).DSN)
	r.createOffering("plain", fee)
	sub := r.subscribe("served", "", "plain")
	r.awaitState(sub, billed)
	r.awaitState(r.subscribe("bystander", "", "plain"), billed)
	collector := func() *v1alpha1.CostJob {
		j := &v1alpha1.CostJob{
			ObjectMeta: metav1.ObjectMeta{Namespace: r.ns, Name: "charges"},
			Spec:       v1alpha1.CostJobSpec{Type: v1alpha1.CostJobTypeSubscriptionChargeCollection, Interval: metav1.Duration{Duration: time.Hour}},
		}
		if err := r.Create(t.Context(), j); err != nil {
			t.Fatal(err)
		}
		return j
	}
	deleteCollector := func(j *v1alpha1.CostJob) {
		if err := r.Delete(t.Context(), j); err != nil {
			t.Fatal(err)
		}
	}

	job := collector()
	t.Cleanup(func() { _ = client.IgnoreNotFound(r.Delete(context.Background(), job)) })
	if err := r.Delete(t.Context(), sub); err != nil {
		t.Fatal(err)
	}
	const served = "DeletionBlocked: waiting for a SubscriptionChargeCollection run to settle the charges"
	r.awaitDeletingMessage(sub, served)
	r.clock.SetTime(noon.Add(5 * time.Hour))
	r.awaitReconciles(20)
	deleteCollector(job)
	r.awaitDeletingMessage(sub, fallbackMessage("17:00", "18:00", ""))
	job = collector()
	r.awaitDeletingMessage(sub, served)
	r.clock.SetTime(noon.Add(8 * time.Hour))
	r.awaitReconciles(20)
	if calls := s.callsFor("served"); len(calls) > 0 {
		t.Errorf("Settle() was called although a collector exists: %v", calls)
	}
	deleteCollector(job)
	r.awaitDeletingMessage(sub, fallbackMessage("20:00", "21:00", ""))
	r.clock.SetTime(noon.Add(9 * time.Hour))
	r.awaitRemoval(sub)
	if diff := cmp.Diff([]string{"served 02 21:00"}, s.callsFor("served")); diff != "" {
		t.Errorf("attempts: -want, +got:\n%s", diff)
	}
}

// runControllers runs the controllers until stop is called.
func runControllers(t *testing.T, r *fixture, settings subscription.Settings) (stop func()) {
	t.Helper()
	mgr, _ := apitest.Manager(t)
	m := mirror.New(&source{pool: r.pool}, "default", r.clock)
	o := reconciler.Options{
		Logger: logging.NewNopLogger(), Clock: r.clock, Poll: 200 * time.Millisecond, MaxConcurrentReconciles: 4, Limiter: ratelimiter.NewGlobal(1000),
	}
	if err := errors.Join(mgr.Add(m), offering.Setup(mgr, o, m, offering.Settings{}), subscription.Setup(mgr, o, m, settings)); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- mgr.Start(ctx) }()
	return sync.OnceFunc(func() {
		cancel()
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
}

// The controller restarts during the wait, and again between charging and releasing.
// The wait must not restart, and the Subscription must be charged once.
func TestBuiltinRestart(t *testing.T) {
	db := pgtest.Database(t)
	r := &fixture{t: t, Client: apitest.Client(t), pool: db.Pool, clock: clocktesting.NewFakePassiveClock(noon)}
	r.ns = apitest.Namespace(t, r.Client)
	t.Cleanup(r.cleanup)
	s := &recordingSettler{api: r.Client, dsn: db.DSN, clock: func() clock.PassiveClock { return r.clock }}
	settings := subscription.Settings{BuiltinReleaseAfter: time.Hour, Settler: s}

	stop := runControllers(t, r, settings)
	defer func() { stop() }()
	r.createOffering("plain", fee)
	sub := r.subscribe("waiting", "", "plain")
	r.awaitState(sub, billed)
	if err := r.Delete(t.Context(), sub); err != nil {
		t.Fatal(err)
	}
	r.awaitDeletingMessage(sub, fallbackMessage("12:00", "13:00", ""))

	stop()
	r.clock.SetTime(noon.Add(45 * time.Minute))
	s.api = interceptor.NewClient(apitest.Client(t), interceptor.Funcs{
		Patch: func(context.Context, client.WithWatch, client.Object, client.Patch, ...client.PatchOption) error {
			return errUnavailable
		},
	})
	stop = runControllers(t, r, settings)
	r.clock.SetTime(noon.Add(time.Hour))
	r.awaitDeletingMessage(sub, fallbackMessage("12:00", "13:00", fmt.Sprintf(` (cannot remove the finalizer of Subscription "%s/waiting": the database is unavailable)`, r.ns)))

	stop()
	want := []string{"12 subscription 40000000 final"}
	if diff := cmp.Diff(want, r.charges(sub)); diff != "" {
		t.Errorf("charges: -want, +got:\n%s", diff)
	}
	s.api = r.Client
	stop = runControllers(t, r, settings)
	r.awaitRemoval(sub) // The retry delay does not survive a restart.
	if diff := cmp.Diff(want, r.charges(sub)); diff != "" {
		t.Errorf("charges: -want, +got:\n%s", diff)
	}
}

package subscription_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

// assertNoWrites waits for s to converge and checks that further reconciles cause no
// API writes and no SQL statements.
func (r *fixture) assertNoWrites(s *v1alpha1.Subscription) {
	r.t.Helper()
	for last := ""; last == "" || last != s.ResourceVersion; { // Bounded by the test deadline.
		last = s.ResourceVersion
		r.awaitReconciles(5)
		if err := r.Get(r.t.Context(), client.ObjectKeyFromObject(s), s); err != nil {
			r.t.Fatal(err)
		}
	}
	r.writes.Take()
	before := r.count.Count()
	r.awaitReconciles(5)
	if w := r.takeWrites(s); len(w) > 0 {
		r.t.Errorf("%s is up to date but was written: %v", s.Name, w)
	}
	if n := r.count.Count() - before; n > 0 {
		r.t.Errorf("%s is up to date but caused %d statements", s.Name, n)
	}
}

// Deleting a Subscription stops billing at once and is mirrored (recorded in the
// database). The finalizer stays until a charge run removes it.
func TestDeletion(t *testing.T) {
	r := start(t)
	r.createOffering("basic")
	keeper := r.subscribe("keeper", "", "basic") // Keeps the reconcile counter advancing.
	s := r.subscribe("sub", "", "basic")
	waiting := r.subscribe("waiting", "", "missing")
	r.awaitState(keeper, billed)
	r.awaitState(s, billed)
	r.awaitState(waiting, blocked("OfferingNotFound"))
	r.clock.SetTime(noon.Add(time.Hour))
	for _, d := range []*v1alpha1.Subscription{s, waiting} {
		if err := r.Delete(t.Context(), d); err != nil {
			t.Fatal(err)
		}
	}

	r.awaitState(s, terminating)
	if !s.Status.DeactivatedAt.Time.Equal(noon.Add(time.Hour)) {
		t.Errorf("deactivatedAt = %v, want %v", s.Status.DeactivatedAt, noon.Add(time.Hour))
	}
	const blocked = "DeletionBlocked: waiting for a SubscriptionChargeCollection run to settle the charges"
	const none = "; no SubscriptionChargeCollection CostJob exists"
	if got := message(s, "Deleting"); got != blocked+none {
		t.Errorf("unexpected Deleting message %q", got)
	}

	// A Subscription that was never activated also waits for a charge run.
	never := terminating
	never.Activated = false
	r.awaitState(waiting, never)

	// The deactivation is mirrored, the finalizer stays, and nothing else is written.
	apitest.Eventually(t, "the mirrored deactivation", func(ctx context.Context) error {
		if rows := r.rows(ctx, s); len(rows) != 2 || !rows[1].Ended {
			return fmt.Errorf("got %v", rows)
		}
		return nil
	})
	r.assertNoWrites(s)
	if !slices.Contains(s.Finalizers, v1alpha1.SubscriptionFinalizer) {
		t.Fatalf("The finalizer is gone: %v", s.Finalizers)
	}
	want := map[string]int{"Activated": 1, "Deactivated": 1, "DeletionBlocked": 1, "NoChargeCollector": 1}
	if diff := cmp.Diff(want, r.events(s)); diff != "" {
		t.Errorf("events: -want +got:\n%s", diff)
	}

	// Creating a collector updates the message. That reconcile also clears an earlier
	// error, although crossplane-runtime no longer writes the status.
	s.SetConditions(xpv2.ReconcileError(errors.New("injected error")))
	if err := r.Status().Update(t.Context(), s); err != nil {
		t.Fatal(err)
	}
	job := &v1alpha1.CostJob{
		ObjectMeta: metav1.ObjectMeta{Namespace: r.ns, Name: "charges"},
		Spec:       v1alpha1.CostJobSpec{Type: v1alpha1.CostJobTypeSubscriptionChargeCollection},
	}
	if err := r.Create(t.Context(), job); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := r.Delete(context.Background(), job); err != nil {
			t.Error(err)
		}
	})
	r.awaitMessage(s, "Deleting", blocked)
	r.awaitState(s, terminating)
	r.release(s)
	r.release(waiting)
}

func TestDeletionKeepsDeactivationTime(t *testing.T) {
	r := start(t)
	r.createOffering("basic")
	parent := r.subscribe("parent", "", "basic")
	child := r.subscribe("child", "parent", "basic")
	r.awaitState(child, billed)
	if err := r.Delete(t.Context(), parent); err != nil {
		t.Fatal(err)
	}
	r.awaitState(child, deactivated("ParentDeactivated"))
	at := child.Status.DeactivatedAt.Time

	r.clock.SetTime(noon.Add(time.Hour))
	if err := r.Delete(t.Context(), child); err != nil {
		t.Fatal(err)
	}
	r.awaitState(child, terminating)
	if !child.Status.DeactivatedAt.Time.Equal(at) {
		t.Errorf("deactivatedAt moved from %v to %v", at, child.Status.DeactivatedAt)
	}
}

// With a second finalizer crossplane-runtime calls only Observe, which must
// therefore store the deactivation itself.
func TestForegroundDeletion(t *testing.T) {
	r := start(t)
	r.createOffering("basic")
	s := r.subscribe("sub", "", "basic")
	child := r.subscribe("child", "sub", "basic")
	r.awaitState(s, billed)
	r.awaitState(child, billed)
	if err := r.Delete(t.Context(), s, client.PropagationPolicy(metav1.DeletePropagationForeground)); err != nil {
		t.Fatal(err)
	}
	r.awaitState(s, terminating)
	r.awaitState(child, deactivated("ParentDeactivated"))
	if diff := cmp.Diff([]string{v1alpha1.SubscriptionFinalizer, metav1.FinalizerDeleteDependents}, s.Finalizers); diff != "" {
		t.Errorf("finalizers: -want +got:\n%s", diff)
	}
}

func TestPaused(t *testing.T) {
	r := start(t)
	r.createOffering("basic")
	parent := r.subscribe("parent", "", "basic")
	child := r.subscribe("child", "parent", "basic")
	r.awaitState(child, billed)
	pause(t, r, child, "true")
	paused := billed
	paused.Synced = "False/ReconcilePaused"
	r.awaitState(child, paused)

	if err := r.Delete(t.Context(), parent); err != nil {
		t.Fatal(err)
	}
	r.awaitState(parent, terminating)
	r.awaitState(child, paused)
	pause(t, r, child, "false")
	r.awaitState(child, deactivated("ParentDeactivated"))
}

func pause(t *testing.T, r *fixture, s *v1alpha1.Subscription, value string) {
	t.Helper()
	before := s.DeepCopy()
	s.Annotations = map[string]string{"crossplane.io/paused": value}
	if err := r.Patch(t.Context(), s, client.MergeFrom(before)); err != nil {
		t.Fatal(err)
	}
}

// Activation and deactivation work during a database outage. Synced reports the
// error, and the mirror catches up afterwards.
func TestDatabaseUnavailable(t *testing.T) {
	r := start(t)
	r.createOffering("basic")
	r.source.setError(errUnavailable)

	parent := r.subscribe("parent", "", "basic")
	child := r.subscribe("child", "parent", "basic")
	unsynced := billed
	unsynced.Synced = "False/ReconcileError"
	r.awaitState(parent, unsynced)
	r.awaitState(child, unsynced)
	if got := message(child, "Synced"); !strings.HasSuffix(got, errUnavailable.Error()) {
		t.Errorf("unexpected Synced message %q", got)
	}
	if err := r.Delete(t.Context(), parent); err != nil {
		t.Fatal(err)
	}
	over := deactivated("ParentDeactivated")
	over.Synced = "False/ReconcileError"
	r.awaitState(child, over)

	r.source.setError(nil)
	r.awaitState(child, deactivated("ParentDeactivated"))
	if rows := r.rows(t.Context(), child); len(rows) != 1 || !rows[0].Ended || !rows[0].Active {
		t.Errorf("mirror rows = %v, want one with both timestamps", rows)
	}
}

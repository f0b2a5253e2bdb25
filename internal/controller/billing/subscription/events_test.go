package subscription_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/controller/billing/subscription"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

// awaitEvent waits for an event of s and returns its message.
func (r *fixture) awaitEvent(s *v1alpha1.Subscription, reason string) string {
	r.t.Helper()
	var text string
	apitest.Eventually(r.t, "an event "+reason, func(ctx context.Context) error {
		var err error
		text, err = r.eventOf(ctx, s, reason)
		return err
	})
	return text
}

// The child has usage sources but no meters, and a lifecycle block whose default
// overrides the Offering's Orphan policy. Each causes one event at activation, and
// the child is then deactivated with its parent, as the warning predicts.
func TestTermsEventsAreEmittedOnce(t *testing.T) {
	r := start(t)
	r.createOffering("basic")
	r.createOffering("keeps", func(s *v1alpha1.OfferingSpec) {
		s.Lifecycle = &v1alpha1.OfferingLifecycle{OnParentDeactivate: v1alpha1.ParentDeactivateActionOrphan}
	})
	parent := r.subscribe("parent", "", "basic")
	child := r.subscribe("child", "parent", "keeps", target("v1", "Namespace", "", r.ns), func(s *v1alpha1.Subscription) {
		s.Spec.UsageSources = []v1alpha1.UsageSource{{Namespace: r.ns}}
	})
	orphaned := r.subscribe("orphaned", "parent", "keeps")
	r.awaitState(child, billed)
	r.awaitState(orphaned, billed)

	want := "usageSources are given, but the offering has no resourcePricing or measured customMeters: no usage is billed"
	if diff := cmp.Diff(want, r.awaitEvent(child, "NoUsageBilled")); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
	want = fmt.Sprintf("offering %s/keeps sets Orphan, but spec.lifecycle.onParentDeactivate is set or defaults to Deactivate: the subscription will be deactivated with its parent", r.ns)
	if diff := cmp.Diff(want, r.awaitEvent(child, "PolicyOverridden")); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}

	if err := r.Delete(t.Context(), parent); err != nil {
		t.Fatal(err)
	}
	r.awaitState(child, deactivated("ParentDeactivated"))
	left := state{Ready: "True/Orphaned", Active: "True/Orphaned", Activated: true, Synced: synced}
	r.awaitState(orphaned, left)
	r.awaitReconciles(10)
	want = fmt.Sprintf("billing stopped: ParentDeactivated: %s; deactivation is permanent, create a new subscription to resume billing", message(child, v1alpha1.TypeActive))
	if diff := cmp.Diff(want, r.awaitEvent(child, "Deactivated")); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
	if diff := cmp.Diff("billing stopped: MarkedForDeletion", r.awaitEvent(parent, "Deactivated")); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
	got := r.events(child)
	if diff := cmp.Diff(map[string]int{"Activated": 1, "Deactivated": 1, "NoUsageBilled": 1, "PolicyOverridden": 1}, withoutGateFailed(got)); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
	if diff := cmp.Diff(map[string]int{"Activated": 1}, withoutGateFailed(r.events(orphaned))); diff != "" {
		t.Errorf("events without a lifecycle block: -want +got:\n%s", diff)
	}
}

// GateFailed reports an unmet precondition for billing. Its message must state
// whether the Subscription is still billed.
func TestGateFailedEvent(t *testing.T) {
	r := start(t)
	basic := r.createOffering("basic")
	waits, active := r.subscribe("waits", "", "nothing"), r.subscribe("active", "", "basic")
	r.awaitState(waits, blocked("OfferingNotFound"))
	want := fmt.Sprintf("OfferingNotFound: offering %s/nothing does not exist; nothing is billed until every gate passes", r.ns)
	if diff := cmp.Diff(want, r.awaitEvent(waits, "GateFailed")); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
	r.awaitState(active, billed)
	if err := r.Patch(t.Context(), basic, client.RawPatch("application/merge-patch+json", []byte(`{"metadata":{"finalizers":null}}`))); err != nil {
		t.Fatal(err)
	}
	if err := r.Delete(t.Context(), basic); client.IgnoreNotFound(err) != nil {
		t.Fatal(err)
	}
	if err := r.Patch(t.Context(), basic, client.RawPatch("application/merge-patch+json", []byte(`{"metadata":{"finalizers":null}}`))); client.IgnoreNotFound(err) != nil {
		t.Fatal(err)
	}
	want = fmt.Sprintf("OfferingNotFound: offering %s/basic does not exist; billing continues", r.ns)
	apitest.Eventually(t, "GateFailed on the active Subscription", func(ctx context.Context) error {
		list := &corev1.EventList{} // There may also be a GateFailed event from before the activation.
		if err := r.List(ctx, list, client.InNamespace(r.ns)); err != nil {
			return err
		}
		if !slices.ContainsFunc(list.Items, func(e corev1.Event) bool { return e.InvolvedObject.UID == active.UID && e.Message == want }) {
			return fmt.Errorf("not found among %d events", len(list.Items))
		}
		return nil
	})
}

// withoutGateFailed drops GateFailed, whose count depends on the reconcile order.
func withoutGateFailed(events map[string]int) map[string]int {
	delete(events, "GateFailed")
	return events
}

// With ReleaseNeverActivated, a pending Subscription loses its finalizer at once and
// is marked as deleted in the mirror, its history in the database. An activated one
// still waits for a charge run.
func TestReleaseNeverActivated(t *testing.T) {
	r := startWith(t, subscription.Settings{ReleaseNeverActivated: true})
	r.createOffering("basic")
	activated, never := r.subscribe("sold", "", "basic"), r.subscribe("never", "", "nothing")
	r.awaitState(activated, billed)
	r.awaitState(never, blocked("OfferingNotFound"))
	apitest.Eventually(t, "the mirror row of the pending Subscription", func(ctx context.Context) error {
		if rows := r.rows(ctx, never); len(rows) != 1 {
			return fmt.Errorf("%d rows", len(rows))
		}
		return nil
	})
	for _, s := range []*v1alpha1.Subscription{activated, never} {
		if err := r.Delete(t.Context(), s); err != nil {
			t.Fatal(err)
		}
	}
	r.awaitRemoval(never)
	r.awaitState(activated, terminating)
	r.awaitState(r.subscribe("bystander", "", "basic"), billed)
	r.awaitReconciles(10)
	r.awaitState(activated, terminating)

	var closed, open bool
	const isClosed = `SELECT deleted_at IS NOT NULL FROM subscriptions WHERE uid = $1::text::uuid ORDER BY id DESC LIMIT 1`
	err := errors.Join(
		r.pool.QueryRow(t.Context(), isClosed, string(never.UID)).Scan(&closed),
		r.pool.QueryRow(t.Context(), isClosed, string(activated.UID)).Scan(&open))
	if err != nil || !closed || open {
		t.Errorf("marked as deleted: pending %t, activated %t, want true and false; error %v", closed, open, err)
	}
}

// The deactivation is mirrored while another controller's finalizer is present.
// Removing the finalizers, in either order, does not change the mirror.
func TestForeignFinalizer(t *testing.T) {
	const foreign = "example.org/backup"
	r := start(t)
	r.createOffering("basic")
	r.awaitState(r.subscribe("bystander", "", "basic"), billed) // Keeps the reconcile counter advancing.
	drop := func(s *v1alpha1.Subscription, finalizer string) {
		t.Helper()
		if err := r.Get(t.Context(), client.ObjectKeyFromObject(s), s); err != nil {
			t.Fatal(err)
		}
		before := s.DeepCopy()
		s.Finalizers = slices.DeleteFunc(s.Finalizers, func(f string) bool { return f == finalizer })
		if err := r.Patch(t.Context(), s, client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{})); err != nil {
			t.Fatal(err)
		}
	}
	for _, first := range []string{foreign, v1alpha1.SubscriptionFinalizer} {
		s := r.subscribe("first-"+map[bool]string{true: "theirs", false: "ours"}[first == foreign], "", "basic", func(s *v1alpha1.Subscription) {
			s.Finalizers = []string{foreign}
		})
		r.awaitState(s, billed)
		if err := r.Delete(t.Context(), s); err != nil {
			t.Fatal(err)
		}
		r.awaitState(s, terminating)
		var rows []row
		apitest.Eventually(t, "the mirrored deactivation", func(ctx context.Context) error {
			if rows = r.rows(ctx, s); len(rows) == 0 || !rows[len(rows)-1].Ended {
				return fmt.Errorf("%v", rows)
			}
			return nil
		})

		drop(s, first)
		r.awaitReconciles(10)
		if err := r.Get(t.Context(), client.ObjectKeyFromObject(s), s); err != nil {
			t.Fatalf("removed while a finalizer remained: %v", err)
		}
		left := foreign
		if first == foreign {
			left = v1alpha1.SubscriptionFinalizer
		}
		if diff := cmp.Diff([]string{left}, s.Finalizers); diff != "" {
			t.Errorf("finalizers: -want +got:\n%s", diff)
		}
		if diff := cmp.Diff(terminating, stateOf(s)); diff != "" {
			t.Errorf("-want +got:\n%s", diff)
		}
		if diff := cmp.Diff(rows, r.rows(t.Context(), s)); diff != "" {
			t.Errorf("mirror rows after removing one finalizer: -want +got:\n%s", diff)
		}
		drop(s, left)
		r.awaitRemoval(s)
		if diff := cmp.Diff(rows, r.rows(t.Context(), s)); diff != "" {
			t.Errorf("mirror rows after removing the object: -want +got:\n%s", diff)
		}
	}
}

// The Deleting condition and its event name the earliest release hour, unless minPeriods
// has already passed.
func TestDeletionBlockedEventNamesMinPeriods(t *testing.T) {
	r := start(t)
	least := int32(3)
	r.createOffering("bound", func(s *v1alpha1.OfferingSpec) {
		s.Pricing.SubscriptionFee = &v1alpha1.SubscriptionFee{
			PriceMicros: 1_000_000, Period: "6h", TickAlignment: v1alpha1.TickAlignmentActivatedAt, MinPeriods: &least,
		}
	})
	early, late := r.subscribe("early", "", "bound"), r.subscribe("late", "", "bound")
	for _, s := range []*v1alpha1.Subscription{early, late} {
		r.awaitState(s, billed)
	}

	const waits = "DeletionBlocked: waiting for a SubscriptionChargeCollection run to settle the charges; no SubscriptionChargeCollection CostJob exists"
	over := noon.Add(18 * time.Hour)
	until := "; minPeriods blocks the release until a charge run for the hour " + over.Format(time.RFC3339) + " or later"
	for _, deleted := range []struct {
		s    *v1alpha1.Subscription
		at   time.Time
		want string
	}{{early, noon, waits + until}, {late, over, waits}} {
		r.clock.SetTime(deleted.at)
		if err := r.Delete(t.Context(), deleted.s); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(deleted.want, r.awaitEvent(deleted.s, "DeletionBlocked")); diff != "" {
			t.Errorf("%s: -want +got:\n%s", deleted.s.Name, diff)
		}
		if err := r.Get(t.Context(), client.ObjectKeyFromObject(deleted.s), deleted.s); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(deleted.want, deleted.s.GetCondition(v1alpha1.TypeDeleting).Message); diff != "" {
			t.Errorf("%s, condition: -want +got:\n%s", deleted.s.Name, diff)
		}
	}
}

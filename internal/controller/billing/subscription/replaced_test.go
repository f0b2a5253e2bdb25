package subscription_test

import (
	"context"
	"fmt"
	"testing"

	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

// Recreating an Offering with different terms does not affect active Subscriptions.
func TestReplacedOffering(t *testing.T) {
	r := start(t)
	subscribed := r.createOffering("basic")
	s := r.subscribe("sub", "", "basic")
	r.awaitState(s, billed)
	uid := string(subscribed.UID)

	// The new requirement would deactivate the Subscription, because nothing subscribes
	// to "more".
	r.createOffering("more")
	r.replace(subscribed, r.requiring("more"))
	r.awaitMessage(s, "Ready", "offering was replaced; recorded terms apply")
	r.awaitState(s, billed)
	r.assertNoWrites(s)
	if got := r.events(s)["OfferingReplaced"]; got != 1 {
		t.Errorf("got %d OfferingReplaced events, want 1", got)
	}
	if rows := r.rows(t.Context(), s); *rows[len(rows)-1].OfferingUID != uid {
		t.Errorf("recorded Offering uid = %q, want %q", *rows[len(rows)-1].OfferingUID, uid)
	}

	// An Offering recreated with the original spec is accepted as the same one.
	r.replace(subscribed)
	r.awaitState(s, billed)
	apitest.Eventually(t, "the recreated Offering to be recorded", func(ctx context.Context) error {
		if err := r.Get(ctx, client.ObjectKeyFromObject(s), s); err != nil {
			return err
		}
		rows := r.rows(ctx, s)
		if got := message(s, "Ready"); got != "every gate passes" || *rows[len(rows)-1].OfferingUID == uid {
			return fmt.Errorf("the Ready message is %q and the recorded Offering %q", got, *rows[len(rows)-1].OfferingUID)
		}
		return nil
	})
}

// The Offering of a pending Subscription is replaced, and the Subscription is
// activated, during a database outage. The new Offering must be recorded afterwards.
func TestOfferingReplacedBeforeActivation(t *testing.T) {
	r := start(t)
	old := r.createOffering("basic")
	r.createOffering("family")
	s := r.subscribe("sub", "parent", "basic")
	r.awaitState(s, blocked("ParentSubscriptionNotFound"))
	apitest.Eventually(t, "the first record", func(ctx context.Context) error {
		if rows := r.rows(ctx, s); len(rows) == 0 || rows[0].OfferingUID == nil {
			return fmt.Errorf("got %d versions", len(rows))
		}
		return nil
	})

	r.source.setError(errUnavailable)
	subscribed := r.replace(old, func(spec *v1alpha1.OfferingSpec) {
		spec.Lifecycle = &v1alpha1.OfferingLifecycle{OnParentDeactivate: v1alpha1.ParentDeactivateActionOrphan}
	})
	r.subscribe("parent", "", "family")
	unrecorded := billed
	unrecorded.Synced = "False/ReconcileError"
	r.awaitState(s, unrecorded)

	r.source.setError(nil)
	r.awaitState(s, billed)
	apitest.Eventually(t, "the mirrored activation", func(ctx context.Context) error {
		rows := r.rows(ctx, s)
		if last := rows[len(rows)-1]; !last.Active || *last.OfferingUID != string(subscribed.UID) {
			return fmt.Errorf("recorded Offering = %q, active = %t, want %q and true", *last.OfferingUID, last.Active, subscribed.UID)
		}
		return nil
	})
	if err := r.Get(t.Context(), client.ObjectKeyFromObject(s), s); err != nil {
		t.Fatal(err)
	}
	if got := message(s, "Ready"); got != "every gate passes" {
		t.Errorf("unexpected Ready message %q", got)
	}
}

// replace force-deletes an Offering and creates another with the same name.
func (r *fixture) replace(old *v1alpha1.Offering, with ...func(*v1alpha1.OfferingSpec)) *v1alpha1.Offering {
	r.t.Helper()
	o := &v1alpha1.Offering{}
	if err := r.Get(r.t.Context(), client.ObjectKeyFromObject(old), o); err != nil {
		r.t.Fatal(err)
	}
	before := o.DeepCopy()
	o.Finalizers = nil // Bypass the deletion protection.
	if err := r.Patch(r.t.Context(), o, client.MergeFrom(before)); err != nil {
		r.t.Fatal(err)
	}
	if err := r.Delete(r.t.Context(), o); err != nil {
		r.t.Fatal(err)
	}
	awaitForcedRemoval(r, o)
	return r.createOffering(old.Name, with...)
}

// awaitForcedRemoval removes the finalizer of a deleted Offering until it is gone.
// The controller may have added it back before the deletion.
func awaitForcedRemoval(r *fixture, o *v1alpha1.Offering) {
	r.t.Helper()
	apitest.Eventually(r.t, "the removal of "+o.Name, func(ctx context.Context) error {
		now := &v1alpha1.Offering{}
		err := r.Get(ctx, client.ObjectKeyFromObject(o), now)
		if kerrors.IsNotFound(err) || err == nil && now.UID != o.UID {
			return nil
		}
		if err != nil {
			return err
		}
		before := now.DeepCopy()
		now.Finalizers = nil
		if err := client.IgnoreNotFound(r.Patch(ctx, now, client.MergeFrom(before))); err != nil {
			return err
		}
		return fmt.Errorf("still exists")
	})
}

package subscription_test

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5"
	corev1 "k8s.io/api/core/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/controller/billing/subscription"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

// A state summarizes a Subscription's status: each condition as "Status/Reason", and
// which timestamps are set.
type state struct {
	Ready, Active, Deleting, Synced string
	Activated, Deactivated          bool
}

func stateOf(s *v1alpha1.Subscription) state {
	l := state{Activated: s.Status.ActivatedAt != nil, Deactivated: s.Status.DeactivatedAt != nil}
	for _, c := range s.Status.Conditions {
		text := string(c.Status) + "/" + c.Reason
		switch c.Type {
		case v1alpha1.TypeReady:
			l.Ready = text
		case v1alpha1.TypeActive:
			l.Active = text
		case v1alpha1.TypeDeleting:
			l.Deleting = text
		case v1alpha1.TypeSynced:
			l.Synced = text
		}
	}
	return l
}

const synced = "True/ReconcileSuccess"

var (
	billed      = state{Ready: "True/ActivationSucceeded", Active: "True/ActivationSucceeded", Activated: true, Synced: synced}
	terminating = state{
		Ready: "False/ValidationSucceeded", Active: "False/MarkedForDeletion", Deleting: "False/WaitingForCollectionJob",
		Activated: true, Deactivated: true, Synced: synced,
	}
)

func blocked(reason string) state { return state{Ready: "False/" + reason, Synced: synced} }

func deactivated(reason string) state {
	return state{Ready: "False/ValidationSucceeded", Active: "False/" + reason, Activated: true, Deactivated: true, Synced: synced}
}

// awaitState waits until s has the wanted state. It refreshes s.
func (r *fixture) awaitState(s *v1alpha1.Subscription, want state) {
	r.t.Helper()
	apitest.Eventually(r.t, "the expected state of "+s.Name, func(ctx context.Context) error {
		if err := r.Get(ctx, client.ObjectKeyFromObject(s), s); err != nil {
			return err
		}
		if diff := cmp.Diff(want, stateOf(s)); diff != "" {
			return fmt.Errorf("-want +got:\n%s\n%v", diff, s.Status.Conditions)
		}
		return nil
	})
}

// awaitMessage waits until a condition of s has the wanted message.
func (r *fixture) awaitMessage(s *v1alpha1.Subscription, condition, want string) {
	r.t.Helper()
	apitest.Eventually(r.t, "the message of "+s.Name+" in "+condition, func(ctx context.Context) error {
		if err := r.Get(ctx, client.ObjectKeyFromObject(s), s); err != nil {
			return err
		}
		if got := message(s, condition); got != want {
			return fmt.Errorf("want %q, got %q", want, got)
		}
		return nil
	})
}

// awaitRemoval waits until s no longer exists.
func (r *fixture) awaitRemoval(s *v1alpha1.Subscription) {
	r.t.Helper()
	apitest.Eventually(r.t, "the removal of "+s.Name, func(ctx context.Context) error {
		if err := r.Get(ctx, client.ObjectKeyFromObject(s), s); !kerrors.IsNotFound(err) {
			return errors.Join(err, fmt.Errorf("still exists: %s", message(s, v1alpha1.TypeDeleting)))
		}
		return nil
	})
}

// message returns the message of a condition, or "" if the condition is absent.
func message(s *v1alpha1.Subscription, condition string) string {
	for _, c := range s.Status.Conditions {
		if c.Type == condition {
			return c.Message
		}
	}
	return ""
}

// awaitReconciles waits for n more reconciles of any Subscriptions.
func (r *fixture) awaitReconciles(n float64) {
	r.t.Helper()
	before := reconciles(r.t)
	apitest.Eventually(r.t, "more reconciles", func(context.Context) error {
		if done := reconciles(r.t) - before; done < n {
			return fmt.Errorf("%v of %v", done, n)
		}
		return nil
	})
}

// reconciles returns the controller's total number of reconciles.
func reconciles(t *testing.T) float64 {
	t.Helper()
	return apitest.ByController(t, apitest.Reconciles)[subscription.Name]
}

// A row is one version of a Subscription in the database.
type row struct {
	Active      bool
	Ended       bool
	Root        *string
	ParentUID   *string
	OfferingUID *string
	Tenant      *string
}

func (r *fixture) rows(ctx context.Context, s *v1alpha1.Subscription) []row {
	r.t.Helper()
	rows, err := r.pool.Query(ctx, `SELECT activated_at IS NOT NULL AS active, deactivated_at IS NOT NULL AS ended,
		compatibility_root AS root, parent_uid::text AS parent_uid, offering_uid::text AS offering_uid, tenant
		FROM subscriptions WHERE uid = $1::text::uuid ORDER BY id`, string(s.UID))
	if err != nil {
		r.t.Fatal(err)
	}
	all, err := pgx.CollectRows(rows, pgx.RowToStructByName[row])
	if err != nil {
		r.t.Fatal(err)
	}
	return all
}

// events counts the events of s by reason, without those of crossplane-runtime.
func (r *fixture) events(s *v1alpha1.Subscription) map[string]int {
	r.t.Helper()
	list := &corev1.EventList{}
	if err := r.List(r.t.Context(), list, client.InNamespace(r.ns)); err != nil {
		r.t.Fatal(err)
	}
	runtime := map[string]bool{
		"CreatedExternalResource": true, "UpdatedExternalResource": true, "DeletedExternalResource": true, "CannotObserveExternalResource": true,
	}
	got := map[string]int{}
	for _, e := range list.Items {
		if e.InvolvedObject.UID == s.UID && !runtime[e.Reason] {
			got[e.Reason] += max(1, int(e.Count))
		}
	}
	return got
}

// eventOf returns the message of an event of a Subscription.
func (r *fixture) eventOf(ctx context.Context, s *v1alpha1.Subscription, reason string) (string, error) {
	list := &corev1.EventList{}
	if err := r.List(ctx, list, client.InNamespace(s.Namespace)); err != nil {
		return "", err
	}
	for i := range list.Items {
		if e := &list.Items[i]; e.InvolvedObject.UID == s.UID && e.Reason == reason {
			return e.Message, nil
		}
	}
	return "", fmt.Errorf("not found among %d events", len(list.Items))
}

package billing_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	xpmeta "github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	billingwebhook "github.com/provider-finops/provider-finops/internal/webhook/billing"
)

// TestNamespaceDeletion deletes two namespaces whose Offerings require each other's.
// DeleteCollection stops at the first rejection, so rejecting would deadlock them.
// An Offering must remain only until its Subscriptions are released.
func TestNamespaceDeletion(t *testing.T) {
	f := serve(t, apitest.NewWebhookEndpoint(t), billingwebhook.Settings{})
	one, two := f.ns, apitest.Namespace(t, f)
	inOne, inTwo := newOffering(one, "a"), newOffering(two, "a")
	fromTwo, fromOne := newOffering(two, "z"), newOffering(one, "z")
	addRequirement(fromTwo, one, "a")
	addRequirement(fromOne, two, "a")
	s := newSubscription(one, "s", "a")
	f.create(t, inOne, inTwo, fromTwo, fromOne, s)
	f.waitForFinalizers(t, inOne, inTwo, fromTwo, fromOne, s)

	apitest.ControllerManager(t, apitest.Namespaces)
	for _, name := range []string{one, two} {
		if err := f.Delete(t.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name}}); err != nil {
			t.Fatal(err)
		}
	}

	f.waitForDeletion(t, inTwo, fromTwo, fromOne)
	apitest.Eventually(t, "an Offering that waits for its Subscription", func(ctx context.Context) error {
		if err := f.Get(ctx, client.ObjectKeyFromObject(inOne), inOne); err != nil {
			return err
		}
		c := meta.FindStatusCondition(inOne.Status.Conditions, v1alpha1.TypeDeleting)
		if c == nil || c.Reason != v1alpha1.ReasonDependentSubscriptionsExist {
			return fmt.Errorf("its condition is %v", c)
		}
		return nil
	})

	// The Subscription is deleted with its namespace. Remove its finalizer, as the
	// charge collector would.
	apitest.Eventually(t, "a deleted Subscription", func(ctx context.Context) error {
		if err := f.Get(ctx, client.ObjectKeyFromObject(s), s); err != nil {
			return err
		}
		if s.DeletionTimestamp == nil {
			return errors.New("condition not met yet")
		}
		return nil
	})
	if err := f.mergePatch(t, s, `{"metadata":{"finalizers":null}}`); err != nil {
		t.Fatal(err)
	}
	f.waitForDeletion(t, inOne, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: one}}, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: two}})
	f.checkInvariants(t)
}

// TestNamespaceInOutage checks that namespace deletion reports a webhook outage
// and completes after it.
func TestNamespaceInOutage(t *testing.T) {
	c := apitest.Client(t)
	name := apitest.Namespace(t, c)
	if err := c.Create(t.Context(), newOffering(name, "vm")); err != nil {
		t.Fatal(err)
	}
	endpoint := apitest.NewWebhookEndpoint(t)
	f := install(t, endpoint)
	eventually(t.Context(), t, "the API server to call the webhook", func() error {
		if err := f.Create(t.Context(), newOffering(name, "probe"), client.DryRunAll); err == nil {
			return errors.New("condition not met yet")
		}
		return nil
	})
	apitest.ControllerManager(t, apitest.Namespaces)
	ns := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name}}
	if err := f.Delete(t.Context(), ns); err != nil {
		t.Fatal(err)
	}

	apitest.Eventually(t, "the namespace to report the outage", func(ctx context.Context) error {
		if err := f.Get(ctx, client.ObjectKeyFromObject(ns), ns); err != nil {
			return err
		}
		for _, c := range ns.Status.Conditions {
			if c.Type == corev1.NamespaceDeletionContentFailure && strings.Contains(c.Message, `failed calling webhook "voffering-v1alpha1.kb.io"`) {
				return nil
			}
		}
		return fmt.Errorf("its conditions are %v", ns.Status.Conditions)
	})
	run(t, endpoint, billingwebhook.Settings{})
	f.waitForDeletion(t, ns)
	f.checkInvariants(t)
}

// TestUnguarded checks that a terminating namespace does not bypass the check for
// an Offering without a finalizer.
func TestUnguarded(t *testing.T) {
	f := serve(t, apitest.NewWebhookEndpoint(t), billingwebhook.Settings{})
	ns := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: f.ns}}
	paused := newOffering(f.ns, "paused")
	paused.Annotations = map[string]string{xpmeta.AnnotationKeyReconciliationPaused: "true"}
	requiring := newOffering(apitest.Namespace(t, f), "requiring")
	addRequirement(requiring, f.ns, "paused")
	f.create(t, paused, requiring)
	f.waitForFinalizers(t, requiring)
	if err := f.Delete(t.Context(), ns); err != nil { // No namespace controller runs here.
		t.Fatal(err)
	}

	err := f.Delete(t.Context(), paused)
	if diff := cmp.Diff(metav1.StatusReason("DependentOfferingsExist"), kerrors.ReasonForError(err)); diff != "" {
		t.Errorf("-want +got:\n%s\n%v", diff, err)
	}
}

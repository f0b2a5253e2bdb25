package release_test

import (
	"fmt"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	billingv1alpha1 "github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/catalogapitest"
)

func (f *fixture) awaitAbsent(r *v1alpha1.Release, conditionType string) {
	f.t.Helper()
	catalogapitest.Wait(f.t, f.c, r, func() error {
		if c := meta.FindStatusCondition(r.Status.Conditions, conditionType); c != nil {
			return fmt.Errorf("got %+v", c)
		}
		return nil
	})
}

func TestSkippedResources(t *testing.T) {
	f := newFixture(t)
	app, empty := f.version("app", "1", "empty 1"), f.version("empty", "1")
	app.Annotations, empty.Spec.Entrypoint = map[string]string{v1alpha1.AnnotationUndeployed: "extra"}, nil
	catalogapitest.Create(t, f.c, empty)
	r := f.deploy(app)
	f.awaitReady(r)
	f.await(r, "ResourcesSkipped=True/ResourceNotDeployed", "not installed: extra of app 1; manifests of empty 1")
	f.awaitEvent("ResourceNotDeployed")

	catalogapitest.Update(t, f.c, app, func() { app.Annotations = nil })
	catalogapitest.Update(t, f.c, empty, func() { empty.Spec.Resources = nil })
	f.awaitAbsent(r, "ResourcesSkipped")
}

func (f *fixture) subscribe(r *v1alpha1.Release, namespace, name string) *billingv1alpha1.Subscription {
	sub := &billingv1alpha1.Subscription{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name}, Spec: billingv1alpha1.SubscriptionSpec{
		OfferingRef: billingv1alpha1.ObjectReference{Namespace: f.ns, Name: "app"},
		Lifecycle: &billingv1alpha1.SubscriptionLifecycle{TargetRef: &billingv1alpha1.TargetReference{
			APIVersion: "solar.opendefense.cloud/v1alpha1", Kind: "Release", Namespace: f.ns, Name: r.Name,
		}},
	}}
	catalogapitest.Create(f.t, f.c, sub)
	return sub
}

func (f *fixture) failSubscription(sub *billingv1alpha1.Subscription, reason string) {
	catalogapitest.UpdateStatus(f.t, f.c, sub, func() { meta.SetStatusCondition(&sub.Status.Conditions, v1alpha1.False("Ready", reason, "")) })
}

// The test writes the status of the Subscriptions in place of the billing controller.
func TestBilled(t *testing.T) {
	f := newFixture(t)
	r := f.deploy(f.version("app", "1"))
	f.awaitReady(r)
	f.awaitAbsent(r, "Billed")

	foreign := f.subscribe(r, f.tenant, "secret")
	f.failSubscription(foreign, "OfferingNotReady")
	f.await(r, "Billed=False/SubscriptionBlocked", "a Subscription in another namespace cannot activate")
	own := f.subscribe(r, f.ns, "first")
	f.failSubscription(own, "OfferingNotFound")
	f.await(r, "Billed=False/SubscriptionBlocked", "Subscription first cannot activate (OfferingNotFound)")
	f.awaitEvent("SubscriptionBlocked")
	f.awaitReady(r)
	f.failSubscription(own, "TargetNotFound")
	f.await(r, "Billed=False/SubscriptionPending", "first")
	catalogapitest.UpdateStatus(t, f.c, own, func() { own.Status.ActivatedAt = new(metav1.Now()) })
	f.await(r, "Billed=True/SubscriptionActive", "first")
	catalogapitest.UpdateStatus(t, f.c, own, func() { own.Status.DeactivatedAt = new(metav1.Now()) })
	f.await(r, "Billed=False/SubscriptionDeactivated", "first")
	second := f.subscribe(r, f.ns, "second")
	f.await(r, "Billed=False/SubscriptionPending", "second")

	f.manager.Stop()
	catalogapitest.Delete(t, f.c, foreign, own, second)
	f.start()
	f.awaitAbsent(r, "Billed")
}

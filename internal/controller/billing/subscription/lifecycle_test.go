package subscription_test

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

// A new Subscription costs two API writes and one row in the mirror, its history in
// the database. Resyncs cost nothing.
func TestActivation(t *testing.T) {
	r := start(t)
	o := r.createOffering("basic")
	ns := &corev1.Namespace{}
	if err := r.Get(t.Context(), client.ObjectKey{Name: r.ns}, ns); err != nil {
		t.Fatal(err)
	}
	ns.Labels["stakater.com/tenant"] = "blue"
	if err := r.Update(t.Context(), ns); err != nil {
		t.Fatal(err)
	}
	// Without a resourceVersion the server may close the watch if its cache lags behind etcd.
	watch, err := apitest.Client(t).Watch(t.Context(), &v1alpha1.SubscriptionList{},
		&client.ListOptions{Namespace: r.ns, Raw: &metav1.ListOptions{ResourceVersion: "0"}})
	if err != nil {
		t.Fatal(err)
	}
	defer watch.Stop()
	activated := make(chan *v1alpha1.Subscription, 1)
	go func() {
		defer close(activated)
		for e := range watch.ResultChan() {
			if v, ok := e.Object.(*v1alpha1.Subscription); ok && v.Status.ActivatedAt != nil {
				activated <- v
				return
			}
		}
	}()
	r.clock.SetTime(noon.Add(999 * time.Millisecond))
	r.writes.Take()

	s := r.subscribe("sub", "", "basic")
	r.awaitState(s, billed)
	if !s.Status.ActivatedAt.Time.Equal(noon) || s.Status.CompatibilityRoot != string(s.UID) || s.Status.Ready != metav1.ConditionTrue {
		t.Errorf("activatedAt %v, root %q, ready %q", s.Status.ActivatedAt, s.Status.CompatibilityRoot, s.Status.Ready)
	}
	if len(s.Annotations) > 0 {
		t.Errorf("crossplane-runtime annotations were stored: %v", s.Annotations)
	}

	path := "/apis/finops.stakater.com/v1alpha1/namespaces/" + r.ns + "/subscriptions/sub"
	want := []string{"PATCH " + path, "PUT " + path + "/status"}
	if diff := cmp.Diff(want, r.takeWrites(s)); diff != "" {
		t.Errorf("writes: -want +got:\n%s", diff)
	}
	uid, offeringUID, tenant := string(s.UID), string(o.UID), "blue"
	apitest.Eventually(t, "one complete mirror row", func(ctx context.Context) error {
		if diff := cmp.Diff([]row{{Active: true, Root: &uid, OfferingUID: &offeringUID, Tenant: &tenant}}, r.rows(ctx, s)); diff != "" {
			return fmt.Errorf("-want +got:\n%s", diff)
		}
		return nil
	})

	before := r.count.Count()
	r.awaitReconciles(10)
	if w := r.takeWrites(s); len(w) > 0 {
		t.Errorf("an up-to-date Subscription was written: %v", w)
	}
	if n := r.count.Count() - before; n > 0 {
		t.Errorf("an up-to-date Subscription caused %d statements", n)
	}
	if diff := cmp.Diff(map[string]int{"Activated": 1}, r.events(s)); diff != "" {
		t.Errorf("events after resyncs: -want +got:\n%s", diff)
	}

	// No observable version is active without the finalizer.
	if first := <-activated; first == nil {
		t.Error("the watch did not deliver the activation")
	} else if !slices.Contains(first.Finalizers, v1alpha1.SubscriptionFinalizer) {
		t.Errorf("resourceVersion %s is active and has no finalizer", first.ResourceVersion)
	}

	// A change to the namespace labels creates a new mirror version.
	ns.Labels["stakater.com/tenant"] = "green"
	if err := r.Update(t.Context(), ns); err != nil {
		t.Fatal(err)
	}
	apitest.Eventually(t, "a second version", func(ctx context.Context) error {
		if rows := r.rows(ctx, s); len(rows) != 2 || *rows[1].Tenant != "green" {
			return fmt.Errorf("got %v", rows)
		}
		return nil
	})
}

// A Subscription passes each gate, or precondition for billing, as the missing
// object is created.
func TestGates(t *testing.T) {
	r := start(t)
	child := r.subscribe("child", "parent", "basic")
	r.awaitState(child, blocked("OfferingNotFound"))
	r.createOffering("basic")
	r.awaitState(child, blocked("ParentSubscriptionNotFound"))
	if child.Status.CompatibilityRoot != "" {
		t.Errorf("compatibilityRoot = %q before the parent exists, want none", child.Status.CompatibilityRoot)
	}

	parent := r.subscribe("parent", "", "basic")
	r.awaitState(parent, billed)
	r.awaitState(child, billed)
	if child.Status.CompatibilityRoot != string(parent.UID) {
		t.Errorf("compatibilityRoot = %q, want %q", child.Status.CompatibilityRoot, parent.UID)
	}
	r.awaitEvent(child, "Activated") // Events are written asynchronously.
	// OfferingNotFound, perhaps OfferingNotReady, ParentSubscriptionNotFound,
	// perhaps ParentSubscriptionNotReady.
	if got := r.events(child); got["Activated"] != 1 || got["GateFailed"] < 2 || got["GateFailed"] > 4 {
		t.Errorf("events = %v, want one Activated and one GateFailed per reason", got)
	}
}

// A required Offering is covered by an active Subscription to it in the same family
// (the tree formed by spec.parent), not counting descendants. Deleting acme-vm
// therefore deactivates acme-monitor and its subtree, including the spare vm, and
// then acme-disk.
func TestCoverage(t *testing.T) {
	r := start(t)
	for _, name := range []string{"platform-core", "vm-standard"} {
		r.createOffering(name)
	}
	for _, name := range []string{"vm-disk", "monitoring", "alerting"} {
		r.createOffering(name, r.requiring("vm-standard"))
	}

	// The example family from the documentation on compatibility.
	bundle := r.subscribe("acme-bundle", "", "platform-core")
	disk := r.subscribe("acme-disk", "acme-bundle", "vm-disk")
	r.awaitState(disk, blocked("CompatibilityRequirementNotMet"))
	if disk.Status.CompatibilityRoot != string(bundle.UID) {
		t.Errorf("compatibilityRoot while waiting for coverage = %q, want %q", disk.Status.CompatibilityRoot, bundle.UID)
	}
	vm := r.subscribe("acme-vm", "acme-bundle", "vm-standard")
	monitor := r.subscribe("acme-monitor", "acme-bundle", "monitoring")
	alert := r.subscribe("acme-alert", "acme-monitor", "alerting")
	spare := r.subscribe("acme-vm-spare", "acme-alert", "vm-standard")
	for _, s := range []*v1alpha1.Subscription{bundle, disk, vm, monitor, alert, spare} {
		r.awaitState(s, billed)
	}

	if err := r.Delete(t.Context(), vm); err != nil {
		t.Fatal(err)
	}
	r.awaitState(vm, terminating)
	r.awaitState(monitor, deactivated("CompatibilityRequirementNotMet"))
	r.awaitState(disk, deactivated("CompatibilityRequirementNotMet"))
	r.awaitState(spare, deactivated("ParentDeactivated"))
	apitest.Eventually(t, "the deactivation of acme-alert", func(ctx context.Context) error {
		if err := r.Get(ctx, client.ObjectKeyFromObject(alert), alert); err != nil {
			return err
		}
		if l := stateOf(alert); l != deactivated("CompatibilityRequirementNotMet") && l != deactivated("ParentDeactivated") { // Depends on the reconcile order.
			return fmt.Errorf("state is %v", l)
		}
		return nil
	})
	r.awaitState(bundle, billed)
	if want := "deactivated: CompatibilityRequirementNotMet"; message(disk, "Ready") != want {
		t.Errorf("Ready message = %q, want %q", message(disk, "Ready"), want)
	}
	if want := fmt.Sprintf("required offering %s/vm-standard not covered by an active subscription in the family", r.ns); message(disk, "Active") != want {
		t.Errorf("Active message = %q, want %q", message(disk, "Active"), want)
	}

	// A new provider does not reactivate the Subscription.
	r.subscribe("acme-vm-2", "acme-bundle", "vm-standard")
	r.awaitReconciles(10)
	r.awaitState(disk, deactivated("CompatibilityRequirementNotMet"))
	apitest.Eventually(t, "the mirrored deactivation", func(ctx context.Context) error {
		if rows := r.rows(ctx, disk); len(rows) == 0 || !rows[len(rows)-1].Ended {
			return fmt.Errorf("got %v", rows)
		}
		return nil
	})
}

func TestParentDeactivation(t *testing.T) {
	r := start(t)
	r.createOffering("basic")
	parent := r.subscribe("parent", "", "basic")
	child := r.subscribe("child", "parent", "basic")
	grandchild := r.subscribe("grandchild", "child", "basic")
	left := r.subscribe("left", "parent", "basic", orphan)
	for _, s := range []*v1alpha1.Subscription{parent, child, grandchild, left} {
		r.awaitState(s, billed)
	}
	r.clock.SetTime(noon.Add(time.Hour))
	if err := r.Delete(t.Context(), parent); err != nil {
		t.Fatal(err)
	}

	orphaned := billed
	orphaned.Ready, orphaned.Active = "True/Orphaned", "True/Orphaned"
	r.awaitState(parent, terminating)
	r.awaitState(child, deactivated("ParentDeactivated"))
	r.awaitState(grandchild, deactivated("ParentDeactivated"))
	r.awaitState(left, orphaned)
	if !child.Status.DeactivatedAt.Time.Equal(noon.Add(time.Hour)) {
		t.Errorf("deactivatedAt = %v, want %v", child.Status.DeactivatedAt, noon.Add(time.Hour))
	}

	// The parent's uid stays in the child's mirror rows after the parent is released.
	uid := string(parent.UID)
	r.release(parent)
	r.awaitState(left, orphaned)
	versions := len(r.rows(t.Context(), left))
	left.Labels = map[string]string{"seen": "again"}
	left.Spec.UsageSources = []v1alpha1.UsageSource{{Namespace: r.ns}}
	if err := r.Update(t.Context(), left); err != nil {
		t.Fatal(err)
	}
	apitest.Eventually(t, "a version after the parent's removal", func(ctx context.Context) error {
		rows := r.rows(ctx, left)
		last := rows[len(rows)-1]
		if len(rows) == versions || last.ParentUID == nil || *last.ParentUID != uid {
			return fmt.Errorf("got %v", rows)
		}
		return nil
	})

	// A Subscription activated before compatibilityRoot was introduced resolves its root
	// through the removed parent.
	old := r.subscribe("old", parent.Name, "basic", orphan, func(s *v1alpha1.Subscription) {
		s.Annotations = map[string]string{meta.AnnotationKeyReconciliationPaused: "true"}
	})
	fresh := old.DeepCopy()
	old.Status.ActivatedAt = &metav1.Time{Time: noon}
	if err := r.Status().Patch(t.Context(), old, client.MergeFrom(fresh)); err != nil {
		t.Fatal(err)
	}
	err := r.mirror.StoreSubscription(t.Context(), postgres.Subscription{
		Object:            postgres.Object{Namespace: r.ns, Name: old.Name, UID: string(old.UID), Generation: 1, Spec: json.RawMessage(`{}`)},
		OfferingNamespace: r.ns, OfferingName: "basic", ParentNamespace: r.ns, ParentName: parent.Name, ParentUID: uid,
	})
	if err != nil {
		t.Fatal(err)
	}
	if err := r.Patch(t.Context(), old, client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"annotations":null}}`))); err != nil {
		t.Fatal(err)
	}
	apitest.Eventually(t, "status.compatibilityRoot", func(ctx context.Context) error {
		if err := r.Get(ctx, client.ObjectKeyFromObject(old), old); err != nil {
			return err
		}
		if old.Status.CompatibilityRoot != uid {
			return fmt.Errorf("got %q", old.Status.CompatibilityRoot)
		}
		return nil
	})

	// A new Subscription with the parent's name clears Orphaned, but the root is
	// unchanged.
	r.subscribe("parent", "", "basic")
	r.awaitState(left, billed)
	if left.Status.CompatibilityRoot != uid {
		t.Errorf("The root moved from %q to %q", uid, left.Status.CompatibilityRoot)
	}
}

// release removes the finalizer, as the charge collector does, and waits until the
// object is gone.
func (r *fixture) release(s *v1alpha1.Subscription) {
	r.t.Helper()
	if err := r.Get(r.t.Context(), client.ObjectKeyFromObject(s), s); err != nil {
		r.t.Fatal(err)
	}
	before := s.DeepCopy()
	s.Finalizers = slices.DeleteFunc(s.Finalizers, func(f string) bool { return f == v1alpha1.SubscriptionFinalizer })
	if err := r.Patch(r.t.Context(), s, client.MergeFrom(before)); err != nil {
		r.t.Fatal(err)
	}
	r.awaitRemoval(s)
}

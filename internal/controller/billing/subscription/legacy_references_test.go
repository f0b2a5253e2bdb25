package subscription_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects/legacyref"
	"github.com/provider-finops/provider-finops/internal/controller/billing/subscription"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

// createLegacyFamily creates a family whose references have no namespace, as older
// releases allowed. node and part are children of root, and part requires the
// Offering of the other two.
func createLegacyFamily(r *fixture) (root, node, part *v1alpha1.Subscription) {
	r.t.Helper()
	restore := []func(){
		apitest.RelaxReferences(r.t, r, "subscriptions", "offeringRef"),
		apitest.RelaxReferences(r.t, r, "subscriptions", "parent", "subscriptionRef"),
		apitest.RelaxReferences(r.t, r, "offerings", "compatibility", "requiredOfferings", "[]"),
	}
	named := func(kind, name string, spec map[string]any) *unstructured.Unstructured {
		return apitest.CreateLegacy(r.t, r, map[string]any{"kind": kind, "metadata": map[string]any{"namespace": r.ns, "name": name}, "spec": spec})
	}
	of := func(name string) map[string]any { return map[string]any{"name": name} }
	pricing := map[string]any{"subscriptionFee": map[string]any{"priceMicros": int64(1), "period": "1h", "tickAlignment": "ActivatedAt"}}
	named("Offering", "vm", map[string]any{"pricing": pricing})
	named("Offering", "disk", map[string]any{"pricing": pricing, "compatibility": map[string]any{"requiredOfferings": []any{of("vm")}}})

	subscribe := func(name, parent, offering string) *v1alpha1.Subscription {
		spec := map[string]any{"offeringRef": of(offering)}
		if parent != "" {
			spec["parent"] = map[string]any{"subscriptionRef": of(parent)}
		}
		s := &v1alpha1.Subscription{}
		s.SetNamespace(r.ns)
		s.SetName(named("Subscription", name, spec).GetName())
		return s
	}
	root, node, part = subscribe("root", "", "vm"), subscribe("node", "root", "vm"), subscribe("part", "root", "disk")
	for _, f := range restore {
		f()
	}
	return root, node, part
}

// By default a reference without a namespace is not resolved, and Ready reports why.
func TestReferenceWithoutNamespaceFailsValidation(t *testing.T) {
	r := start(t)
	root, _, part := createLegacyFamily(r)
	for _, s := range []*v1alpha1.Subscription{root, part} {
		apitest.Eventually(t, "a ValidationError on "+s.Name, func(ctx context.Context) error {
			if err := r.Get(ctx, client.ObjectKeyFromObject(s), s); err != nil {
				return err
			}
			if stateOf(s).Ready != "False/ValidationError" || !strings.Contains(message(s, v1alpha1.TypeReady), "has no namespace") {
				return fmt.Errorf("%v", s.Status.Conditions)
			}
			return nil
		})
	}
}

// With --legacy-reference-namespaces such references resolve in the object's own
// namespace throughout the lifecycle. The database rows (the mirror) include the
// namespace, and the spec in the API server is unchanged.
func TestLegacyReferences(t *testing.T) {
	mgr, writes := apitest.Manager(t, func(o *ctrl.Options) {
		o.Cache.DefaultTransform = legacyref.Transform(cache.TransformStripManagedFields())
	})
	r := startOn(t, legacyref.Manager(mgr), writes, subscription.Settings{})
	root, node, part := createLegacyFamily(r)
	for _, s := range []*v1alpha1.Subscription{root, node, part} {
		r.awaitState(s, billed)
	}
	want := fmt.Sprintf("every gate passes; references without a namespace default to the object's namespace: offeringRef as %[1]s/disk, parent as %[1]s/root", r.ns)
	if got := message(part, v1alpha1.TypeReady); got != want {
		t.Errorf("want %q, got %q", want, got)
	}
	if part.Spec.OfferingRef.Namespace != "" || part.Spec.Parent.SubscriptionRef.Namespace != "" {
		t.Errorf("the stored spec was modified: %v", part.Spec)
	}
	apitest.Eventually(t, "the mirror row of part", func(ctx context.Context) error {
		var offering, parent string
		err := r.pool.QueryRow(ctx, `SELECT offering_namespace || '/' || offering_name, parent_namespace || '/' || parent_name
			FROM subscriptions WHERE uid = $1::text::uuid ORDER BY id DESC LIMIT 1`, string(part.UID)).Scan(&offering, &parent)
		if err != nil || offering != r.ns+"/disk" || parent != r.ns+"/root" {
			return fmt.Errorf("%q, %q, %w", offering, parent, err)
		}
		return nil
	})

	// References without a namespace also block the deletion of an Offering.
	vm := &v1alpha1.Offering{}
	if err := r.Get(t.Context(), client.ObjectKey{Namespace: r.ns, Name: "vm"}, vm); err != nil {
		t.Fatal(err)
	}
	if err := r.Delete(t.Context(), vm); err != nil {
		t.Fatal(err)
	}
	r.awaitReconciles(10)
	if err := r.Get(t.Context(), client.ObjectKeyFromObject(vm), vm); err != nil {
		t.Fatalf("the Offering was released while in use: %v", err)
	}

	if err := r.Delete(t.Context(), node); err != nil {
		t.Fatal(err)
	}
	r.awaitState(part, billed) // root also provides the vm Offering.
	if err := r.Delete(t.Context(), root); err != nil {
		t.Fatal(err)
	}
	apitest.Eventually(t, "the deactivation of part", func(ctx context.Context) error {
		if err := r.Get(ctx, client.ObjectKeyFromObject(part), part); err != nil || part.Status.DeactivatedAt == nil {
			return errors.Join(err, fmt.Errorf("%v", part.Status.Conditions))
		}
		return nil
	})

	// The Offering is released once it is unreferenced.
	for _, s := range []*v1alpha1.Subscription{root, node, part} {
		r.removeWithoutFinalizer(s)
	}
	disk := &v1alpha1.Offering{}
	disk.SetNamespace(r.ns)
	disk.SetName("disk")
	if err := r.Delete(t.Context(), disk); err != nil {
		t.Fatal(err)
	}
	apitest.Eventually(t, "the removal of the Offering", func(ctx context.Context) error {
		if err := r.Get(ctx, client.ObjectKeyFromObject(vm), vm); !kerrors.IsNotFound(err) {
			return errors.Join(err, errors.New("still exists"))
		}
		return nil
	})
}

package subscription_test

import (
	"context"
	"testing"

	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

// The set's controller does not run, so the member stays missing until the test recreates it.
func TestFamilyOutlivesDeletedMember(t *testing.T) {
	r := start(t)
	r.createOffering("plain")
	r.createOffering("vm")
	r.createOffering("disk", r.requiring("vm"))
	set := &v1alpha1.SubscriptionSet{ObjectMeta: metav1.ObjectMeta{Name: "all"}}
	set.Spec.Template.Spec.OfferingRef = r.ref("vm")
	set.Spec.Template.Spec.Parent = &v1alpha1.SubscriptionParent{SubscriptionRef: r.ref("root")}
	if err := r.Create(t.Context(), set); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = r.Delete(context.Background(), set) })
	r.subscribe("root", "", "plain")
	member := r.subscribe("all", "root", "vm", func(s *v1alpha1.Subscription) {
		s.Labels = map[string]string{v1alpha1.LabelSubscriptionSet: set.Name}
	})
	r.awaitState(member, billed)
	dependents := []*v1alpha1.Subscription{
		r.subscribe("child", "all", "plain"),
		r.subscribe("covered", "root", "disk"),
		r.subscribe("targets", "", "plain", target("finops.stakater.com/v1alpha1", "Subscription", r.ns, "all")),
	}
	awaitAll := func(want state) {
		t.Helper()
		for _, s := range dependents {
			r.awaitState(s, want)
		}
	}
	waiting := unsynced(billed)
	waiting.Ready = "False/ValidationError"
	awaitAll(billed)

	if err := r.Delete(t.Context(), member); err != nil {
		t.Fatal(err)
	}
	awaitAll(waiting)
	if err := r.Get(t.Context(), client.ObjectKeyFromObject(member), member); !kerrors.IsNotFound(err) {
		t.Fatalf("the member was not released: %v", err)
	}

	// An object without the label continues the record, which stays that of a member.
	member = r.subscribe("all", "root", "vm", func(s *v1alpha1.Subscription) { s.Labels = map[string]string{"by": "tenant"} })
	awaitAll(billed)
	apitest.Eventually(t, "the label in the record", func(ctx context.Context) error {
		return r.pool.QueryRow(ctx, "SELECT FROM subscriptions WHERE labels ? 'by' AND labels ? $1", v1alpha1.LabelSubscriptionSet).Scan()
	})

	// Without the set, nothing recreates it.
	r.lose(member)
	if err := r.Delete(t.Context(), set); err != nil {
		t.Fatal(err)
	}
	for i, reason := range []string{"ParentDeactivated", "CompatibilityRequirementNotMet", "TargetNotFound"} {
		r.awaitState(dependents[i], deactivated(reason))
	}
}

package legacyref_test

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"testing"

	"github.com/go-logr/logr"
	"github.com/google/go-cmp/cmp"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects/legacyref"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

var errNotYet = errors.New("the CRD still accepts a reference without a namespace")

func TestMain(m *testing.M) {
	ctrl.SetLogger(logr.Discard())
	os.Exit(apitest.Main(m))
}

func TestComplete(t *testing.T) {
	given := v1alpha1.ObjectReference{Namespace: "elsewhere", Name: "basic"}
	without := v1alpha1.ObjectReference{Name: "basic"}
	inferred := v1alpha1.ObjectReference{Namespace: "tenant", Name: "basic", Inferred: true}
	meta := metav1.ObjectMeta{Namespace: "tenant", Name: "s"}

	cases := map[string]struct {
		reason string
		in     client.Object
		want   client.Object
		note   string
	}{
		"Subscription": {
			reason: "Both references are completed and listed in the note.",
			in: &v1alpha1.Subscription{ObjectMeta: meta, Spec: v1alpha1.SubscriptionSpec{
				OfferingRef: without, Parent: &v1alpha1.SubscriptionParent{SubscriptionRef: without},
			}},
			want: &v1alpha1.Subscription{ObjectMeta: meta, Spec: v1alpha1.SubscriptionSpec{
				OfferingRef: inferred, Parent: &v1alpha1.SubscriptionParent{SubscriptionRef: inferred},
			}},
			note: "references without a namespace default to the object's namespace: offeringRef as tenant/basic, parent as tenant/basic",
		},
		"Given": {
			reason: "An explicit namespace is kept.",
			in:     &v1alpha1.Subscription{ObjectMeta: meta, Spec: v1alpha1.SubscriptionSpec{OfferingRef: given}},
			want:   &v1alpha1.Subscription{ObjectMeta: meta, Spec: v1alpha1.SubscriptionSpec{OfferingRef: given}},
		},
		"Target": {
			reason: "A target without a namespace is cluster-scoped and is not completed.",
			in: &v1alpha1.Subscription{ObjectMeta: meta, Spec: v1alpha1.SubscriptionSpec{
				OfferingRef: given, Lifecycle: &v1alpha1.SubscriptionLifecycle{TargetRef: &v1alpha1.TargetReference{APIVersion: "v1", Kind: "Node", Name: "n"}},
			}},
			want: &v1alpha1.Subscription{ObjectMeta: meta, Spec: v1alpha1.SubscriptionSpec{
				OfferingRef: given, Lifecycle: &v1alpha1.SubscriptionLifecycle{TargetRef: &v1alpha1.TargetReference{APIVersion: "v1", Kind: "Node", Name: "n"}},
			}},
		},
		"Offering": {
			reason: "Each required Offering is completed separately.",
			in: &v1alpha1.Offering{ObjectMeta: meta, Spec: v1alpha1.OfferingSpec{
				Compatibility: &v1alpha1.Compatibility{RequiredOfferings: []v1alpha1.ObjectReference{given, without}},
			}},
			want: &v1alpha1.Offering{ObjectMeta: meta, Spec: v1alpha1.OfferingSpec{
				Compatibility: &v1alpha1.Compatibility{RequiredOfferings: []v1alpha1.ObjectReference{given, inferred}},
			}},
			note: "references without a namespace default to the object's namespace: requiredOfferings[1] as tenant/basic",
		},
		"Others": {reason: "Other kinds are unchanged.", in: &v1alpha1.PriceBook{ObjectMeta: meta}, want: &v1alpha1.PriceBook{ObjectMeta: meta}},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			legacyref.Complete(c.in)
			if diff := cmp.Diff(c.want, c.in); diff != "" {
				t.Errorf("%s: -want +got:\n%s", c.reason, diff)
			}
			if diff := cmp.Diff(c.note, legacyref.Note(c.in)); diff != "" {
				t.Errorf("%s: note: -want +got:\n%s", c.reason, diff)
			}
		})
	}
}

// TestWritesNothingBack uses a legacy object under the current CRD. Every client
// operation must return completed references, finalizer and status writes must
// succeed, and the stored spec must not change.
func TestWritesNothingBack(t *testing.T) {
	server := apitest.Client(t)
	ns := apitest.Namespace(t, server)
	restore := apitest.RelaxReferences(t, server, "subscriptions", "offeringRef")
	u := apitest.CreateLegacy(t, server, map[string]any{
		"kind": "Subscription", "metadata": map[string]any{"namespace": ns, "name": "old"},
		"spec": map[string]any{"offeringRef": map[string]any{"name": "basic"}},
	})
	restore()

	probe := &v1alpha1.Subscription{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "new"}, Spec: v1alpha1.SubscriptionSpec{OfferingRef: v1alpha1.ObjectReference{Name: "basic"}}}
	apitest.Eventually(t, "the current CRD schema", func(ctx context.Context) error {
		if err := server.Create(ctx, probe.DeepCopy(), client.DryRunAll); !kerrors.IsInvalid(err) {
			return errNotYet
		}
		return nil
	})

	c := legacyref.Client(server)
	want := v1alpha1.ObjectReference{Namespace: ns, Name: "basic", Inferred: true}
	check := func(operation string, s *v1alpha1.Subscription) {
		t.Helper()
		if diff := cmp.Diff(want, s.Spec.OfferingRef); diff != "" {
			t.Errorf("%s: -want +got:\n%s", operation, diff)
		}
	}

	s := &v1alpha1.Subscription{}
	if err := c.Get(t.Context(), client.ObjectKeyFromObject(u), s); err != nil {
		t.Fatal(err)
	}
	check("got", s)
	list := &v1alpha1.SubscriptionList{}
	if err := c.List(t.Context(), list, client.InNamespace(ns)); err != nil || len(list.Items) != 1 {
		t.Fatalf("want one, got %d, %v", len(list.Items), err)
	}
	check("listed", &list.Items[0])
	if err := c.List(t.Context(), list, client.MatchingFields{"spec.offeringRef.namespace": ns}); !kerrors.IsBadRequest(err) {
		t.Errorf("List() by reference namespace = %v, want BadRequest", err)
	}

	before := s.DeepCopy()
	s.Finalizers = []string{v1alpha1.SubscriptionFinalizer}
	if err := c.Patch(t.Context(), s, client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{})); err != nil {
		t.Fatalf("cannot patch the finalizers: %v", err)
	}
	check("patched", s)
	s.Report(v1alpha1.NotReady("OfferingNotFound", "x"))
	if err := c.Status().Update(t.Context(), s); err != nil {
		t.Fatalf("cannot update the status: %v", err)
	}
	check("status updated", s)
	if err := c.Status().Patch(t.Context(), s, client.RawPatch(types.MergePatchType, []byte(`{"status":{"ready":"False"}}`))); err != nil {
		t.Fatal(err)
	}
	check("status patched", s)

	if err := server.Get(t.Context(), client.ObjectKeyFromObject(u), u); err != nil {
		t.Fatal(err)
	}
	text, err := json.Marshal(u.Object["spec"])
	if diff := cmp.Diff(`{"offeringRef":{"name":"basic"}}`, string(text)); diff != "" || err != nil {
		t.Errorf("stored spec: -want +got:\n%s%v", diff, err)
	}
	if len(u.GetFinalizers()) != 1 || u.Object["status"] == nil {
		t.Errorf("object = %v, want a finalizer and a status", u.Object)
	}
	if err := server.Patch(t.Context(), u, client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`))); err != nil {
		t.Fatal(err)
	}
	if err := server.Delete(t.Context(), u); err != nil {
		t.Fatal(err)
	}
}

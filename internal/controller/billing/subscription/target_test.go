package subscription_test

import (
	"context"
	"errors"
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

// A Subscription with a targetRef is billed only while that object exists.
func TestTarget(t *testing.T) {
	r := start(t)
	r.createOffering("basic")
	s := r.subscribe("sub", "", "basic", target("v1", "ConfigMap", r.ns, "workload"))
	r.awaitState(s, blocked("TargetNotFound"))
	workload := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: r.ns, Name: "workload"}}
	if err := r.Create(t.Context(), workload); err != nil {
		t.Fatal(err)
	}
	r.awaitState(s, billed)
	if err := r.Delete(t.Context(), workload); err != nil {
		t.Fatal(err)
	}
	r.awaitState(s, deactivated("TargetNotFound"))
	if got, want := message(s, "Active"), fmt.Sprintf("target ConfigMap %s/workload does not exist", r.ns); got != want {
		t.Errorf("Active message = %q, want %q", got, want)
	}

	lost := r.subscribe("lost", "", "basic", target("v1", "ConfigMap", "", "workload"))
	l := blocked("ValidationError")
	l.Synced = "False/ReconcileError"
	r.awaitState(lost, l)
	if got, want := message(lost, "Ready"), "cannot read target ConfigMap workload: targetRef has no namespace, which a ConfigMap needs"; got != want {
		t.Errorf("Ready message = %q, want %q", got, want)
	}
	cluster := r.subscribe("cluster", "", "basic", target("v1", "Namespace", "", r.ns))
	r.awaitState(cluster, billed)
}

// A target whose API version is no longer served still exists, so the Subscription
// must stay active. Deleting the CRD is different: the API server deletes the
// objects first, which does cause a deactivation.
func TestTargetKind(t *testing.T) {
	r := start(t)
	r.createOffering("basic")
	group := r.ns + ".example.org"
	s := r.subscribe("sub", "", "basic", target(group+"/v1", "Machine", r.ns, "vm"))
	r.awaitState(s, blocked("TargetNotFound"))
	if got, want := message(s, "Ready"), fmt.Sprintf("target Machine %s/vm does not exist: the cluster has no kind Machine in %s/v1", r.ns, group); got != want {
		t.Errorf("Ready message = %q, want %q", got, want)
	}

	crd := machineCRD(group)
	if err := r.Create(t.Context(), crd); err != nil {
		t.Fatal(err)
	}
	vm := &unstructured.Unstructured{}
	vm.SetGroupVersionKind(schema.GroupVersionKind{Group: group, Version: "v1", Kind: "Machine"})
	vm.SetNamespace(r.ns)
	vm.SetName("vm")
	apitest.Eventually(t, "a machine", func(ctx context.Context) error { return r.Create(ctx, vm.DeepCopy()) })
	r.awaitState(s, billed)

	// Stop serving v1 and serve v2 instead.
	serve := func(first, second bool) {
		t.Helper()
		before := crd.DeepCopy()
		crd.Spec.Versions[0].Served, crd.Spec.Versions[1].Served = first, second
		if err := r.Patch(t.Context(), crd, client.MergeFrom(before)); err != nil {
			t.Fatal(err)
		}
	}
	serve(false, true)
	unread := billed
	unread.Ready, unread.Synced = "False/ValidationError", "False/ReconcileError"
	r.awaitState(s, unread)

	serve(true, true)
	r.awaitState(s, billed)
	if err := r.Delete(t.Context(), crd); err != nil {
		t.Fatal(err)
	}
	apitest.Eventually(t, "the removal of the CRD", func(ctx context.Context) error {
		if err := r.Get(ctx, client.ObjectKeyFromObject(crd), &apiextensionsv1.CustomResourceDefinition{}); !kerrors.IsNotFound(err) {
			return errors.Join(errors.New("still exists"), err)
		}
		return nil
	})
}

// machineCRD returns a CRD with two versions, of which only v1 is served.
func machineCRD(group string) *apiextensionsv1.CustomResourceDefinition {
	yes := true
	anything := &apiextensionsv1.CustomResourceValidation{OpenAPIV3Schema: &apiextensionsv1.JSONSchemaProps{Type: "object", XPreserveUnknownFields: &yes}}
	return &apiextensionsv1.CustomResourceDefinition{
		ObjectMeta: metav1.ObjectMeta{Name: "machines." + group},
		Spec: apiextensionsv1.CustomResourceDefinitionSpec{
			Group: group,
			Names: apiextensionsv1.CustomResourceDefinitionNames{Plural: "machines", Singular: "machine", Kind: "Machine", ListKind: "MachineList"},
			Scope: apiextensionsv1.NamespaceScoped,
			Versions: []apiextensionsv1.CustomResourceDefinitionVersion{
				{Name: "v1", Served: true, Storage: true, Schema: anything},
				{Name: "v2", Served: false, Storage: false, Schema: anything},
			},
		},
	}
}

package apitest

import (
	"context"
	"testing"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

// RelaxReferences makes the namespace of a reference optional, as in the CRDs of
// older releases, until restore is called. kind is the plural resource name. path
// locates the reference under spec; "[]" selects the items of a list.
func RelaxReferences(t testing.TB, c client.Client, kind string, path ...string) (restore func()) {
	t.Helper()
	ctx := t.Context()
	crd := &apiextensionsv1.CustomResourceDefinition{}
	key := client.ObjectKey{Name: kind + ".finops.stakater.com"}
	if err := c.Get(ctx, key, crd); err != nil {
		t.Fatal(err)
	}
	original := crd.Spec.DeepCopy()
	reference := crd.Spec.Versions[0].Schema.OpenAPIV3Schema.Properties["spec"]
	var change func(s apiextensionsv1.JSONSchemaProps, path []string) apiextensionsv1.JSONSchemaProps
	change = func(s apiextensionsv1.JSONSchemaProps, path []string) apiextensionsv1.JSONSchemaProps {
		if len(path) == 0 {
			s.Required = []string{"name"}
			return s
		}
		if path[0] == "[]" {
			*s.Items.Schema = change(*s.Items.Schema, path[1:])
			return s
		}
		s.Properties[path[0]] = change(s.Properties[path[0]], path[1:])
		return s
	}
	crd.Spec.Versions[0].Schema.OpenAPIV3Schema.Properties["spec"] = change(reference, path)
	if err := c.Update(ctx, crd); err != nil {
		t.Fatal(err)
	}
	return func() {
		if err := c.Get(ctx, key, crd); err != nil {
			t.Fatal(err)
		}
		crd.Spec = *original
		if err := c.Update(ctx, crd); err != nil {
			t.Fatal(err)
		}
	}
}

// CreateLegacy creates an object that only a relaxed CRD accepts. It retries until
// the API server has loaded that CRD.
func CreateLegacy(t testing.TB, c client.Client, o map[string]any) *unstructured.Unstructured {
	t.Helper()
	u := &unstructured.Unstructured{Object: o}
	u.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(u.GetKind()))
	Eventually(t, "creation of a legacy object", func(ctx context.Context) error { return c.Create(ctx, u.DeepCopy()) })
	if err := c.Get(t.Context(), client.ObjectKeyFromObject(u), u); err != nil {
		t.Fatal(err)
	}
	return u
}

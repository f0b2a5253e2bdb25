package inventory

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"sigs.k8s.io/controller-runtime/pkg/client"

	billingv1alpha1 "github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/kube/manifest"
)

// AddToScheme registers the API types that this package reads.
func AddToScheme(scheme *runtime.Scheme) error {
	return errors.Join(v1alpha1.AddToScheme(scheme), billingv1alpha1.AddToScheme(scheme))
}

// DecodeManifests returns the catalog objects and Offerings in YAML or JSON text, and
// skips other kinds. An unknown field is an error. namespace is the default.
func DecodeManifests(text []byte, namespace string) (objects []client.Object, _ error) {
	scheme := runtime.NewScheme()
	documents, err := readObjects(text)
	if err := errors.Join(err, AddToScheme(scheme)); err != nil {
		return nil, err
	}
	decoder := serializer.NewCodecFactory(scheme, serializer.EnableStrict).UniversalDeserializer()
	for i, document := range documents {
		u := unstructured.Unstructured{Object: document}
		kind := u.GroupVersionKind()
		if kind.Version == "" || kind.Kind == "" {
			return nil, fmt.Errorf("object %d needs apiVersion and kind", i+1)
		}
		if kind.Group != v1alpha1.Group && kind != billingv1alpha1.OfferingGroupVersionKind {
			continue
		}
		data, _ := json.Marshal(document) //nolint:errchkjson // It was decoded from JSON.
		decoded, _, err := decoder.Decode(data, nil, nil)
		obj, ok := decoded.(client.Object)
		if err != nil || !ok || obj.GetName() == "" {
			return nil, fmt.Errorf("%s %q: %w", kind.Kind, u.GetName(), cmp.Or(err, errors.New("metadata.name is required")))
		}
		obj.SetNamespace(cmp.Or(obj.GetNamespace(), namespace))
		objects = append(objects, obj)
	}
	return objects, nil
}

// readObjects returns the non-empty objects up to an error, with lists expanded.
func readObjects(text []byte) (documents []map[string]any, _ error) {
	all, err := manifest.Read[map[string]any](text, manifest.Lenient)
	for _, document := range all {
		items, isList := document["items"].([]any)
		if !isList {
			items = []any{document}
		}
		for _, item := range items {
			if fields, _ := item.(map[string]any); len(fields) > 0 {
				documents = append(documents, fields)
			}
		}
	}
	return documents, err
}

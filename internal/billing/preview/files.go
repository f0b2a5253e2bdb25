package preview

import (
	"bytes"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/yaml"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

// A File is a name and its content.
type File struct {
	Name string
	Data []byte
}

// Files returns the objects as YAML, in the order in which to apply them.
func (m *Manifests) Files() (files []File, _ error) {
	version := v1alpha1.GroupVersion.String()
	for _, f := range []struct {
		name, version, kind string
		objects             []any
	}{
		{"00-namespaces.yaml", corev1.SchemeGroupVersion.String(), "Namespace", pointers(m.Namespaces)},
		{"10-meters.yaml", version, "CustomMeter", pointers(m.Meters)},
		{"20-prices.yaml", version, "PriceBook", pointers(m.PriceBooks)},
		{"30-offerings.yaml", version, "Offering", pointers(m.Offerings)},
		{"40-accounts.yaml", version, "BillingAccount", pointers(m.Accounts)},
		{"50-subscriptions.yaml", version, "Subscription", pointers(m.Subscriptions)},
		{"60-sets.yaml", version, "SubscriptionSet", pointers(m.Sets)},
		{"70-shared-costs.yaml", version, "SharedCost", pointers(m.SharedCosts)},
	} {
		var documents [][]byte
		for _, object := range f.objects {
			document, err := encode(object, f.version, f.kind)
			if err != nil {
				return nil, fmt.Errorf("cannot encode a %s: %w", f.kind, err)
			}
			documents = append(documents, document)
		}
		if len(documents) > 0 {
			files = append(files, File{Name: f.name, Data: bytes.Join(documents, []byte("---\n"))})
		}
	}
	return files, nil
}

func pointers[T any](objects []T) []any {
	all := make([]any, len(objects))
	for i := range objects {
		all[i] = &objects[i]
	}
	return all
}

func encode(object any, version, kind string) ([]byte, error) {
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(object)
	if err != nil {
		return nil, err
	}
	o := &unstructured.Unstructured{Object: content}
	o.SetAPIVersion(version)
	o.SetKind(kind)
	stripServerFields(o)
	return yaml.Marshal(o.Object)
}

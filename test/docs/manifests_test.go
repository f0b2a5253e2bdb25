package docs_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"testing"

	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	kyaml "k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/internal/testkit/catalogapitest"
)

// TestManifests validates every yaml block on a real API server, rejecting
// unknown fields.
func TestManifests(t *testing.T) {
	inManual(t)
	c := catalogapitest.Client(t)
	sent := 0
	for _, page := range pages(t) {
		for _, block := range codeBlocks(t, page, "yaml") {
			decoder := kyaml.NewYAMLOrJSONDecoder(bytes.NewBufferString(block), 4096)
			for {
				o := &unstructured.Unstructured{}
				err := decoder.Decode(o)
				if errors.Is(err, io.EOF) {
					break
				}
				if err != nil {
					t.Errorf("%s: %v\n%s", page, err, block)
					break
				}
				sent++
				if err := dryRunCreate(t, c, o); err != nil {
					t.Errorf("%s: %v\n%s", page, err, block)
				}
			}
		}
	}
	if sent < 5 {
		t.Errorf("found only %d manifests", sent)
	}
}

func dryRunCreate(t *testing.T, c client.Client, o *unstructured.Unstructured) error {
	t.Helper()
	if name := o.GetNamespace(); name != "" {
		ns := &unstructured.Unstructured{}
		ns.SetAPIVersion("v1")
		ns.SetKind("Namespace")
		ns.SetName(name)
		if err := c.Create(t.Context(), ns); err != nil && !kerrors.IsAlreadyExists(err) {
			return fmt.Errorf("cannot create namespace %q: %w", name, err)
		}
	} else {
		c = client.NewNamespacedClient(c, "default") // As kubectl does.
	}
	return c.Create(t.Context(), o, client.DryRunAll, client.FieldValidation("Strict"))
}

package install

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"
)

// fieldOwner is Helm's field manager. Helm 4 applies a chart's CRDs server-side at
// each install, which would conflict with any other manager.
const fieldOwner = client.FieldOwner("helm")

// ApplyCRDs creates or updates the CRD in each *.yaml file of dir and reports it to
// out. It applies nothing if a file is not a CRD.
func ApplyCRDs(ctx context.Context, c client.Client, dir fs.FS, out io.Writer) error {
	crds, err := readCRDs(dir)
	if err != nil {
		return err
	}
	for _, crd := range crds {
		if err := c.Apply(ctx, client.ApplyConfigurationFromUnstructured(crd), fieldOwner, client.ForceOwnership); err != nil {
			return fmt.Errorf("cannot apply CRD %s: %w", crd.GetName(), err)
		}
		fmt.Fprintln(out, "applied CRD", crd.GetName())
	}
	return nil
}

func readCRDs(dir fs.FS) ([]*unstructured.Unstructured, error) {
	files, err := fs.Glob(dir, "*.yaml")
	if err != nil || len(files) == 0 {
		return nil, errors.Join(errors.New("the CRD directory is missing or has no *.yaml files"), err)
	}
	crds := make([]*unstructured.Unstructured, len(files))
	for i, file := range files {
		text, err := fs.ReadFile(dir, file)
		if err != nil {
			return nil, fmt.Errorf("cannot read a CRD: %w", err)
		}
		crds[i] = &unstructured.Unstructured{}
		if err := yaml.Unmarshal(text, &crds[i].Object); err != nil {
			return nil, fmt.Errorf("cannot parse %s: %w", file, err)
		}
		if kind := crds[i].GetKind(); kind != "CustomResourceDefinition" {
			return nil, fmt.Errorf("%s has kind %q, want CustomResourceDefinition", file, kind)
		}
	}
	return crds, nil
}

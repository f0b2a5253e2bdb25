package apitest

import (
	"fmt"
	"io/fs"
	"path"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/yaml"

	providerfinops "github.com/provider-finops/provider-finops"
)

// CRDs returns the CRDs in a directory of the repository, such as package/crds. It reads
// the embedded copy: the test cache identifies a file by its path and modification time,
// so a test that opens one runs again in every new checkout.
func CRDs(dir string) ([]*apiextensionsv1.CustomResourceDefinition, error) {
	files, err := fs.ReadDir(providerfinops.Manifests, dir)
	if err != nil {
		return nil, fmt.Errorf("cannot list the CRDs: %w", err)
	}
	var crds []*apiextensionsv1.CustomResourceDefinition
	for _, file := range files {
		text, err := providerfinops.Manifests.ReadFile(path.Join(dir, file.Name()))
		if err != nil {
			return nil, fmt.Errorf("cannot read a CRD: %w", err)
		}
		crd := &apiextensionsv1.CustomResourceDefinition{}
		if err := yaml.Unmarshal(text, crd); err != nil {
			return nil, fmt.Errorf("cannot decode %s: %w", file.Name(), err)
		}
		crds = append(crds, crd)
	}
	return crds, nil
}

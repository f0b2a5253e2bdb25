package catalogapitest

import (
	"context"
	"fmt"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/clients/oci"
	"github.com/provider-finops/provider-finops/internal/core/catalog/artifact"
	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
)

// AddManifests makes cv deployable. It pushes a ConfigMap that is named after the
// component and has the version in data.version. host is the registry's address in the
// Registry object, which must be in the namespace of cv.
func AddManifests(ctx context.Context, registry *oci.Client, host string, cv *v1alpha1.ComponentVersion) error {
	content := ocm.Blob{MediaType: "application/yaml", Data: fmt.Appendf(nil,
		"{apiVersion: v1, kind: ConfigMap, metadata: {name: %q}, data: {version: %q}}", cv.Spec.ComponentRef.Name, cv.Spec.Tag)}
	packed, err := artifact.New(ocm.Blob{MediaType: artifact.ConfigType, Data: []byte("{}")}, content, nil)
	if err != nil {
		return err
	}
	cv.Spec.Entrypoint = &v1alpha1.Entrypoint{ResourceName: "manifests", Type: v1alpha1.EntrypointTypeManifests}
	cv.Spec.Resources = map[string]v1alpha1.ResourceAccess{"manifests": {
		Repository: host + "/source", Access: v1alpha1.AccessLocalBlob, Type: "kubernetesManifest", Digest: content.Describe().Digest.String(),
	}}
	return registry.PushManifest(ctx, "source", packed.Manifest, packed.Blobs, cv.Name)
}

package registrytest

import (
	"net/http"
	"path"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
)

// Component returns an Open Component Model (OCM) descriptor: the document that
// describes a component version and its references to others. It has no resources,
// such as charts or images. Each argument has the form name:version.
func Component(id string, references ...string) *ocm.Descriptor {
	d := &ocm.Descriptor{Provider: "example.com"}
	d.Name, d.Version, _ = strings.Cut(id, ":")
	for _, reference := range references {
		name, version, _ := strings.Cut(reference, ":")
		d.References = append(d.References, ocm.Reference{Name: path.Base(name), ComponentName: name, Version: version})
	}
	return d
}

// Pack returns the OCI artifact that holds a descriptor and the blobs stored with it.
func Pack(t testing.TB, d *ocm.Descriptor, local ...ocm.Blob) *ocm.Artifact {
	t.Helper()
	document, err := ocm.Encode(d)
	must(t, err)
	artifact, err := ocm.Pack(document, local...)
	must(t, err)
	return artifact
}

// Push uploads a component version and returns its manifest digest.
func (r *Registry) Push(t testing.TB, subPath string, d *ocm.Descriptor, local ...ocm.Blob) string {
	t.Helper()
	artifact := Pack(t, d, local...)
	must(t, r.Client.Push(t.Context(), subPath, artifact))
	return artifact.Manifest.Describe().Digest.String()
}

// Delete removes the component version name:version.
func (r *Registry) Delete(t testing.TB, subPath, id string) {
	t.Helper()
	name, version, _ := strings.Cut(id, ":")
	repository := ocm.Repository{SubPath: subPath, Component: name}.Path()
	digest, err := r.Client.Resolve(t.Context(), repository, ocm.Tag(version))
	must(t, err)
	request, err := http.NewRequestWithContext(t.Context(), http.MethodDelete, r.url+"/v2/"+repository+"/manifests/"+digest, nil)
	must(t, err)
	request.SetBasicAuth(Username, Password)
	response, err := r.http.Do(request)
	must(t, err)
	must(t, response.Body.Close())
	if response.StatusCode != http.StatusAccepted {
		t.Fatalf("delete %s: %s", id, response.Status)
	}
}

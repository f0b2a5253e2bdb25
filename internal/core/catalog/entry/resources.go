package entry

import (
	"cmp"
	"slices"
	"strings"

	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
)

// Access says how a resource is retrieved.
type Access string

const (
	// OCI is an artifact with its own manifest.
	OCI Access = "oci"
	// LocalBlob is content in the component's own repository.
	LocalBlob Access = "localBlob"
	// External cannot be retrieved from a registry.
	External Access = "external"
)

// Resource is an artifact of a catalog entry.
type Resource struct {
	// Image is zero for an External resource. The digest takes precedence over the tag.
	ocm.Image

	// Type is the OCM type without a version suffix.
	Type      string
	Access    Access
	MediaType string
	// Insecure is true for plain HTTP.
	Insecure bool
	// ValuesTemplate is the key of the resource from which a chart's Values are rendered.
	ValuesTemplate string
	Values         string
	// Chart is set for the Helm chart that the component deploys, if it could be read.
	Chart Chart
}

// Chart is the metadata from a Helm chart's Chart.yaml.
type Chart struct {
	Name, Description, Version, AppVersion string
}

var (
	ociAccessTypes  = []string{"ociArtifact", "OCIArtifact", "ociRegistry", "ociImage", "OCIImage"}
	blobAccessTypes = []string{"localBlob", "LocalBlob", "localOciBlob"}
)

func (m mapper) mapResources() {
	m.entry.Resources = make(map[string]Resource, len(m.keys))
	for i, source := range m.stored.Descriptor.Resources {
		r := m.locate(m.keys[i], source.Access)
		r.Type = ocm.BaseType(source.Type)
		r.MediaType = source.Access.Field("mediaType")
		m.entry.Resources[m.keys[i]] = r
	}
}

// locate converts the access field of an OCM resource to a
// registry location. A relativeOciReference points into the component's own registry.
func (m mapper) locate(key string, access ocm.Access) Resource {
	switch kind := access.Type(); {
	case slices.Contains(ociAccessTypes, kind):
		reference := access.Field("imageReference")
		return m.image(key, reference, strings.HasPrefix(reference, "http://"))
	case kind == "relativeOciReference":
		return m.image(key, "oci://"+m.options.Host+"/"+access.Field("reference"), m.options.PlainHTTP)
	case slices.Contains(blobAccessTypes, kind):
		return m.blob(key, access)
	}
	return Resource{Access: External}
}

func (m mapper) image(key, reference string, insecure bool) Resource {
	image, err := ocm.ParseImage(reference)
	if err != nil {
		m.warnf(problem.InvalidAccess, "resource %s: %v", key, err)
		return Resource{Access: External}
	}
	return Resource{Image: image, Access: OCI, Insecure: insecure}
}

// blob locates a resource that is stored as a layer of the component's manifest. If
// globalAccess says that it is also published as an OCI artifact, that is preferred.
func (m mapper) blob(key string, access ocm.Access) Resource {
	digest := cmp.Or(access.Field("localReference"), access.Field("digest"))
	if global, _ := access["globalAccess"].(map[string]any); slices.Contains(ociAccessTypes, ocm.Access(global).Type()) {
		r := m.locate(key, global)
		// The blob is the artifact's manifest or an archive of it. An artifact cannot
		// be pulled by the archive's digest.
		if r.Access == OCI && ocm.IsDigest(digest) && strings.HasSuffix(access.Field("mediaType"), "+json") {
			r.Digest = cmp.Or(r.Digest, digest)
		}
		return r
	}
	if strings.Contains(digest, ",") { // Split into several layers.
		return Resource{Access: External}
	}
	if !ocm.IsDigest(digest) || !slices.Contains(m.stored.Blobs, digest) {
		m.warnf(problem.BlobMissing, "resource %s: %.200q is not a layer of the component's manifest", key, digest)
		return Resource{Access: External}
	}
	image := ocm.Image{Host: m.options.Host, Repository: m.stored.Repository.Path(), Digest: digest}
	return Resource{Image: image, Access: LocalBlob, Insecure: m.options.PlainHTTP}
}

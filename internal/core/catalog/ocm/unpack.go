package ocm

import (
	"archive/tar"
	"bytes"
	"io"
	"path"
	"slices"
	"strings"

	"github.com/opencontainers/go-digest"
	v1 "github.com/opencontainers/image-spec/specs-go/v1"

	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
)

const (
	configType     = "application/vnd.ocm.software.component.config.v1+json"
	descriptorType = "application/vnd.ocm.software.component-descriptor.v2"
	gardenerType   = "application/vnd.gardener.cloud.cnudie.component-descriptor.v2"
	descriptorFile = "component-descriptor.yaml"

	versionAnnotation    = "software.ocm.componentversion"
	descriptorAnnotation = "software.ocm.descriptor"

	maxConfigBytes = 64 << 10
	// tarOverhead allows for headers and padding around a descriptor of maximum size.
	tarOverhead = 16 << 10
)

var (
	configTypes = []string{
		configType,
		"application/vnd.gardener.cloud.cnudie.component.config.v1+json",
		"application/vnd.oci.gardener.cloud.cnudie.component-descriptor-metadata.config.v2+json",
	}
	descriptorTypes = []string{
		descriptorType + "+json", descriptorType + "+yaml", descriptorType + "+yaml+tar",
		gardenerType + "+json", gardenerType + "+yaml", gardenerType + "+yaml+tar",
		"application/vnd.oci.gardener.cloud.cnudie.component-descriptor.config.v2+yaml+tar",
	}
)

// Stored is a component version as found in a registry.
type Stored struct {
	Descriptor *Descriptor
	Repository Repository
	// Digest is the digest of the tagged manifest or index.
	Digest string
	// Blobs has the digests of its layers and index entries.
	Blobs []string
}

// Fetch returns the content with a digest. It must verify the digest, and fail with
// TooLarge after reading more than limit bytes.
type Fetch func(digest string, limit int64) ([]byte, error)

// manifest is an image manifest or an index.
type manifest struct {
	Config      v1.Descriptor     `json:"config"`
	Layers      []v1.Descriptor   `json:"layers"`
	Manifests   []v1.Descriptor   `json:"manifests"`
	Annotations map[string]string `json:"annotations"`
}

type config struct {
	Layer *v1.Descriptor `json:"componentDescriptorLayer"`
}

// Unpack reads a component version, given the manifest or index that its tag points to.
// It fails with NotFound if that is another kind of artifact.
//
// The manifest's config blob names the layer with the component descriptor, a JSON or
// YAML document that may be in a tar archive. Gardener media types are legacy names.
func Unpack(repository Repository, tag string, tagged []byte, manifests, blobs Fetch) (*Stored, error) {
	var top manifest
	if err := unmarshalJSON(tagged, &top); err != nil {
		return nil, unreadable("manifest: %v", err)
	}
	image, err := descriptorManifest(top, manifests)
	if err != nil {
		return nil, err
	}
	if !slices.Contains(configTypes, image.Config.MediaType) {
		return nil, problem.New(problem.NotFound, "%s:%s is not a component version", repository.Path(), tag)
	}
	layer, err := descriptorLayer(image, blobs)
	if err != nil {
		return nil, err
	}
	data, err := readDescriptor(layer, blobs)
	if err != nil {
		return nil, err
	}
	d, err := Decode(data)
	if err != nil {
		return nil, err
	}
	id := d.Name + ":" + d.Version
	if d.Name != repository.Component || Tag(d.Version) != tag {
		return nil, problem.New(problem.IdentityMismatch, "%s:%s holds the descriptor of %s", repository.Path(), tag, id)
	}
	for _, m := range []manifest{top, image} {
		if value, ok := m.Annotations[versionAnnotation]; ok && Tag(strings.TrimPrefix(value, repositoryMarker)) != Tag(id) {
			return nil, problem.New(problem.IdentityMismatch, "annotation %s is %.400q, but the descriptor is of %s", versionAnnotation, value, id)
		}
	}
	stored := &Stored{Descriptor: d, Repository: repository, Digest: digest.FromBytes(tagged).String()}
	for _, blob := range slices.Concat(image.Layers, top.Manifests) {
		stored.Blobs = append(stored.Blobs, blob.Digest.String())
	}
	return stored, nil
}

// descriptorManifest returns top, or for an index its annotated or else first entry.
func descriptorManifest(top manifest, manifests Fetch) (image manifest, err error) {
	if len(top.Manifests) == 0 {
		return top, nil
	}
	chosen := top.Manifests[0]
	annotated := 0
	for _, entry := range top.Manifests {
		if entry.Annotations[descriptorAnnotation] == "true" {
			chosen = entry
			annotated++
		}
	}
	if annotated > 1 {
		return image, unreadable("%d index entries have annotation %s, want at most one", annotated, descriptorAnnotation)
	}
	if err := manifests.readJSON("manifest", chosen, MaxDocumentBytes, &image); err != nil {
		return image, err
	}
	if image.Manifests != nil {
		return image, unreadable("nested indexes are not supported")
	}
	return image, nil
}

func descriptorLayer(image manifest, blobs Fetch) (v1.Descriptor, error) {
	var c config
	if err := blobs.readJSON("config", image.Config, maxConfigBytes, &c); err != nil {
		return v1.Descriptor{}, err
	}
	if c.Layer != nil {
		return *c.Layer, nil
	}
	layers := slices.DeleteFunc(slices.Clone(image.Layers), func(l v1.Descriptor) bool { return !slices.Contains(descriptorTypes, l.MediaType) })
	if len(layers) != 1 {
		return v1.Descriptor{}, unreadable("the config has no componentDescriptorLayer and the manifest has %d descriptor layers, want one", len(layers))
	}
	return layers[0], nil
}

func readDescriptor(layer v1.Descriptor, blobs Fetch) ([]byte, error) {
	if !slices.Contains(descriptorTypes, layer.MediaType) {
		return nil, unreadable("unknown descriptor media type %.128q", layer.MediaType)
	}
	if !strings.HasSuffix(layer.MediaType, "+tar") {
		return blobs.read("descriptor", layer, MaxDocumentBytes)
	}
	data, err := blobs.read("descriptor archive", layer, MaxDocumentBytes+tarOverhead)
	if err != nil {
		return nil, err
	}
	archive := tar.NewReader(bytes.NewReader(data))
	for {
		header, err := archive.Next()
		if err != nil {
			return nil, unreadable("the descriptor archive has no %s: %v", descriptorFile, err)
		}
		if header.Typeflag != tar.TypeReg || path.Clean(strings.TrimLeft(header.Name, "/")) != descriptorFile {
			continue
		}
		// A sparse file can be larger than its archive. Decode rejects the extra byte.
		if data, err = io.ReadAll(io.LimitReader(archive, MaxDocumentBytes+1)); err != nil {
			return nil, unreadable("descriptor archive: %v", err)
		}
		return data, nil
	}
}

func (f Fetch) read(what string, content v1.Descriptor, limit int64) ([]byte, error) {
	if err := content.Digest.Validate(); err != nil {
		return nil, unreadable("%s: %v", what, err)
	}
	data, err := f(content.Digest.String(), limit)
	// The tag exists, so missing content must not be mistaken for a removal.
	if reason := problem.ReasonOf(err); reason == problem.NotFound || reason == problem.TooLarge {
		return nil, unreadable("%s: %v", what, err)
	}
	if err == nil && int64(len(data)) != content.Size {
		return nil, problem.New(problem.DigestMismatch, "%s has %d bytes, but %d were declared", what, len(data), content.Size)
	}
	return data, err
}

func (f Fetch) readJSON(what string, content v1.Descriptor, limit int64, into any) error {
	data, err := f.read(what, content, limit)
	if err != nil {
		return err
	}
	if err := unmarshalJSON(data, into); err != nil {
		return unreadable("%s: %v", what, err)
	}
	return nil
}

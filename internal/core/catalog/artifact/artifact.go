// Package artifact builds the OCI artifacts that Flux pulls through an OCIRepository.
// Equal content gives equal bytes, also across releases of Go and of the libraries,
// so that upgrading the controller redeploys nothing. See docs/design/catalog.md#rendering.
package artifact

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/opencontainers/image-spec/specs-go"
	v1 "github.com/opencontainers/image-spec/specs-go/v1"

	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
)

// The media types of a Flux artifact.
const (
	ConfigType = "application/vnd.cncf.flux.config.v1+json"
	LayerType  = "application/vnd.cncf.flux.content.v1.tar+gzip"
)

// Files maps slash-separated paths to file contents.
type Files map[string][]byte

// Names returns the sorted paths.
func (f Files) Names() []string { return slices.Sorted(maps.Keys(f)) }

// An Artifact is an OCI manifest with the content that it refers to.
type Artifact struct {
	Manifest ocm.Blob
	// Blobs has the config, then the layers.
	Blobs []ocm.Blob
}

// Digest returns the digest of the manifest.
func (a *Artifact) Digest() string { return a.Manifest.Describe().Digest.String() }

// Size returns the total size of the manifest and the blobs, in bytes.
func (a *Artifact) Size() int64 {
	size := len(a.Manifest.Data)
	for _, blob := range a.Blobs {
		size += len(blob.Data)
	}
	return int64(size)
}

// Pack returns a Flux artifact. It fails if a path does not fit a USTAR header.
func Pack(files Files, annotations map[string]string) (*Artifact, error) {
	layer, err := Tar(files)
	if err != nil {
		return nil, err
	}
	return New(ocm.Blob{MediaType: ConfigType, Data: []byte("{}")}, ocm.Blob{MediaType: LayerType, Data: layer}, annotations)
}

// New returns an artifact with one layer and a fixed creation time.
func New(config, layer ocm.Blob, annotations map[string]string) (*Artifact, error) {
	manifest := v1.Manifest{
		Versioned:   specs.Versioned{SchemaVersion: 2},
		MediaType:   v1.MediaTypeImageManifest,
		Config:      config.Describe(),
		Layers:      []v1.Descriptor{layer.Describe()},
		Annotations: map[string]string{v1.AnnotationCreated: "1970-01-01T00:00:00Z"},
	}
	maps.Copy(manifest.Annotations, annotations)
	data, err := JSON(manifest)
	if err != nil {
		return nil, err
	}
	return &Artifact{Manifest: ocm.Blob{MediaType: manifest.MediaType, Data: data}, Blobs: []ocm.Blob{config, layer}}, nil
}

// Tar returns a tar.gz archive without times or owners. It is not compressed, because
// the output of the compressor can change between Go releases.
func Tar(files Files) ([]byte, error) {
	var out bytes.Buffer
	zipped, err := gzip.NewWriterLevel(&out, gzip.NoCompression)
	if err != nil {
		return nil, err
	}
	archive := tar.NewWriter(zipped)
	for _, name := range files.Names() {
		header := tar.Header{Typeflag: tar.TypeReg, Name: name, Mode: 0o644, Size: int64(len(files[name])), Format: tar.FormatUSTAR}
		if err := archive.WriteHeader(&header); err != nil {
			return nil, fmt.Errorf("cannot archive %q: %w", name, err)
		}
		if _, err := archive.Write(files[name]); err != nil {
			return nil, err
		}
	}
	if err := errors.Join(archive.Close(), zipped.Close()); err != nil {
		return nil, err
	}
	return out.Bytes(), nil
}

// ParseManifest parses an OCI manifest or index, whichever into points to.
func ParseManifest(data []byte, into any) error {
	// DecodeValue enforces the limits that json.Unmarshal lacks.
	if _, err := ocm.DecodeValue(data); err != nil {
		return fmt.Errorf("invalid OCI manifest: %w", err)
	}
	if err := json.Unmarshal(data, into); err != nil {
		return fmt.Errorf("invalid OCI manifest: %w", err)
	}
	return nil
}

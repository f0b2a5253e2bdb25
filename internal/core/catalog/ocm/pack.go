package ocm

import (
	"archive/tar"
	"bytes"
	"encoding/json"

	"github.com/opencontainers/go-digest"
	"github.com/opencontainers/image-spec/specs-go"
	v1 "github.com/opencontainers/image-spec/specs-go/v1"
)

// Blob is content with its media type.
type Blob struct {
	MediaType string
	Data      []byte
}

// Describe returns the media type, digest and size by which a manifest refers to b.
func (b Blob) Describe() v1.Descriptor {
	return v1.Descriptor{MediaType: b.MediaType, Digest: digest.FromBytes(b.Data), Size: int64(len(b.Data))}
}

// Artifact is a component version in the form in which it is pushed.
type Artifact struct {
	Component, Version string
	Manifest           Blob
	// Blobs has the config, the descriptor and the local blobs, in that order.
	Blobs []Blob
}

// Pack validates a descriptor document and packages it, unchanged, with the content
// of its localBlob resources. YAML is wrapped in a tar archive, as the ocm CLI does.
// Equal input gives equal digests.
func Pack(document []byte, local ...Blob) (*Artifact, error) {
	d, err := Decode(document)
	if err != nil {
		return nil, err
	}
	layer := Blob{descriptorType + "+json", document}
	if !json.Valid(document) {
		if layer, err = tarLayer(document); err != nil {
			return nil, err
		}
	}
	layers := append(make([]v1.Descriptor, 0, len(local)+1), layer.Describe())
	for _, blob := range local {
		layers = append(layers, blob.Describe())
	}
	configBlob := Blob{MediaType: configType}
	if configBlob.Data, err = marshal(config{Layer: &layers[0]}); err != nil {
		return nil, err
	}
	image, err := marshal(v1.Manifest{
		Versioned:   specs.Versioned{SchemaVersion: 2},
		MediaType:   v1.MediaTypeImageManifest,
		Config:      configBlob.Describe(),
		Layers:      layers,
		Annotations: map[string]string{versionAnnotation: d.Name + ":" + d.Version},
	})
	if err != nil {
		return nil, err
	}
	return &Artifact{Component: d.Name, Version: d.Version, Manifest: Blob{v1.MediaTypeImageManifest, image}, Blobs: append([]Blob{configBlob, layer}, local...)}, nil
}

func tarLayer(document []byte) (Blob, error) {
	var out bytes.Buffer
	archive := tar.NewWriter(&out)
	if err := archive.WriteHeader(&tar.Header{Name: descriptorFile, Mode: 0o644, Size: int64(len(document))}); err != nil {
		return Blob{}, err
	}
	if _, err := archive.Write(document); err != nil {
		return Blob{}, err
	}
	if err := archive.Close(); err != nil {
		return Blob{}, err
	}
	return Blob{descriptorType + "+yaml+tar", out.Bytes()}, nil
}

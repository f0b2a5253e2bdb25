// Package constructor builds component versions from a component constructor, the source
// format of OCM. Equal files give equal digests.
package constructor

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
	"github.com/provider-finops/provider-finops/internal/kube/manifest"
)

// FileName is the file that is read from a directory.
const FileName = "component-constructor.yaml"

// Options complete a constructor file.
type Options struct {
	// Version applies to components that state none.
	Version string
	// Variables replace ${NAME}. Other such text is kept, as inline scripts need it.
	Variables map[string]string
	// Stdin is read for the path "-".
	Stdin io.Reader
}

// Load builds the component versions of a file or directory, in the file's order.
func Load(path string, options Options) ([]*ocm.Artifact, error) {
	file, text, err := Read(path, options.Stdin)
	if err != nil {
		return nil, err
	}
	artifacts, err := Build(text, filepath.Dir(file), options)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	return artifacts, nil
}

// Read returns the name and UTF-8 text of a file, of a directory's constructor file, or
// for "-" of stdin.
func Read(path string, stdin io.Reader) (file string, text []byte, err error) {
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		path = filepath.Join(path, FileName)
	}
	if path == "-" {
		text, err = readAll(stdin)
	} else {
		text, err = readFile(path)
	}
	if err != nil {
		return path, nil, err
	}
	if text, err = manifest.Clean(text); err != nil {
		return path, nil, fmt.Errorf("%s: %w", path, err)
	}
	return path, text, nil
}

// Build is Load for the text of a file. Relative input paths start at dir.
func Build(text []byte, dir string, options Options) ([]*ocm.Artifact, error) {
	components, err := parse(text, options.Variables)
	if err != nil {
		return nil, err
	}
	artifacts := make([]*ocm.Artifact, len(components))
	for i, c := range components {
		c.Version = cmp.Or(c.Version, options.Version)
		if artifacts[i], err = c.build(dir); err != nil {
			return nil, fmt.Errorf("components[%d] (%s): %w", i, c.Name, err)
		}
	}
	return artifacts, nil
}

func (c component) build(dir string) (*ocm.Artifact, error) {
	if c.Version == "" {
		return nil, errors.New("version is required: set it in the file or with --version")
	}
	resources, err := buildElements("resources", c.Resources, c.Version, dir)
	if err != nil {
		return nil, err
	}
	sources, err := buildElements("sources", c.Sources, c.Version, dir)
	if err != nil {
		return nil, err
	}
	// The descriptor schema requires these lists even if they are empty.
	fields := map[string]any{
		"name": c.Name, "version": c.Version, "provider": c.Provider, "repositoryContexts": []any{},
		"resources":           append([]element{}, c.Resources...),
		"sources":             append([]element{}, c.Sources...),
		"componentReferences": append(append([]reference{}, c.ComponentReferences...), c.References...),
	}
	if len(c.Labels) > 0 {
		fields["labels"] = c.Labels
	}
	var descriptor bytes.Buffer
	encoder := json.NewEncoder(&descriptor)
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(map[string]any{"meta": map[string]string{"schemaVersion": "v2"}, "component": fields}); err != nil {
		return nil, err
	}
	return ocm.Pack(bytes.TrimSpace(descriptor.Bytes()), append(resources, sources...)...)
}

// buildElements fills in defaults, and replaces each input by an access to a returned blob.
func buildElements(field string, elements []element, version, dir string) (blobs []ocm.Blob, _ error) {
	for i := range elements {
		e := &elements[i]
		relation := "external"
		if err := e.validate(); err != nil {
			return nil, fmt.Errorf("%s[%d]: %w", field, i, err)
		}
		if e.Input != nil {
			blob, err := e.Input.read(dir, e.Type)
			if err != nil {
				return nil, fmt.Errorf("%s[%d].input: %w", field, i, err)
			}
			digest := blob.Describe().Digest
			e.Access = ocm.Access{"type": "localBlob", "localReference": digest.String(), "mediaType": blob.MediaType}
			if e.Input.Repository != "" {
				e.Access["referenceName"] = e.Input.Repository
			}
			if !e.Inline.SkipDigestGeneration && !e.Options.SkipDigestGeneration {
				e.Digest = map[string]string{"hashAlgorithm": "SHA-256", "normalisationAlgorithm": "genericBlobDigest/v1", "value": digest.Encoded()}
			}
			blobs = append(blobs, blob)
			relation = "local"
		}
		e.Version = cmp.Or(e.Version, version)
		e.Relation = cmp.Or(e.Relation, relation)
		if field == "sources" {
			e.Relation = ""
			e.Digest = nil
		}
	}
	return blobs, nil
}

func (e *element) validate() error {
	switch {
	case e.Type == "":
		return errors.New("type is required, such as kubernetesManifest, helmChart or ociImage")
	case (e.Input == nil) == (e.Access == nil):
		return errors.New("set either input, for local content, or access, for a reference")
	case e.Access != nil && e.Access.Type() == "":
		return errors.New("access.type is required, such as ociArtifact")
	case e.Access.Type() == "ociArtifact":
		if _, err := ocm.ParseImage(e.Access.Field("imageReference")); err != nil {
			return fmt.Errorf("access.imageReference: %w", err)
		}
	}
	return nil
}

package inventory

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	billingv1alpha1 "github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/constructor"
	"github.com/provider-finops/provider-finops/internal/catalog/discovery"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/core/catalog"
	"github.com/provider-finops/provider-finops/internal/core/catalog/entry"
	"github.com/provider-finops/provider-finops/internal/core/catalog/lint"
	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
)

// FileOptions say how to read files.
type FileOptions struct {
	constructor.Options

	// Namespace applies to manifests that have none.
	Namespace string
	// Host completes relative image references. It may be empty.
	Host string
}

// A fileReader collects the content of files before it is added to an Inventory.
type fileReader struct {
	*Inventory

	options   FileOptions
	local     localRegistry
	manifests apiObjects
	origins   map[catalog.Ref]string // The file of each ComponentVersion manifest.
}

// AddFiles reads component constructors, component descriptors and Kubernetes manifests.
// Invalid content becomes a lint finding; only a file that cannot be read is an error.
func (in *Inventory) AddFiles(ctx context.Context, paths []string, options FileOptions) error {
	r := &fileReader{
		Inventory: in, options: options, origins: map[catalog.Ref]string{},
		local: localRegistry{descriptors: map[string]map[string]*ocm.Descriptor{}, blobs: map[string][]byte{}},
	}
	for _, path := range expand(paths) {
		file, text, err := constructor.Read(path, options.Stdin)
		if errors.Is(err, os.ErrNotExist) {
			return fmt.Errorf("%w; to check a registry, start with oci:// or http://", err)
		}
		if err != nil {
			return err
		}
		if err := r.read(file, text); err != nil {
			in.problems = append(in.problems, lint.InvalidDescriptor.Finding(file, err.Error()))
			in.files[file] = file
		}
	}
	if len(r.origins) > 0 && (len(r.local.descriptors) > 0 || options.Host != "") {
		return errors.New("lint ComponentVersion manifests on their own, without packages or --registry")
	}
	in.addObjects(&r.manifests)
	for ref, file := range r.origins {
		in.files[lint.Subject(in.catalog().Get(ref))] = file
	}
	registry := Registry{Options: entry.Options{Host: cmp.Or(options.Host, "registry.invalid")}}
	return in.addScan(registry, r.local, discovery.Scan(ctx, r.local, discovery.Options{Options: registry.Options}, nil), false)
}

// expand replaces each directory without a constructor file by its YAML and JSON files.
func expand(paths []string) (files []string) {
	for _, path := range paths {
		entries, _ := os.ReadDir(path) // constructor.Read reports the error.
		entries = slices.DeleteFunc(entries, func(e os.DirEntry) bool {
			return !slices.Contains([]string{".yaml", ".yml", ".json"}, filepath.Ext(e.Name()))
		})
		if len(entries) == 0 || slices.ContainsFunc(entries, func(e os.DirEntry) bool { return e.Name() == constructor.FileName }) {
			files = append(files, path)
			continue
		}
		for _, e := range entries {
			files = append(files, filepath.Join(path, e.Name()))
		}
	}
	return files
}

// read tells the formats apart by the keys of the first document.
func (r *fileReader) read(file string, text []byte) error {
	var first map[string]any
	if documents, _ := readObjects(text); len(documents) > 0 { // Each format reports its own errors.
		first = documents[0]
	}
	switch {
	case first["meta"] != nil || first["component"] != nil || first["apiVersion"] == "ocm.software/v3alpha1":
		return r.readDescriptor(file, text)
	case first["apiVersion"] != nil || first["kind"] != nil:
		return r.readManifests(file, text)
	}
	artifacts, err := constructor.Build(text, filepath.Dir(file), r.options.Options)
	for _, a := range artifacts {
		err = errors.Join(err, r.readDescriptor(file, a.Blobs[1].Data, a.Blobs...))
	}
	return err
}

func (r *fileReader) readDescriptor(file string, document []byte, blobs ...ocm.Blob) error {
	id, err := r.local.add(document, blobs...)
	r.files[id] = file
	return err
}

func (r *fileReader) readManifests(file string, text []byte) error {
	items, err := DecodeManifests(text, r.options.Namespace)
	for _, obj := range items {
		switch o := obj.(type) {
		case *v1alpha1.Component:
			r.manifests.components.Items = append(r.manifests.components.Items, *o)
		case *v1alpha1.ComponentVersion:
			if _, twice := r.origins[objects.Ref(o)]; twice {
				return errors.New("ComponentVersion " + o.Name + " is defined twice")
			}
			r.manifests.versions.Items = append(r.manifests.versions.Items, *o)
			r.origins[objects.Ref(o)] = file
		case *v1alpha1.ReferenceGrant:
			r.manifests.grants.Items = append(r.manifests.grants.Items, *o)
		case *billingv1alpha1.Offering:
			r.addOffering(o)
			r.files["Offering "+objects.Ref(o).String()] = file
		}
	}
	return err
}

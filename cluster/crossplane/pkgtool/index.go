package main

import (
	"context"
	"errors"
	"flag"
	"fmt"

	"github.com/crossplane/crossplane-runtime/v2/pkg/xpkg"
	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"github.com/google/go-containerregistry/pkg/v1/types"
)

// index combines image tarballs or packages, one per architecture, into an OCI
// image index. It pushes the index with the credentials of "docker login", or
// writes it to a directory.
func index(flags *flag.FlagSet) func(context.Context, []string) error {
	reference := flags.String("name", "", "`reference` of the index: REGISTRY/REPOSITORY:TAG")
	dir := flags.String("layout", "", "write an OCI image layout to this `directory` instead of pushing")
	return func(ctx context.Context, files []string) error {
		if len(files) == 0 {
			return errors.New("usage: pkgtool index --name REFERENCE [--layout DIRECTORY] FILE [FILE...]")
		}
		tag, err := name.NewTag(*reference, name.StrictValidation)
		if err != nil {
			return fmt.Errorf("invalid --name: %w", err)
		}
		var combined v1.ImageIndex = empty.Index
		for _, file := range files {
			image, platform, err := loadAsOCI(file)
			if err != nil {
				return fmt.Errorf("cannot read %q: %w", file, err)
			}
			combined = mutate.AppendManifests(combined, mutate.IndexAddendum{Add: image, Descriptor: v1.Descriptor{Platform: platform}})
		}
		if *dir == "" {
			return remote.WriteIndex(tag, combined, remote.WithContext(ctx), remote.WithAuthFromKeychain(authn.DefaultKeychain))
		}
		path, err := layout.Write(*dir, empty.Index)
		if err != nil {
			return fmt.Errorf("cannot create an image layout: %w", err)
		}
		return path.AppendIndex(combined, layout.WithAnnotations(map[string]string{
			"org.opencontainers.image.ref.name": tag.TagStr(),
			"io.containerd.image.name":          *reference,
		}))
	}
}

// loadAsOCI reads a tarball and gives it OCI media types, which an image layout
// requires. The layers of a package get the annotations that Crossplane reads.
func loadAsOCI(file string) (v1.Image, *v1.Platform, error) {
	source, err := tarball.ImageFromPath(file, nil)
	if err != nil {
		return nil, nil, err
	}
	config, err := source.ConfigFile()
	if err != nil {
		return nil, nil, err
	}
	if source, err = xpkg.AnnotateLayers(source); err != nil {
		return nil, nil, err
	}
	manifest, err := source.Manifest()
	if err != nil {
		return nil, nil, err
	}
	layers, err := source.Layers()
	if err != nil {
		return nil, nil, err
	}
	image := mutate.ConfigMediaType(mutate.MediaType(empty.Image, types.OCIManifestSchema1), types.OCIConfigJSON)
	for i, layer := range layers {
		image, err = mutate.Append(image, mutate.Addendum{Layer: layer, MediaType: types.OCILayer, Annotations: manifest.Layers[i].Annotations})
		if err != nil {
			return nil, nil, err
		}
	}
	image, err = mutate.ConfigFile(image, config)
	if err != nil {
		return nil, nil, err
	}
	return image, config.Platform(), nil
}

package discovery

import (
	"context"

	"github.com/provider-finops/provider-finops/internal/core/catalog/entry"
	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
	"github.com/provider-finops/provider-finops/internal/core/catalog/render"
	"github.com/provider-finops/provider-finops/internal/core/catalog/values"
)

// Source returns the functions that read the content of a repository.
func Source(ctx context.Context, registry Registry, repository string) render.Source {
	return render.Source{
		Manifests: func(digest string, _ int64) ([]byte, error) {
			manifest, err := registry.Manifest(ctx, repository, digest)
			return manifest.Data, err
		},
		Blobs: func(digest string, limit int64) ([]byte, error) { return registry.Blob(ctx, repository, digest, limit) },
	}
}

// Template returns the values template of a chart, and its data as the descriptor has it.
func Template(ctx context.Context, registry Registry, stored *ocm.Stored, options entry.Options, chart string) (string, values.Data, error) {
	e, err := entry.New(stored, options)
	if err != nil {
		return "", values.Data{}, err
	}
	source := e.Resources[e.Resources[chart].ValuesTemplate]
	if source.Access != entry.LocalBlob {
		return "", values.Data{}, problem.New(render.Failed, "resource %s has no values template", chart)
	}
	text, err := registry.Blob(ctx, source.Repository, source.Digest, values.MaxBytes)
	if err != nil {
		return "", values.Data{}, err
	}
	return string(text), values.Data{OCIResources: localImages(e, options), Component: *stored.Descriptor}, nil
}

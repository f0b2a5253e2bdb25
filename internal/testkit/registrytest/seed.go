package registrytest

import (
	"errors"
	"os"
	"path/filepath"

	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
)

// Seed writes a component version directly into the registry's storage. It is much
// faster than a push, which syncs every file, and it sends no notification.
func (r *Registry) Seed(artifact *ocm.Artifact) error {
	repository := filepath.Join("repositories", ocm.Repository{Component: artifact.Component}.Path())
	files := map[string][]byte{}
	add := func(blob ocm.Blob, links string) {
		digest := blob.Describe().Digest
		files[filepath.Join("blobs/sha256", digest.Encoded()[:2], digest.Encoded(), "data")] = blob.Data
		files[filepath.Join(repository, links, "sha256", digest.Encoded(), "link")] = []byte(digest)
	}
	for _, blob := range artifact.Blobs {
		add(blob, "_layers")
	}
	add(artifact.Manifest, "_manifests/revisions")
	files[filepath.Join(repository, "_manifests/tags", ocm.Tag(artifact.Version), "current/link")] = []byte(artifact.Manifest.Describe().Digest)
	for name, data := range files {
		file := filepath.Join(r.storage, "docker/registry/v2", name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, data, 0o600)); err != nil {
			return err
		}
	}
	return nil
}

// Storage returns the directory of the registry's content. Files that are copied there
// are served at once.
func (r *Registry) Storage() string { return r.storage }

package inventory

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
)

// A localRegistry presents files to discovery, so that they get the checks of a real scan.
type localRegistry struct {
	descriptors map[string]map[string]*ocm.Descriptor // By repository and tag.
	blobs       map[string][]byte
}

// add returns the descriptor's component:version.
func (l localRegistry) add(document []byte, blobs ...ocm.Blob) (string, error) {
	d, err := ocm.Decode(document)
	if err != nil {
		return "", err
	}
	path := ocm.Repository{Component: d.Name}.Path()
	id := d.Name + ":" + d.Version
	if l.descriptors[path] == nil {
		l.descriptors[path] = map[string]*ocm.Descriptor{}
	} else if l.descriptors[path][ocm.Tag(d.Version)] != nil {
		return "", fmt.Errorf("%s is defined twice", id)
	}
	l.descriptors[path][ocm.Tag(d.Version)] = d
	for _, blob := range blobs {
		l.blobs[blob.Describe().Digest.String()] = blob.Data
	}
	return id, nil
}

func (localRegistry) Ping(context.Context) error { return nil }

func (l localRegistry) Repositories(context.Context) ([]string, error) {
	return slices.Sorted(maps.Keys(l.descriptors)), nil
}

func (l localRegistry) Tags(_ context.Context, repository string) ([]string, error) {
	return slices.Sorted(maps.Keys(l.descriptors[repository])), nil
}

func (localRegistry) Resolve(context.Context, string, string) (string, error) {
	return "", problem.New(problem.NotFound, "files hold no images")
}

// Read treats every local blob as present, because a descriptor file comes without them.
func (l localRegistry) Read(_ context.Context, repository ocm.Repository, tag string) (*ocm.Stored, error) {
	stored := &ocm.Stored{Descriptor: l.descriptors[repository.Path()][tag], Repository: repository}
	for _, r := range stored.Descriptor.Resources {
		stored.Blobs = append(stored.Blobs, cmp.Or(r.Access.Field("localReference"), r.Access.Field("digest")))
	}
	return stored, nil
}

func (l localRegistry) Blob(_ context.Context, _, digest string, _ int64) ([]byte, error) {
	return l.blobs[digest], nil
}

func (localRegistry) Manifest(context.Context, string, string) (ocm.Blob, error) {
	return ocm.Blob{}, problem.New(problem.NotFound, "files hold no OCI manifests")
}

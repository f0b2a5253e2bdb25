package oci

import (
	"bytes"
	"context"
	"errors"
	"net/http"
	"time"

	"oras.land/oras-go/v2/registry"
	"oras.land/oras-go/v2/registry/remote"
	"oras.land/oras-go/v2/registry/remote/errcode"

	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
)

// An upload gets Config.Timeout once more for each of these.
const bytesPerTimeout = 8 << 20

// Push uploads a component version below subPath, replacing an existing one. The tag
// is written last, so a scan never sees a partial upload. It fails with PushFailed
// if the name is invalid or the registry rejects the content.
func (c *Client) Push(ctx context.Context, subPath string, artifact *ocm.Artifact) error {
	repository := ocm.Repository{SubPath: subPath, Component: artifact.Component}
	return c.PushManifest(ctx, repository.Path(), artifact.Manifest, artifact.Blobs, ocm.Tag(artifact.Version))
}

// PushManifest uploads the blobs that the repository lacks, and then the manifest under
// each tag in turn, or under its digest if there is no tag. Errors are as for Push.
func (c *Client) PushManifest(ctx context.Context, path string, manifest ocm.Blob, blobs []ocm.Blob, tags ...string) error {
	content := manifest.Describe()
	if len(tags) == 0 {
		tags = []string{content.Digest.String()}
	}
	for _, tag := range tags {
		if err := validateName(problem.PushFailed, path, tag); err != nil {
			return err
		}
	}
	repository := c.repository(path)
	for _, blob := range blobs {
		if err := c.pushBlob(ctx, repository, blob); err != nil {
			return c.pushError(path, err)
		}
	}
	ctx, cancel := context.WithTimeout(ctx, c.timeout)
	defer cancel()
	for _, tag := range tags {
		if err := repository.PushReference(ctx, content, bytes.NewReader(manifest.Data), tag); err != nil {
			return c.pushError(path, err)
		}
	}
	return nil
}

// Tag adds a tag to the manifest that reference, a tag or a digest, points to.
func (c *Client) Tag(ctx context.Context, repository, reference, tag string) error {
	manifest, err := c.Manifest(ctx, repository, reference)
	if err != nil {
		return err
	}
	return c.PushManifest(ctx, repository, manifest, nil, tag)
}

// pushBlob sets a deadline, because a registry that stops reading would otherwise block
// the upload forever.
func (c *Client) pushBlob(ctx context.Context, repository *remote.Repository, blob ocm.Blob) error {
	content := blob.Describe()
	ctx, cancel := context.WithTimeout(ctx, c.timeout*time.Duration(1+content.Size/bytesPerTimeout))
	defer cancel()
	if exists, err := repository.Blobs().Exists(ctx, content); err != nil || exists {
		return err
	}
	return repository.Blobs().Push(ctx, content, bytes.NewReader(blob.Data))
}

func (c *Client) repository(path string) *remote.Repository {
	return &remote.Repository{Client: c.auth, PlainHTTP: c.base.Scheme == "http", Reference: registry.Reference{Registry: c.base.Host, Repository: path}}
}

func (c *Client) pushError(path string, err error) error {
	if err == nil {
		return nil
	}
	if classified, ok := errors.AsType[*problem.Error](err); ok {
		return classified
	}
	classified := c.classify("push to "+path, err)
	if r, ok := errors.AsType[*errcode.ErrorResponse](err); ok && r.StatusCode < http.StatusInternalServerError && r.StatusCode != http.StatusTooManyRequests {
		return reclassify(classified, problem.PushFailed, problem.RegistryUnreachable)
	}
	return classified
}

package oci

import (
	"bytes"
	"context"
	"errors"
	"net/http"

	"oras.land/oras-go/v2/registry"
	"oras.land/oras-go/v2/registry/remote"
	"oras.land/oras-go/v2/registry/remote/errcode"

	"github.com/provider-finops/provider-finops/internal/solar/ocm"
	"github.com/provider-finops/provider-finops/internal/solar/problem"
)

// Push uploads a component version below subPath, replacing an existing one. The tag
// is written last, so a scan never sees a partial upload. It fails with PushFailed
// if the name is invalid or the registry rejects the content.
func (c *Client) Push(ctx context.Context, subPath string, artifact *ocm.Artifact) error {
	path, tag := ocm.Repository{SubPath: subPath, Component: artifact.Component}.Path(), ocm.Tag(artifact.Version)
	if err := validateName(problem.PushFailed, path, tag); err != nil {
		return err
	}
	repository := c.repository(path)
	for _, blob := range artifact.Blobs {
		content := blob.Describe()
		exists, err := repository.Blobs().Exists(ctx, content)
		if err == nil && !exists {
			err = repository.Blobs().Push(ctx, content, bytes.NewReader(blob.Data))
		}
		if err != nil {
			return c.pushError(path, err)
		}
	}
	return c.pushError(path, repository.PushReference(ctx, artifact.Manifest.Describe(), bytes.NewReader(artifact.Manifest.Data), tag))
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

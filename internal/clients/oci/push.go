package oci

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	v1 "github.com/opencontainers/image-spec/specs-go/v1"
	"oras.land/oras-go/v2/registry"
	"oras.land/oras-go/v2/registry/remote"
	"oras.land/oras-go/v2/registry/remote/auth"
	"oras.land/oras-go/v2/registry/remote/errcode"

	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
)

// ErrTagImmutable means that the registry refuses to point an existing tag at other content.
var ErrTagImmutable error = problem.New(problem.PushFailed, "the tag is immutable; exempt it from the registry's immutability rules")

// bytesPerTimeout scales the deadline of an upload, which grows by Config.Timeout for each such
// amount.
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
	ctx, repository := c.repository(ctx, path)
	for _, blob := range blobs {
		if err := c.pushBlob(ctx, repository, blob); err != nil {
			return c.pushError(path, err)
		}
	}
	ctx, cancel := context.WithTimeout(ctx, c.timeout)
	defer cancel()
	for _, tag := range tags {
		if err := c.pushTag(ctx, repository, content, manifest.Data, tag); err != nil {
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

// pushTag is idempotent even for an immutable tag, which Harbor and Amazon ECR refuse to
// write again with the same content.
func (c *Client) pushTag(ctx context.Context, repository *remote.Repository, content v1.Descriptor, data []byte, tag string) error {
	err := repository.PushReference(ctx, content, bytes.NewReader(data), tag)
	refusal := refusalOf(err)
	if refusal == nil {
		return err
	}
	path := repository.Reference.Repository
	existing, _ := c.Resolve(ctx, path, tag) // If this fails, the refusal is the better error.
	switch {
	case existing == content.Digest.String():
		return nil
	case existing != "" && (refusal.StatusCode == http.StatusPreconditionFailed || strings.Contains(refusal.Errors.Error(), "immutab")):
		return fmt.Errorf("push to %s:%s: HTTP %d: %w", path, tag, refusal.StatusCode, ErrTagImmutable)
	}
	return err
}

// pushBlob sets a deadline, because a registry that stops reading would otherwise block
// the upload forever.
func (c *Client) pushBlob(ctx context.Context, repository *remote.Repository, blob ocm.Blob) error {
	content := blob.Describe()
	ctx, cancel := context.WithTimeout(ctx, c.timeout*time.Duration(1+content.Size/bytesPerTimeout))
	defer cancel()
	exists, err := repository.Blobs().Exists(ctx, content)
	if err != nil {
		return err
	}
	if exists {
		return nil
	}
	return repository.Blobs().Push(ctx, content, bytes.NewReader(blob.Data))
}

// repository returns a repository to push to. The context asks for push access from the
// first request on, because Quay denies the check for a blob in a new repository otherwise.
func (c *Client) repository(ctx context.Context, path string) (context.Context, *remote.Repository) {
	return c.withScope(ctx, path, auth.ActionPush),
		&remote.Repository{Client: c.auth, PlainHTTP: c.base.Scheme == "http", Reference: registry.Reference{Registry: c.base.Host, Repository: path}}
}

// refusalOf returns the response in err if repeating the request would not change it, or nil.
func refusalOf(err error) *errcode.ErrorResponse {
	if r, ok := errors.AsType[*errcode.ErrorResponse](err); ok && r.StatusCode < http.StatusInternalServerError && r.StatusCode != http.StatusTooManyRequests {
		return r
	}
	return nil
}

func (c *Client) pushError(path string, err error) error {
	if err == nil || errors.Is(err, ErrTagImmutable) {
		return err
	}
	if classified, ok := errors.AsType[*problem.Error](err); ok {
		return classified
	}
	classified := c.classify("push to "+path, err)
	refusal := refusalOf(err)
	switch {
	case refusal != nil && slices.ContainsFunc(refusal.Errors, func(e errcode.Error) bool { return e.Code == errcode.ErrorCodeNameUnknown }):
		return problem.New(problem.PushFailed, "push to %s: the repository does not exist; create it, or let the registry create repositories on push", path)
	case refusal != nil:
		return reclassify(classified, problem.PushFailed, problem.RegistryUnreachable)
	case errors.Is(err, io.EOF): // Amazon ECR can close the connection instead of answering NAME_UNKNOWN.
		return problem.New(problem.RegistryUnreachable, "%v; if this persists, check that the repository exists", classified)
	}
	return classified
}

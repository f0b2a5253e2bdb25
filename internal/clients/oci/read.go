package oci

import (
	"context"
	"net/http"

	"github.com/opencontainers/go-digest"
	"oras.land/oras-go/v2/registry"
	"oras.land/oras-go/v2/registry/remote/auth"

	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
)

const (
	// The CNCF Distribution registry answers a longer repository name with 500, which
	// looks transient.
	maxPathLength = 255
	digestHeader  = "Docker-Content-Digest"
)

// Resolve returns the digest that a tag points to, normally with one HEAD request.
// It fails with NotFound if the tag does not exist.
func (c *Client) Resolve(ctx context.Context, repository, tag string) (string, error) {
	r, err := c.request(ctx, http.MethodHead, repository, "manifests", tag, 0)
	if err != nil {
		return "", err
	}
	if declared, err := digest.Parse(r.header.Get(digestHeader)); err == nil {
		return declared.String(), nil
	}
	data, err := c.fetch(ctx, repository, "manifests", tag, ocm.MaxDocumentBytes)
	if err != nil {
		return "", reclassify(err, problem.UnreadableDescriptor, problem.TooLarge)
	}
	return digest.FromBytes(data).String(), nil
}

// ResolveForPush is Resolve for a caller that would push a missing tag. Quay denies
// reading a repository that does not exist, and creates it when asked for push access.
func (c *Client) ResolveForPush(ctx context.Context, repository, tag string) (string, error) {
	resolved, err := c.Resolve(ctx, repository, tag)
	if c.anonymous || problem.ReasonOf(err) != problem.AuthenticationFailed {
		return resolved, err
	}
	return c.Resolve(c.withScope(ctx, repository, auth.ActionPush), repository, tag)
}

// Read returns an Open Component Model component version. It takes three requests, or
// four if the tag points to an OCI index. It fails with NotFound if the tag does not
// exist or is another kind of artifact.
func (c *Client) Read(ctx context.Context, repository ocm.Repository, tag string) (*ocm.Stored, error) {
	from := func(endpoint string) ocm.Fetch {
		return func(reference string, limit int64) ([]byte, error) {
			return c.fetch(ctx, repository.Path(), endpoint, reference, limit)
		}
	}
	tagged, err := from("manifests")(tag, ocm.MaxDocumentBytes)
	if err != nil {
		return nil, reclassify(err, problem.UnreadableDescriptor, problem.TooLarge)
	}
	return ocm.Unpack(repository, tag, tagged, from("manifests"), from("blobs"))
}

// Blob returns verified content. It fails with TooLarge beyond limit bytes.
func (c *Client) Blob(ctx context.Context, repository, blobDigest string, limit int64) ([]byte, error) {
	return c.fetch(ctx, repository, "blobs", blobDigest, limit)
}

// HasBlob fails with NotFound if the repository lacks the blob. It reads no content.
func (c *Client) HasBlob(ctx context.Context, repository, blobDigest string) error {
	_, err := c.request(ctx, http.MethodHead, repository, "blobs", blobDigest, 0)
	return err
}

// Manifest returns the verified manifest or index that a tag or digest points to. It
// fails with TooLarge beyond 4 MiB.
func (c *Client) Manifest(ctx context.Context, repository, reference string) (ocm.Blob, error) {
	return c.fetchTyped(ctx, repository, "manifests", reference, ocm.MaxDocumentBytes)
}

func (c *Client) fetch(ctx context.Context, repository, endpoint, reference string, limit int64) ([]byte, error) {
	blob, err := c.fetchTyped(ctx, repository, endpoint, reference, limit)
	return blob.Data, err
}

// fetchTyped verifies content against the requested digest, or for a tag the declared one.
func (c *Client) fetchTyped(ctx context.Context, repository, endpoint, reference string, limit int64) (ocm.Blob, error) {
	r, err := c.request(ctx, http.MethodGet, repository, endpoint, reference, limit)
	if err != nil {
		return ocm.Blob{}, err
	}
	want, err := digest.Parse(reference)
	if err != nil {
		want, err = digest.Parse(r.header.Get(digestHeader))
	}
	if err == nil && want.Algorithm().FromBytes(r.body) != want {
		return ocm.Blob{}, problem.New(problem.DigestMismatch, "%s: the content does not match its digest %s", repository, want)
	}
	return ocm.Blob{MediaType: r.header.Get("Content-Type"), Data: r.body}, nil
}

func (c *Client) request(ctx context.Context, method, repository, endpoint, reference string, limit int64) (response, error) {
	if err := validateName(problem.NotFound, repository, reference); err != nil {
		return response{}, err
	}
	return c.do(c.withScope(ctx, repository, auth.ActionPull), method, c.base.JoinPath(repository, endpoint, reference), limit)
}

// validateName keeps names from descriptors and webhooks from altering a URL.
func validateName(reason problem.Reason, repository, reference string) error {
	name := registry.Reference{Repository: repository, Reference: reference}
	switch {
	case len(repository) > maxPathLength:
		return problem.New(reason, "the repository path has %d characters, the limit is %d", len(repository), maxPathLength)
	case name.ValidateRepository() != nil:
		return problem.New(reason, "%q is not a valid repository path", repository)
	case name.ValidateReference() != nil:
		return problem.New(reason, "%.200q is neither a digest nor a valid tag of at most 128 characters", reference)
	}
	return nil
}

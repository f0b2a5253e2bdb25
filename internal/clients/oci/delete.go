package oci

import (
	"context"
	"fmt"
	"net/http"

	"oras.land/oras-go/v2/registry/remote/auth"

	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
)

// ErrDeleteRefused means that deletion is disabled in the registry, or that a tag is immutable.
var ErrDeleteRefused error = problem.New(problem.PushFailed, "the registry does not allow deletion")

// Delete removes a manifest. Most registries remove all its tags with it; for the
// others, Delete also removes those of tags that still point to it. It is idempotent.
func (c *Client) Delete(ctx context.Context, repository, manifestDigest string, tags ...string) error {
	if !ocm.IsDigest(manifestDigest) {
		return problem.New(problem.PushFailed, "delete from %s: %.200q is not a digest", repository, manifestDigest)
	}
	if err := c.deleteReference(ctx, repository, manifestDigest); err != nil {
		return err
	}
	for _, tag := range tags {
		current, err := c.Resolve(ctx, repository, tag)
		if current == manifestDigest {
			err = c.deleteReference(ctx, repository, tag)
		}
		if err != nil && problem.ReasonOf(err) != problem.NotFound {
			return err
		}
	}
	return nil
}

func (c *Client) deleteReference(ctx context.Context, repository, reference string) error {
	r, err := c.request(c.withScope(ctx, repository, auth.ActionDelete), http.MethodDelete, repository, "manifests", reference, maxPageBytes)
	if r.tokenStatus == http.StatusBadRequest { // Quay rejects the action delete, and lets push delete.
		r, err = c.request(c.withScope(ctx, repository, auth.ActionPush), http.MethodDelete, repository, "manifests", reference, maxPageBytes)
	}
	switch {
	case r.status == http.StatusAccepted, r.status == http.StatusNoContent, problem.ReasonOf(err) == problem.NotFound:
		return nil
	case r.status == http.StatusMethodNotAllowed, r.status == http.StatusBadRequest: // The distribution specification allows both.
		return ErrDeleteRefused
	case r.status == http.StatusPreconditionFailed: // Harbor's answer if a tag is immutable.
		return fmt.Errorf("%w of a manifest with an immutable tag", ErrDeleteRefused)
	}
	return err
}

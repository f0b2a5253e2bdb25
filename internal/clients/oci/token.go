package oci

import (
	"context"

	"oras.land/oras-go/v2/errdef"
	"oras.land/oras-go/v2/registry/remote/auth"
)

// withScope adds an action to those that tokens are requested for. It also lets oras-go
// send a cached token without waiting for a challenge.
func (c *Client) withScope(ctx context.Context, repository, action string) context.Context {
	return auth.AppendScopesForHost(ctx, c.base.Host, auth.ScopeRepository(repository, auth.ActionPull, action))
}

type uncachedKey struct{}

// withoutCachedTokens makes a request get a new token, which replaces the cached one.
func withoutCachedTokens(ctx context.Context) context.Context {
	return context.WithValue(ctx, uncachedKey{}, true)
}

// tokenCache implements withoutCachedTokens.
type tokenCache struct{ auth.Cache }

func (c tokenCache) GetToken(ctx context.Context, host string, scheme auth.Scheme, key string) (string, error) {
	if ctx.Value(uncachedKey{}) != nil {
		return "", errdef.ErrNotFound
	}
	return c.Cache.GetToken(ctx, host, scheme, key)
}

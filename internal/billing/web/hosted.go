package web

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/api"
)

const (
	// HostedTimeout limits a request. It is above the 60 s after which kube-apiserver cuts one
	// off, so that the caller gets the billing API's own error.
	HostedTimeout = 65 * time.Second

	// maxSuggestions bounds the requests with which the page checks them, two for each.
	maxSuggestions = 12
)

// HostedOptions configure the page that all users of a cluster share.
type HostedOptions struct {
	Reports    *api.Forwarder
	Prefix     string           // The page's path without the trailing slash, or "" for the root.
	SignOutURL string           // Ends the session of the proxy in front. It may be empty.
	Now        func() time.Time // Selects the current month.
}

// NewHostedHandler returns a handler that requires a bearer token. Only the API server
// verifies the token: everything but the reports is public, or comes from the token itself.
func NewHostedHandler(o HostedOptions) http.Handler {
	routes := newRoutes(o.Prefix, o.Reports, func(r *http.Request) map[string]any {
		c := claimsOf(api.BearerToken(r))
		return map[string]any{
			"now": o.Now().UTC(), "namespaces": nil, "hosted": true, "signOut": o.SignOutURL,
			"user": cmp.Or(c.Email, c.Username, c.Subject), "suggestions": suggestions(c.Groups),
		}
	})
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		setHeaders(w)
		if api.BearerToken(r) == "" {
			w.Header().Set("WWW-Authenticate", "Bearer")
			http.Error(w, "You are not signed in. This page needs a proxy in front of it that sends your token in the header Authorization: Bearer.", http.StatusUnauthorized)
			return
		}
		ctx, cancel := context.WithTimeout(r.Context(), HostedTimeout)
		defer cancel()
		routes.ServeHTTP(w, r.WithContext(ctx))
	})
}

// claims are unverified, and must not decide on access.
type claims struct {
	Subject  string   `json:"sub"`
	Email    string   `json:"email"`
	Username string   `json:"preferred_username"`
	Groups   []string `json:"groups"`
}

// claimsOf returns the claims that it can read. A token need not be a JWT.
func claimsOf(token string) (c claims) {
	if parts := strings.Split(token, "."); len(parts) == 3 {
		if payload, err := base64.RawURLEncoding.DecodeString(parts[1]); err == nil {
			_ = json.Unmarshal(payload, &c) // It skips a claim of another type.
		}
	}
	return c
}

// suggestions derives names of namespaces and accounts from a caller's groups, because
// Kubernetes cannot list the namespaces in which a user has a permission. The group
// /tenants/Acme-Finance suggests acme-finance and acme.
func suggestions(groups []string) []string {
	names := []string{}
	for _, group := range groups {
		name := strings.ToLower(group[strings.LastIndexAny(group, "/:")+1:])
		for _, candidate := range []string{name, name[:max(strings.LastIndexAny(name, "-_ "), 0)]} {
			if len(names) < maxSuggestions && api.IsAccountName(candidate) && !slices.Contains(names, candidate) {
				names = append(names, candidate)
			}
		}
	}
	return names
}

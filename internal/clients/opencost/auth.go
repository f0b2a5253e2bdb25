package opencost

import (
	"net/url"

	"github.com/provider-finops/provider-finops/internal/clients/endpoint"
)

var names = endpoint.Names{
	Server: "OpenCost", URL: "OPENCOST_CONNECTION_STRING",
	Token: "OPENCOST_BEARER_TOKEN", TokenFile: "OPENCOST_BEARER_TOKEN_FILE", CAFile: "OPENCOST_CA_FILE", FileHint: endpoint.MountHint,
}

// Auth configures access to an OpenCost behind an authenticating proxy.
type Auth endpoint.Auth

// Validate checks that the settings suit each other and the base URL. It reads no file.
func (a Auth) Validate(base *url.URL) error { return names.Validate(endpoint.Auth(a), base) }

// redact removes the credentials of a request from the quoted parts of its response.
func (e *ResponseError) redact(user *url.Userinfo, token string) *ResponseError {
	e.Detail = endpoint.Redact(e.Detail, user, token)
	e.Snippet = endpoint.Redact(e.Snippet, user, token)
	return e
}

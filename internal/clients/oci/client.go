// Package oci reads and pushes Open Component Model (OCM) component versions in one OCI
// registry. Request errors are of type *problem.Error and never contain credentials or
// response bodies. The client does not retry; callers requeue.
package oci

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"

	"oras.land/oras-go/v2/registry"
	"oras.land/oras-go/v2/registry/remote/auth"
	"oras.land/oras-go/v2/registry/remote/errcode"

	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
)

const (
	defaultTimeout = 30 * time.Second
	maxRedirects   = 10
	// Distribution answers 404 for a manifest whose media type is not listed here.
	acceptedTypes = "application/vnd.oci.image.manifest.v1+json, application/vnd.oci.image.index.v1+json, " +
		"application/vnd.docker.distribution.manifest.v2+json, application/vnd.docker.distribution.manifest.list.v2+json, */*"
)

// Config describes how to reach a registry.
type Config struct {
	// Host has the form host[:port].
	Host      string
	PlainHTTP bool
	// CABundle has PEM certificates to trust in addition to the system's.
	CABundle []byte
	// Credential is empty for anonymous access.
	Credential auth.Credential
	// Timeout limits each read, including its body, and each 8 MiB of an upload.
	// The default is 30 seconds.
	Timeout time.Duration
}

// Client is safe for concurrent use.
type Client struct {
	base      *url.URL
	auth      *auth.Client
	anonymous bool
	timeout   time.Duration
}

// New validates the configuration. It sends no request.
func New(config Config) (*Client, error) {
	reference := registry.Reference{Registry: config.Host}
	if reference.ValidateRegistry() != nil {
		return nil, errors.New("the registry host must have the form host[:port], without scheme, user or path")
	}
	tlsConfig := &tls.Config{MinVersion: tls.VersionTLS12}
	if len(config.CABundle) > 0 {
		roots, err := x509.SystemCertPool()
		if err != nil {
			return nil, fmt.Errorf("load the system's certificates: %w", err)
		}
		if !roots.AppendCertsFromPEM(config.CABundle) {
			return nil, problem.New(problem.TLSError, "the CA bundle contains no PEM certificate")
		}
		tlsConfig.RootCAs = roots
	}
	c := &Client{
		base:      &url.URL{Scheme: "https", Host: reference.Host(), Path: "/v2/"},
		anonymous: config.Credential == auth.EmptyCredential,
		timeout:   cmp.Or(config.Timeout, defaultTimeout),
	}
	if config.PlainHTTP {
		c.base.Scheme = "http"
	}
	transport := &http.Transport{
		Proxy:                  http.ProxyFromEnvironment,
		DialContext:            (&net.Dialer{Timeout: c.timeout}).DialContext,
		TLSClientConfig:        tlsConfig,
		TLSHandshakeTimeout:    c.timeout,
		ResponseHeaderTimeout:  c.timeout,
		MaxResponseHeaderBytes: 64 << 10,
		MaxIdleConnsPerHost:    32,
		IdleConnTimeout:        time.Minute,
	}
	c.auth = &auth.Client{
		Client:     &http.Client{Transport: transport, CheckRedirect: checkRedirect},
		Credential: auth.StaticCredential(config.Host, config.Credential),
		Cache:      tokenCache{auth.NewCache()},
	}
	return c, nil
}

// Close closes idle connections.
func (c *Client) Close() { c.auth.Client.CloseIdleConnections() }

// Ping checks that the host serves the registry API and accepts the credentials.
func (c *Client) Ping(ctx context.Context) error {
	r, err := c.do(ctx, http.MethodGet, c.base, maxPageBytes)
	switch {
	case r.status == http.StatusNotFound:
		return problem.New(problem.RegistryUnreachable, "%s does not serve the OCI registry API: %v", c.base.Host, err)
	case c.anonymous && (r.status == http.StatusUnauthorized || r.tokenStatus == http.StatusUnauthorized || r.tokenStatus == http.StatusForbidden):
		return nil // Anonymous tokens may be valid for public repositories only.
	}
	return err
}

func checkRedirect(request *http.Request, via []*http.Request) error {
	if len(via) > maxRedirects {
		return fmt.Errorf("exceeded the limit of %d redirects", maxRedirects)
	}
	if via[0].URL.Scheme == "https" && request.URL.Scheme != "https" {
		return errors.New("refused a redirect from HTTPS to HTTP")
	}
	// net/http restores the header on every hop to a subdomain or another port.
	if !sameOrigin(via[0].URL, request.URL) {
		request.Header.Del("Authorization")
		if request.Method == http.MethodPost { // The body of a token request has credentials.
			return errors.New("refused to redirect a POST request to another host")
		}
	}
	return nil
}

func sameOrigin(a, b *url.URL) bool {
	port := map[string]string{"http": "80", "https": "443"}[a.Scheme]
	return a.Scheme == b.Scheme && strings.EqualFold(a.Hostname(), b.Hostname()) && cmp.Or(a.Port(), port) == cmp.Or(b.Port(), port)
}

type response struct {
	status int
	// tokenStatus is set instead of status if the token service refused.
	tokenStatus int
	header      http.Header
	body        []byte
}

// do reads at most limit bytes, whatever size the registry declares. The status is
// set even on error. oras-go's higher-level reads follow Link headers without a bound
// and hide Retry-After, so only its authentication is used here.
func (c *Client) do(ctx context.Context, method string, target *url.URL, limit int64) (response, error) {
	ctx, cancel := context.WithTimeout(ctx, c.timeout)
	defer cancel()
	operation := method + " " + target.Path
	request, err := http.NewRequestWithContext(ctx, method, target.String(), nil)
	if err != nil {
		return response{}, c.classify(operation, err)
	}
	request.Header.Set("Accept", acceptedTypes)
	raw, err := c.auth.Do(request)
	if errors.Is(err, auth.ErrBasicCredentialNotFound) {
		// Harbor answers an expired token with a Basic challenge, which an anonymous client cannot meet.
		raw, err = c.auth.Do(request.WithContext(withoutCachedTokens(ctx)))
	}
	if refused, ok := errors.AsType[*errcode.ErrorResponse](err); ok {
		return response{tokenStatus: refused.StatusCode}, c.classify(operation, err)
	} else if err != nil {
		return response{}, c.classify(operation, err)
	}
	defer func() { _ = raw.Body.Close() }()
	r := response{status: raw.StatusCode, header: raw.Header}
	r.body, err = io.ReadAll(io.LimitReader(raw.Body, limit+1))
	switch {
	case r.status == http.StatusNotFound:
		return r, problem.New(problem.NotFound, "%s: not found", operation)
	case r.status != http.StatusOK:
		return r, statusError(operation, r.status, r.header)
	case err != nil:
		return r, c.classify(operation, err)
	case int64(len(r.body)) > limit:
		return r, problem.New(problem.TooLarge, "%s: the response exceeds the limit of %d bytes", operation, limit)
	}
	return r, nil
}

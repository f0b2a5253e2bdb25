package oci

import (
	"crypto/tls"
	"errors"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"oras.land/oras-go/v2/registry/remote/auth"
	"oras.land/oras-go/v2/registry/remote/errcode"

	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
)

const maxRetryAfter = 5 * time.Minute

// classify converts an error of oras-go or net/http. It never returns NotFound: a
// 404 from a token service says nothing about the registry's content.
func (c *Client) classify(operation string, err error) error {
	if rejected, ok := errors.AsType[*errcode.ErrorResponse](err); ok {
		return statusError(operation, rejected.StatusCode, nil)
	}
	if wrapped, ok := errors.AsType[*url.Error](err); ok {
		err = wrapped.Err // After a redirect, the URL may contain a signature.
	}
	if invalid, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		return problem.New(problem.TLSError, "%s: %v; check the host name and the CA bundle", operation, invalid)
	}
	if network, ok := errors.AsType[net.Error](err); ok && network.Timeout() {
		return problem.New(problem.RegistryUnreachable, "%s: timed out (the limit is %s)", operation, c.timeout)
	}
	switch {
	case errors.Is(err, http.ErrSchemeMismatch):
		return problem.New(problem.TLSError, "%s: the registry does not serve HTTPS; enable TLS there or use plain HTTP", operation)
	case errors.Is(err, auth.ErrBasicCredentialNotFound):
		return problem.New(problem.AuthenticationFailed, "%s: the registry requires a username and password", operation)
	}
	return problem.New(problem.RegistryUnreachable, "%s: %v", operation, err)
}

func statusError(operation string, status int, header http.Header) error {
	if status == http.StatusUnauthorized || status == http.StatusForbidden {
		return problem.New(problem.AuthenticationFailed, "%s: HTTP %d; check the credentials and their permissions, that they have not expired, "+
			"and that the repository or its project exists", operation, status)
	}
	err := problem.New(problem.RegistryUnreachable, "%s: HTTP %d %s", operation, status, http.StatusText(status))
	err.RetryAfter = min(retryAfter(header), maxRetryAfter)
	return err
}

// retryAfter measures a date against the registry's own clock, to avoid skew.
func retryAfter(header http.Header) time.Duration {
	value := header.Get("Retry-After")
	if seconds, err := strconv.ParseInt(value, 10, 32); err == nil || errors.Is(err, strconv.ErrRange) {
		return max(time.Duration(seconds)*time.Second, 0)
	}
	until, untilErr := http.ParseTime(value)
	now, nowErr := http.ParseTime(header.Get("Date"))
	if untilErr != nil || nowErr != nil {
		return 0
	}
	return max(until.Sub(now), 0)
}

package prometheus

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/internal/clients/endpoint"
)

const (
	// throttledAttempts is how often a request is sent while the server answers 429.
	throttledAttempts = 4

	// longestPause is the longest Retry-After to wait for. Beyond it, the next run tries again.
	longestPause = 30 * time.Second

	// awsService is the signing name of Amazon Managed Service for Prometheus.
	awsService = "aps"
)

// A request is a call of the HTTP API.
type request struct {
	method, path string
	form         url.Values
	token        string
}

// post sends a form, as a GET request if the server refuses POST.
func (c *Client) post(ctx context.Context, path string, form url.Values, token string) (*http.Response, error) {
	r := request{method: http.MethodPost, path: path, form: form, token: token}
	response, err := c.send(ctx, r)
	if err != nil || !refusesPost(response.StatusCode) {
		return response, err
	}
	_ = response.Body.Close()
	r.method = http.MethodGet
	return c.send(ctx, r)
}

// refusesPost lists the statuses after which Prometheus's client also falls back to GET.
func refusesPost(status int) bool {
	return status == http.StatusForbidden || status == http.StatusMethodNotAllowed || status == http.StatusNotImplemented
}

// send repeats a request that the server throttles, and returns the last response.
func (c *Client) send(ctx context.Context, r request) (*http.Response, error) {
	for attempt := 1; ; attempt++ {
		response, err := c.sendOnce(ctx, r)
		if err != nil || response.StatusCode != http.StatusTooManyRequests || attempt == throttledAttempts {
			return response, err
		}
		pause := retryAfter(response.Header, time.Second<<(attempt-1))
		if deadline, limited := ctx.Deadline(); pause > longestPause || limited && time.Until(deadline) < pause { //nolint:forbidigo // Deadlines use the real clock.
			return response, nil
		}
		_ = response.Body.Close()
		select {
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		case <-time.After(pause):
		}
	}
}

func retryAfter(header http.Header, fallback time.Duration) time.Duration {
	value := header.Get("Retry-After")
	if seconds, err := strconv.ParseUint(value, 10, 32); err == nil {
		return time.Duration(seconds) * time.Second
	}
	if at, err := http.ParseTime(value); err == nil {
		return time.Until(at) //nolint:forbidigo // The server uses the real clock.
	}
	return fallback
}

func (c *Client) sendOnce(ctx context.Context, r request) (*http.Response, error) {
	u := c.api.URL(r.path, nil)
	body := r.form.Encode()
	if r.method == http.MethodGet {
		u.RawQuery = body
		body = ""
	}
	message, err := http.NewRequestWithContext(ctx, r.method, u.String(), strings.NewReader(body))
	if err != nil {
		return nil, errors.New("cannot build the request")
	}
	message.Header = c.headers.Clone()
	message.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	message.Header.Set("Cache-Control", "no-store") // A query frontend's cache would hide late samples.
	if r.token != "" {
		message.Header.Set("Authorization", "Bearer "+r.token)
	}
	if c.aws != nil {
		if err := c.aws.Sign(ctx, message, body, awsService); err != nil {
			return nil, err
		}
	}
	// Lets net/http retry on a connection that the server has closed. The header is not sent,
	// so it must not be signed.
	message.Header["Idempotency-Key"] = nil
	response, err := c.http.Do(message)
	if err != nil {
		if ctx.Err() != nil {
			return nil, context.Cause(ctx)
		}
		// The error for a malformed response quotes it.
		return nil, errors.New("no response: " + c.redact(endpoint.WithoutURL(err).Error(), r.token))
	}
	return response, nil
}

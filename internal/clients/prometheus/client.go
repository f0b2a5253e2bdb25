// Package prometheus queries a server with Prometheus's HTTP API.
//
// It builds on Prometheus's Go client but reads responses itself, because that client holds
// a whole response in memory and converts values to floating point. A response is known to
// be complete only at its end, so callers must be able to discard the series until then.
package prometheus

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/prometheus/client_golang/api"

	"github.com/provider-finops/provider-finops/internal/clients/endpoint"
	"github.com/provider-finops/provider-finops/internal/core/billing/series"
)

// DefaultTimeout is a suitable limit for one query, including reading the response.
const DefaultTimeout = 90 * time.Second

// The kinds of error that a query returns.
var (
	// ErrUnavailable means that the server did not answer, or not with a query result.
	ErrUnavailable = errors.New("cannot query Prometheus")

	// ErrQuery means that the server cannot parse or evaluate the query.
	ErrQuery = errors.New("the query was rejected")

	// ErrPartial means that the result comes with a warning, such as of a store that is down.
	ErrPartial = errors.New("the result may be incomplete")
)

// A Client queries one server. It is safe for concurrent use, and its errors contain no
// secrets.
type Client struct {
	config  Config
	base    *url.URL
	headers http.Header
	api     api.Client
	http    *http.Client
}

// New validates c and reads its CA file. Requests are limited only by their contexts.
func New(c Config) (*Client, error) {
	base, headers, err := c.parse()
	if err != nil {
		return nil, err
	}
	client := &Client{config: c, base: base, headers: headers, http: &http.Client{Transport: api.DefaultRoundTripper, CheckRedirect: endpoint.NoRedirect}}
	if c.CAFile != "" {
		if client.http.Transport, err = c.names().Transport(c.Auth); err != nil {
			return nil, err
		}
	}
	if client.api, err = api.NewClient(api.Config{Address: base.String(), Client: client.http}); err != nil {
		return nil, fmt.Errorf("cannot use %s: %w", URLVariable, endpoint.WithoutURL(err))
	}
	return client, nil
}

// A Query is evaluated at End or, if Step is set, at each step from Start to End.
type Query struct {
	Expr       string
	Start, End time.Time
	Step       time.Duration

	// Raw allows a range vector as the result of a query without Step.
	Raw bool

	// Limit, if set, lets the server stop after Limit+1 series. The caller must count them to
	// detect an excess.
	Limit int
}

func (q Query) form() (path string, form url.Values) {
	stamp := func(t time.Time) string { return t.UTC().Format(time.RFC3339Nano) }
	form = url.Values{"query": {q.Expr}, "partial_response": {"false"}} // For Thanos.
	if q.Limit > 0 {
		form.Set("limit", strconv.Itoa(q.Limit+1))
	}
	if q.Step == 0 {
		form.Set("time", stamp(q.End))
		return "/api/v1/query", form
	}
	form.Set("start", stamp(q.Start))
	form.Set("end", stamp(q.End))
	form.Set("step", strconv.Itoa(int(q.Step/time.Second)))
	return "/api/v1/query_range", form
}

// Each calls visit with each series of the result. The slices are reused after the call.
// It returns visit's error unchanged; others wrap one of the kinds above, and invalidate
// the series visited so far.
func (c *Client) Each(ctx context.Context, q Query, visit func(*series.Series) error) error {
	token, err := c.config.names().CurrentToken(c.config.Auth)
	if err != nil {
		return c.unavailable(err)
	}
	response, err := c.send(ctx, q, token, http.MethodPost)
	if err != nil {
		return c.unavailable(err)
	}
	if refusesPost(response.StatusCode) {
		_ = response.Body.Close()
		response, err = c.send(ctx, q, token, http.MethodGet)
		if err != nil {
			return c.unavailable(err)
		}
	}
	defer response.Body.Close() //nolint:errcheck // A close error does not affect the data read.

	d := newDecoder(response.Body, q, visit)
	err = d.envelope()
	quote := func(text string) string { return fmt.Sprintf("%.400q", c.redact(text, token)) }
	switch {
	case d.visitErr != nil:
		return d.visitErr
	case ctx.Err() != nil && err != nil:
		return c.unavailable(context.Cause(ctx))
	case strings.Contains(d.errorText, "too many samples"):
		return fmt.Errorf("%w: %s; narrow it, or raise Prometheus's --query.max-samples", ErrQuery, quote(d.errorText))
	case d.errorType == "bad_data" || d.errorType == "execution":
		return fmt.Errorf("%w: %s; correct it", ErrQuery, quote(d.errorText))
	case d.errorText != "":
		return c.unavailable(fmt.Errorf("status %d: %s", response.StatusCode, quote(d.errorText)))
	case response.StatusCode != http.StatusOK:
		return c.unavailable(fmt.Errorf("status %d: %s%s", response.StatusCode, quote(d.body.snippet()), statusHint(response.StatusCode)))
	case errors.Is(err, ErrQuery):
		return err
	case err != nil:
		return c.unavailable(fmt.Errorf("the response is no query result: %s; it begins %.100q", quote(err.Error()), c.redact(d.body.snippet(), token)))
	case d.warning != "":
		return fmt.Errorf("%w: Prometheus warns %s; check its stores and the query", ErrPartial, quote(d.warning))
	}
	return nil
}

// refusesPost lists the statuses after which Prometheus's client also falls back to GET.
func refusesPost(status int) bool {
	return status == http.StatusForbidden || status == http.StatusMethodNotAllowed || status == http.StatusNotImplemented
}

func statusHint(status int) string {
	switch {
	case status == http.StatusUnauthorized || status == http.StatusForbidden:
		return "; check the credentials and " + HeadersVariable
	case status < http.StatusInternalServerError && status != http.StatusTooManyRequests:
		return "; check that " + URLVariable + " is the part before /api/v1"
	default:
		return ""
	}
}

func (c *Client) send(ctx context.Context, q Query, token, method string) (*http.Response, error) {
	path, form := q.form()
	u := c.api.URL(path, nil)
	body := form.Encode()
	if method == http.MethodGet {
		u.RawQuery = body
		body = ""
	}
	request, err := http.NewRequestWithContext(ctx, method, u.String(), strings.NewReader(body))
	if err != nil {
		return nil, errors.New("cannot build the request")
	}
	request.Header = c.headers.Clone()
	request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	request.Header.Set("Cache-Control", "no-store") // A query frontend's cache would hide late samples.
	request.Header["Idempotency-Key"] = nil         // Lets net/http retry on a connection that the server has closed.
	if token != "" {
		request.Header.Set("Authorization", "Bearer "+token)
	}
	response, err := c.http.Do(request)
	if err != nil {
		if ctx.Err() != nil {
			return nil, context.Cause(ctx)
		}
		// The error for a malformed response quotes it.
		return nil, errors.New("no response: " + c.redact(endpoint.WithoutURL(err).Error(), token))
	}
	return response, nil
}

func (c *Client) unavailable(err error) error {
	return fmt.Errorf("%w at %q: %w", ErrUnavailable, c.base.Host, err)
}

func (c *Client) redact(text, token string) string {
	const shortestSecret = 4 // A tenant such as "1" would match most messages.
	secrets := []string{token}
	for _, values := range c.headers {
		for _, value := range values {
			for word := range strings.FieldsSeq(value) {
				if len(word) >= shortestSecret {
					secrets = append(secrets, word)
				}
			}
		}
	}
	return endpoint.Redact(text, c.base.User, secrets...)
}

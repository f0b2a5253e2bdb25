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
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/api"

	"github.com/provider-finops/provider-finops/internal/clients/awsauth"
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
	aws     *awsauth.Chain // Nil unless requests are signed.

	replicas atomic.Pointer[[]string] // See replicaLabels.
}

// New validates c and reads its CA file. Requests are limited only by their contexts.
func New(c Config) (*Client, error) {
	base, headers, err := c.parse()
	if err != nil {
		return nil, err
	}
	client := &Client{config: c, base: base, headers: headers, http: &http.Client{Transport: api.DefaultRoundTripper, CheckRedirect: endpoint.NoRedirect}}
	if c.Transport != nil {
		client.http.Transport = c.Transport
	}
	if c.SigV4Region != "" {
		client.aws = awsauth.New(c.SigV4Region)
	}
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

	// Raw allows a range vector as the result of a query without Step. It implies Unmerged.
	Raw bool

	// Unmerged asks Thanos for the series of each replica, because a merged counter can fall where
	// Thanos changes from one to another. They differ in the label __replica__ if the server
	// reveals which labels it merges by.
	Unmerged bool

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
	path, form := q.form()
	var replicas []string
	if q.Raw || q.Unmerged {
		// Replicas stay merged while their labels are unknown, or they could be billed twice.
		var known bool
		if replicas, known = c.replicaLabels(ctx, token); known {
			form.Set("dedup", "false")
		}
	}
	response, err := c.post(ctx, path, form, token)
	if err != nil {
		return c.unavailable(err)
	}
	defer response.Body.Close() //nolint:errcheck // A close error does not affect the data read.

	d := newDecoder(response.Body, q, visit)
	d.replicas = replicas
	err = d.envelope()
	switch {
	case d.visitErr != nil:
		return d.visitErr
	case ctx.Err() != nil && err != nil:
		return c.unavailable(context.Cause(ctx))
	default:
		return c.failure(response.StatusCode, d, err, token)
	}
}

func (c *Client) unavailable(err error) error {
	return fmt.Errorf("%w at %q: %w", ErrUnavailable, c.base.Host, err)
}

func (c *Client) redact(text, token string) string {
	const shortestSecret = 4 // A tenant such as "1" would match most messages.
	secrets := append(c.aws.Secrets(), token)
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

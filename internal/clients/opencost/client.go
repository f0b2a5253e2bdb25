// Package opencost reads measured allocations from OpenCost.
//
// OpenCost has no pagination, sometimes reports errors with HTTP status 200, and can
// truncate a body without any signal other than incomplete JSON. The client streams
// items in bounded memory, so it can validate a response only at its end. Callers
// must be able to discard the items until then. One invalid item fails the whole
// response.
//
// Values are returned as measured. Plausibility checks are left to callers.
package opencost

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/internal/clients/endpoint"
)

const (
	// path is the documented endpoint. Every released version serves it.
	path = "/allocation/compute"

	// unallocated is OpenCost's placeholder for a missing namespace.
	unallocated = "__unallocated__"

	// idleKey is the key of the item with the idle cost, whatever the aggregation.
	idleKey = "__idle__"

	// DefaultMaxBytes limits the size of a response. An item takes about 1.7 kB,
	// so this is an hour of about 150,000 containers.
	DefaultMaxBytes = 256 << 20

	// readAhead is the size of the read buffer.
	readAhead = 64 << 10

	// DefaultTimeout limits one request, including reading the response.
	DefaultTimeout = 90 * time.Second
)

// Options configures a Client. Zero values select the defaults.
type Options struct {
	Timeout   time.Duration     // Per request, including reading the response.
	MaxBytes  int64             // Per response, after decompression.
	Transport http.RoundTripper // Ignored if Auth.CAFile is set.
	Auth      Auth
}

// A Client queries one OpenCost server.
type Client struct {
	base     *url.URL
	http     *http.Client
	maxBytes int64
	auth     Auth
}

// New returns a Client for a base URL, which may include a proxy's path prefix.
// Errors from New and from the Client never contain credentials.
func New(base string, o Options) (*Client, error) {
	u, err := names.Parse(base)
	if err != nil {
		return nil, err
	}
	if err := o.Auth.Validate(u); err != nil {
		return nil, err
	}
	if o.Auth.CAFile != "" {
		if o.Transport, err = names.Transport(endpoint.Auth(o.Auth)); err != nil {
			return nil, err
		}
	}

	c := &Client{
		auth:     o.Auth,
		base:     u,
		maxBytes: DefaultMaxBytes,
		http:     &http.Client{Timeout: DefaultTimeout, Transport: o.Transport, CheckRedirect: endpoint.NoRedirect},
	}
	if o.Timeout > 0 {
		c.http.Timeout = o.Timeout
	}
	if o.MaxBytes > 0 {
		c.maxBytes = o.MaxBytes
	}
	return c, nil
}

// A Query selects the allocations of one window, as a single set.
type Query struct {
	Start, End time.Time // [Start, End), whole seconds.
	Aggregate  string    // The dimensions of an item, such as "namespace,pod,container".
	Step       string    // The duration of a set; must equal the window.
	Resolution string    // The granularity of item start and end times. Recent OpenCost releases ignore it.

	// IncludeIdle adds an item with [Allocation.Idle]. OpenCost needs much longer for it.
	IncludeIdle bool

	// Namespaces filters the items; nil selects all. Names must not be empty.
	// OpenCost releases before 2025 ignore the filter, so the client applies it too.
	Namespaces []string

	// OnFiltered, if set, is called with the namespace of each item that the
	// client drops because it is not in Namespaces.
	OnFiltered func(namespace string)
}

// filter formats Namespaces in OpenCost's filter syntax.
func (q Query) filter() (string, error) {
	quoted := make([]string, 0, len(q.Namespaces))
	for _, n := range q.Namespaces {
		if n == "" || strings.ContainsAny(n, "\"\\") {
			return "", fmt.Errorf("cannot filter by namespace %q", n)
		}
		quoted = append(quoted, `"`+n+`"`)
	}
	return "namespace:" + strings.Join(quoted, ","), nil
}

// window uses the only format that all OpenCost versions parse alike: RFC 3339 in
// UTC with an uppercase Z and no fraction. Others may be silently misparsed.
func (q Query) window() string {
	return q.Start.UTC().Format(time.RFC3339) + "," + q.End.UTC().Format(time.RFC3339)
}

// Allocations streams the allocations that match q. An error ends the sequence and
// invalidates all earlier items. An empty sequence means either that no workloads
// ran or that OpenCost has no data for the window.
//
// It never requests accumulation, which loses data.
func (c *Client) Allocations(ctx context.Context, q Query) iter.Seq2[Allocation, error] {
	return func(yield func(Allocation, error) bool) {
		if err := c.stream(ctx, q, func(a Allocation) bool { return yield(a, nil) }); err != nil {
			yield(Allocation{}, fmt.Errorf("cannot read the allocations of window %q from OpenCost at %q: %w", q.window(), c.base.Host, err))
		}
	}
}

func (c *Client) stream(ctx context.Context, q Query, each func(Allocation) bool) error {
	token, err := names.CurrentToken(endpoint.Auth(c.auth))
	if err != nil {
		return err
	}
	response, err := c.get(ctx, q, token)
	if err != nil {
		return err
	}
	defer response.Body.Close() //nolint:errcheck // A close error does not affect the data read.

	b := &body{from: bufio.NewReaderSize(response.Body, readAhead), limit: c.maxBytes}
	if response.StatusCode != http.StatusOK {
		_, _ = io.CopyN(io.Discard, b, snippetBytes) // Fills the snippet.
		return (&ResponseError{Kind: ErrStatus, Detail: response.Status, Snippet: b.snippet()}).redact(c.base.User, token)
	}

	if err := decode(b, q, each); err != nil {
		err.Snippet = b.snippet()
		return err.redact(c.base.User, token)
	}
	return nil
}

func (c *Client) get(ctx context.Context, q Query, token string) (*http.Response, error) {
	u := c.base.JoinPath(path)
	parameters := url.Values{
		"window":     {q.window()},
		"aggregate":  {q.Aggregate},
		"step":       {q.Step},
		"resolution": {q.Resolution},
	}
	if q.IncludeIdle {
		parameters.Set("includeIdle", "true")
	}
	if q.Namespaces != nil {
		filter, err := q.filter()
		if err != nil {
			return nil, err
		}
		parameters.Set("filter", filter)
	}
	u.RawQuery = parameters.Encode()

	request, err := http.NewRequestWithContext(ctx, http.MethodGet, u.String(), http.NoBody)
	if err != nil {
		return nil, errors.New("cannot build the request")
	}
	request.Header.Set("Accept", "application/json")
	if token != "" {
		request.Header.Set("Authorization", "Bearer "+token)
	}

	response, err := c.http.Do(request)
	if err != nil {
		return nil, fmt.Errorf("no response: %w", endpoint.WithoutURL(err))
	}
	return response, nil
}

package api

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"k8s.io/client-go/rest"
)

// BearerToken returns the token of a request's only Authorization header, or "".
func BearerToken(r *http.Request) string {
	values := r.Header.Values("Authorization")
	if len(values) != 1 {
		return ""
	}
	if words := strings.Fields(values[0]); len(words) == 2 && strings.EqualFold(words[0], "Bearer") {
		return words[1]
	}
	return ""
}

// A Forwarder is like Client.Proxy, but has no credentials: of each request's headers, it
// passes on only the bearer token. Its errors are worded for people without kubectl.
type Forwarder struct {
	client   *Client
	logError func(r *http.Request, err error)
}

// NewForwarder returns a Forwarder to the API server at an HTTPS URL. Without a caFile, it
// verifies the server against the system's CAs. logError receives the failures whose cause
// the caller is not told.
func NewForwarder(server, caFile string, logError func(r *http.Request, err error)) (*Forwarder, error) {
	config := &rest.Config{Host: server, TLSClientConfig: rest.TLSClientConfig{CAFile: caFile}}
	if !rest.IsConfigTransportTLS(*config) {
		return nil, errors.New("tokens are sent only to an HTTPS URL")
	}
	client, err := NewClient(config, nil)
	if err != nil {
		return nil, err
	}
	// A redirect would take the token to another path or port.
	client.http = &http.Client{
		Transport:     client.http.Transport,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	return &Forwarder{client: client, logError: logError}, nil
}

func (f *Forwarder) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	response, status := f.send(r)
	if status != nil {
		if status.ErrStatus.Code == http.StatusUnauthorized {
			w.Header().Set("WWW-Authenticate", "Bearer")
		}
		WriteStatus(w, status)
		return
	}
	defer func() { _ = response.Body.Close() }()
	relay(w, response)
}

// send returns a successful response or the reason for its failure.
func (f *Forwarder) send(r *http.Request) (*http.Response, *StatusError) {
	token := BearerToken(r)
	if token == "" {
		return nil, Errorf(http.StatusUnauthorized, "you are not signed in")
	}
	route, _, err := parseRoute(r)
	if err != nil {
		return nil, expectedStatus(err)
	}
	request, err := http.NewRequestWithContext(r.Context(), http.MethodGet, f.client.server+r.URL.Path+"?"+r.URL.RawQuery, nil) //nolint:gosec // The host is fixed, and parseRoute has checked the path.
	if err != nil {
		return nil, Errorf(http.StatusBadRequest, "the query is invalid")
	}
	request.Header.Set("Authorization", "Bearer "+token)
	response, err := f.client.http.Do(request) //nolint:gosec // See above.
	if err != nil {
		return nil, f.unavailable(r, err)
	}
	if response.StatusCode == http.StatusOK {
		return response, nil
	}
	defer func() { _ = response.Body.Close() }()
	s, isStatus := decodeStatus(response)
	switch {
	case s.Code == http.StatusUnauthorized:
		return nil, Errorf(s.Code, "your session has ended, or the cluster does not accept it; sign in again")
	case s.Code == http.StatusForbidden:
		return nil, Errorf(s.Code, "you have no access to the %s of %s; ask your platform team for it", route.Resource, route.owner())
	case s.Code == http.StatusGatewayTimeout:
		return nil, tooSlow()
	case s.Code == http.StatusTooManyRequests:
		return nil, Errorf(s.Code, "too many reports are running; try again later")
	case isStatus && s.Details != nil && s.Details.Group == Group && s.Code < http.StatusInternalServerError:
		return nil, &StatusError{s}
	}
	// The body is left out, because a proxy's error can quote the token.
	return nil, f.unavailable(r, fmt.Errorf("the API server responded with %d; run kubectl finops doctor", s.Code))
}

// unavailable logs an error, whose text can name internal hosts, and returns one for the caller.
func (f *Forwarder) unavailable(r *http.Request, err error) *StatusError {
	if errors.Is(r.Context().Err(), context.DeadlineExceeded) {
		return tooSlow()
	}
	if r.Context().Err() == nil {
		f.logError(r, err)
	}
	return Errorf(http.StatusServiceUnavailable, "the billing data is unavailable; try again later, or tell your platform team")
}

func tooSlow() *StatusError {
	return Errorf(http.StatusGatewayTimeout, "the report took too long; select a shorter period or fewer namespaces")
}

// owner names whose reports a route reads.
func (r Route) owner() string {
	switch {
	case r.Account != "":
		return "the account " + r.Account
	case len(r.Namespaces) == 1:
		return "the namespace " + r.Namespaces[0]
	case len(r.Namespaces) > 1:
		return "one of the namespaces " + strings.Join(r.Namespaces, ", ")
	}
	return "all namespaces"
}

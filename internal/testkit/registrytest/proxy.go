package registrytest

import (
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"regexp"
	"strings"
	"sync"

	"github.com/provider-finops/provider-finops/internal/clients/oci"
)

// Proxy counts the requests to a registry and can answer some in its place.
type Proxy struct {
	Config oci.Config
	Client *oci.Client
	// Forward passes a request to the registry.
	Forward http.HandlerFunc

	registry *Registry

	mu      sync.Mutex
	counts  map[string]int
	match   string
	handler http.HandlerFunc
}

var endpointPattern = regexp.MustCompile(`_catalog|tags|manifests|blobs`)

// Proxy starts a plain HTTP proxy for r.
func (r *Registry) Proxy(t T) *Proxy {
	t.Helper()
	target, err := url.Parse(r.url)
	must(t, err)
	forward := httputil.NewSingleHostReverseProxy(target)
	forward.Transport = r.http.Transport
	forward.ErrorLog = log.New(io.Discard, "", 0) // A controller that stops cancels its requests.
	p := &Proxy{Forward: forward.ServeHTTP, registry: r, counts: map[string]int{}}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		p.mu.Lock()
		p.counts[strings.TrimSpace(request.Method+" "+endpointPattern.FindString(request.URL.Path))]++
		handler := p.Forward
		if p.handler != nil && strings.Contains(request.URL.Path, p.match) {
			handler = p.handler
		}
		p.mu.Unlock()
		handler(w, request)
	}))
	t.Cleanup(server.Close)
	p.Config = oci.Config{Host: server.Listener.Addr().String(), PlainHTTP: true, Credential: r.Config.Credential}
	p.Client = NewClient(t, p.Config)
	return p
}

// Intercept sends requests whose path contains match to handler. It replaces the
// previous rule; a nil handler removes it.
func (p *Proxy) Intercept(match string, handler http.HandlerFunc) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.match = match
	p.handler = handler
}

// TakeCounts returns and resets the request counts. A key is a method and an
// endpoint, such as "HEAD manifests".
func (p *Proxy) TakeCounts() map[string]int {
	p.mu.Lock()
	defer p.mu.Unlock()
	counts := p.counts
	p.counts = map[string]int{}
	return counts
}

// Status returns a handler that answers with an HTTP status and no body.
func Status(code int) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(code) }
}

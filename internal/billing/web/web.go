// Package web serves the page of "kubectl finops ui" and of "provider-finops --mode=ui", and
// guards the reports behind it.
//
// The page in static is plain JavaScript without a build step. Its type check, its tests
// and the script that updates static/third-party are in test/ui.
package web

import (
	"crypto/rand"
	"crypto/subtle"
	"embed"
	"encoding/json"
	"fmt"
	"io/fs"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

//go:embed static
var static embed.FS

// headers are set on every response. Trusted Types make the browser refuse to parse a
// string as markup, and the referrer policy keeps the token out of other servers' logs.
var headers = map[string]string{
	"Content-Security-Policy":      "default-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'",
	"Cache-Control":                "no-store",
	"Cross-Origin-Resource-Policy": "same-origin",
	"Referrer-Policy":              "no-referrer",
	"X-Content-Type-Options":       "nosniff",
}

// Options configure a Handler.
type Options struct {
	Reports    http.Handler     // Serves the billing API under /apis/, with the user's access.
	Namespaces []string         // The scope of Reports, or nil for the whole cluster.
	Account    string           // The BillingAccount that the page is limited to, if any.
	Now        func() time.Time // Selects the current month.
}

// A Handler serves the page and the reports under a random path, the token. A cookie
// would not do: browsers send it to every port of a host.
type Handler struct {
	token  string
	routes http.Handler
}

// NewHandler returns a Handler with a new token.
func NewHandler(o Options) *Handler {
	token := rand.Text()
	return &Handler{token: token, routes: newRoutes("/"+token, o.Reports, func(*http.Request) map[string]any {
		body := map[string]any{"now": o.Now().UTC(), "namespaces": o.Namespaces}
		if o.Account != "" {
			body["account"] = o.Account
		}
		return body
	})}
}

// newRoutes serves the page, the reports and the page's context under a prefix without a
// trailing slash. It allows only GET.
func newRoutes(prefix string, reports http.Handler, pageContext func(*http.Request) map[string]any) http.Handler {
	files, _ := fs.Sub(static, "static") // The name is valid.
	mux := http.NewServeMux()
	handle := func(path string, h http.Handler) { mux.Handle(prefix+path, http.StripPrefix(prefix, h)) }
	handle("/", http.FileServerFS(files))
	handle("/js/meters.js", http.HandlerFunc(serveMeters))
	handle("/js/kinds.js", http.HandlerFunc(serveKinds))
	handle("/apis/", reports)
	handle("/context", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(pageContext(r)) //nolint:errchkjson // It fails only if the browser is gone.
	}))
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodGet {
			w.Header().Set("Allow", http.MethodGet)
			http.Error(w, "This page is read-only: use GET.", http.StatusMethodNotAllowed)
			return
		}
		mux.ServeHTTP(w, r)
	})
}

func setHeaders(w http.ResponseWriter) {
	for name, value := range headers {
		w.Header().Set(name, value)
	}
}

// serveMeters writes the module that gives the page the titles and units of the meters.
func serveMeters(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Content-Type", "text/javascript; charset=utf-8")
	fmt.Fprintln(w, "export const METERS = new Map([")
	for _, name := range meter.Ranked() {
		fmt.Fprintf(w, "  [%q, { name: %q, unit: %q }],\n", name, meter.Lookup(name).Title, meter.Lookup(name).DisplayUnit)
	}
	fmt.Fprintln(w, "]);")
}

// serveKinds writes the module that gives the page the kinds of lines.
func serveKinds(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Content-Type", "text/javascript; charset=utf-8")
	fmt.Fprintln(w, "export const KINDS = new Map([")
	for _, d := range bill.Kinds() {
		fmt.Fprintf(w, "  [%q, { name: %q, contractual: %t }],\n", d.Kind, d.Name, d.Kind.Contractual())
	}
	fmt.Fprintln(w, "]);")
}

// Path returns the path of the page, which contains the token.
func (h *Handler) Path() string { return "/" + h.token + "/" }

func (h *Handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	setHeaders(w)
	token, _, _ := strings.Cut(strings.TrimPrefix(r.URL.Path, "/"), "/")
	switch {
	case !isLoopback(r.Host):
		http.Error(w, "This page is served only as 127.0.0.1 or localhost.", http.StatusForbidden)
	case subtle.ConstantTimeCompare([]byte(token), []byte(h.token)) != 1:
		http.Error(w, "Open the URL that kubectl finops ui printed. It changes with every start.", http.StatusForbidden)
	default:
		h.routes.ServeHTTP(w, r)
	}
}

// isLoopback rejects other names that resolve to this machine (DNS rebinding). It accepts
// any port, so that the page works through a tunnel.
func isLoopback(host string) bool {
	name := (&url.URL{Host: host}).Hostname()
	return name == "127.0.0.1" || name == "localhost"
}

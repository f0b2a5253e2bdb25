package web

import (
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/billing/api"
)

const (
	callerToken = "s3cret-t0ken"
	acmeBills   = "/bills" + api.Prefix + "/namespaces/acme/bills?by=day"
)

// hosted returns the page under /bills in front of a stand-in for the API server, and its log.
func hosted(t *testing.T, trusted bool, upstream http.HandlerFunc) (http.Handler, *strings.Builder) {
	t.Helper()
	server := httptest.NewTLSServer(upstream)
	t.Cleanup(server.Close)
	ca, log := "", &strings.Builder{}
	if trusted {
		ca = filepath.Join(t.TempDir(), "ca.crt")
		if err := os.WriteFile(ca, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	reports, err := api.NewForwarder(server.URL, ca, func(_ *http.Request, err error) { fmt.Fprintln(log, err) })
	if err != nil {
		t.Fatal(err)
	}
	now := func() time.Time { return time.Date(2027, time.February, 1, 0, 0, 0, 0, time.UTC) }
	return NewHostedHandler(HostedOptions{Reports: reports, Prefix: "/bills", SignOutURL: "/out", Now: now}), log
}

func serve(h http.Handler, method, path string, authorization ...string) *httptest.ResponseRecorder {
	r, w := httptest.NewRequest(method, path, nil), httptest.NewRecorder()
	r.Header = http.Header{
		"Authorization": authorization, "Cookie": {"session=1"}, "Impersonate-User": {"admin"}, "Impersonate-Group": {"system:masters"},
		"X-Remote-User": {"admin"}, "X-Forwarded-Access-Token": {"other"},
	}
	h.ServeHTTP(w, r)
	return w
}

func TestHostedHandler(t *testing.T) {
	h, _ := hosted(t, true, func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Set-Cookie", "upstream=1")
		r.Header.Del("User-Agent")
		fmt.Fprint(w, "forwarded ", r.URL, " ", slices.Sorted(maps.Keys(r.Header)), " ", r.Header.Get("Authorization"))
	})
	bearer := []string{"Bearer " + callerToken}
	jwt := func(claims string) []string {
		return []string{"Bearer e30." + base64.RawURLEncoding.EncodeToString([]byte(claims)) + ".c2ln"}
	}
	for name, tc := range map[string]struct {
		reason, method, path string
		authorization        []string
		code                 int
		body                 string
	}{
		"Page":    {reason: "It is the plugin's page.", path: "/bills/", authorization: bearer, code: 200, body: "<!doctype html>"},
		"NoSlash": {reason: "Relative links need the slash, and a bookmark its scope.", path: "/bills?account=a", authorization: bearer, code: 307, body: "/bills/?account=a"},
		"Outside": {reason: "Nothing is served outside the prefix.", path: api.Prefix + "/bills", authorization: bearer, code: 404},
		"Report": {
			reason: "Only the token identifies the caller.", path: acmeBills, authorization: bearer, code: 200,
			body: "forwarded " + api.Prefix + "/namespaces/acme/bills?by=day [Accept-Encoding Authorization] Bearer " + callerToken,
		},
		"OtherCaller": {reason: "Each request has its own token, and the scheme ignores case.", path: acmeBills, authorization: []string{"bearer bob"}, code: 200, body: "] Bearer bob"},
		"Opaque": {
			reason: "A token need not be a JWT.", path: "/bills/context", authorization: bearer, code: 200,
			body: `{"hosted":true,"namespaces":null,"now":"2027-02-01T00:00:00Z","signOut":"/out","suggestions":[],"user":""}`,
		},
		"Claims": {
			reason: "The page learns who is signed in.", path: "/bills/context", authorization: jwt(`{"sub":"1","email":"a@example.org","groups":["acme"]}`), code: 200,
			body: `"suggestions":["acme"],"user":"a@example.org"`,
		},
		"OddClaims":     {reason: "A claim of another type hides no other.", path: "/bills/context", authorization: jwt(`{"groups":7,"sub":"1"}`), code: 200, body: `"suggestions":[],"user":"1"`},
		"NoToken":       {reason: "A cookie or identity header is no token.", path: acmeBills, code: 401, body: "not signed in"},
		"NoTokenPage":   {reason: "A missing proxy shows at once.", path: "/bills/", code: 401, body: "not signed in"},
		"EmptyToken":    {reason: "The request would be anonymous.", path: acmeBills, authorization: []string{"Bearer "}, code: 401},
		"Basic":         {reason: "A password is not passed on.", path: acmeBills, authorization: []string{"Basic YTpi"}, code: 401},
		"TwoTokens":     {reason: "The caller is ambiguous.", path: acmeBills, authorization: []string{"Bearer a", "Bearer b"}, code: 401},
		"Post":          {reason: "Nothing but GET is passed on.", method: http.MethodPost, path: acmeBills, authorization: bearer, code: 405},
		"OtherGroup":    {reason: "It is no proxy for the cluster.", path: "/bills/apis/apps/v1/deployments", authorization: bearer, code: 404},
		"CoreGroup":     {reason: "It is no proxy for the cluster.", path: "/bills/api/v1/secrets", authorization: bearer, code: 404},
		"EncodedParent": {reason: "An encoded path cannot leave the billing API.", path: "/bills" + api.Prefix + "/namespaces/%2e%2e/bills", authorization: bearer, code: 404},
	} {
		t.Run(name, func(t *testing.T) {
			w := serve(h, tc.method, tc.path, tc.authorization...)
			if w.Code != tc.code || !strings.Contains(w.Body.String(), tc.body) {
				t.Errorf("%s\ngot %d %.300q, want %d with %q", tc.reason, w.Code, w.Body, tc.code, tc.body)
			}
			if (w.Code == http.StatusUnauthorized) != (w.Header().Get("WWW-Authenticate") == "Bearer") || w.Header().Get("Set-Cookie") != "" {
				t.Errorf("got %d with the headers %v", w.Code, w.Header())
			}
			for name, want := range headers {
				if got := w.Header().Get(name); got != want && (name != "Cache-Control" || w.Code != http.StatusNotFound) { // The file server drops it.
					t.Errorf("%s is %q, want %q", name, got, want)
				}
			}
		})
	}
}

func TestHostedFailures(t *testing.T) {
	// Like some proxies, it quotes the request's header.
	quoting := func(code int) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/elsewhere" {
				return
			}
			w.Header().Set("Location", "/elsewhere")
			w.WriteHeader(code)
			fmt.Fprintf(w, `{"kind": "Status", "message": %q}`, r.Header.Get("Authorization"))
		}
	}
	for name, tc := range map[string]struct {
		reason    string
		untrusted bool
		upstream  http.HandlerFunc
		code      int
		body, log string
	}{
		"Expired":      {reason: "The page asks to sign in again.", upstream: quoting(401), code: 401, body: "sign in again"},
		"Forbidden":    {reason: "The refusal names what was refused.", upstream: quoting(403), code: 403, body: "no access to the bills of the namespace acme; ask your platform team"},
		"Busy":         {reason: "A limit is no outage.", upstream: quoting(429), code: 429, body: "too many reports"},
		"Slow":         {reason: "The caller can select less.", upstream: quoting(504), code: 504, body: "shorter period"},
		"NotInstalled": {reason: "A 404 would say that the namespace is absent.", upstream: quoting(404), code: 503, body: "unavailable", log: "responded with 404"},
		"Failed":       {reason: "The operator learns of a failure.", upstream: quoting(500), code: 503, body: "unavailable", log: "responded with 500"},
		"Redirect":     {reason: "The token follows no redirect.", upstream: quoting(307), code: 503, body: "unavailable", log: "responded with 307"},
		"Untrusted":    {reason: "The server's certificate is verified.", untrusted: true, upstream: quoting(200), code: 503, body: "unavailable", log: "certificate"},
		"Invalid": {reason: "The billing API's own errors are passed on.", code: 400, body: "invalid period", upstream: func(w http.ResponseWriter, _ *http.Request) {
			api.WriteStatus(w, api.Errorf(http.StatusBadRequest, "invalid period"))
		}},
	} {
		t.Run(name, func(t *testing.T) {
			h, log := hosted(t, !tc.untrusted, tc.upstream)
			w := serve(h, http.MethodGet, acmeBills, "Bearer "+callerToken)
			if w.Code != tc.code || !strings.Contains(w.Body.String(), tc.body) || !strings.Contains(log.String(), tc.log) {
				t.Errorf("%s\ngot %d %q and the log %q, want %d %q and %q", tc.reason, w.Code, w.Body, log, tc.code, tc.body, tc.log)
			}
			if all := fmt.Sprint(w.Header(), w.Body, log); strings.Contains(all, callerToken) || strings.Contains(w.Body.String(), "127.0.0.1") {
				t.Errorf("the token or the API server's address is revealed: %s", all)
			}
		})
	}
}

func TestHostedDownloadIsStreamedAndNeverLooksComplete(t *testing.T) {
	const size = 1 << 20
	received := make(chan struct{})
	h, _ := hosted(t, true, func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Disposition", "attachment")
		_, _ = w.Write(make([]byte, size))
		<-received
		panic(http.ErrAbortHandler)
	})
	page := httptest.NewServer(h)
	defer page.Close()
	r, _ := http.NewRequest(http.MethodGet, page.URL+"/bills"+api.Prefix+"/exports?period=2027-01", nil)
	r.Header.Set("Authorization", "Bearer "+callerToken)
	response, err := page.Client().Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = response.Body.Close() }()
	_, err = io.CopyN(io.Discard, response.Body, size/2)
	close(received)
	if err != nil || response.Header.Get("Content-Disposition") != "attachment" {
		t.Fatalf("got %v with the headers %v", err, response.Header)
	}
	if _, err := io.Copy(io.Discard, response.Body); err == nil {
		t.Error("the aborted download ended without an error")
	}
}

func TestSuggestions(t *testing.T) {
	for name, tc := range map[string]struct{ groups, want []string }{
		"PathsAndRoles": {[]string{"/tenants/Acme-Finance", "oidc:acme", "globex_admins", "Initech Buyers"}, []string{"acme-finance", "acme", "globex", "initech"}},
		"NoNames":       {[]string{"", "/", "-", "<b>", "Ü"}, []string{}},
		"Many":          {strings.Split("abcdefghijklmnop", ""), strings.Split("abcdefghijkl", "")},
	} {
		if diff := cmp.Diff(tc.want, suggestions(tc.groups)); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}

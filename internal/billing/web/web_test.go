package web

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"
)

func TestHandler(t *testing.T) {
	const bills = "apis/billing.finops.stakater.com/v1alpha1/bills?by=day"
	options := Options{
		Reports:    http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, "report ", r.URL) }),
		Namespaces: []string{"acme"},
		Now:        func() time.Time { return time.Date(2027, time.February, 1, 0, 30, 0, 0, time.FixedZone("CET", 3600)) },
	}
	h := NewHandler(options)
	page := h.Path()
	for name, tc := range map[string]struct {
		reason, method, host, path string
		code                       int
		body                       string
	}{
		"Page":    {reason: "The printed URL opens the page.", path: page, code: 200, body: "<!doctype html>"},
		"NoSlash": {reason: "Relative links need the slash.", path: strings.TrimSuffix(page, "/"), code: 307, body: page},
		"License": {reason: "The chart library ships with its license.", path: page + "third-party/LICENSES.txt", code: 200, body: "Chart.js Contributors"},
		"Meters": {reason: "The page gets the meters in their display order.", path: page + "js/meters.js", code: 200, body: `["cpuHour", { name: "CPU", unit: "core-hours" }],
  ["ramGbHour", { name: "Memory", unit: "GiB-hours" }],`},
		"Kinds": {reason: "The page names lines as statements do.", path: page + "js/kinds.js", code: 200, body: `["idle", { name: "Share of idle capacity", contractual: false }],
  ["discount", { name: "Discount", contractual: true }],`},
		"Context":      {reason: "The page learns the scope and the time in UTC.", path: page + "context", code: 200, body: `{"namespaces":["acme"],"now":"2027-01-31T23:30:00Z"}`},
		"Report":       {reason: "The token is not passed on.", path: page + bills, code: 200, body: "report /" + bills},
		"Tunnel":       {reason: "A tunnel can have another port.", host: "localhost:9000", path: page + bills, code: 200, body: "report"},
		"NoToken":      {reason: "Other users of the machine can reach the port.", path: "/" + bills, code: 403, body: "Open the URL"},
		"Root":         {reason: "No redirect reveals the token.", path: "/", code: 403, body: "Open the URL"},
		"ShortToken":   {reason: "A prefix of the token is not enough.", path: page[:len(page)-2] + "/" + bills, code: 403, body: "Open the URL"},
		"EarlierToken": {reason: "Every start has its own token.", path: NewHandler(options).Path() + bills, code: 403, body: "Open the URL"},
		"OtherHost":    {reason: "The token does not replace the Host check.", host: "rebound.example:8080", path: page + bills, code: 403, body: "only as 127.0.0.1"},
		"HostPrefix":   {reason: "The whole name must match.", host: "127.0.0.1.example", path: page, code: 403, body: "only as 127.0.0.1"},
		"Post":         {reason: "Nothing but GET is passed on.", method: http.MethodPost, path: page + bills, code: 405, body: "read-only"},
		"Source":       {reason: "Only static is served.", path: page + "web.go", code: 404, body: "not found"},
	} {
		t.Run(name, func(t *testing.T) {
			r, w := httptest.NewRequest(tc.method, tc.path, nil), httptest.NewRecorder()
			if r.Host = tc.host; r.Host == "" {
				r.Host = "127.0.0.1:8080"
			}
			h.ServeHTTP(w, r)
			if w.Code != tc.code || !strings.Contains(w.Body.String(), tc.body) {
				t.Errorf("%s\ngot %d %.200q, want %d with %q", tc.reason, w.Code, w.Body, tc.code, tc.body)
			}
			if response := fmt.Sprint(w.Header(), w.Body); w.Code == http.StatusForbidden && strings.Contains(response, h.token) {
				t.Errorf("the refusal contains the token: %s", response)
			}
			if !strings.HasPrefix(w.Header().Get("Content-Security-Policy"), "default-src 'self';") || w.Header().Get("Referrer-Policy") != "no-referrer" {
				t.Errorf("a policy is missing from %v", w.Header())
			}
		})
	}
}

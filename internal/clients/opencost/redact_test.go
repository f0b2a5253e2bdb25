package opencost

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

// Each password contains 4711, which a URL parser could take for a port or a host.
func TestMalformedURLDoesNotLeakPassword(t *testing.T) {
	for _, base := range []string{
		"http://me:4711/x@127.0.0.1", "http://me:4711?x@127.0.0.1", "http://me:4711#x@127.0.0.1", "http://me:x@4711/y@127.0.0.1",
		"http://me:4711%@127.0.0.1", "me:4711@127.0.0.1",
	} {
		if _, err := New(base, Options{}); err == nil || strings.Contains(err.Error(), "4711") {
			t.Errorf("New(%q) = %v, want an error without the password", base, err)
		}
	}
}

// Errors quote the response, in which a proxy may repeat the request's credentials.
func TestEchoedCredentialsAreRedacted(t *testing.T) {
	for _, status := range []int{http.StatusOK, http.StatusUnauthorized} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			_, password, _ := r.BasicAuth()
			w.WriteHeader(status)
			fmt.Fprintf(w, "denied: %s (%s)", r.Header.Get("Authorization"), password)
		}))
		t.Cleanup(server.Close)
		c, err := New(strings.Replace(server.URL, "//", "//me:hunter2@", 1), Options{})
		if err != nil {
			t.Fatal(err)
		}
		for _, failure := range c.Allocations(t.Context(), Query{}) {
			err = failure
		}
		if err == nil || !strings.Contains(err.Error(), "denied: Basic xxxxx (xxxxx)") {
			t.Errorf("status %d: got %v, want the response without credentials", status, err)
		}
	}
}

package oci

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"oras.land/oras-go/v2/registry/remote/auth"

	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
	check "github.com/provider-finops/provider-finops/internal/testkit/problemtest"
)

var testCredential = auth.Credential{Username: "user", Password: "secret"}

// fake serves responses that docker-registry cannot be made to send.
func fake(t *testing.T, handler http.HandlerFunc) *Client {
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	c, err := New(Config{Host: server.Listener.Addr().String(), PlainHTTP: true, Credential: testCredential})
	check.OK(t, err)
	return c
}

// A response may have 4 MiB (4194304 bytes), and not one byte more.
func TestSizeLimits(t *testing.T) {
	sized := func(size int) *Client { // Chunked, so no size is declared.
		return fake(t, func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "{}", strings.Repeat(" ", size-2)) })
	}
	at, past, repository := sized(4<<20), sized(4<<20+1), ocm.Repository{Component: "example.com/a"}
	_, err := at.Tags(t.Context(), "a")
	check.OK(t, err)
	_, err = past.Tags(t.Context(), "a")
	check.Want(t, err, problem.ListingIncomplete, "4194304")
	_, err = past.Repositories(t.Context())
	check.Want(t, err, problem.ListingIncomplete, "4194304")
	_, err = at.Read(t.Context(), repository, "v1")
	check.Want(t, err, problem.NotFound, "not a component")
	_, err = past.Read(t.Context(), repository, "v1")
	check.Want(t, err, problem.UnreadableDescriptor, "4194304")
}

// The limits apply to the sum of all pages, which here have 700 names each.
func TestListingLimits(t *testing.T) {
	for field, limit := range map[string]int{"tags": 2000, "repositories": 20_000} {
		for total, reason := range map[int]problem.Reason{limit: "", limit + 1: problem.ListingIncomplete} {
			c := fake(t, func(w http.ResponseWriter, r *http.Request) {
				start, _ := strconv.Atoi(r.URL.RawQuery)
				end := min(start+700, total)
				if end < total {
					w.Header().Set("Link", fmt.Sprintf(`<?0>; rel="first", <?%d>; rel="next"`, end))
				}
				fmt.Fprintf(w, `{%q:["a"%s]}`, field, strings.Repeat(`,"a"`, end-start-1))
			})
			names, err := c.Tags(t.Context(), "a")
			if field == "repositories" {
				names, err = c.Repositories(t.Context())
			}
			check.Want(t, err, reason, fmt.Sprintf("%d entries", limit))
			check.Equal(t, len(names), limit)
		}
	}
}

// A page with over a million empty names must be rejected in bounded memory.
func TestDensePage(t *testing.T) {
	page := `{"tags":[""` + strings.Repeat(`,""`, 1_398_000) + "]}" // Just under 4 MiB.
	c := fake(t, func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, page) })
	check.LimitMemory(t)
	_, err := c.Tags(t.Context(), "a")
	check.Want(t, err, problem.ListingIncomplete, "2000 entries")
}

// An unusable Link header must not make a partial listing look complete.
func TestBadLinks(t *testing.T) {
	other := fake(t, func(http.ResponseWriter, *http.Request) { t.Error("followed a link to another host") })
	for link, message := range map[string]string{
		"<" + other.base.String() + ">": "does not point", "<?same>": "repeats", "garbage": "malformed", "</gone>": "not found", "<?QUERYx>": "200 empty pages",
	} {
		_, err := fake(t, func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Link", strings.ReplaceAll(link, "QUERY", r.URL.RawQuery))
			if r.URL.Path == "/gone" {
				w.WriteHeader(http.StatusNotFound)
			}
			fmt.Fprint(w, `{"tags":null}`)
		}).Tags(t.Context(), "a")
		check.Want(t, err, problem.ListingIncomplete, message)
	}
}

// Up to ten redirects are followed. Credentials must not reach the other host, and its
// signed URL must not appear in the error.
func TestRedirects(t *testing.T) {
	for total, reason := range map[int]problem.Reason{10: "", 11: problem.RegistryUnreachable} {
		storage := fake(t, func(w http.ResponseWriter, r *http.Request) {
			if r.Header.Get("Authorization") != "" {
				t.Error("sent credentials to another host")
			}
			if hop, _ := strconv.Atoi(r.URL.Query().Get("hop")); hop < total {
				http.Redirect(w, r, fmt.Sprintf("/?signature=secret&hop=%d", hop+1), http.StatusFound)
			}
		})
		err := fake(t, func(w http.ResponseWriter, r *http.Request) {
			if _, _, ok := r.BasicAuth(); !ok {
				w.Header().Set("WWW-Authenticate", "Basic")
				w.WriteHeader(http.StatusUnauthorized)
				return
			}
			http.Redirect(w, r, storage.base.String()+"?hop=1", http.StatusFound)
		}).Ping(t.Context())
		check.Want(t, err, reason, "10 redirects")
		check.Equal(t, strings.Contains(fmt.Sprint(err), "secret"), false)
	}
}

func TestBearerToken(t *testing.T) {
	var requests atomic.Int32
	c := fake(t, func(w http.ResponseWriter, r *http.Request) {
		requests.Add(1)
		switch _, password, _ := r.BasicAuth(); {
		case password == "secret" && r.URL.Query().Get("scope") == "repository:a:pull":
			fmt.Fprint(w, `{"token":"t"}`)
		case r.URL.Path == "/token":
			w.WriteHeader(http.StatusNotFound)
		case r.Header.Get("Authorization") == "Bearer t":
			fmt.Fprint(w, "test")
		default:
			w.Header().Set("WWW-Authenticate", `Bearer realm="http://`+r.Host+`/token"`)
			w.WriteHeader(http.StatusUnauthorized)
		}
	})
	digest, err := c.Resolve(t.Context(), "a", "v1")
	check.OK(t, err)
	check.Equal(t, digest, "sha256:9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08")
	// Challenge, token, HEAD, and a GET because the response has no digest header.
	check.Equal(t, requests.Load(), 4)
	_, err = c.Resolve(t.Context(), "b", "v1")
	check.Want(t, err, problem.RegistryUnreachable, "404")
}

func TestBrokenResponses(t *testing.T) {
	truncated := fake(t, func(w http.ResponseWriter, _ *http.Request) { w.Header().Set("Content-Length", "9") })
	check.Want(t, truncated.Ping(t.Context()), problem.RegistryUnreachable, "unexpected EOF")
	truncated.base.Scheme = "https"
	check.Want(t, truncated.Ping(t.Context()), problem.TLSError, "does not serve HTTPS")

	stalled := fake(t, func(w http.ResponseWriter, r *http.Request) {
		w.(http.Flusher).Flush()
		<-r.Context().Done()
	})
	check.Equal(t, stalled.timeout, 30*time.Second)
	stalled.timeout = 50 * time.Millisecond
	check.Want(t, stalled.Ping(t.Context()), problem.RegistryUnreachable, "limit is 50ms")
}

// Retry-After is a number of seconds or a date, and is capped at 300 seconds.
func TestRetryAfter(t *testing.T) {
	for value, seconds := range map[string]float64{"299": 299, "300": 300, "301": 300, "99999999999999999999": 300, "-1": 0, "soon": 0, "Thu, 01 Jan 2026 00:01:00 GMT": 60} {
		err := fake(t, func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Date", "Thu, 01 Jan 2026 00:00:00 GMT")
			w.Header().Set("Retry-After", value)
			w.WriteHeader(http.StatusTooManyRequests)
		}).Ping(t.Context())
		check.Want(t, err, problem.RegistryUnreachable, "429")
		check.Equal(t, problem.From(err).RetryAfter.Seconds(), seconds)
	}
}

func TestInvalidConfig(t *testing.T) {
	for _, config := range []Config{{}, {Host: "https://r.example"}, {Host: "user:secret@r.example"}, {Host: "r.example", CABundle: []byte("secret")}} {
		if _, err := New(config); err == nil || strings.Contains(err.Error(), "secret") {
			t.Errorf("%s: got %v", config.Host, err)
		}
	}
}

func TestCredentialFromSecret(t *testing.T) {
	docker := func(auths string) map[string][]byte {
		return map[string][]byte{".dockerconfigjson": []byte(`{"auths":{` + auths + "}}")}
	}
	for _, data := range []map[string][]byte{
		{"username": []byte("user"), "password": []byte("secret")},
		docker(`"r.example":{"username":"user","password":"secret"}`),
		docker(`"https://r.example/v1/":{"auth":"dXNlcjpzZWNyZXQ="}`),
	} {
		got, err := CredentialFromSecret(data, "r.example")
		check.OK(t, err)
		check.Equal(t, got, testCredential)
	}
	for message, data := range map[string]map[string][]byte{
		"needs a username": nil, "not a valid": docker("x"), "no entry": docker(`"r.example:5000":{}`), "base64": docker(`"r.example":{"auth":"!"}`),
	} {
		_, err := CredentialFromSecret(data, "r.example")
		check.Want(t, err, problem.AuthenticationFailed, message)
	}
}

func TestRefusedRedirects(t *testing.T) {
	via := []*http.Request{httptest.NewRequest(http.MethodPost, "https://r.example/", nil)}
	for target, refused := range map[string]bool{"GET http://r.example/": true, "POST https://other.example/": true, "POST https://r.example:443/": false} {
		method, url, _ := strings.Cut(target, " ")
		if err := checkRedirect(httptest.NewRequest(method, url, nil), via); (err != nil) != refused {
			t.Errorf("%s: got %v", target, err)
		}
	}
}

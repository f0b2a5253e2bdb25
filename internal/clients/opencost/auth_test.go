package opencost_test

import (
	"context"
	"encoding/pem"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/clients/opencost"
)

func writeSetting(t *testing.T, file, content string) string {
	t.Helper()
	if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// startAuthProxy serves an empty hour over TLS to the token "valid", and echoes any
// other Authorization header in an error page. It returns its URL and CA file.
func startAuthProxy(t *testing.T) (base, caFile string) {
	t.Helper()
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if header := r.Header.Get("Authorization"); header != "Bearer valid" {
			http.Error(w, "rejected "+header, http.StatusUnauthorized)
			return
		}
		fmt.Fprint(w, `{"code":200,"data":[{}]}`)
	}))
	t.Cleanup(server.Close)
	ca := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
	return server.URL, writeSetting(t, filepath.Join(t.TempDir(), "ca.crt"), string(ca))
}

func fetchError(ctx context.Context, c *opencost.Client) error {
	for _, err := range c.Allocations(ctx, opencost.Query{Aggregate: "namespace"}) {
		if err != nil {
			return err
		}
	}
	return nil
}

// No error may contain the secret "hunter2".
func TestAuth(t *testing.T) {
	base, ca := startAuthProxy(t)
	file := func(content string) string { return writeSetting(t, filepath.Join(t.TempDir(), "file"), content) }
	cases := map[string]struct {
		base string
		auth opencost.Auth
		want string // Part of the error; empty for success.
	}{
		"Token":                 {base, opencost.Auth{CAFile: ca, Token: "valid"}, ""},
		"FileFromWindows":       {base, opencost.Auth{CAFile: ca, TokenFile: file("\uFEFFvalid\r\n")}, ""},
		"NoToken":               {base, opencost.Auth{CAFile: ca}, "401"},
		"EchoLongerThanSnippet": {base, opencost.Auth{CAFile: ca, Token: strings.Repeat("hunter2", 200)}, "rejected Bearer xxxxx"},
		"UnknownCA":             {base, opencost.Auth{Token: "valid"}, "unknown authority"},
		"InvalidCA":             {base, opencost.Auth{CAFile: file("hunter2")}, "no PEM certificate"},
		"CAWithoutTLS":          {strings.Replace(base, "https", "http", 1), opencost.Auth{CAFile: ca}, "use an https URL"},
		"EmptyFile":             {base, opencost.Auth{TokenFile: file("\n")}, "must hold one token"},
		"TokenAsPath":           {base, opencost.Auth{TokenFile: "hunter2"}, "OPENCOST_BEARER_TOKEN_FILE: no such file"},
		"Prefix":                {base, opencost.Auth{Token: "Bearer hunter2"}, "without the prefix"},
		"TwoTokens":             {base, opencost.Auth{Token: "hunter2", TokenFile: file("valid")}, "only one of"},
		"TokenAndPassword":      {strings.Replace(base, "//", "//me:hunter2@", 1), opencost.Auth{Token: "valid"}, "remove the user"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			c, err := opencost.New(tc.base, opencost.Options{Auth: tc.auth})
			if err == nil {
				err = fetchError(t.Context(), c)
			}
			if got := fmt.Sprint(err); (err == nil) != (tc.want == "") || !strings.Contains(got, tc.want) || strings.Contains(got, "hunter2") {
				t.Errorf("got error %v, want %q and no secret", err, tc.want)
			}
		})
	}
}

func TestTokenFileRotates(t *testing.T) {
	base, ca := startAuthProxy(t)
	file := writeSetting(t, filepath.Join(t.TempDir(), "token"), "expired")
	c, err := opencost.New(base, opencost.Options{Auth: opencost.Auth{CAFile: ca, TokenFile: file}})
	if err != nil {
		t.Fatal(err)
	}
	if err := fetchError(t.Context(), c); !errors.Is(err, opencost.ErrStatus) {
		t.Errorf("expired token: got %v, want ErrStatus", err)
	}
	writeSetting(t, file, "valid")
	if err := fetchError(t.Context(), c); err != nil {
		t.Errorf("rotated token: %v", err)
	}
}

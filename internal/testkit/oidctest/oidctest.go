// Package oidctest is a stand-in for an OpenID Connect provider, with the authorization code
// flow, PKCE and refresh tokens. Its sign-in form asks for a name and no password.
package oidctest

import (
	"crypto"
	"crypto/rand"
	"crypto/rsa"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"maps"
	"math/big"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"
)

// The credentials of the only client.
const (
	ClientID     = "finops"
	ClientSecret = "client-secret-of-the-test"
)

// A ClaimsFunc returns the claims of a user's ID token, besides the standard ones and the
// email address NAME@example.org.
type ClaimsFunc func(user string, refreshed bool) map[string]any

// An Issuer serves HTTPS on loopback.
type Issuer struct {
	URL    string
	CAFile string // Named ca.crt.

	t      testing.TB
	key    *rsa.PrivateKey
	claims ClaimsFunc

	mu     sync.Mutex
	grants map[string]grant // By authorization code or refresh token.
	issued []string
}

type grant struct{ user, challenge string }

var encode = base64.RawURLEncoding.EncodeToString

// Start runs an Issuer until the test ends.
func Start(t testing.TB, claims ClaimsFunc) *Issuer {
	t.Helper()
	key, err := rsa.GenerateKey(rand.Reader, 2048)
	if err != nil {
		t.Fatal(err)
	}
	i := &Issuer{CAFile: filepath.Join(t.TempDir(), "ca.crt"), t: t, key: key, claims: claims, grants: map[string]grant{}}
	mux := http.NewServeMux()
	mux.HandleFunc("GET /.well-known/openid-configuration", i.discovery)
	mux.HandleFunc("GET /keys", i.keys)
	mux.HandleFunc("GET /authorize", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, `<!doctype html><form method="post"><input name="user" aria-label="User"><button>Continue</button></form>`)
	})
	mux.HandleFunc("POST /authorize", i.authorize)
	mux.HandleFunc("POST /token", i.token)
	server := httptest.NewTLSServer(mux)
	t.Cleanup(server.Close)
	i.URL = server.URL
	if err := os.WriteFile(i.CAFile, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}), 0o600); err != nil {
		t.Fatal(err)
	}
	return i
}

// IDToken returns a token that is valid for an hour.
func (i *Issuer) IDToken(user string, refreshed bool) string {
	now := time.Now().Unix()
	claims := map[string]any{"iss": i.URL, "aud": ClientID, "iat": now, "exp": now + 3600, "sub": user, "email": user + "@example.org", "email_verified": true}
	maps.Copy(claims, i.claims(user, refreshed))
	signed := encode([]byte(`{"alg":"RS256","kid":"1"}`)) + "." + encode(i.marshal(claims))
	digest := sha256.Sum256([]byte(signed))
	signature, err := rsa.SignPKCS1v15(nil, i.key, crypto.SHA256, digest[:])
	if err != nil {
		i.t.Error(err)
	}
	return signed + "." + encode(signature)
}

// Issued returns the tokens of all kinds that the client has received.
func (i *Issuer) Issued() []string {
	i.mu.Lock()
	defer i.mu.Unlock()
	return slices.Clone(i.issued)
}

func (i *Issuer) discovery(w http.ResponseWriter, _ *http.Request) {
	i.respond(w, map[string]any{
		"issuer": i.URL, "authorization_endpoint": i.URL + "/authorize", "token_endpoint": i.URL + "/token", "jwks_uri": i.URL + "/keys",
		"id_token_signing_alg_values_supported": []string{"RS256"}, "code_challenge_methods_supported": []string{"S256"},
	})
}

func (i *Issuer) keys(w http.ResponseWriter, _ *http.Request) {
	i.respond(w, map[string]any{"keys": []map[string]string{{
		"kty": "RSA", "kid": "1", "use": "sig", "alg": "RS256", "n": encode(i.key.N.Bytes()), "e": encode(big.NewInt(int64(i.key.E)).Bytes()),
	}}})
}

func (i *Issuer) authorize(w http.ResponseWriter, r *http.Request) {
	i.mu.Lock()
	defer i.mu.Unlock()
	code := rand.Text()
	i.grants[code] = grant{user: r.FormValue("user"), challenge: r.FormValue("code_challenge")}
	http.Redirect(w, r, r.FormValue("redirect_uri")+"?"+url.Values{"code": {code}, "state": {r.FormValue("state")}}.Encode(), http.StatusSeeOther)
}

func (i *Issuer) token(w http.ResponseWriter, r *http.Request) {
	i.mu.Lock()
	defer i.mu.Unlock()
	if id, secret, _ := r.BasicAuth(); id != ClientID || secret != ClientSecret {
		http.Error(w, `{"error": "invalid_client"}`, http.StatusUnauthorized)
		return
	}
	refreshed := r.FormValue("grant_type") == "refresh_token"
	verifier := sha256.Sum256([]byte(r.FormValue("code_verifier")))
	g, found := i.grants[r.FormValue("code")+r.FormValue("refresh_token")]
	if !found || !refreshed && g.challenge != encode(verifier[:]) {
		http.Error(w, `{"error": "invalid_grant"}`, http.StatusBadRequest)
		return
	}
	delete(i.grants, r.FormValue("code"))
	id := i.IDToken(g.user, refreshed)
	access := rand.Text()
	refresh := rand.Text()
	i.grants[refresh] = g
	i.issued = append(i.issued, id, access, refresh)
	i.respond(w, map[string]any{"token_type": "Bearer", "expires_in": 3600, "id_token": id, "access_token": access, "refresh_token": refresh})
}

func (i *Issuer) respond(w http.ResponseWriter, body map[string]any) {
	w.Header().Set("Content-Type", "application/json")
	_, _ = w.Write(i.marshal(body))
}

func (i *Issuer) marshal(value map[string]any) []byte {
	data, err := json.Marshal(value)
	if err != nil {
		i.t.Error(err)
	}
	return data
}

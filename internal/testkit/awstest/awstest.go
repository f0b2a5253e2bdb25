// Package awstest stands in for AWS: it issues credentials on loopback, and verifies Signature
// Version 4 as AWS documents it, without AWS's libraries.
package awstest

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// The credentials that every source issues.
const (
	AccessKeyID     = "ASIATESTKEY"
	SecretAccessKey = "hunter2-secret"
	SessionToken    = "hunter2-session"
)

// identity is the content of the pod's token file.
const identity = "pod-identity"

// Sources returns the variables that select each source of the default chain, by its name.
// Before that, it removes all others from the environment, and points AWS's libraries at a
// server on loopback and at files that do not exist.
func Sources(t *testing.T) map[string]map[string]string {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(issue))
	t.Cleanup(server.Close)
	for _, entry := range os.Environ() {
		if name, _, _ := strings.Cut(entry, "="); strings.HasPrefix(name, "AWS_") {
			t.Setenv(name, "")
		}
	}
	dir := t.TempDir()
	Setenv(t, map[string]string{
		"AWS_EC2_METADATA_DISABLED": "true", "AWS_EC2_METADATA_SERVICE_ENDPOINT": server.URL,
		"AWS_ENDPOINT_URL": server.URL, "AWS_ENDPOINT_URL_STS": server.URL, // The chain's own STS client ignores the first.
		"AWS_CONFIG_FILE": filepath.Join(dir, "absent"), "AWS_SHARED_CREDENTIALS_FILE": filepath.Join(dir, "absent"),
	})
	file := func(name, content string) string {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	token := file("token", identity)
	profile := fmt.Sprintf("[billing]\naws_access_key_id=%s\naws_secret_access_key=%s\naws_session_token=%s\n", AccessKeyID, SecretAccessKey, SessionToken)
	return map[string]map[string]string{
		"Variables":   {"AWS_ACCESS_KEY_ID": AccessKeyID, "AWS_SECRET_ACCESS_KEY": SecretAccessKey, "AWS_SESSION_TOKEN": SessionToken},
		"Profile":     {"AWS_SHARED_CREDENTIALS_FILE": file("credentials", profile), "AWS_PROFILE": "billing"},
		"IRSA":        {"AWS_WEB_IDENTITY_TOKEN_FILE": token, "AWS_ROLE_ARN": "arn:aws:iam::111122223333:role/billing"},
		"PodIdentity": {"AWS_CONTAINER_CREDENTIALS_FULL_URI": server.URL + "/v1/credentials", "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE": token},
	}
}

// Setenv sets variables until the test ends.
func Setenv(t *testing.T, variables map[string]string) {
	t.Helper()
	for name, value := range variables {
		t.Setenv(name, value)
	}
}

// issue answers as STS and as the Pod Identity agent.
func issue(w http.ResponseWriter, r *http.Request) {
	r.Body = http.MaxBytesReader(w, r.Body, 1<<20)
	expires := time.Now().Add(time.Hour).UTC().Format(time.RFC3339)
	switch {
	case r.FormValue("Action") == "AssumeRoleWithWebIdentity" && r.FormValue("WebIdentityToken") == identity:
		_, _ = fmt.Fprintf(w, `<AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
<AccessKeyId>%s</AccessKeyId><SecretAccessKey>%s</SecretAccessKey><SessionToken>%s</SessionToken><Expiration>%s</Expiration>
</Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>`, AccessKeyID, SecretAccessKey, SessionToken, expires)
	case r.URL.Path == "/v1/credentials" && r.Header.Get("Authorization") == identity:
		_, _ = fmt.Fprintf(w, `{"AccessKeyId":%q,"SecretAccessKey":%q,"Token":%q,"Expiration":%q}`, AccessKeyID, SecretAccessKey, SessionToken, expires)
	default:
		w.WriteHeader(http.StatusForbidden)
	}
}

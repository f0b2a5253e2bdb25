package provider

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"
)

// runCertificate runs the certificate command and decodes its output files.
func runCertificate(t *testing.T, args ...string) (corev1.Secret, admissionv1.ValidatingWebhookConfiguration) {
	t.Helper()
	var stdout, stderr bytes.Buffer
	dir := filepath.Join(t.TempDir(), "certificate")
	if code := run(t.Context(), append(append([]string{"certificate"}, args...), dir), os.Getenv, &stdout, &stderr); code != 0 {
		t.Fatalf("certificate %q: exit code %d, %s", args, code, &stderr)
	}
	var (
		secret        corev1.Secret
		configuration admissionv1.ValidatingWebhookConfiguration
	)
	for name, into := range map[string]any{"trust.yaml": &configuration, "secret.yaml": &secret} {
		file := filepath.Join(dir, name)
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if err := yaml.UnmarshalStrict(text, into); err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(stdout.String(), file) {
			t.Errorf("output does not mention %s: %s", file, &stdout)
		}
		if info, err := os.Stat(file); err != nil || info.Mode().Perm() != 0o600 {
			t.Errorf("mode of %s = %v, %v, want 0600", name, info.Mode(), err)
		}
	}
	if len(configuration.Webhooks) != 6 {
		t.Fatalf("want 6 webhooks, got %d", len(configuration.Webhooks))
	}
	return secret, configuration
}

// TestCertificate verifies the certificate against each caBundle, as the API server
// does.
func TestCertificate(t *testing.T) {
	secret, configuration := runCertificate(t, "--namespace=billing", "--days=7")
	if diff := cmp.Diff("billing/webhook-server-cert", secret.Namespace+"/"+secret.Name); diff != "" {
		t.Errorf("Secret: -want, +got:\n%s", diff)
	}
	pair, err := tls.X509KeyPair(secret.Data["tls.crt"], secret.Data["tls.key"])
	if err != nil {
		t.Fatal(err)
	}
	for _, w := range configuration.Webhooks {
		roots := x509.NewCertPool()
		if !roots.AppendCertsFromPEM(w.ClientConfig.CABundle) {
			t.Fatalf("caBundle of webhook %s contains no certificate", w.Name)
		}
		for name, want := range map[string]bool{
			"finops-operator-webhook-service.billing.svc":               true,
			"finops-operator-webhook-service.billing.svc.cluster.local": true,
			"elsewhere.billing.svc":                                     false,
		} {
			_, err := pair.Leaf.Verify(x509.VerifyOptions{DNSName: name, Roots: roots})
			if diff := cmp.Diff(want, err == nil); diff != "" {
				t.Errorf("webhook %s trusts server %s: -want, +got:\n%s%v", w.Name, name, diff, err)
			}
		}
	}
}

// TestAlsoTrust checks that the caBundle contains both certificates during a rotation.
func TestAlsoTrust(t *testing.T) {
	before, _ := runCertificate(t)
	file := filepath.Join(t.TempDir(), "old.crt")
	if err := os.WriteFile(file, before.Data["tls.crt"], 0o600); err != nil {
		t.Fatal(err)
	}
	after, configuration := runCertificate(t, "--also-trust="+file)
	want := string(after.Data["tls.crt"]) + string(before.Data["tls.crt"])
	if diff := cmp.Diff(want, string(configuration.Webhooks[0].ClientConfig.CABundle)); diff != "" {
		t.Errorf("caBundle: -want, +got:\n%s", diff)
	}
}

func TestCertificateRejectsInvalidFlags(t *testing.T) {
	key := filepath.Join(t.TempDir(), "tls.key")
	before, _ := runCertificate(t)
	if err := os.WriteFile(key, before.Data["tls.key"], 0o600); err != nil {
		t.Fatal(err)
	}
	cases := map[string]struct {
		reason string
		arg    string
		stderr string
	}{
		"NoDays":      {"The validity must be positive.", "--days=0", "--days must be from 1 to 36500, not 0"},
		"TooManyDays": {"The validity must not overflow.", "--days=200000", "--days must be from 1 to 36500, not 200000"},
		"Missing":     {"A missing file is an error.", "--also-trust=" + key + ".none", "cannot read --also-trust"},
		"Key":         {"A private key must not reach the caBundle.", "--also-trust=" + key, "is not a PEM certificate"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			var stdout, stderr bytes.Buffer
			code := run(t.Context(), []string{"certificate", tc.arg, filepath.Join(t.TempDir(), "none")}, os.Getenv, &stdout, &stderr)
			if code != 2 || stdout.Len() > 0 || !strings.Contains(stderr.String(), tc.stderr) {
				t.Errorf("%s\nwant exit code 2 and %q, got %d, %s%s", tc.reason, tc.stderr, code, &stdout, &stderr)
			}
		})
	}
}

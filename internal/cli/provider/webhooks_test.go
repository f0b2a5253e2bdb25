package provider

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/go-logr/logr"
	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	billingwebhook "github.com/provider-finops/provider-finops/internal/webhook/billing"
)

// runMainEnv is the variable that makes the test binary run Main instead of the tests.
const runMainEnv = "FINOPS_TEST_RUN_MAIN"

func TestMain(m *testing.M) {
	if os.Getenv(runMainEnv) != "" {
		Main()
	}
	os.Exit(apitest.Main(m))
}

// environmentOf returns a getenv with the controller's required variables and more.
func environmentOf(more map[string]string) func(string) string {
	variables := map[string]string{
		"POSTGRES_CONNECTION_STRING":    "postgres://user@127.0.0.1:1/none",
		"OPENCOST_CONNECTION_STRING":    "http://127.0.0.1:1",
		"OPENCOST_DEPLOYMENT_NAME":      "opencost",
		"OPENCOST_DEPLOYMENT_NAMESPACE": "opencost",
	}
	maps.Copy(variables, more)
	return func(name string) string { return variables[name] }
}

func TestWebhookServer(t *testing.T) {
	good := apitest.NewWebhookEndpoint(t).LocalServingCertDir
	broken := t.TempDir()
	for _, name := range []string{"tls.crt", "tls.key"} {
		if err := os.WriteFile(filepath.Join(broken, name), []byte("not a certificate"), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	cases := map[string]struct {
		reason string
		args   []string
		enable string
		served bool
		err    string
	}{
		"Certificate":   {reason: "A certificate enables the webhooks.", args: []string{"--webhook-cert-path=" + good}, served: true},
		"NoCertificate": {reason: "Without a certificate the controller runs without webhooks."},
		"Off":           {reason: "ENABLE_WEBHOOKS=false takes precedence over a certificate.", args: []string{"--webhook-cert-path=" + good}, enable: "false"},
		"OffUnread":     {reason: "Disabled webhooks do not load the certificate.", args: []string{"--webhook-cert-path=" + broken}, enable: "false"},
		"OnlyFalse":     {reason: "Only lowercase false disables the webhooks.", args: []string{"--webhook-cert-path=" + good}, enable: "False", served: true},
		"Missing":       {reason: "The directory must contain the key pair.", args: []string{"--webhook-cert-path=" + t.TempDir()}, err: "tls.crt: no such file or directory"},
		"OtherName":     {reason: "The file names are configurable.", args: []string{"--webhook-cert-path=" + good, "--webhook-cert-key=other.key"}, err: "other.key: no such file or directory"},
		"Broken":        {reason: "An invalid key pair fails at startup.", args: []string{"--webhook-cert-path=" + broken}, err: "failed to find any PEM data"},
	}

	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			f, err := parse(tc.args, io.Discard)
			if err != nil {
				t.Fatal(err)
			}
			env, err := readEnvironment(environmentOf(map[string]string{"ENABLE_WEBHOOKS": tc.enable}))
			if err != nil {
				t.Fatal(err)
			}
			server, err := newWebhookServer(logr.Discard(), f, env.webhookEnvironment)
			if diff := cmp.Diff(tc.served, server != nil); diff != "" {
				t.Errorf("%s\nserved: -want +got:\n%s", tc.reason, diff)
			}
			var setting *settingError
			switch {
			case tc.err == "" && err != nil:
				t.Errorf("%s\ngot error %v", tc.reason, err)
			case tc.err != "" && (!errors.As(err, &setting) || !strings.Contains(err.Error(), tc.err)):
				t.Errorf("%s\ngot error %v, want a settingError with %q", tc.reason, err, tc.err)
			}
		})
	}
}

func TestWebhookAddress(t *testing.T) {
	for address, ok := range map[string]bool{":9443": true, "127.0.0.1:1": true, "[::1]:65535": true, "9443": false, ":0": false, ":https": false, ":65536": false, "": false} {
		_, err := parse([]string{"--webhook-bind-address=" + address}, io.Discard)
		if diff := cmp.Diff(ok, err == nil); diff != "" {
			t.Errorf("--webhook-bind-address=%s accepted: -want +got:\n%s%v", address, diff, err)
		}
	}
}

// TestControllerServesWebhooks runs the controller without a database and checks
// readiness, an admission request and a clean shutdown.
func TestControllerServesWebhooks(t *testing.T) {
	t.Setenv("KUBECONFIG", apitest.Kubeconfig(t, "controller"))
	probes, webhooks := apitest.NewWebhookEndpoint(t).Address(), apitest.NewWebhookEndpoint(t)
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan int, 1)
	var stderr bytes.Buffer
	go func() {
		ended <- run(ctx, []string{
			"--skipDBConnection", "--health-probe-bind-address=" + probes,
			"--webhook-bind-address=" + webhooks.Address(), "--webhook-cert-path=" + webhooks.LocalServingCertDir,
		}, environmentOf(nil), io.Discard, &stderr)
	}()
	defer func() {
		stop()
		if code := <-ended; code != 0 {
			t.Errorf("exit code %d: %s", code, &stderr)
		}
	}()

	apitest.Eventually(t, "a controller that is ready", func(context.Context) error {
		text, err := httpRequest(http.DefaultClient, http.MethodGet, "http://"+probes+"/readyz?verbose", "")
		for _, check := range []string{"[+]webhooks ok", "[+]webhook-caches ok"} {
			if err == nil && !strings.Contains(text, check) {
				err = fmt.Errorf("readyz lacks %s: %s", check, text)
			}
		}
		return err
	})

	client := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}}
	defer client.CloseIdleConnections()
	got, err := httpRequest(client, http.MethodPost, "https://"+webhooks.Address()+billingwebhook.SubscriptionPath, `{"apiVersion":"admission.k8s.io/v1","kind":"AdmissionReview","request":{
		"uid":"u","operation":"CREATE","namespace":"ns","name":"s","resource":{"group":"finops.stakater.com","version":"v1alpha1","resource":"subscriptions"},
		"object":{"metadata":{"namespace":"ns","name":"s"},"spec":{"parent":{"subscriptionRef":{"namespace":"ns","name":"s"}}}}}}`)
	if err != nil {
		t.Fatal(err)
	}
	const want = `"allowed":false,"status":{"metadata":{},"status":"Failure","message":"CircularDependencyDetected: subscription ns/s names itself as its parent"`
	if !strings.Contains(got, want) {
		t.Errorf("got %s\nwant %s", got, want)
	}
}

func httpRequest(c *http.Client, method, url, body string) (string, error) {
	request, err := http.NewRequest(method, url, strings.NewReader(body))
	if err != nil {
		return "", err
	}
	request.Header.Set("Content-Type", "application/json")
	response, err := c.Do(request)
	if err != nil {
		return "", err
	}
	text, err := io.ReadAll(response.Body)
	err = errors.Join(err, response.Body.Close())
	if response.StatusCode != http.StatusOK {
		return "", errors.Join(fmt.Errorf("%s: %s", response.Status, text), err)
	}
	return string(text), err
}

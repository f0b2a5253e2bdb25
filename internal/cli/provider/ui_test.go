package provider

import (
	"context"
	"encoding/pem"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/billing/api"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/providertest"
)

func TestUIModeListsEveryInvalidSetting(t *testing.T) {
	for _, args := range [][]string{
		{"--ui-bind-address=8080", "--ui-path-prefix=bills", "--ui-sign-out-url=javascript:1", "--ui-api-server=", "--health-probe-bind-address=8081"},
		{"--ui-api-server=http://127.0.0.1:1", "--ui-path-prefix=/{a}"},
		{"--ui-api-server=https://admin:hunter2@127.0.0.1:1"},
	} {
		var stderr strings.Builder
		code := run(t.Context(), append(args, "--mode=ui"), func(string) string { return "" }, io.Discard, &stderr)
		for _, arg := range args {
			if name, _, _ := strings.Cut(arg, "="); code != 2 || !strings.Contains(stderr.String(), name) || strings.Contains(stderr.String(), "hunter2") {
				t.Errorf("got exit code %d and %q, want 2, %s and no password", code, &stderr, name)
			}
		}
	}
}

func TestUIModeFinishesRequestsOnShutdown(t *testing.T) {
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	page, probes := providertest.FreeAddress(t), providertest.FreeAddress(t)
	get := func(url string) (string, error) {
		r, _ := http.NewRequest(http.MethodGet, url, nil)
		r.Header.Set("Authorization", "Bearer alice")
		response, err := http.DefaultClient.Do(r)
		if err != nil {
			return "", err
		}
		defer func() { _ = response.Body.Close() }()
		body, err := io.ReadAll(response.Body)
		return string(body), err
	}
	arrived, release := make(chan struct{}), make(chan struct{})
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		close(arrived)
		<-release
		fmt.Fprint(w, r.Header.Get("Authorization"))
	}))
	defer server.Close()
	ca := filepath.Join(t.TempDir(), "ca.crt")
	if err := os.WriteFile(ca, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}), 0o600); err != nil {
		t.Fatal(err)
	}
	host, port, _ := net.SplitHostPort(server.Listener.Addr().String())
	env := map[string]string{"KUBERNETES_SERVICE_HOST": host, "KUBERNETES_SERVICE_PORT": port}
	args := []string{"--mode=ui", "--ui-bind-address=" + page, "--health-probe-bind-address=" + probes, "--ui-ca-file=" + ca, "--ui-path-prefix=/bills/"}
	exited, report := make(chan int, 1), make(chan string, 1)
	go func() {
		exited <- run(ctx, args, func(name string) string { return env[name] }, io.Discard, t.Output())
	}()
	for _, path := range []string{"/readyz", "/healthz"} {
		apitest.Eventually(t, path, func(context.Context) error {
			if body, err := get("http://" + probes + path); body != "ok\n" {
				return fmt.Errorf("got %q: %w", body, err)
			}
			return nil
		})
	}

	go func() {
		body, err := get("http://" + page + "/bills" + api.Prefix + "/bills")
		report <- fmt.Sprint(body, " ", err)
	}()
	select {
	case <-arrived:
	case got := <-report:
		t.Fatalf("the request did not reach the API server: %s", got)
	}
	stop()
	apitest.Eventually(t, "the page to stop listening", func(context.Context) error {
		if body, err := get("http://" + page + "/bills/context"); err == nil {
			return fmt.Errorf("got %s", body)
		}
		return nil
	})
	close(release)
	if got, code := <-report, <-exited; got != "Bearer alice <nil>" || code != 0 {
		t.Errorf("got the report %q and exit code %d, want the caller's token and 0", got, code)
	}
}

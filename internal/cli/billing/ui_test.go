package billing

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/api"
)

// startUI runs the command until the test ends, and returns the URL that it prints.
func startUI(t *testing.T, flags ...string) string {
	t.Helper()
	ctx, interrupt := context.WithCancel(t.Context())
	printed, stdout := io.Pipe()
	code := make(chan int, 1)
	go func() {
		code <- Run(ctx, append([]string{"ui"}, flags...), Environment{Now: func() time.Time { return testNow }, Stdout: stdout, Stderr: t.Output()})
		_ = stdout.Close()
	}()
	t.Cleanup(func() {
		interrupt()
		wantEqual(t, 0, <-code)
	})
	line, err := bufio.NewReader(printed).ReadString('\n')
	if err != nil {
		t.Fatal(err)
	}
	return strings.TrimSpace(line)
}

// getAsAdmin sends headers that must not reach the API server, and returns the status and body.
func getAsAdmin(t *testing.T, address string) string {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, address, nil)
	if err != nil {
		t.Fatal(err)
	}
	request.Header = http.Header{"Authorization": {"Bearer admin"}, "Impersonate-User": {"admin"}}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = response.Body.Close() }()
	body, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Sprint(response.StatusCode, " ", strings.TrimSpace(string(body)))
}

// The page itself is tested in a browser, in test/ui.
func TestUIForwardsOnlyReports(t *testing.T) {
	t.Setenv("KUBECONFIG", os.DevNull)
	apiServer := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintln(w, r.URL, r.Header.Get("Authorization"), r.Header.Get("Impersonate-User"))
	}))
	defer apiServer.Close()
	flags := []string{"--server", apiServer.URL, "--insecure-skip-tls-verify", "--token=tenant"}
	page, reports := startUI(t, append(flags, "-n", "acme", "--clock-offset=720h")...), api.Prefix[1:]
	wantText(t, "http://127.0.0.1:", page)

	wantEqual(t, "200 /"+reports+"/namespaces/acme/bills?by=day Bearer tenant", getAsAdmin(t, page+reports+"/bills?by=day"))
	wantEqual(t, `200 {"namespaces":["acme"],"now":"2027-03-05T12:00:00Z"}`, getAsAdmin(t, page+"context"))
	wantText(t, `"namespaces":["default"]`, getAsAdmin(t, startUI(t, flags...)+"context"))
	wantText(t, `"namespaces":null`, getAsAdmin(t, startUI(t, append(flags, "-A")...)+"context"))
	for _, path := range []string{"api/v1/secrets", "apis/apps/v1/deployments", reports, reports + "/secrets", reports + "/namespaces/%2e%2e/bills"} {
		wantEqual(t, "404", getAsAdmin(t, page+path)[:3])
	}

	used, err := url.Parse(page)
	if err != nil {
		t.Fatal(err)
	}
	wantText(t, "choose another --port", runPlugin(t, "", append(flags, "ui", "--port", used.Port())...).wantCode(t, exitFailed).stderr)
	wantText(t, "use 1 to 65535", runPlugin(t, "", "ui", "--port=65536").wantCode(t, exitUsage).stderr)
}

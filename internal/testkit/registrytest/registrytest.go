// Package registrytest runs a real OCI registry, Debian's docker-registry, on loopback.
package registrytest

import (
	"bufio"
	"context"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"time"

	"oras.land/oras-go/v2/registry/remote/auth"

	"github.com/provider-finops/provider-finops/internal/clients/oci"
	"github.com/provider-finops/provider-finops/internal/testkit/tooltest"
)

// The credentials of a registry started with Options.Auth.
const (
	Username = "test-user"
	Password = "test-password"

	// bcrypt at the lowest cost, because it runs for every request.
	passwordHash = "$2a$04$abcdefghijklmnopqrstuuobFaEJANklW4I6zZpcLRbXjrME4Qa2m"
)

// T is the part of testing.TB that starting a registry needs. Benchmarks implement it too.
type T interface {
	Cleanup(f func())
	Context() context.Context
	Fatalf(format string, args ...any)
	Helper()
	TempDir() string
}

// Options configures a registry.
type Options struct {
	// Auth requires basic authentication.
	Auth bool
	// TLS serves HTTPS with a certificate that the system does not trust.
	TLS bool
	// Webhook is a URL that receives notifications.
	Webhook string
	// WebhookToken is sent with them as a bearer token.
	WebhookToken string
}

// Registry is a running registry.
type Registry struct {
	// Config has the address, credentials and CA with which Client was created.
	Config oci.Config
	Client *oci.Client

	storage string
	url     string
	http    *http.Client
}

// Start runs an empty registry until the test ends.
func Start(t T, options Options) *Registry {
	t.Helper()
	r := &Registry{Config: oci.Config{PlainHTTP: !options.TLS}, url: "http://", http: &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 32}}}
	dir := t.TempDir()
	r.storage = filepath.Join(dir, "data")
	write := func(name string, data []byte) string {
		path := filepath.Join(dir, name)
		must(t, os.WriteFile(path, data, 0o600))
		return path
	}
	config := fmt.Appendf(nil, `version: 0.1
log: {accesslog: {disabled: true}}
storage: {filesystem: {rootdirectory: %q}, delete: {enabled: true}}
http:
  addr: 127.0.0.1:0
  relativeurls: true
`, r.storage)
	if options.TLS {
		server := httptest.NewTLSServer(http.NotFoundHandler()) // Only for its certificate.
		server.Close()
		key, err := x509.MarshalPKCS8PrivateKey(server.TLS.Certificates[0].PrivateKey)
		must(t, err)
		r.url = "https://"
		r.http = server.Client()
		r.Config.CABundle = pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
		config = fmt.Appendf(config, "  tls: {certificate: %q, key: %q}\n",
			write("tls.crt", r.Config.CABundle), write("tls.key", pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})))
	}
	if options.Auth {
		r.Config.Credential = auth.Credential{Username: Username, Password: Password}
		config = fmt.Appendf(config, "auth: {htpasswd: {realm: test, path: %q}}\n", write("htpasswd", []byte(Username+":"+passwordHash+"\n")))
	}
	if options.Webhook != "" {
		config = fmt.Appendf(config, "notifications: {endpoints: [{name: test, url: %q, timeout: 1m, headers: {Authorization: [%q]}}]}\n", options.Webhook, "Bearer "+options.WebhookToken)
	}
	r.Config.Host = serve(t, write("config.yaml", config))
	r.url += r.Config.Host
	r.Client = NewClient(t, r.Config)
	return r
}

// NewClient returns a client that is closed when the test ends.
func NewClient(t T, config oci.Config) *oci.Client {
	t.Helper()
	client, err := oci.New(config)
	must(t, err)
	t.Cleanup(client.Close)
	return client
}

var listeningPattern = regexp.MustCompile(`listening on (127\.0\.0\.1:\d+)`)

// serve starts the process and returns the address that it logs.
func serve(t T, config string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), program(t), "serve", config)
	cmd.Env = []string{"PATH=" + os.Getenv("PATH")} // REGISTRY_* variables would override the configuration.
	stderr, err := cmd.StderrPipe()
	must(t, err)
	must(t, cmd.Start())
	t.Cleanup(func() { _ = cmd.Wait() })
	defer time.AfterFunc(2*time.Minute, func() { _ = cmd.Process.Kill() }).Stop()
	var log strings.Builder
	for lines := bufio.NewScanner(io.TeeReader(stderr, &log)); lines.Scan(); {
		if match := listeningPattern.FindStringSubmatch(lines.Text()); match != nil {
			go func() { _, _ = io.Copy(io.Discard, stderr) }()
			return match[1]
		}
	}
	t.Fatalf("docker-registry did not start:\n%s", &log)
	return ""
}

var (
	programMutex sync.Mutex
	programPath  string
)

// program caches the path, because each lookup runs the go command.
func program(t T) string {
	t.Helper()
	programMutex.Lock()
	defer programMutex.Unlock()
	if programPath == "" {
		dir, err := tooltest.Install(t.Context(), "docker-registry")
		must(t, err)
		programPath = filepath.Join(dir, "docker-registry")
	}
	return programPath
}

func must(t T, err error) {
	t.Helper()
	if err != nil {
		t.Fatalf("%v", err)
	}
}

//go:build linux

package helm

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/tarball"

	"github.com/provider-finops/provider-finops/cluster/image"
	"github.com/provider-finops/provider-finops/cluster/internal/prometheus"
	"github.com/provider-finops/provider-finops/cluster/node"
	"github.com/provider-finops/provider-finops/cluster/postgres"
	"github.com/provider-finops/provider-finops/cluster/process"
	"github.com/provider-finops/provider-finops/cluster/registry"
)

const scrapeConfig = `scrape_configs:
  - job_name: kubelet
    scrape_interval: 10s
    scheme: https
    metrics_path: /metrics/cadvisor
    tls_config: {ca_file: %q}
    authorization: {credentials: %q}
    static_configs: [{targets: ["%s:10250"], labels: {metrics_path: /metrics/cadvisor}}]
`

// A manual runs the shell blocks of Markdown pages against a cluster that has what they assume:
// a registry, Prometheus, DNS, a volume and the image of PostgreSQL. The clock is the real one.
type manual struct {
	*cluster

	dir        string // The working directory, with links to the files of the checkout.
	env        []string
	prometheus string            // Its URL.
	replace    *strings.Replacer // Turns the pages' example addresses into the test's.
}

// reexecForManual is reexecIsolated for a test that calls startManual.
func reexecForManual(t *testing.T) {
	t.Helper()
	_, err := registry.Install(t.Context(), os.Stderr)
	check(t, err)
	_, err = prometheus.Install(t.Context(), os.Stderr)
	check(t, err)
	reexecIsolated(t)
}

func startManual(t *testing.T) *manual {
	t.Helper()
	// cAdvisor finds containers only through containerd's default socket. /run is private here.
	check(t, os.MkdirAll("/run/containerd", 0o755))
	check(t, os.Symlink(node.Socket(), "/run/containerd/containerd.sock"))
	check(t, os.MkdirAll("/run/finops/volume", 0o755))

	m := &manual{cluster: startNode(t, time.Now(), "finops-operator-system"), dir: t.TempDir()}
	m.kubectl("apply", "-f", "cluster/test/helm/testdata/starter.yaml", "-f", "cluster/test/meters/testdata/setup.yaml")
	m.serveDNS()
	m.importPostgreSQL()
	images, err := registry.Start(t.Context(), registry.Options{Progress: t.Output()})
	check(t, err)
	t.Cleanup(images.Stop)
	ca := filepath.Join(filepath.Dir(m.servers.Testbed.Kubeconfig), "ca.crt")
	token := m.kubectl("create", "token", "prometheus", "--namespace=default")
	metrics, err := prometheus.Start(t.Context(), prometheus.Options{
		Host: node.Address, Configuration: fmt.Sprintf(scrapeConfig, ca, token, node.Address), Progress: t.Output(),
	})
	check(t, err)
	t.Cleanup(metrics.Stop)
	m.prometheus = metrics.URL

	root := m.provider.Root
	check(t, os.MkdirAll(filepath.Join(root, "_output"), 0o755))
	for _, name := range []string{"_output", "cluster", "examples"} {
		check(t, os.Symlink(filepath.Join(root, name), filepath.Join(m.dir, name)))
	}
	path := []string{filepath.Dir(m.helmPath), filepath.Dir(m.provider.Kubectl.Path), os.Getenv("PATH")}
	m.env = append(m.provider.Kubectl.Environment(), "PATH="+strings.Join(path, ":"), "PLATFORMS=linux/"+runtime.GOARCH, "DSN="+m.newDatabase(),
		"DOCKER_CONFIG="+t.TempDir(), "HELM_CONFIG_HOME="+t.TempDir(), "HELM_CACHE_HOME="+t.TempDir())
	m.replace = strings.NewReplacer(
		"make ", "make -C "+root+" ",
		"registry.example.org", images.Address,
		"--version 0.2.0", "--version 0.2.0 --plain-http",
		"http://prometheus-operated.monitoring:9090", metrics.URL,
	)
	return m
}

// importPostgreSQL assembles an image under the name of the chart's default.
func (m *manual) importPostgreSQL() {
	binaries, err := postgres.Find(m.t.Context(), m.t.Output())
	check(m.t, err)
	files := filepath.Join(m.provider.Dir, "postgres-layer.tar")
	m.run("bash", "cluster/test/helm/testdata/postgres-layer.sh", strconv.Itoa(binaries.Major), files)
	layer, err := tarball.LayerFromFile(files, tarball.WithCompressedCaching)
	check(m.t, err)
	img, err := mutate.ConfigFile(empty.Image, &v1.ConfigFile{OS: "linux", Architecture: runtime.GOARCH, RootFS: v1.RootFS{Type: "layers"}, Config: v1.Config{
		Entrypoint: []string{"docker-entrypoint.sh"}, Cmd: []string{"postgres"}, StopSignal: "SIGINT",
		Env:     []string{fmt.Sprintf("PATH=/usr/local/bin:/bin:/usr/lib/postgresql/%d/bin", binaries.Major), "PGDATA=/var/lib/postgresql/data"},
		Volumes: map[string]struct{}{"/var/lib/postgresql/data": {}},
	}})
	check(m.t, err)
	img, err = mutate.AppendLayers(img, layer)
	check(m.t, err)
	archive := filepath.Join(m.provider.Dir, "postgres.tar")
	check(m.t, image.Write(archive, "docker.io/library/postgres:15-bookworm", img))
	check(m.t, m.servers.Testbed.Node.Import(m.t.Context(), archive))
}

// newDatabase returns the connection string of an empty database whose owner is no superuser.
func (m *manual) newDatabase() string {
	m.query("CREATE ROLE app LOGIN PASSWORD 'app'")
	m.query("CREATE DATABASE app OWNER app")
	return "postgres://app:app@" + net.JoinHostPort(node.Address, m.query("SHOW port")) + "/app"
}

var (
	heading    = regexp.MustCompile(`(?m)^#{2,} `)
	shellBlock = regexp.MustCompile("(?s)```shell\n(.*?)```")
	uiCommand  = regexp.MustCompile(`(?m)^kubectl finops ui.*\n`)
)

// blocks returns the shell blocks below a heading of a page, up to the next one, or for "" all of them.
func (m *manual) blocks(page, title string) string {
	m.t.Helper()
	text, err := os.ReadFile(filepath.Join(m.provider.Root, page))
	check(m.t, err)
	var script strings.Builder
	for _, section := range heading.Split(string(text), -1) {
		if title != "" && !strings.HasPrefix(section, title+"\n") {
			continue
		}
		for _, block := range shellBlock.FindAllStringSubmatch(section, -1) {
			script.WriteString(block[1])
		}
	}
	if script.Len() == 0 {
		m.t.Fatalf("%s has no shell block under %q", page, title)
	}
	return script.String()
}

// follow runs the blocks of a section. It leaves out "kubectl finops ui", which does not end,
// and returns that command for readPage.
func (m *manual) follow(page, title string) (ui string) {
	m.t.Helper()
	script := m.blocks(page, title)
	m.shell(uiCommand.ReplaceAllString(script, ""))
	return uiCommand.FindString(script)
}

// try runs a script and returns its output. Exported variables stay set for later scripts.
func (m *manual) try(script string) (string, error) {
	m.t.Helper()
	exported := filepath.Join(m.provider.Dir, "environment")
	// -e ignores a failure within a list of && commands, so the last status is checked too.
	cmd := process.Command(m.t.Context(), "bash", "-euo", "pipefail", "-c", m.replace.Replace(script)+"\ntest $? = 0\nenv -0 >"+exported)
	cmd.Dir = m.dir
	cmd.Env = m.env
	out, err := cmd.CombinedOutput()
	if err != nil {
		return string(out), err
	}
	variables, err := os.ReadFile(exported)
	check(m.t, err)
	m.env = strings.Split(strings.TrimSuffix(string(variables), "\x00"), "\x00")
	return strings.TrimSpace(string(out)), nil
}

func (m *manual) shell(script string) string {
	m.t.Helper()
	began := time.Now()
	out, err := m.try(script)
	if err != nil {
		m.t.Fatalf("%s\n%v\n%s", script, err, out)
	}
	m.t.Logf("%s\n%s\n(%s)", script, out, time.Since(began).Round(time.Second))
	return out
}

// readPage starts a "kubectl finops ui" command and returns the response to a path below its URL.
func (m *manual) readPage(command, path string) (http.Header, []byte) {
	m.t.Helper()
	cmd := process.Command(m.t.Context(), "bash", "-c", "exec "+command)
	cmd.Env = m.env
	cmd.Stderr = m.t.Output()
	stdout, err := cmd.StdoutPipe()
	check(m.t, err)
	check(m.t, cmd.Start())
	defer func() {
		check(m.t, cmd.Process.Signal(syscall.SIGINT))
		_ = cmd.Wait() // It was interrupted.
	}()
	address, err := bufio.NewReader(stdout).ReadString('\n')
	check(m.t, err)
	response, err := http.Get(strings.TrimSpace(address) + path)
	check(m.t, err)
	defer func() { _ = response.Body.Close() }()
	body, err := io.ReadAll(response.Body)
	check(m.t, err)
	if response.StatusCode != http.StatusOK {
		m.t.Fatalf("%s: %s: %s", path, response.Status, body)
	}
	return response.Header, body
}

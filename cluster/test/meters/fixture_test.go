//go:build linux

package meters

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/cluster/image"
	"github.com/provider-finops/provider-finops/cluster/installation"
	"github.com/provider-finops/provider-finops/cluster/internal/namespaces"
	"github.com/provider-finops/provider-finops/cluster/internal/project"
	"github.com/provider-finops/provider-finops/cluster/internal/prometheus"
	"github.com/provider-finops/provider-finops/cluster/node"
	"github.com/provider-finops/provider-finops/cluster/postgres"
	"github.com/provider-finops/provider-finops/cluster/process"
	"github.com/provider-finops/provider-finops/cluster/toolbox"
)

const (
	timeout  = 5 * time.Minute
	waitFlag = "--timeout=5m"

	// programsVariable passes the directory of the compiled programs to the re-executed test.
	programsVariable = "FINOPS_TEST_PROGRAMS"
)

// scrapeConfig is a job for cAdvisor, with the target labels of kube-prometheus.
const scrapeConfig = `  - job_name: %s
    scrape_interval: 15s
    scheme: https
    metrics_path: /metrics/cadvisor
    tls_config: {ca_file: %q}
    authorization: {credentials: %q}
    static_configs: [{targets: ["%s:10250"], labels: {metrics_path: /metrics/cadvisor}}]
`

func TestMain(m *testing.M) {
	namespaces.Begin()
	os.Exit(m.Run())
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// reexecIsolated prepares everything that needs the network, then runs the test again in
// new Linux namespaces, which have none.
func reexecIsolated(t *testing.T) {
	t.Helper()
	if os.Geteuid() != 0 {
		fmt.Println("not root: skipping " + t.Name() + "; run 'sudo make conformance'")
		t.Skip(namespaces.ErrNotRoot)
	}
	ctx, programs := t.Context(), t.TempDir()
	root, err := toolbox.ProjectRoot(".")
	check(t, err)
	_, err = node.Find(ctx, os.Stderr)
	check(t, err)
	_, err = postgres.Find(ctx, os.Stderr)
	check(t, err)
	_, err = prometheus.Install(ctx, os.Stderr)
	check(t, err)
	_, err = toolbox.Open(ctx, root, os.Stderr, slices.Concat(toolbox.Node, toolbox.ControlPlane)...)
	check(t, err)
	check(t, project.Build(ctx, root, programs, os.Stderr, project.ProviderName, project.PluginName))
	t.Setenv("CGO_ENABLED", "0")
	if out, err := process.Command(ctx, "go", "build", "-trimpath", "-buildvcs=false", "-o", programs, "./testdata/workload").CombinedOutput(); err != nil {
		t.Fatalf("cannot build the workload: %v\n%s", err, out)
	}
	t.Setenv(programsVariable, programs)
	check(t, namespaces.Run(ctx, []string{"-test.run=^" + t.Name() + "$", fmt.Sprintf("-test.v=%t", testing.Verbose())}, os.Stdout, os.Stderr))
}

// A cluster has a node, a Prometheus that scrapes it, and the provider as local processes.
type cluster struct {
	t        *testing.T
	inst     *installation.Installation
	programs string
}

func startCluster(t *testing.T) *cluster {
	t.Helper()
	ctx := t.Context()
	c := startNode(t)
	c.startPrometheus(c.cAdvisorJob("kubelet"))
	check(t, c.inst.InstallCRDsAndRBAC(ctx))
	// The clock lags, so that Subscriptions are active for the whole minute in which pods start.
	check(t, c.inst.Product.MoveTo(ctx, time.Now().Add(-2*time.Minute)))
	check(t, c.inst.RegisterWebhooks(ctx))
	return c
}

// startNode returns a cluster in which neither Prometheus nor the provider runs yet.
func startNode(t *testing.T) *cluster {
	t.Helper()
	ctx := t.Context()
	root, err := toolbox.ProjectRoot(".")
	check(t, err)
	// cAdvisor finds containers only through containerd's default socket. /run is private here.
	check(t, os.MkdirAll("/run/containerd", 0o755))
	check(t, os.Symlink(node.Socket(), "/run/containerd/containerd.sock"))

	c := &cluster{t: t, programs: os.Getenv(programsVariable)}
	c.inst, err = installation.Start(ctx, installation.Options{
		Root: root, Dir: t.TempDir(), Binary: filepath.Join(c.programs, project.ProviderName), Node: true, Still: true, Progress: t.Output(),
	})
	check(t, err)
	t.Cleanup(c.inst.Stop)
	c.importWorkload()
	c.apply("setup.yaml", nil)
	return c
}

func (c *cluster) importWorkload() {
	img, err := image.Build(filepath.Join(c.programs, "workload"))
	check(c.t, err)
	archive := filepath.Join(c.t.TempDir(), "workload.tar")
	check(c.t, image.Write(archive, "workload:test", img))
	check(c.t, c.inst.Testbed.Node.Import(c.t.Context(), archive))
}

func (c *cluster) cAdvisorJob(name string) string {
	ca := filepath.Join(filepath.Dir(c.inst.Testbed.Kubeconfig), "ca.crt")
	token := c.kubectl("create", "token", "prometheus", "--namespace=default")
	return fmt.Sprintf(scrapeConfig, name, ca, token, node.Address)
}

// startPrometheus starts an empty Prometheus, and returns when it has scraped each of the jobs.
func (c *cluster) startPrometheus(jobs ...string) {
	o := prometheus.Options{Configuration: "scrape_configs:\n" + strings.Join(jobs, ""), Progress: c.t.Output()}
	server, err := prometheus.Start(c.t.Context(), o)
	check(c.t, err)
	c.t.Cleanup(server.Stop)
	c.inst.Product.Prometheus = server.URL
	c.awaitSeries(fmt.Sprint("sum(up) == ", len(jobs)))
}

// awaitSeries waits until a query has a result, and returns its first value.
func (c *cluster) awaitSeries(query string) float64 {
	c.t.Helper()
	ctx, cancel := context.WithTimeout(c.t.Context(), timeout)
	defer cancel()
	var body struct {
		Data struct {
			Result []struct {
				Value [2]json.Number `json:"value"`
			} `json:"result"`
		} `json:"data"`
	}
	check(c.t, process.WaitFor(ctx, query, func(context.Context) error {
		response, err := http.PostForm(c.inst.Product.Prometheus+"/api/v1/query", url.Values{"query": {query}})
		if err != nil {
			return err
		}
		defer func() { _ = response.Body.Close() }()
		if err := json.NewDecoder(response.Body).Decode(&body); err != nil || len(body.Data.Result) > 0 {
			return err
		}
		return errors.New("no series; status " + response.Status)
	}))
	value, err := body.Data.Result[0].Value[1].Float64()
	check(c.t, err)
	return value
}

// apply applies a file of testdata, with ${NAME} replaced.
func (c *cluster) apply(name string, variables map[string]string) {
	c.t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", name))
	check(c.t, err)
	file := filepath.Join(c.t.TempDir(), name)
	check(c.t, os.WriteFile(file, []byte(os.Expand(string(text), func(name string) string { return variables[name] })), 0o600))
	c.kubectl("apply", "--validate=false", "-f", file)
}

func (c *cluster) kubectl(args ...string) string {
	c.t.Helper()
	out, err := c.inst.Product.Kubectl.Run(c.t.Context(), args...)
	check(c.t, err)
	return strings.TrimSpace(out)
}

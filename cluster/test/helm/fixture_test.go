//go:build linux

package helm

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/cluster/deployed"
	"github.com/provider-finops/provider-finops/cluster/image"
	"github.com/provider-finops/provider-finops/cluster/installation"
	"github.com/provider-finops/provider-finops/cluster/internal/namespaces"
	"github.com/provider-finops/provider-finops/cluster/node"
	"github.com/provider-finops/provider-finops/cluster/postgres"
	"github.com/provider-finops/provider-finops/cluster/process"
	"github.com/provider-finops/provider-finops/cluster/product"
	"github.com/provider-finops/provider-finops/cluster/toolbox"
)

const (
	inRelease = "--namespace=billing"
	timeout   = 5 * time.Minute

	// binaryVariable passes the provider binary to the re-executed test.
	binaryVariable = "FINOPS_TEST_BINARY"
)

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

// reexecIsolated prepares everything that needs the network, then runs the test
// again in new Linux namespaces.
func reexecIsolated(t *testing.T) {
	t.Helper()
	if os.Geteuid() != 0 {
		fmt.Println("not root: skipping the Helm test; run 'sudo make conformance'")
		t.Skip(namespaces.ErrNotRoot)
	}
	ctx := t.Context()
	root, err := toolbox.ProjectRoot(".")
	check(t, err)
	_, err = node.Find(ctx, os.Stderr)
	check(t, err)
	_, err = postgres.Find(ctx, os.Stderr)
	check(t, err)
	_, err = toolbox.Open(ctx, root, os.Stderr, slices.Concat(toolbox.Node, toolbox.ControlPlane)...)
	check(t, err)
	_, err = toolbox.Install(ctx, "helm", os.Stderr)
	check(t, err)
	binary, err := product.BuildStatic(ctx, root, t.TempDir(), runtime.GOARCH, os.Stderr)
	check(t, err)
	t.Setenv(binaryVariable, binary)
	check(t, namespaces.Run(ctx, []string{"-test.run=^" + t.Name() + "$", fmt.Sprintf("-test.v=%t", testing.Verbose())}, os.Stdout, os.Stderr))
}

// A cluster has a node with the provider's image, PostgreSQL and recorded OpenCost data.
type cluster struct {
	t         *testing.T
	servers   *installation.Installation
	provider  *deployed.Product // Only keeps the simulated time and starts collector Jobs.
	helmPath  string
	inRelease string // The flag for the release's namespace.
}

// startNode returns a cluster without images.
func startNode(t *testing.T, now time.Time, namespace string) *cluster {
	t.Helper()
	root, err := toolbox.ProjectRoot(".")
	check(t, err)
	tools, err := toolbox.Install(t.Context(), "helm", os.Stderr)
	check(t, err)
	dir, binary := t.TempDir(), os.Getenv(binaryVariable)
	c := &cluster{t: t, provider: &deployed.Product{Root: root, Dir: dir}, helmPath: tools.Path("helm"), inRelease: "--namespace=" + namespace}
	c.servers, err = installation.Start(t.Context(), installation.Options{
		Root: root, Dir: dir, Anchor: now, Now: c.provider.Now, Binary: binary, Node: true, Still: true, Progress: t.Output(),
	})
	check(t, err)
	t.Cleanup(c.servers.Stop)
	c.provider.Kubectl = c.servers.Product.Kubectl
	t.Cleanup(c.logStateOnFailure)
	return c
}

func startCluster(t *testing.T, now time.Time) *cluster {
	t.Helper()
	c := startNode(t, now, "billing")
	img, err := image.Build(os.Getenv(binaryVariable))
	check(t, err)
	archive := filepath.Join(c.provider.Dir, "image.tar")
	for _, tag := range []string{"old", "new"} {
		check(t, image.Write(archive, "provider-finops:"+tag, img))
		check(t, c.servers.Testbed.Node.Import(t.Context(), archive))
	}
	c.kubectl("apply", "-f", "cluster/test/helm/testdata/prerequisites.yaml")
	c.kubectl("create", "secret", "generic", "database", inRelease, "--from-literal=uri="+c.servers.Psql.DSN)
	return c
}

func (c *cluster) logStateOnFailure() {
	if !c.t.Failed() {
		return
	}
	for _, args := range [][]string{{"get", "pods,events"}, {"logs", "--selector=app.kubernetes.io/name", "--tail=30", "--prefix"}, {"logs", "--selector=job-name"}} {
		c.t.Log(c.provider.Kubectl.Run(context.WithoutCancel(c.t.Context()), append(args, c.inRelease)...))
	}
}

func (c *cluster) run(program string, args ...string) {
	c.t.Helper()
	cmd := process.Command(c.t.Context(), program, args...)
	cmd.Dir = c.provider.Root
	cmd.Env = append(c.provider.Kubectl.Environment(), "POSTGRES_CONNECTION_STRING="+c.servers.Psql.DSN)
	if out, err := cmd.CombinedOutput(); err != nil {
		c.t.Fatalf("%s %q: %v\n%s", program, args, err, out)
	}
}

// deploy runs "helm install" or "helm upgrade" at a simulated time, and waits until
// only the new controller runs and has updated both CronJobs.
func (c *cluster) deploy(command, tag string, now time.Time, flags ...string) {
	c.t.Helper()
	c.provider.SetTime(now)
	c.run(c.helmPath, append([]string{
		command, "finops", "cluster/charts/provider-finops", inRelease, "--wait",
		"--set=image.repository=provider-finops,image.tag=" + tag,
		"--set=database.existingSecret=database,database.existingSecretKey=uri,opencost.url=" + c.servers.Testbed.OpenCost,
		"--set=extraArgs={--clock-offset=" + time.Until(now).String() + "}",
	}, flags...)...)
	name := "provider-finops:" + tag
	c.await(name, "get", "pods", inRelease, "--selector=control-plane", "-o=jsonpath={.items[*].spec.containers[0].image}")
	c.await(name+" "+name, "get", "cronjobs", inRelease, "-o=jsonpath={..image}")
	check(c.t, product.WaitForWebhooks(c.t.Context(), c.provider.Kubectl, c.provider.Dir))
}

// collect runs both collectors for the current hour.
func (c *cluster) collect() {
	c.t.Helper()
	for _, name := range []string{"allocations-hourly", "charges-hourly"} {
		_, err := c.provider.RunCostJob(c.t.Context(), "billing", name, c.provider.Now().Truncate(time.Hour))
		check(c.t, err)
	}
}

func (c *cluster) kubectl(args ...string) string {
	c.t.Helper()
	out, err := c.provider.Kubectl.Run(c.t.Context(), args...)
	check(c.t, err)
	return strings.TrimSpace(out)
}

// await repeats a kubectl command until it prints want.
func (c *cluster) await(want string, args ...string) {
	c.t.Helper()
	c.eventually(fmt.Sprintf("kubectl %q", args), func(ctx context.Context) error {
		got, err := c.provider.Kubectl.Run(ctx, args...)
		if err == nil && strings.TrimSpace(got) != want {
			return fmt.Errorf("got %q, want %q", got, want)
		}
		return err
	})
}

func (c *cluster) eventually(what string, done func(context.Context) error) {
	c.t.Helper()
	ctx, cancel := context.WithTimeout(c.t.Context(), timeout)
	defer cancel()
	check(c.t, process.WaitFor(ctx, what, done))
}

func (c *cluster) query(sql string) string {
	c.t.Helper()
	out, err := c.servers.Psql.Run(c.t.Context(), sql, "--tuples-only", "--no-align")
	check(c.t, err)
	return strings.TrimSpace(out)
}

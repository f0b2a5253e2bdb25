//go:build linux

package airgap

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/cluster/installation"
	"github.com/provider-finops/provider-finops/cluster/internal/namespaces"
	"github.com/provider-finops/provider-finops/cluster/internal/project"
	"github.com/provider-finops/provider-finops/cluster/node"
	"github.com/provider-finops/provider-finops/cluster/process"
	"github.com/provider-finops/provider-finops/cluster/registry"
	"github.com/provider-finops/provider-finops/cluster/testbed"
	"github.com/provider-finops/provider-finops/cluster/toolbox"
)

const (
	inCatalog = "--namespace=catalog"
	timeout   = 5 * time.Minute
	waitFlag  = "--timeout=5m"

	// programsVariable passes the directory of the compiled programs to the re-executed test.
	programsVariable = "FINOPS_TEST_PROGRAMS"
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

// reexecIsolated prepares everything that needs the network, then runs the test again in
// new Linux namespaces, which have none.
func reexecIsolated(t *testing.T) {
	t.Helper()
	if os.Geteuid() != 0 {
		fmt.Println("not root: skipping the air gap test; run 'sudo make conformance'")
		t.Skip(namespaces.ErrNotRoot)
	}
	ctx, programs := t.Context(), t.TempDir()
	root, err := toolbox.ProjectRoot(".")
	check(t, err)
	_, err = node.Find(ctx, os.Stderr)
	check(t, err)
	_, err = toolbox.Open(ctx, root, os.Stderr, slices.Concat(toolbox.Node, toolbox.ControlPlane)...)
	check(t, err)
	_, err = toolbox.Flux(ctx, root, os.Stderr)
	check(t, err)
	for _, tool := range []string{"helm", "helm-4", "docker-registry"} {
		_, err = toolbox.Install(ctx, tool, os.Stderr)
		check(t, err)
	}
	check(t, project.Build(ctx, root, programs, os.Stderr, project.ProviderName, project.CatalogCLIName))
	t.Setenv("CGO_ENABLED", "0")
	if out, err := process.Command(ctx, "go", "build", "-trimpath", "-buildvcs=false", "-o", programs, "./testdata/workload").CombinedOutput(); err != nil {
		t.Fatalf("cannot build the workload: %v\n%s", err, out)
	}
	t.Setenv(programsVariable, programs)
	check(t, namespaces.Run(ctx, []string{"-test.run=^" + t.Name() + "$", fmt.Sprintf("-test.v=%t", testing.Verbose())}, os.Stdout, os.Stderr))
}

// A cluster is both the catalog's control plane and its Target, with a node and Flux's
// source and kustomize controllers.
type cluster struct {
	t              *testing.T
	catalog        *installation.Catalog
	mirror         *registry.Server
	programs, logs string
	scans          int
}

func startCluster(t *testing.T) *cluster {
	t.Helper()
	root, err := toolbox.ProjectRoot(".")
	check(t, err)
	c := &cluster{t: t, programs: os.Getenv(programsVariable), logs: t.TempDir()}
	bed, err := testbed.Start(t.Context(), root, testbed.Parts{ControlPlane: true, Node: true, Logs: c.logs}, t.Output())
	check(t, err)
	c.catalog, err = installation.StartCatalogIn(t.Context(), bed, installation.CatalogOptions{
		Root: root, Dir: c.logs, Binary: filepath.Join(c.programs, project.ProviderName), Progress: t.Output(),
	})
	check(t, err)
	t.Cleanup(c.catalog.Stop)
	// containerd uses plain HTTP only for loopback.
	c.mirror, err = registry.Start(t.Context(), registry.Options{Progress: t.Output()})
	check(t, err)
	t.Cleanup(c.mirror.Stop)
	c.startFlux(root)
	t.Cleanup(c.logStateOnFailure)

	c.kubectl("create", "namespace", "catalog")
	c.apply("catalog.yaml", map[string]string{"SITE": c.catalog.Registry.Address, "MIRROR": c.mirror.Address})
	return c
}

func (c *cluster) startFlux(root string) {
	flux, err := toolbox.Flux(c.t.Context(), root, c.t.Output())
	check(c.t, err)
	c.kubectl("create", "-f", flux.Path("crds"), "-f", "test/flux/testdata/helmreleases.yaml")
	c.kubectl("wait", "crd", "--all", "--for=condition=Established", waitFlag)
	c.kubectl("create", "namespace", "flux-system")
	port, err := process.NonEphemeralPort()
	check(c.t, err)
	storage := fmt.Sprint("127.0.0.1:", port)
	for name, flags := range map[string][]string{
		"source-controller":    {"--storage-path=" + c.t.TempDir(), "--storage-addr=" + storage, "--storage-adv-addr=" + storage},
		"kustomize-controller": {"--no-remote-bases", "--requeue-dependency=1s", "--concurrent=16"},
	} {
		controller, err := process.Start(process.Spec{
			Name: name, Path: flux.Path(name), LogDir: c.logs, Env: append(c.environment(), "TMPDIR="+c.t.TempDir()),
			Args: append(flags, "--metrics-addr=127.0.0.1:0", "--health-addr=127.0.0.1:0", "--log-level=error"),
		})
		check(c.t, err)
		c.t.Cleanup(func() { controller.Stop(5 * time.Second) })
	}
}

func (c *cluster) logStateOnFailure() {
	if !c.t.Failed() {
		return
	}
	for _, args := range [][]string{{"solar,ocirepositories,kustomizations,pods,events"}, {"releases.solar,helmreleases", "--output=yaml"}} {
		c.t.Log(c.catalog.Kubectl.Run(context.WithoutCancel(c.t.Context()), append([]string{"get", "--all-namespaces"}, args...)...))
	}
}

// deliver lints and pushes a constructor file, and waits until the catalog has scanned it.
func (c *cluster) deliver(args ...string) {
	c.t.Helper()
	c.solarctl(slices.Concat([]string{"lint", "--fail-on=warning"}, args)...)
	c.solarctl(slices.Concat([]string{"package", "push", "--registry=http://" + c.catalog.Registry.Address}, args)...)
	c.scans++
	c.kubectl("annotate", "registry/site", inCatalog, "--overwrite", fmt.Sprint("solar.opendefense.cloud/scan-now=", c.scans))
	c.kubectl("wait", "registry/site", inCatalog, fmt.Sprint("--for=jsonpath={.status.lastHandledScanNow}=", c.scans), waitFlag)
}

// release creates or updates the Release for a namespace, and waits until it is published.
// version is a part of the name of a ComponentVersion.
func (c *cluster) release(namespace, version, values string) {
	c.t.Helper()
	names := strings.Fields(c.kubectl("get", "componentversions", inCatalog, "--output=jsonpath={.items[*].metadata.name}"))
	i := slices.IndexFunc(names, func(name string) bool { return strings.Contains(name, version) })
	if i < 0 {
		c.t.Fatalf("%s is not among %q", version, names)
	}
	c.apply("release.yaml", map[string]string{"NAME": namespace, "VERSION": names[i], "VALUES": values})
	c.kubectl("wait", "releases.solar/"+namespace, inCatalog, "--for=condition=Ready", waitFlag)
}

// follow makes Flux apply the Target's index, and poll it every second.
func (c *cluster) follow() {
	c.t.Helper()
	c.run(c.solarctl("target", "bootstrap", "edge", inCatalog), c.catalog.Kubectl.Path, "apply", "-f", "-")
	name := c.kubectl("get", "ocirepositories", "--namespace=flux-system", "--output=jsonpath={.items[?(@.spec.ref.tag=='current')].metadata.name}")
	c.kubectl("patch", "ocirepository", name, "--namespace=flux-system", "--type=merge", `--patch={"spec": {"interval": "1s"}}`)
}

// awaitContainers waits until the pods of a namespace have exactly these containers, each
// running or completed. They are given in order, as "name: output".
func (c *cluster) awaitContainers(namespace string, want ...string) {
	c.t.Helper()
	type status struct {
		Name  string
		State struct {
			Running    *struct{}
			Terminated struct{ Reason string }
		}
	}
	c.eventually("the containers in "+namespace, func(ctx context.Context) error {
		var pods struct {
			Items []struct {
				Metadata struct{ Name string }
				Status   struct{ InitContainerStatuses, ContainerStatuses []status }
			}
		}
		if err := c.catalog.Kubectl.Get(ctx, &pods, "pods", "--namespace="+namespace); err != nil {
			return err
		}
		var got []string
		for _, pod := range pods.Items {
			for _, s := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
				if s.State.Running == nil && s.State.Terminated.Reason != "Completed" {
					return fmt.Errorf("container %s of pod %s does not run", s.Name, pod.Metadata.Name)
				}
				output, err := c.catalog.Kubectl.Run(ctx, "logs", pod.Metadata.Name, "--namespace="+namespace, "--container="+s.Name)
				if err != nil {
					return err
				}
				got = append(got, s.Name+": "+strings.TrimSpace(output))
			}
		}
		if slices.Sort(got); !slices.Equal(got, want) {
			return fmt.Errorf("got %q, want %q", got, want)
		}
		return nil
	})
}

// apply applies a file of testdata in the catalog's namespace, with ${NAME} replaced.
func (c *cluster) apply(file string, variables map[string]string) {
	c.t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", file))
	check(c.t, err)
	c.run(os.Expand(string(text), func(name string) string { return variables[name] }), c.catalog.Kubectl.Path, "apply", inCatalog, "-f", "-")
}

// environment has neither a proxy nor the user's credentials.
func (c *cluster) environment() []string {
	return []string{
		"PATH=" + os.Getenv("PATH"), "HOME=" + c.logs, "KUBECONFIG=" + c.catalog.Kubectl.Kubeconfig, "KUBECACHEDIR=" + c.catalog.Kubectl.Cache,
		"HELM_PLUGINS=" + filepath.Join(c.logs, "plugins"),
	}
}

// run returns the standard output of a program.
func (c *cluster) run(stdin, program string, args ...string) string {
	c.t.Helper()
	var stderr strings.Builder
	cmd := process.Command(c.t.Context(), program, args...)
	cmd.Env, cmd.Stdin, cmd.Stderr = c.environment(), strings.NewReader(stdin), &stderr
	out, err := cmd.Output()
	if err != nil {
		c.t.Fatalf("%s %q: %v\n%s%s", program, args, err, out, &stderr)
	}
	return string(out)
}

func (c *cluster) solarctl(args ...string) string {
	c.t.Helper()
	return c.run("", filepath.Join(c.programs, project.CatalogCLIName), args...)
}

func (c *cluster) kubectl(args ...string) string {
	c.t.Helper()
	out, err := c.catalog.Kubectl.Run(c.t.Context(), args...)
	check(c.t, err)
	return strings.TrimSpace(out)
}

func (c *cluster) eventually(what string, done func(context.Context) error) {
	c.t.Helper()
	ctx, cancel := context.WithTimeout(c.t.Context(), timeout)
	defer cancel()
	check(c.t, process.WaitFor(ctx, what, done))
}

package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"

	"github.com/provider-finops/provider-finops/cluster/image"
	"github.com/provider-finops/provider-finops/cluster/internal/namespaces"
	"github.com/provider-finops/provider-finops/cluster/internal/project"
	"github.com/provider-finops/provider-finops/cluster/internal/statedir"
	"github.com/provider-finops/provider-finops/cluster/node"
	"github.com/provider-finops/provider-finops/cluster/postgres"
	"github.com/provider-finops/provider-finops/cluster/process"
	"github.com/provider-finops/provider-finops/cluster/relay"
	"github.com/provider-finops/provider-finops/cluster/testbed"
	"github.com/provider-finops/provider-finops/cluster/toolbox"
)

const imageReference = "provider-finops:dev"

// nodeCommand runs twice: on the host to install its dependencies, then in new
// Linux namespaces, where namespaces.Inside is true, to run the cluster.
var nodeCommand = command{
	name:    "node",
	summary: "Run a cluster with a real node and the provider image, and print its endpoints.",
	details: `Requires root. Uses the host's containerd, runc and CNI plugins, and installs them
with apt if they are missing. The kubelet and scheduler come with the other
Kubernetes binaries. Everything runs in isolated namespaces, so the host's network
interfaces and mounts are unchanged; the printed endpoints are forwarded. Pods reach
PostgreSQL and the OpenCost replay server at the node's address. There is no DNS.

` + lifetimeText + `
On exit, all components are stopped and their data removed.`,
	define: func(flags *flag.FlagSet) func(context.Context, []string) error {
		replayArgs := defineReplay(flags)
		return func(ctx context.Context, _ []string) error {
			if !namespaces.Inside() {
				ctx, cancel := process.Lifetime(ctx, os.Stdin)
				defer cancel()
				return reexecInNamespaces(ctx)
			}
			ctx, cancel := process.Lifetime(ctx, nil)
			defer cancel()
			replay := replayArgs()
			return runNode(ctx, testbed.Parts{
				ControlPlane: true, Node: true, Postgres: &postgres.Options{Progress: os.Stderr}, Replay: &replay,
			})
		}
	},
}

var cleanCommand = command{
	name:    "clean",
	summary: "Remove leftovers of killed or failed runs.",
	details: `Removes temporary directories and the logs of failed runs, as the next run of the
same kind also does. Removes a node's cgroups if both the harness and its init
process were killed. Running clusters are not affected.`,
	define: func(*flag.FlagSet) func(context.Context, []string) error {
		return func(ctx context.Context, _ []string) error {
			root, err := project.WorkDir()
			if err != nil {
				return err
			}
			return errors.Join(namespaces.Clean(ctx), statedir.Clean(root, ""), process.CleanTempDirs())
		}
	},
}

// reexecInNamespaces prepares the node's dependencies and runs this command again
// in new namespaces.
func reexecInNamespaces(ctx context.Context) error {
	root, err := toolbox.ProjectRoot(".")
	if err != nil {
		return err
	}
	if err := statedir.Clean(root, "node"); err != nil {
		return err
	}
	if err := prepareNode(ctx, project.Project{Root: root, WorkDir: root}); err != nil {
		return err
	}
	err = namespaces.Run(ctx, os.Args[1:], os.Stdout, os.Stderr)
	var exit *exec.ExitError
	if errors.As(err, &exit) {
		return exitError(exit.ExitCode()) // The child has printed the error.
	}
	return err
}

// prepareNode installs and builds everything that needs network access.
func prepareNode(ctx context.Context, p project.Project) error {
	if os.Geteuid() != 0 {
		return namespaces.ErrNotRoot
	}
	if _, err := node.Find(ctx, os.Stderr); err != nil {
		return err
	}
	if _, err := postgres.Find(ctx, os.Stderr); err != nil {
		return err
	}
	if _, err := toolbox.Open(ctx, p.Root, os.Stderr, append(toolbox.Node, toolbox.ControlPlane...)...); err != nil {
		return err
	}
	archive := nodeImage(p.WorkDir)
	if p.Provider == "" {
		_, err := buildImage(ctx, p.Root, runtime.GOARCH, imageReference, archive)
		return err
	}
	var extras []string
	if solarctl := p.InstalledCatalogCLI(); solarctl != "" {
		extras = append(extras, solarctl)
	}
	img, err := image.BuildWith(p.Provider, extras...)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(archive), 0o755); err != nil {
		return fmt.Errorf("cannot create a directory for the image: %w", err)
	}
	return image.Write(archive, imageReference, img)
}

// nodeImage is the archive that the node imports.
func nodeImage(root string) string {
	return filepath.Join(root, "_output", "image-"+runtime.GOARCH+".tar")
}

// runNode runs the cluster. It must be called inside the namespaces.
func runNode(ctx context.Context, parts testbed.Parts) error {
	root, err := toolbox.ProjectRoot(".")
	if err != nil {
		return err
	}
	dir, err := statedir.CreateDir(root, "node", namespaces.Owner())
	if err != nil {
		return err
	}
	parts.Logs = filepath.Join(dir, "logs")
	bed, err := testbed.Start(ctx, root, parts, os.Stderr)
	if err != nil {
		return fmt.Errorf("%w; logs are in %s", err, dir)
	}
	defer func() { _ = os.RemoveAll(dir) }() // Best effort; "make clean" removes leftovers.
	defer bed.Stop()
	if err := bed.Node.Import(ctx, nodeImage(root)); err != nil {
		return err
	}
	lines, stop, err := exposeEndpoints(bed, dir)
	defer stop()
	if err != nil {
		return err
	}
	harness, err := os.Executable()
	if err != nil {
		return fmt.Errorf("cannot find the harness executable: %w", err)
	}
	if err := statedir.Publish(dir, lines, []string{bed.Tools.Dir, filepath.Dir(bed.Psql), filepath.Dir(harness)}); err != nil {
		return err
	}
	for _, line := range lines {
		fmt.Println(line)
	}
	fmt.Fprintf(os.Stderr, nodeHint, root)
	return bed.Wait(ctx)
}

// nodeHint goes to stderr so that stdout stays machine-readable.
const nodeHint = `
The cluster is running. In another terminal:

  cd %s
  eval "$(_output/harness attach node)"

  kubectl get nodes
  psql "$DSN" -c 'SELECT version()'

To stop and remove everything: Ctrl-C here.

`

// exposeEndpoints forwards each component to the host and returns the endpoints as
// NAME=value lines.
func exposeEndpoints(bed *testbed.Testbed, dir string) (lines []string, stop func(), err error) {
	var exposed []*relay.Relay
	stop = func() {
		for _, e := range exposed {
			e.Stop()
		}
	}
	expose := func(address string) string {
		e, failed := namespaces.Expose(address)
		if failed != nil {
			err = errors.Join(err, failed)
			return ""
		}
		exposed = append(exposed, e)
		return e.Address
	}
	kubeconfig, failed := bed.KubeconfigAt(dir, expose("127.0.0.1:443"))
	err = errors.Join(err, failed)
	dsn := exposedURL(bed.DSN, expose, &err)
	lines = []string{
		"KUBECONFIG=" + kubeconfig,
		"KUBECACHEDIR=" + testbed.KubectlCache(kubeconfig),
		"DSN=" + dsn,
		testbed.PostgresVariable + "=" + dsn,
		testbed.OpenCostVariable + "=" + exposedURL(bed.OpenCost, expose, &err),
		"IMAGE=" + imageReference,
		"POD_POSTGRES=" + bed.DSN,
		"POD_OPENCOST=" + bed.OpenCost,
	}
	return lines, stop, err
}

// exposedURL exposes the URL's host and returns the URL with the forwarded address.
func exposedURL(text string, expose func(string) string, err *error) string {
	u, failed := url.Parse(text)
	if failed != nil {
		*err = errors.Join(*err, failed)
		return ""
	}
	u.Host = expose(u.Host)
	return u.String()
}

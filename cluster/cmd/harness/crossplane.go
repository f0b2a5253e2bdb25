package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"net/url"
	"os"
	"path/filepath"
	"time"

	"github.com/provider-finops/provider-finops/cluster/control"
	"github.com/provider-finops/provider-finops/cluster/crossplane"
	"github.com/provider-finops/provider-finops/cluster/e2e"
	"github.com/provider-finops/provider-finops/cluster/installation"
	"github.com/provider-finops/provider-finops/cluster/internal/project"
	"github.com/provider-finops/provider-finops/cluster/internal/statedir"
	"github.com/provider-finops/provider-finops/cluster/isolation"
	"github.com/provider-finops/provider-finops/cluster/process"
	"github.com/provider-finops/provider-finops/cluster/toolbox"
)

// Ports forwarded from the host into the cluster's network namespace.
const (
	portAPI      = "api"
	portPostgres = "postgres"
	portControl  = "control"
)

var crossplanePorts = []string{portAPI, portPostgres, portControl}

const packageFile = "provider-finops.xpkg"

// testCaseCommand is internal: e2e re-executes the harness with it to isolate each
// Crossplane test case.
var testCaseCommand = command{
	name:    "test-case",
	alias:   "story",
	args:    "SUITE/CASE",
	summary: "Run one kuttl test case in an isolated network namespace (used by e2e).",
	define: func(flags *flag.FlagSet) func(context.Context, []string) error {
		dir := flags.String("dir", "", "prepared working `directory` of the test case")
		tests := defineTestsDir(flags)
		binary := flags.String("binary", "", "`path` of the provider binary")
		return func(ctx context.Context, args []string) error {
			if len(args) != 1 {
				return errors.New("expected one test case, such as package/install")
			}
			ctx, cancel := process.Lifetime(ctx, nil)
			defer cancel()
			p, err := project.Open(ctx, *binary)
			if err != nil {
				return err
			}
			return e2e.RunCaseIsolated(ctx, e2e.Options{Root: p.Root, WorkDir: p.WorkDir, Tests: *tests, Selected: args[0], Out: os.Stdout}, *dir, *binary)
		}
	},
}

var crossplaneCommand = command{
	name:    "crossplane",
	summary: "Run a cluster with Crossplane and the provider package installed.",
	details: `Crossplane listens on all interfaces, so the cluster runs in an isolated network
namespace. Use "harness attach" to connect. There is no node: the harness runs the
active package revision as a process, and a stand-in for the three composition
functions that the examples install.

` + lifetimeText + `
On exit, all components are stopped and their data removed.`,
	define: func(flags *flag.FlagSet) func(context.Context, []string) error {
		inside := flags.String("inside", "", "internal: the prepared working `directory`")
		stateDir := flags.String("offer", "", "internal: the state `directory` that attach reads")
		activate := flags.String("activate", "*", "managed resource `kinds` to activate at startup; if empty, only a ManagedResourceActivationPolicy activates them")
		bare := flags.Bool("bare", false, "do not install the package")
		return func(ctx context.Context, _ []string) error {
			root, err := toolbox.ProjectRoot(".")
			if err != nil {
				return err
			}
			w := crossplaneRun{root: root, dir: *inside, stateDir: *stateDir, activate: *activate, bare: *bare}
			if *inside != "" {
				ctx, cancel := process.Lifetime(ctx, os.Stdin)
				defer cancel()
				return w.runIsolated(ctx)
			}
			ctx, cancel := process.Lifetime(ctx, nil)
			defer cancel()
			return w.runParent(ctx)
		}
	},
}

// crossplaneRun holds the settings shared by the parent and the isolated process.
type crossplaneRun struct {
	root, dir, stateDir, activate string
	bare                          bool
}

// runParent builds everything that needs network access, then re-executes the
// harness in a new network namespace.
func (w crossplaneRun) runParent(ctx context.Context) (err error) {
	if w.dir, err = process.TempDir("crossplane"); err != nil {
		return err
	}
	defer func() {
		if err == nil {
			_ = os.RemoveAll(w.dir) // Best effort; "harness clean" removes leftovers.
		} else {
			fmt.Fprintf(os.Stderr, "harness: logs are in %s\n", w.dir)
		}
	}()
	if err := os.Chmod(w.dir, 0o755); err != nil {
		return fmt.Errorf("cannot make the working directory readable: %w", err)
	}
	if w.stateDir, err = statedir.Begin(w.root, "crossplane"); err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(w.stateDir) }() // Best effort; "make clean" removes leftovers.
	if err := project.Build(ctx, w.root, w.stateDir, os.Stderr, project.ProviderName, project.PluginName); err != nil {
		return err
	}
	if _, err := crossplane.FindTools(ctx, w.root, os.Stderr); err != nil {
		return err
	}
	if _, err := toolbox.Open(ctx, w.root, os.Stderr, toolbox.ControlPlane...); err != nil {
		return err
	}
	if _, err := toolbox.Function(ctx, w.root, os.Stderr); err != nil {
		return err
	}
	if _, err := crossplane.BuildProvider(ctx, w.root, "", filepath.Join(w.dir, packageFile), os.Stderr); err != nil {
		return err
	}
	cmd, err := isolation.Command(ctx, "crossplane", "--inside="+w.dir, "--offer="+w.stateDir, "--activate="+w.activate, fmt.Sprintf("--bare=%t", w.bare))
	if err != nil {
		return err
	}
	if err := isolation.WithForwardedPorts(cmd, crossplanePorts...); err != nil {
		return err
	}
	cmd.Stdin = os.Stdin
	cmd.Stdout = os.Stdout
	cmd.Stderr = os.Stderr
	err = isolation.Explain(cmd.Run())
	if ctx.Err() != nil {
		fmt.Fprintln(os.Stderr, "\nCluster stopped and removed.")
		return nil // An interrupt is the normal way to stop.
	}
	return err
}

// runIsolated runs the cluster in the child's network namespace until ctx is
// cancelled.
func (w crossplaneRun) runIsolated(ctx context.Context) error {
	if err := isolation.Open(crossplane.ServiceNetwork); err != nil {
		return err
	}
	forwarder, err := isolation.NewForwarder()
	if err != nil {
		return err
	}
	defer forwarder.Close()
	i, err := installation.Start(ctx, installation.Options{
		Root: w.root, Dir: w.dir, Anchor: time.Unix(0, 0), Binary: filepath.Join(w.stateDir, project.ProviderName), Progress: os.Stderr,
	})
	if err != nil {
		return err
	}
	defer i.Stop()
	xp, err := i.StartCrossplane(ctx, crossplane.Options{
		Root: w.root, Activate: w.activate, Functions: crossplane.FunctionAddresses(), Progress: os.Stderr,
	})
	if err != nil {
		return err
	}
	if err := xp.Push(ctx, filepath.Join(w.dir, packageFile), crossplane.Package, version); err != nil {
		return err
	}
	function, err := toolbox.Function(ctx, w.root, os.Stderr)
	if err != nil {
		return err
	}
	if err := i.ServeFunctions(ctx, function.Path("function")); err != nil {
		return err
	}
	if !w.bare {
		if err := i.InstallPackage(ctx, version); err != nil {
			return err
		}
	}
	server, err := control.Serve(i.ControlTarget())
	if err != nil {
		return err
	}
	defer server.Stop()
	if err := w.publish(os.Stdout, forwarder, i, server); err != nil {
		return err
	}
	return i.Wait(ctx)
}

// version is the tag of the pushed package.
const version = "v0.1.0"

// publish forwards the cluster's ports to the host and prints how to attach.
func (w crossplaneRun) publish(out io.Writer, forwarder *isolation.Forwarder, i *installation.Installation, server *control.Server) error {
	forward := func(port, inside string) (outside string, err error) {
		u, err := url.Parse(inside)
		if err != nil {
			return "", fmt.Errorf("cannot parse the %s URL: %w", port, err)
		}
		u.Host = forwarder.Forward(port, u.Host)
		return u.String(), nil
	}
	kubeconfig, err := i.Testbed.KubeconfigAt(w.dir, forwarder.Forward(portAPI, i.Testbed.APIServer()))
	if err != nil {
		return err
	}
	dsn, failed := forward(portPostgres, i.Psql.DSN)
	if failed != nil {
		return failed
	}
	commands, failed := forward(portControl, server.URL)
	if failed != nil {
		return failed
	}
	if err := i.PublishAt(w.stateDir, kubeconfig, dsn, commands, "LOGS="+w.dir); err != nil {
		return err
	}
	_, err = fmt.Fprintf(out, `
The cluster is running. In another terminal:

  cd %s
  eval "$(_output/harness attach crossplane)"

  kubectl get providers.pkg.crossplane.io

Continue with docs/getting-started-with-crossplane.md.
To stop and remove everything: Ctrl-C here.

`, w.root)
	return err
}

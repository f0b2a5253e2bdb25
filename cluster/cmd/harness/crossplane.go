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
	"github.com/provider-finops/provider-finops/cluster/isolation"
	"github.com/provider-finops/provider-finops/cluster/process"
	"github.com/provider-finops/provider-finops/cluster/product"
	"github.com/provider-finops/provider-finops/cluster/stay"
	"github.com/provider-finops/provider-finops/cluster/testbed"
	"github.com/provider-finops/provider-finops/cluster/toolbox"
)

// The ways from outside into a cluster with Crossplane.
const (
	portAPI      = "api"
	portPostgres = "postgres"
	portControl  = "control"
)

var crossplanePorts = []string{portAPI, portPostgres, portControl}

const packageFile = "provider-finops.xpkg"

// testCaseCommand is for the harness itself: a story of Crossplane's is told by
// one in a network of its own.
var testCaseCommand = command{
	name:    "story",
	args:    "SUITE/STORY",
	summary: "Tell one story, inside a network of its own; e2e calls it.",
	define: func(flags *flag.FlagSet) func(context.Context, []string) error {
		dir := flags.String("dir", "", "prepared `folder` of the story")
		binary := flags.String("binary", "", "the `program` to tell about")
		return func(ctx context.Context, args []string) error {
			if len(args) != 1 {
				return errors.New("story needs one story, such as package/install")
			}
			ctx, cancel := process.Lifetime(ctx, nil)
			defer cancel()
			root, err := toolbox.ProjectRoot(".")
			if err != nil {
				return err
			}
			return e2e.RunCase(ctx, root, *dir, *binary, args[0], os.Stdout)
		}
	},
}

var crossplaneCommand = command{
	name:    "crossplane",
	summary: "Run a cluster with Crossplane and the product as its package, and say how to attach.",
	details: `Crossplane listens on every interface, so all of it runs in a network of its own;
"harness attach" knows the addresses that lead there. There
is no node: the harness runs the package as the package manager wants it, and a
composition function of its own for the three that the examples install.

` + lifetimeText + `
Then everything is stopped, and all data removed.`,
	define: func(flags *flag.FlagSet) func(context.Context, []string) error {
		inside := flags.String("inside", "", "for the harness itself: the prepared `folder`")
		stateDir := flags.String("offer", "", "for the harness itself: the `folder` that says how to attach")
		activate := flags.String("activate", "*", "which `kinds` of packages exist from the start; empty: none until a ManagedResourceActivationPolicy says so")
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

// crossplaneRun is one run of the command, in either of its two processes.
type crossplaneRun struct {
	root, dir, stateDir, activate string
	bare                          bool
}

// runParent builds everything, and runs the inside.
func (w crossplaneRun) runParent(ctx context.Context) (err error) {
	if w.dir, err = process.TempDir("crossplane"); err != nil {
		return err
	}
	defer func() {
		if err == nil {
			_ = os.RemoveAll(w.dir) // A folder under the temporary one is no harm.
		} else {
			fmt.Fprintf(os.Stderr, "harness: the logs of everything that ran are in %s\n", w.dir)
		}
	}()
	if err := os.Chmod(w.dir, 0o755); err != nil {
		return fmt.Errorf("cannot open the folder: %w", err)
	}
	if err := stay.Clean(w.root, "crossplane"); err != nil {
		return err
	}
	owner, err := process.Self()
	if err != nil {
		return err
	}
	if w.stateDir, err = stay.CreateDir(w.root, "crossplane", owner.String()); err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(w.stateDir) }() // It lies in the folder that "make clean" removes.
	if _, err := product.Build(ctx, w.root, w.dir, os.Stderr); err != nil {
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
	cmd.Stdin, cmd.Stdout, cmd.Stderr = os.Stdin, os.Stdout, os.Stderr
	err = isolation.Explain(cmd.Run())
	if ctx.Err() != nil {
		fmt.Fprintln(os.Stderr, "\nStopped; everything is removed.")
		return nil // It was asked to end, and has.
	}
	return err
}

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
		Root: w.root, Dir: w.dir, Anchor: time.Unix(0, 0), Binary: filepath.Join(w.dir, "provider-finops"), Progress: os.Stderr,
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

// version is the one that the package is pushed as.
const version = "v0.1.0"

// publish says how to get at everything from outside.
func (w crossplaneRun) publish(out io.Writer, forwarder *isolation.Forwarder, i *installation.Installation, server *control.Server) error {
	forward := func(port, inside string) (outside string, err error) {
		u, err := url.Parse(inside)
		if err != nil {
			return "", fmt.Errorf("cannot read where %s is: %w", port, err)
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
	harness, err := os.Executable()
	if err != nil {
		return fmt.Errorf("cannot find the harness's own program: %w", err)
	}
	err = stay.Publish(w.stateDir, []string{
		"KUBECONFIG=" + kubeconfig, "KUBECACHEDIR=" + testbed.KubectlCache(kubeconfig),
		"DSN=" + dsn, control.Variable + "=" + commands, "LOGS=" + w.dir,
	}, []string{i.Testbed.Tools.Dir, filepath.Dir(i.Psql.Path), filepath.Dir(harness)})
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(out, `
The cluster runs. In another terminal:

  cd %s
  eval "$(_output/harness attach crossplane)"

  kubectl get providers.pkg.crossplane.io

docs/getting-started-with-crossplane.md goes on from here.
To stop and remove everything: Ctrl-C here.

`, w.root)
	return err
}

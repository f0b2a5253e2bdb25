// Package crossplane runs Crossplane in a test cluster, with a package registry
// and an external package runtime for clusters without nodes.
//
// Crossplane and provider webhooks bind fixed ports on all interfaces, so they
// must run in an isolated network namespace (see package isolation).
package crossplane

import (
	"context"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/cluster/process"
	"github.com/provider-finops/provider-finops/cluster/product"
	"github.com/provider-finops/provider-finops/cluster/toolbox"
)

// Namespace is the namespace of Crossplane and its packages.
const Namespace = "crossplane-system"

// Package runtimes. With Deployment, Crossplane runs a package as a pod. With
// External it does not, and the harness runs the package as a local process.
const (
	External   = "External"
	Deployment = "Deployment"
)

// ServiceNetwork must be assigned to the loopback interface to make webhook
// Services reachable.
const ServiceNetwork = "10.96.0.1/24"

// Fixed addresses inside the network namespace.
const (
	coreHealth      = "http://127.0.0.1:8081"
	coreMetricsPort = 8082 // The RBAC manager uses the default port.
	registryAddress = "127.0.0.1:5000"
)

const (
	startTimeout   = 5 * time.Minute
	installTimeout = 5 * time.Minute
	stopGrace      = 20 * time.Second
)

// Tools locates the binaries of Crossplane and of pkgtool, this project's helper
// that builds packages, serves a registry and implements the External runtime.
type Tools struct{ Core, Pkgtool toolbox.Toolbox }

// FindTools returns the tools, building them if needed. Building needs network
// access, so call it once before entering the network namespace.
func FindTools(ctx context.Context, root string, progress io.Writer) (t Tools, err error) {
	if t.Core, err = toolbox.Crossplane(ctx, root, progress); err != nil {
		return t, err
	}
	t.Pkgtool, err = toolbox.Pkgtool(ctx, root, progress)
	return t, err
}

// Options configures Start.
type Options struct {
	Root    string // Repository root.
	Dir     string // For logs, certificates and packages.
	Kubectl product.Kubectl

	// Credentials returns the path of a ServiceAccount's kubeconfig. Crossplane runs
	// with exactly the RBAC permissions of its Helm chart.
	Credentials func(ctx context.Context, namespace, account string) (string, error)

	// Runtime is the Provider runtime: Deployment (needs a node) or External, the
	// default. Functions always use External.
	Runtime string

	// Activate is the pattern of managed resource kinds to activate at startup, such
	// as "*". If empty, only a ManagedResourceActivationPolicy activates them.
	Activate string

	// Functions maps composition function packages to their listen addresses.
	Functions map[string]string

	// FunctionBinaries maps Function names to the programs that ServeFunctions runs
	// for them. They take precedence over the stand-ins.
	FunctionBinaries map[string]string

	Progress io.Writer
}

// A Crossplane is a running Crossplane installation.
type Crossplane struct {
	options   Options
	tools     Tools
	accounts  map[string]string // Kubeconfig paths by ServiceAccount.
	processes []*process.Process
}

// Start starts Crossplane, its RBAC manager, the registry and the package runtime.
func Start(ctx context.Context, o Options) (*Crossplane, error) {
	if o.Runtime == "" {
		o.Runtime = External
	}
	c := &Crossplane{options: o, accounts: map[string]string{}}
	began := time.Now()
	if err := c.start(ctx); err != nil {
		c.Stop()
		return nil, fmt.Errorf("cannot start Crossplane: %w", err)
	}
	_, _ = fmt.Fprintf(o.Progress, "Crossplane ready after %s\n", time.Since(began).Round(time.Millisecond))
	return c, nil
}

// Stop stops the processes in reverse start order.
func (c *Crossplane) Stop() {
	for _, p := range slices.Backward(c.processes) {
		p.Stop(stopGrace)
	}
}

// Certificates returns the directory to which the external runtime writes a
// package's tls.crt and tls.key.
func (c *Crossplane) Certificates(pkg string) string { return c.file("certificates", pkg) }

func (c *Crossplane) start(ctx context.Context) (err error) {
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	if c.tools, err = FindTools(ctx, c.options.Root, c.options.Progress); err != nil {
		return err
	}
	if err := c.applyRBAC(ctx); err != nil {
		return err
	}
	if err := c.initialize(ctx); err != nil {
		return err
	}
	if err := c.run("", "registry", c.tools.Pkgtool.Path("pkgtool"), []string{"serve", "--address=" + registryAddress}); err != nil {
		return err
	}
	if err := c.startCore(ctx); err != nil {
		return err
	}
	if err := c.startRBACManager(); err != nil {
		return err
	}
	runtime := []string{
		"run", "--namespace=" + Namespace, "--certificates=" + c.file("certificates"),
		fmt.Sprintf("--providers=%t", c.options.Runtime == External), // Otherwise Crossplane deploys them.
	}
	addresses := map[string]string{}
	maps.Copy(addresses, c.options.Functions)
	maps.Copy(addresses, c.options.binaryAddresses())
	for pkg, address := range addresses {
		runtime = append(runtime, "--function="+pkg+"="+address)
	}
	return c.run("", "package-runtime", c.tools.Pkgtool.Path("pkgtool"), runtime)
}

// rbacTemplates are the chart's ServiceAccount and RBAC templates.
var rbacTemplates = []string{
	"serviceaccount.yaml", "clusterrole.yaml", "clusterrolebinding.yaml",
	"rbac-manager-serviceaccount.yaml", "rbac-manager-clusterrole.yaml", "rbac-manager-clusterrolebinding.yaml",
	"rbac-manager-managed-clusterroles.yaml", "rbac-manager-allowed-provider-permissions.yaml",
}

// applyRBAC applies rbacTemplates and gets kubeconfigs for Crossplane and its RBAC manager.
func (c *Crossplane) applyRBAC(ctx context.Context) error {
	if _, err := c.options.Kubectl.Run(ctx, "create", "namespace", Namespace); err != nil {
		return err
	}
	args := append([]string{"chart", "--namespace=" + Namespace, c.tools.Core.Path(toolbox.CrossplaneChart)}, rbacTemplates...)
	manifests, err := output(process.Command(ctx, c.tools.Pkgtool.Path("pkgtool"), args...))
	if err != nil {
		return err
	}
	if err := os.MkdirAll(c.file(), 0o700); err != nil {
		return fmt.Errorf("cannot create a directory for Crossplane: %w", err)
	}
	file := c.file("roles.yaml")
	if err := os.WriteFile(file, []byte(manifests), 0o600); err != nil {
		return fmt.Errorf("cannot write a manifest: %w", err)
	}
	if _, err := c.options.Kubectl.Run(ctx, "apply", "--namespace="+Namespace, "-f", file); err != nil {
		return err
	}
	for _, account := range []string{"crossplane", "rbac-manager"} {
		if c.accounts[account], err = c.options.Credentials(ctx, Namespace, account); err != nil {
			return err
		}
	}
	return nil
}

func (c *Crossplane) startRBACManager() error {
	return c.run("rbac-manager", "rbac-manager", c.tools.Core.Path("crossplane"), []string{
		"--debug", "rbac", "start", "--provider-clusterrole=crossplane:allowed-provider-permissions",
	})
}

// initialize runs the command of Crossplane's init container. It retries, because
// the first attempt fails before the CRDs are established.
func (c *Crossplane) initialize(ctx context.Context) error {
	args := []string{"core", "init"}
	if c.options.Activate != "" {
		args = append(args, "--activation="+c.options.Activate)
	}
	return process.WaitFor(ctx, "Crossplane's CRDs", func(ctx context.Context) error {
		cmd := process.Command(ctx, c.tools.Core.Path("crossplane"), args...)
		cmd.Env = c.environment("crossplane",
			"CRDS_PATH="+c.tools.Core.Path(toolbox.CrossplaneCRDs),
			"TLS_CA_SECRET_NAME=crossplane-root-ca", "TLS_CLIENT_SECRET_NAME=crossplane-tls-client", "TLS_SERVER_SECRET_NAME=crossplane-tls-server",
		)
		if out, err := cmd.CombinedOutput(); err != nil {
			return fmt.Errorf("%w: %s", err, out)
		}
		return nil
	})
}

func (c *Crossplane) startCore(ctx context.Context) error {
	certificates := c.file("tls-client")
	cache := c.file("xpkg-cache")
	for _, dir := range []string{certificates, cache} { // Without the cache directory, packages fail with a closed-pipe error.
		if err := os.MkdirAll(dir, 0o700); err != nil {
			return fmt.Errorf("cannot create a directory for core: %w", err)
		}
	}
	if err := c.writeSecret(ctx, "crossplane-tls-client", certificates); err != nil {
		return err
	}
	if err := c.run("crossplane", "crossplane", c.tools.Core.Path("crossplane"), []string{
		"--debug", "core", "start", "--package-runtime=Provider=" + c.options.Runtime + ";Function=" + External,
		"--xpkg-cache-dir=" + cache, "--tls-client-certs-dir=" + certificates,
		"--poll-interval=10s", "--max-reconcile-rate=10", fmt.Sprintf("--metrics-port=%d", coreMetricsPort),
		"--circuit-breaker-burst=1000", // Tests compress hours of changes into a minute.
	}); err != nil {
		return err
	}
	return process.WaitFor(ctx, "Crossplane to be ready", func(ctx context.Context) error {
		return process.CheckHTTP(ctx, coreHealth+"/readyz")
	}, c.processes...)
}

// writeSecret writes the values of a Secret to files.
func (c *Crossplane) writeSecret(ctx context.Context, name, dir string) error {
	var secret struct{ Data map[string][]byte }
	if err := c.options.Kubectl.Get(ctx, &secret, "secret", name, "--namespace="+Namespace); err != nil {
		return err
	}
	for file, text := range secret.Data {
		if err := os.WriteFile(filepath.Join(dir, file), text, 0o600); err != nil {
			return fmt.Errorf("cannot write a certificate: %w", err)
		}
	}
	return nil
}

// run starts a program as a ServiceAccount, or as admin if account is empty.
func (c *Crossplane) run(account, name, path string, args []string) error {
	p, err := process.Start(process.Spec{Name: name, Path: path, Args: args, LogDir: c.options.Dir, Env: c.environment(account)})
	if err != nil {
		return err
	}
	c.processes = append(c.processes, p)
	return nil
}

func (c *Crossplane) environment(account string, more ...string) []string {
	kubeconfig := c.options.Kubectl.Kubeconfig
	if account != "" {
		kubeconfig = c.accounts[account]
	}
	return append(append(os.Environ(), more...),
		"KUBECONFIG="+kubeconfig,
		"POD_NAMESPACE="+Namespace, "POD_SERVICE_ACCOUNT=crossplane",
		"ENABLE_WEBHOOKS=false", // They only enforce Usages, which the tests do not use.
	)
}

func (c *Crossplane) file(names ...string) string {
	return filepath.Join(append([]string{c.options.Dir, "crossplane"}, names...)...)
}

package installation

import (
	"context"
	"fmt"
	"io"

	"github.com/provider-finops/provider-finops/cluster/control"
	"github.com/provider-finops/provider-finops/cluster/crossplane"
	"github.com/provider-finops/provider-finops/cluster/product"
)

// webhookPort is the port of a Crossplane package's webhook Service.
const webhookPort = 9443

// StartCrossplane adds Crossplane to the cluster. Afterwards the provider runs
// only while its package is installed. The simulated time can be set before that.
func (i *Installation) StartCrossplane(ctx context.Context, o crossplane.Options) (*crossplane.Crossplane, error) {
	o.Dir = i.dir
	o.Kubectl = i.Product.Kubectl
	o.Credentials = i.Testbed.AccountKubeconfig
	if _, err := o.Kubectl.Run(ctx, "apply", "-k", "examples/crossplane/access"); err != nil {
		return nil, err
	}
	c, err := crossplane.Start(ctx, o)
	if err != nil {
		return nil, err
	}
	i.crossplane = c
	if o.Runtime == crossplane.Deployment {
		i.Product.Uninstall() // Crossplane runs the provider as a pod.
		return c, nil
	}
	// Stop the provider's local process until Follow sees an active package revision.
	i.Product.Uninstall()
	i.Product.Namespace = crossplane.Namespace
	i.Product.Account = crossplane.Package
	i.Product.Webhooks = &product.Webhooks{Port: webhookPort, Certificates: c.Certificates(crossplane.Package), Mounted: true}

	i.follow(ctx, crossplane.Package, &revisionRunner{i.Product, o.Progress})
	return c, nil
}

// follow keeps runner on the package's active revision until Stop.
func (i *Installation) follow(ctx context.Context, pkg string, runner crossplane.Runner) {
	ctx, stop := context.WithCancel(context.WithoutCancel(ctx))
	i.stopWatching = append(i.stopWatching, stop)
	i.watchers.Go(func() { i.crossplane.Follow(ctx, pkg, runner, i.fail) })
}

// fail passes a background error to Wait.
func (i *Installation) fail(err error) {
	select {
	case i.failed <- err:
	default: // An earlier error is still pending.
	}
}

// InstallPackage installs a provider version from the registry and waits for its
// CRDs and webhooks.
func (i *Installation) InstallPackage(ctx context.Context, version string) error {
	if err := i.crossplane.Install(ctx, "Provider", crossplane.Package, version); err != nil {
		return err
	}
	if err := i.WaitForKinds(ctx); err != nil {
		return err
	}
	return i.Product.Webhooks.WaitUntilActive(ctx, i.Product.Kubectl, i.dir)
}

// ServeFunctions makes the examples' composition functions installable, with
// program as their stand-in. Control requests can then restart and stop them.
func (i *Installation) ServeFunctions(ctx context.Context, program string) (err error) {
	i.functions, err = i.crossplane.ServeFunctions(ctx, program, i.fail)
	return err
}

// ControlTarget returns the value to pass to control.Serve, the HTTP API for test
// steps: the provider process, combined with the composition functions if any.
func (i *Installation) ControlTarget() control.Product {
	if i.functions == nil {
		return i.Product
	}
	return struct {
		*product.Product
		*crossplane.Functions
	}{i.Product, i.functions}
}

// ControlTargetFor is like ControlTarget for a provider that runs as pods.
func (i *Installation) ControlTargetFor(p control.Product) control.Product {
	if i.functions == nil {
		return p
	}
	return struct {
		control.Product
		*crossplane.Functions
	}{p, i.functions}
}

// revisionRunner runs the provider process for the active package revision.
type revisionRunner struct {
	product *product.Product
	out     io.Writer
}

// Run implements crossplane.Runner.
func (r *revisionRunner) Run(ctx context.Context, revision string) error {
	_, _ = fmt.Fprintf(r.out, "starting revision %s\n", revision)
	return r.product.Install(ctx)
}

// Stop implements crossplane.Runner.
func (r *revisionRunner) Stop() { r.product.Uninstall() }

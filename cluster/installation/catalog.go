package installation

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/provider-finops/provider-finops/cluster/control"
	"github.com/provider-finops/provider-finops/cluster/internal/statedir"
	"github.com/provider-finops/provider-finops/cluster/product"
	"github.com/provider-finops/provider-finops/cluster/registry"
	"github.com/provider-finops/provider-finops/cluster/testbed"
)

const catalogCRDs = "package-solar/crds"

// CatalogOptions configures StartCatalog.
type CatalogOptions struct {
	Root     string   // Repository root.
	Dir      string   // For certificates and logs.
	Binary   string   // Provider binary, with solarctl in the same directory.
	Flags    []string // Further flags of --mode=catalog.
	Programs []string // Toolbox programs needed in addition to the control plane's.
	Progress io.Writer
}

// A Catalog is the component catalog in a test cluster, with an OCI registry.
type Catalog struct {
	Testbed  *testbed.Testbed
	Kubectl  product.Kubectl // Has admin credentials.
	Registry *registry.Server

	options    CatalogOptions
	controller *product.Catalog
	control    *control.Server // Set by Publish.
}

// StartCatalog starts a dedicated control plane and runs the catalog in it, without
// billing, under the RBAC rules of the plain manifests.
func StartCatalog(ctx context.Context, o CatalogOptions) (*Catalog, error) {
	bed, err := testbed.Start(ctx, o.Root, testbed.Parts{Fresh: true, ControlPlane: true, Programs: o.Programs, Logs: o.Dir}, o.Progress)
	if err != nil {
		return nil, err
	}
	return StartCatalogIn(ctx, bed, o)
}

// StartCatalogIn is like StartCatalog for a testbed that has started its own control
// plane. Stop also stops the testbed, and so does a failure.
func StartCatalogIn(ctx context.Context, bed *testbed.Testbed, o CatalogOptions) (*Catalog, error) {
	c, err := newCatalog(ctx, bed, o)
	if err != nil {
		bed.Stop()
		return nil, err
	}
	if err := c.install(ctx); err != nil {
		c.Stop()
		return nil, err
	}
	return c, nil
}

// newCatalog starts only the registry.
func newCatalog(ctx context.Context, bed *testbed.Testbed, o CatalogOptions) (_ *Catalog, err error) {
	c := &Catalog{Testbed: bed, Kubectl: adminKubectl(bed, o.Root), options: o}
	if c.controller, err = product.NewCatalog(o.Dir); err != nil {
		return nil, err
	}
	c.controller.Binary = o.Binary
	c.controller.Flags = o.Flags
	c.controller.Credentials = bed.AccountKubeconfig
	if c.Registry, err = registry.Start(ctx, registry.Options{Host: bed.Host(), Logs: o.Dir, Progress: o.Progress}); err != nil {
		return nil, err
	}
	return c, nil
}

// install applies the plain manifests, with a local process in place of the Deployment.
func (c *Catalog) install(ctx context.Context) (err error) {
	if c.controller.Webhooks, err = newWebhooks(c.Testbed, filepath.Join(c.options.Dir, "catalog-webhook")); err != nil {
		return err
	}
	_, err = c.Kubectl.Run(ctx, "create", "--save-config", "-f", catalogCRDs,
		"-f", "cluster/install/catalog/access", "-f", "cluster/install/catalog/controller/00-account.yaml")
	if err != nil {
		return err
	}
	if err := waitForCRDs(ctx, c.Kubectl, catalogCRDs, "solar"); err != nil {
		return err
	}
	if err := c.controller.Start(ctx); err != nil {
		return err
	}
	return c.controller.RegisterWebhook(ctx, c.Kubectl)
}

// Environment returns the NAME=value pairs that locate the cluster, the registry and
// the receiver for registry notifications.
func (c *Catalog) Environment() []string {
	env := append(c.Testbed.Environment(), registry.Variable+"="+c.Registry.Address)
	if c.Testbed.Node == nil { // A pod does not run the receiver.
		env = append(env, "DISCOVERY_WEBHOOK="+c.controller.ReceiverURL())
	}
	if c.control != nil {
		env = append(env, control.Variable+"="+c.control.URL)
	}
	return env
}

// Publish serves "harness controller", and writes the shell script that "harness attach"
// prints. CatalogOptions.Dir must come from statedir.CreateDir.
func (c *Catalog) Publish() error {
	harness, err := os.Executable()
	if err != nil {
		return fmt.Errorf("cannot find the harness executable: %w", err)
	}
	if c.control, err = control.Serve(catalogOnly{c.controller}); err != nil {
		return err
	}
	return statedir.Publish(c.options.Dir, c.Environment(), []string{filepath.Dir(c.options.Binary), c.Testbed.Tools.Dir, filepath.Dir(harness)})
}

var errNoBilling = errors.New("this cluster runs only the catalog, which has no simulated time and no CostJobs")

// catalogOnly is the control.Product of a cluster without billing.
type catalogOnly struct{ *product.Catalog }

func (catalogOnly) Now() time.Time { return time.Now() }

func (catalogOnly) MoveTo(context.Context, time.Time) error { return errNoBilling }

func (catalogOnly) RunCostJob(context.Context, string, string, time.Time) (product.Usage, error) {
	return product.Usage{}, errNoBilling
}

func (catalogOnly) NextHour(context.Context) (time.Time, []string, error) {
	return time.Time{}, nil, errNoBilling
}

// Wait returns nil when ctx is cancelled, or an error when a component exits.
func (c *Catalog) Wait(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	ended := make(chan error, 2)
	go func() { ended <- c.Testbed.Wait(ctx) }()
	go func() { ended <- c.Registry.Wait(ctx) }()
	select {
	case err := <-ended:
		return err
	case err := <-c.controller.Failed():
		return err
	}
}

// Stop stops all components.
func (c *Catalog) Stop() {
	c.stopProcesses()
	c.Testbed.Stop()
}

func (c *Catalog) stopProcesses() {
	if c.control != nil {
		c.control.Stop()
	}
	c.controller.Stop()
	c.Registry.Stop()
}

// Package installation starts a dedicated test cluster and prepares
// provider-finops to run in it at any simulated time. The cluster has a control
// plane, PostgreSQL and a replay server: a fake OpenCost that cycles through
// recordings, real responses for one hour each.
package installation

import (
	"context"
	_ "embed"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/provider-finops/provider-finops/cluster/controlplane"
	"github.com/provider-finops/provider-finops/cluster/crossplane"
	"github.com/provider-finops/provider-finops/cluster/postgres"
	"github.com/provider-finops/provider-finops/cluster/process"
	"github.com/provider-finops/provider-finops/cluster/product"
	"github.com/provider-finops/provider-finops/cluster/replay"
	"github.com/provider-finops/provider-finops/cluster/testbed"
)

const kindsTimeout = 5 * time.Minute

//go:embed opencost.yaml
var openCostManifest []byte

// Options configures Start.
type Options struct {
	Root     string    // Repository root.
	Dir      string    // For the binary and all logs.
	Programs []string  // Toolbox programs needed in addition to the control plane's.
	Anchor   time.Time // Hour that the first OpenCost recording is served for.
	Items    int       // Synthetic allocations added to each hour.
	Binary   string    // Provider binary; built if empty.
	Node     bool      // Adds a node. Requires isolated namespaces; see package namespaces.
	Still    bool      // Disables the CronJob controller when there is a node.

	// Containers, if set, adds simulated containers to the recordings; see replay.Options.
	Containers func(hour time.Time) []replay.Container

	// Prometheus adds an empty Prometheus, whose URL the controller gets.
	Prometheus bool

	// Borrowed is a running control plane to use; see testbed.Parts.
	Borrowed *controlplane.ControlPlane

	// Now is the replay server's clock. It defaults to Product.Now.
	Now func() time.Time

	Progress io.Writer
}

// An Installation is a running test cluster. The controller starts on the first
// call to Product.MoveTo.
type Installation struct {
	Testbed *testbed.Testbed
	Product *product.Product
	Psql    product.Psql // Connects to the provider's database.

	dir string

	crossplane   *crossplane.Crossplane // Set by StartCrossplane.
	functions    *crossplane.Functions  // Set by ServeFunctions.
	catalog      *Catalog               // Set by AddCatalog.
	watchers     sync.WaitGroup
	stopWatching []context.CancelFunc
	failed       chan error
}

// Start starts all components. It ignores FINOPS_TEST_KUBECONFIG and
// FINOPS_TEST_POSTGRES, because callers create charges and delete objects.
func Start(ctx context.Context, o Options) (*Installation, error) {
	i := &Installation{Product: product.New(o.Dir), dir: o.Dir, failed: make(chan error, 1)}
	if err := i.start(ctx, o); err != nil {
		i.Stop()
		return nil, err
	}
	return i, nil
}

func (i *Installation) start(ctx context.Context, o Options) (err error) {
	if o.Now == nil {
		o.Now = i.Product.Now
	}
	i.Testbed, err = testbed.Start(ctx, o.Root, testbed.Parts{
		Fresh:        true,
		Node:         o.Node,
		Still:        o.Still,
		Programs:     o.Programs,
		ControlPlane: true,
		Borrowed:     o.Borrowed,
		Postgres:     &postgres.Options{Progress: o.Progress},
		Replay:       &replay.Options{Now: o.Now, Anchor: o.Anchor, Items: o.Items, Containers: o.Containers},
		Prometheus:   o.Prometheus,
		Logs:         o.Dir,
	}, o.Progress)
	if err != nil {
		return err
	}
	i.Psql.Path = i.Testbed.Psql
	if i.Psql.DSN, err = product.CreateDatabase(ctx, i.Testbed.Psql, i.Testbed.DSN, "finops"); err != nil {
		return err
	}
	i.Product.DSN = i.Psql.DSN
	i.Product.OpenCost = i.Testbed.OpenCost
	i.Product.Prometheus = i.Testbed.Prometheus
	i.Product.Credentials = i.Testbed.AccountKubeconfig
	i.Product.Kubectl = adminKubectl(i.Testbed, o.Root)
	if err := i.applyOpenCost(ctx); err != nil {
		return err
	}
	if i.Product.Webhooks, err = newWebhooks(i.Testbed, filepath.Join(i.dir, "webhooks")); err != nil {
		return err
	}
	i.Product.Binary = o.Binary
	if o.Binary == "" {
		i.Product.Binary, err = product.Build(ctx, o.Root, o.Dir, o.Progress)
	}
	return err
}

// Stop stops all components.
func (i *Installation) Stop() {
	for _, stop := range i.stopWatching {
		stop()
	}
	i.watchers.Wait()
	if i.catalog != nil {
		i.catalog.stopProcesses()
	}
	i.Product.Stop()
	if i.functions != nil {
		i.functions.Stop()
	}
	if i.crossplane != nil {
		i.crossplane.Stop()
	}
	if i.Testbed != nil {
		i.Testbed.Stop()
	}
}

// Wait returns nil when ctx is cancelled, or an error when a component exits.
func (i *Installation) Wait(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	ended := make(chan error, 1)
	go func() { ended <- i.Testbed.Wait(ctx) }()
	select {
	case err := <-ended:
		return err
	case err := <-i.Product.Failed():
		return err
	case err := <-i.failed:
		return err
	}
}

// RegisterWebhooks applies the webhook configuration. Afterwards Offerings and
// Subscriptions can be created only while the controller runs.
func (i *Installation) RegisterWebhooks(ctx context.Context) error {
	return i.Product.Webhooks.Register(ctx, i.Product.Kubectl, i.dir)
}

func adminKubectl(bed *testbed.Testbed, root string) product.Kubectl {
	return product.Kubectl{Path: bed.Tools.Path("kubectl"), Kubeconfig: bed.Kubeconfig, Cache: testbed.KubectlCache(bed.Kubeconfig), Dir: root}
}

// newWebhooks returns an endpoint with a new certificate in the directory certificates.
func newWebhooks(bed *testbed.Testbed, certificates string) (*product.Webhooks, error) {
	if err := os.Mkdir(certificates, 0o700); err != nil {
		return nil, fmt.Errorf("cannot create the directory for the webhooks' certificate: %w", err)
	}
	ca, err := bed.ServingCertificate(certificates)
	if err != nil {
		return nil, err
	}
	return product.NewWebhooks(certificates, ca)
}

// InstallCRDsAndRBAC applies the CRDs and the RBAC objects of the plain manifests,
// and waits until the CRDs are established.
func (i *Installation) InstallCRDsAndRBAC(ctx context.Context) error {
	for _, args := range [][]string{
		{
			"apply", "-f", "package/crds", "-f", "cluster/install/access", "-f", "package/rbac/target-reader.yaml",
			"-f", "cluster/install/tenant-operator/access.yaml", // Needed by the tenant operator tests.
		},
	} {
		if _, err := i.Product.Kubectl.Run(ctx, args...); err != nil {
			return err
		}
	}
	return i.WaitForKinds(ctx)
}

// WaitForKinds waits until the provider's CRDs are established.
func (i *Installation) WaitForKinds(ctx context.Context) error {
	return waitForCRDs(ctx, i.Product.Kubectl, "package/crds", "finops")
}

// waitForCRDs waits until the CRDs in dir, which share a category, are established.
func waitForCRDs(ctx context.Context, kubectl product.Kubectl, dir, category string) error {
	ctx, cancel := context.WithTimeout(ctx, kindsTimeout)
	defer cancel()
	err := process.WaitFor(ctx, "the provider's CRDs", func(ctx context.Context) error { // Crossplane may not have created them yet.
		_, err := kubectl.Run(ctx, "wait", "--for=condition=Established", "-f", dir, "--timeout=60s")
		return err
	})
	if err != nil {
		return err
	}
	_, err = kubectl.Run(ctx, "api-resources", "--categories="+category) // Refreshes kubectl's discovery cache.
	return err
}

func (i *Installation) applyOpenCost(ctx context.Context) error {
	manifest := filepath.Join(i.dir, "opencost.yaml")
	if err := os.WriteFile(manifest, openCostManifest, 0o600); err != nil {
		return fmt.Errorf("cannot write the manifest of OpenCost's Deployment: %w", err)
	}
	_, err := i.Product.Kubectl.Run(ctx, "apply", "--validate=false", "--openapi-patch=false", "-f", manifest) // Parsing the OpenAPI document is slow.
	return err
}

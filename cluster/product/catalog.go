package product

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"github.com/provider-finops/provider-finops/cluster/process"
)

// catalogTestFlags shorten the catalog's waiting periods, so that tests finish in
// seconds, and define one public catalog namespace.
var catalogTestFlags = []string{"--settle=300ms", "--prune-delay=2s", "--publish-grace=2s", "--public-catalogs=solar-public"}

// A Catalog is the provider binary in --mode=catalog, as a local process on the wall
// clock. Create it with NewCatalog.
type Catalog struct {
	supervisor

	Binary   string
	Flags    []string // They override the harness's flags.
	Webhooks *Webhooks

	// These select the RBAC permissions of the process, as in Product.
	Credentials        func(ctx context.Context, namespace, account string) (string, error)
	Namespace, Account string

	mu       sync.Mutex // Held while the process is stopped and started.
	logs     string
	receiver string // Address for registry notifications.

	flags, variables []string // Set by Configure.
}

// NewCatalog returns a Catalog that uses the ServiceAccount of the plain manifests
// and writes catalog.log into the directory.
func NewCatalog(logs string) (*Catalog, error) {
	port, err := process.NonEphemeralPort()
	return &Catalog{
		supervisor: newSupervisor(), Namespace: "solar-system", Account: "solar-catalog",
		logs: logs, receiver: fmt.Sprintf("127.0.0.1:%d", port),
	}, err
}

// Start starts or restarts the process and waits until it is ready.
func (c *Catalog) Start(ctx context.Context) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.stop()
	kubeconfig, err := c.Credentials(ctx, c.Namespace, c.Account)
	if err != nil {
		return err
	}
	// Binary can be a symbolic link, beside whose target the process would look for solarctl.
	path := "PATH=" + filepath.Dir(c.Binary) + string(filepath.ListSeparator) + os.Getenv("PATH")
	return c.launch(ctx, process.Spec{
		Name: "catalog", Path: c.Binary, LogDir: c.logs,
		Args: slices.Concat([]string{"--mode=catalog", "--discovery-webhook-address=" + c.receiver}, catalogTestFlags, c.Flags, c.flags),
		Env:  slices.Concat(cleanEnvironment(), []string{path, c.Webhooks.variable(), "KUBECONFIG=" + kubeconfig, "POD_NAMESPACE=" + c.Namespace}, c.variables),
	}, c.Webhooks)
}

// Configure restarts the process with further settings, as Product.Configure does.
func (c *Catalog) Configure(ctx context.Context, settings []string) error {
	flags, variables, err := splitSettings(settings)
	if err != nil {
		return err
	}
	c.mu.Lock()
	c.flags = flags
	c.variables = variables
	c.mu.Unlock()
	return c.Start(ctx)
}

// Stop stops the process, if it runs.
func (c *Catalog) Stop() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.stop()
}

// Failed receives an error if the process exits unexpectedly after becoming ready.
func (c *Catalog) Failed() <-chan error { return c.failed }

// ReceiverURL returns the base URL for registry notifications.
func (c *Catalog) ReceiverURL() string { return "http://" + c.receiver }

// RegisterWebhook applies the shipped configuration with the local URL and waits
// until it takes effect.
func (c *Catalog) RegisterWebhook(ctx context.Context, kubectl Kubectl) error {
	if err := c.Webhooks.apply(ctx, kubectl, "package-solar/webhookconfigurations/solar.opendefense.cloud.yaml", c.logs); err != nil {
		return err
	}
	return WaitForCatalogWebhook(ctx, kubectl, c.logs)
}

// WaitForCatalogWebhook is like WaitForWebhooks for the catalog. That webhook admits
// an administrator, so the probe impersonates a user who may only edit releases.
func WaitForCatalogWebhook(ctx context.Context, kubectl Kubectl, dir string) error {
	const probe = "webhook-probe"
	file := filepath.Join(dir, probe+".json")
	err := writeJSON(file, map[string]any{
		"apiVersion": "solar.opendefense.cloud/v1alpha1", "kind": "Profile",
		"metadata": map[string]any{"namespace": "default", "name": probe},
		"spec":     map[string]any{"layer": "infrastructure", "releaseRef": map[string]any{"name": probe}},
	})
	if err != nil {
		return err
	}
	if _, err := kubectl.Run(ctx, "create", "rolebinding", probe, "--namespace=default", "--clusterrole=solar-release-editor", "--user="+probe); err != nil {
		return err
	}
	waitErr := waitForRejection(ctx, kubectl, "infrastructurecomponentversions", "--as="+probe, "--validate=false", "-f", file)
	_, err = kubectl.Run(ctx, "delete", "rolebinding", probe, "--namespace=default")
	return errors.Join(waitErr, err)
}

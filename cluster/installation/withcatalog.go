package installation

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/provider-finops/provider-finops/cluster/crossplane"
	"github.com/provider-finops/provider-finops/cluster/product"
)

// catalogExample installs the catalog's Crossplane package.
const catalogExample = "examples/crossplane/catalog"

// AddCatalog adds the component catalog and a registry to the cluster. flags are
// passed to its local process.
//
// With Crossplane, call it after StartCrossplane and before installing any package.
// The catalog then runs only while its package is installed.
func (i *Installation) AddCatalog(ctx context.Context, flags []string, progress io.Writer) (err error) {
	i.catalog, err = newCatalog(ctx, i.Testbed, CatalogOptions{
		Root: i.Product.Kubectl.Dir, Dir: i.dir, Binary: i.Product.Binary, Flags: flags, Progress: progress,
	})
	switch {
	case err != nil:
		return err
	case i.crossplane == nil:
		return i.catalog.install(ctx)
	case i.Testbed.Node != nil:
		return nil // Crossplane runs the package as a pod.
	}

	if _, err := i.Product.Kubectl.Run(ctx, "apply", "-k", catalogExample+"/access"); err != nil {
		return err
	}
	c := i.catalog.controller
	c.Namespace = crossplane.Namespace
	c.Account = crossplane.CatalogPackage
	c.Webhooks = &product.Webhooks{Port: webhookPort, Certificates: i.crossplane.Certificates(crossplane.CatalogPackage), Mounted: true}
	// Both packages use the same webhook port, so each listens only on its Service's address.
	for pkg, webhooks := range map[string]*product.Webhooks{crossplane.Package: i.Product.Webhooks, crossplane.CatalogPackage: c.Webhooks} {
		webhooks.Host, err = i.Product.Kubectl.Run(ctx, "create", "service", "clusterip", pkg,
			"--namespace="+crossplane.Namespace, fmt.Sprintf("--tcp=%d", webhookPort), "--output=jsonpath={.spec.clusterIP}")
		if err != nil {
			return err
		}
	}
	i.follow(ctx, crossplane.CatalogPackage, catalogRunner{c})
	return nil
}

// InstallCatalogPackage applies examples/crossplane/catalog with a version from
// Crossplane's registry, and waits for the package, its CRDs and its webhook.
func (i *Installation) InstallCatalogPackage(ctx context.Context, version string) error {
	kubectl := i.Product.Kubectl
	manifest, err := kubectl.Run(ctx, "kustomize", catalogExample)
	if err != nil {
		return err
	}
	const placeholder = "registry.example.org/provider-finops/provider-solar:v0.1.0"
	file := filepath.Join(i.dir, "provider-solar.yaml")
	if err := os.WriteFile(file, []byte(strings.ReplaceAll(manifest, placeholder, crossplane.Reference(crossplane.CatalogPackage, version))), 0o600); err != nil {
		return fmt.Errorf("cannot write a manifest: %w", err)
	}
	for _, args := range [][]string{
		{"apply", "-f", file},
		{"wait", "--for=condition=Healthy", "providers.pkg.crossplane.io/" + crossplane.CatalogPackage, "--timeout=" + kindsTimeout.String()},
	} {
		if _, err := kubectl.Run(ctx, args...); err != nil {
			return err
		}
	}
	if err := waitForCRDs(ctx, kubectl, catalogCRDs, "solar"); err != nil {
		return err
	}
	return product.WaitForCatalogWebhook(ctx, kubectl, i.dir)
}

// Environment returns the NAME=value pairs that locate the cluster's servers.
func (i *Installation) Environment() []string {
	if i.catalog != nil {
		return i.catalog.Environment()
	}
	return i.Testbed.Environment()
}

// catalogRunner runs the catalog process for the active package revision.
type catalogRunner struct{ *product.Catalog }

// Run implements crossplane.Runner.
func (r catalogRunner) Run(ctx context.Context, _ string) error { return r.Start(ctx) }

package e2e

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/provider-finops/provider-finops/cluster/crossplane"
	"github.com/provider-finops/provider-finops/cluster/toolbox"
)

// packageVersions are the two versions for upgrade tests. The second adds a label
// so that it gets a new revision.
var packageVersions = []string{"v0.1.0", "v0.2.0"}

const nextLabel = "\nmetadata:\n  labels: {version: next}\n"

func packageFile(dir, version string) string {
	return filepath.Join(dir, "provider-finops-"+version+".xpkg")
}

func catalogPackageFile(dir string) string { return filepath.Join(dir, "provider-solar.xpkg") }

// buildPackages builds the fixture's packages, embedding the image archive if one is given.
func (fix *fixture) buildPackages(ctx context.Context, root, image, dir string, out io.Writer) error {
	if err := buildBillingPackages(ctx, root, image, dir, out); err != nil || fix.Catalog == "" {
		return err
	}
	_, err := crossplane.BuildCatalog(ctx, root, image, catalogPackageFile(dir), out)
	return err
}

// buildBillingPackages builds both packageVersions of provider-finops.
func buildBillingPackages(ctx context.Context, root, image, dir string, out io.Writer) error {
	if _, err := crossplane.BuildProvider(ctx, root, image, packageFile(dir, packageVersions[0]), out); err != nil {
		return err
	}
	next := filepath.Join(dir, "next-package")
	if err := os.CopyFS(filepath.Join(next, "crds"), os.DirFS(filepath.Join(root, "package", "crds"))); err != nil {
		return fmt.Errorf("cannot copy the package: %w", err)
	}
	if err := os.CopyFS(filepath.Join(next, "webhookconfigurations"), os.DirFS(filepath.Join(root, "package", "webhookconfigurations"))); err != nil {
		return fmt.Errorf("cannot copy the package: %w", err)
	}
	text, err := os.ReadFile(filepath.Join(root, "package", "crossplane.yaml"))
	if err != nil {
		return fmt.Errorf("cannot copy the package: %w", err)
	}
	labelled := strings.Replace(string(text), "\nmetadata:\n", nextLabel, 1)
	if labelled == string(text) {
		return fmt.Errorf("cannot label the upgrade package: crossplane.yaml has no metadata")
	}
	if err := os.WriteFile(filepath.Join(next, "crossplane.yaml"), []byte(labelled), 0o600); err != nil {
		return fmt.Errorf("cannot copy the package: %w", err)
	}
	tool, err := toolbox.Pkgtool(ctx, root, out)
	if err != nil {
		return err
	}
	_, err = crossplane.BuildPackage(ctx, tool, crossplane.Build{Folder: next, Image: image, Output: packageFile(dir, packageVersions[1])})
	return err
}

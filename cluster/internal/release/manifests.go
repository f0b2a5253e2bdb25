package release

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"

	"github.com/provider-finops/provider-finops/cluster/crossplane"
	"github.com/provider-finops/provider-finops/cluster/process"
)

// placeholder matches the image and package references in the repository's manifests.
var placeholder = regexp.MustCompile(`[a-z0-9./-]+/provider-(finops|solar):v0\.1\.0`)

// writeManifests writes self-contained manifests that refer to the release's image
// and package.
func (b *builder) writeManifests(ctx context.Context) error {
	for _, m := range []struct{ file, source, reference string }{
		{"install.yaml", "cluster/install", b.imageReference()},
		{"crossplane.yaml", "examples/crossplane/install.yaml", b.packageReference(crossplane.Package)},
		{"catalog-install.yaml", "cluster/install/catalog", b.imageReference()},
		{"catalog-crossplane.yaml", "examples/crossplane/catalog", b.packageReference(crossplane.CatalogPackage)},
		{"credentials.yaml", "examples/crossplane/credentials.yaml", ""},
		{"billing-api.yaml", "cluster/install/billing-api", b.imageReference()},
		{"tenant-isolation.yaml", "cluster/install/tenant-isolation", ""},
		{"opencost-values.yaml", "examples/opencost/values.yaml", ""},
	} {
		content, err := b.render(ctx, filepath.Join(b.Root, m.source))
		if err != nil {
			return err
		}
		if m.reference != "" {
			if !placeholder.Match(content) {
				return fmt.Errorf("%s has no reference that matches %s", m.source, placeholder)
			}
			content = placeholder.ReplaceAllLiteral(content, []byte(m.reference))
		}
		if err := writePublic(filepath.Join(b.dist, m.file), content); err != nil {
			return err
		}
	}
	return nil
}

// render returns a YAML file, or the output of a kustomization directory.
func (b *builder) render(ctx context.Context, source string) ([]byte, error) {
	if filepath.Ext(source) == ".yaml" {
		return os.ReadFile(source)
	}
	return output(process.Command(ctx, b.tools.kubectl, "kustomize", source))
}

package crossplane

import (
	"context"
	"io"
	"os"
	"path/filepath"

	"github.com/provider-finops/provider-finops/cluster/image"
	"github.com/provider-finops/provider-finops/cluster/toolbox"
)

// CatalogPackage is the name of the component catalog's package.
const CatalogPackage = "provider-solar"

// BuildCatalog builds the provider-solar package and returns its digest. archive is
// the optional provider image. The mode becomes part of its entrypoint, where the
// arguments of a DeploymentRuntimeConfig do not replace it.
func BuildCatalog(ctx context.Context, root, archive, file string, progress io.Writer) (digest string, err error) {
	tool, err := toolbox.Pkgtool(ctx, root, progress)
	if err != nil {
		return "", err
	}
	b := Build{Folder: filepath.Join(root, "package-solar"), Ignore: notInPackage, Output: file}
	if archive != "" {
		b.Image = file + ".image"
		defer func() { _ = os.Remove(b.Image) }()
		if err := image.ExtendEntrypoint(archive, b.Image, CatalogPackage+":package", "--mode=catalog"); err != nil {
			return "", err
		}
	}
	return BuildPackage(ctx, tool, b)
}

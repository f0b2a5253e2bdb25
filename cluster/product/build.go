package product

import (
	"context"
	"io"
	"path/filepath"
	"runtime"

	"github.com/provider-finops/provider-finops/cluster/internal/project"
)

// Build compiles the provider for this machine and returns its path in dir. Later
// builds do not change the file.
func Build(ctx context.Context, root, dir string, progress io.Writer) (string, error) {
	return BuildStatic(ctx, root, dir, runtime.GOARCH, progress)
}

// BuildStatic compiles the provider for an image, like "make build": statically
// linked, with trimmed paths and the commit if available. It returns the path in
// dir.
func BuildStatic(ctx context.Context, root, dir, architecture string, progress io.Writer) (string, error) {
	return build(ctx, root, dir, project.ProviderName, architecture, progress)
}

// BuildStaticPlugin is like BuildStatic for the kubectl plugin.
func BuildStaticPlugin(ctx context.Context, root, dir, architecture string, progress io.Writer) (string, error) {
	return build(ctx, root, dir, project.PluginName, architecture, progress)
}

// BuildStaticCatalogCLI is like BuildStatic for solarctl, in which the catalog checks charts.
func BuildStaticCatalogCLI(ctx context.Context, root, dir, architecture string, progress io.Writer) (string, error) {
	return build(ctx, root, dir, project.CatalogCLIName, architecture, progress)
}

func build(ctx context.Context, root, dir, program, architecture string, progress io.Writer) (string, error) {
	if err := project.BuildFor(ctx, root, dir, architecture, progress, program); err != nil {
		return "", err
	}
	return filepath.Join(dir, program), nil
}

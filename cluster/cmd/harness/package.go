package main

import (
	"context"
	"flag"
	"os"
	"path/filepath"

	"github.com/provider-finops/provider-finops/cluster/crossplane"
)

var packageCommand = command{
	name:    "package",
	summary: "Build the Crossplane package with the embedded image and print its digest.",
	details: `Equivalent to "crossplane xpkg build" on package/ with the image from "harness
image". Publish the file with "crossplane xpkg push". The digest is reproducible
for the same source and Go version.`,
	portable: true,
	define: func(flags *flag.FlagSet) func(context.Context, []string) error {
		catalog := flags.Bool("catalog", false, "build provider-solar from package-solar/, by default into _output/provider-solar-ARCH.xpkg")
		pattern := func() string {
			if *catalog {
				return "provider-solar-%s.xpkg"
			}
			return "provider-finops-%s.xpkg"
		}
		return defineBuild(flags, pattern, func(ctx context.Context, root, architecture, file string) (string, error) {
			return buildPackage(ctx, root, architecture, file, *catalog)
		})
	},
}

// buildPackage builds the provider image, embeds it in the package file and
// returns the package's digest.
func buildPackage(ctx context.Context, root, architecture, file string, catalog bool) (string, error) {
	image := filepath.Join(root, "_output", "image-"+architecture+".tar")
	if _, err := buildImage(ctx, root, architecture, "provider-finops:package", image); err != nil {
		return "", err
	}
	if catalog {
		return crossplane.BuildCatalog(ctx, root, image, file, os.Stderr)
	}
	return crossplane.BuildProvider(ctx, root, image, file, os.Stderr)
}

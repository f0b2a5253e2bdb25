package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"runtime"

	"github.com/provider-finops/provider-finops/cluster/image"
	"github.com/provider-finops/provider-finops/cluster/process"
	"github.com/provider-finops/provider-finops/cluster/product"
	"github.com/provider-finops/provider-finops/cluster/toolbox"
)

var imageCommand = command{
	name:    "image",
	summary: "Build the container image, without Docker, and print its digest.",
	details: `The image is built from scratch with the provider, the kubectl plugin, solarctl, public
CA certificates and /tmp, and runs as user 65532. The output is a docker-archive for
"ctr images import", "docker load" or "podman load". The digest is reproducible for
the same source and Go version.`,
	portable: true,
	define: func(flags *flag.FlagSet) func(context.Context, []string) error {
		reference := flags.String("name", imageReference, "image `name` and tag")
		return defineBuild(flags, func() string { return "image-%s.tar" }, func(ctx context.Context, root, architecture, file string) (string, error) {
			return buildImage(ctx, root, architecture, *reference, file)
		})
	},
}

// A build writes a file for an architecture and returns its digest.
type build func(ctx context.Context, root, architecture, file string) (digest string, err error)

// defineBuild registers the flags shared by the build commands. pattern returns the
// default file name in _output, with %s for the architecture.
func defineBuild(flags *flag.FlagSet, pattern func() string, do build) func(context.Context, []string) error {
	out := flags.String("o", "", "write to this `file` (default "+filepath.Join("_output", fmt.Sprintf(pattern(), "ARCH"))+")")
	architecture := flags.String("arch", runtime.GOARCH, "build for this `architecture`, amd64 or arm64")
	return func(ctx context.Context, _ []string) error {
		ctx, cancel := process.Lifetime(ctx, nil)
		defer cancel()
		root, err := toolbox.ProjectRoot(".")
		if err != nil {
			return err
		}
		file := *out
		if file == "" {
			file = filepath.Join(root, "_output", fmt.Sprintf(pattern(), *architecture))
		}
		digest, err := do(ctx, root, *architecture, file)
		if err != nil {
			return err
		}
		fmt.Printf("%s\n%s\n", digest, file)
		return nil
	}
}

// buildImage builds the binaries, writes their image to file and returns the manifest digest.
func buildImage(ctx context.Context, root, architecture, reference, file string) (string, error) {
	dir := filepath.Join(root, "_output", "image-"+architecture)
	for _, path := range []string{dir, filepath.Dir(file)} {
		if err := os.MkdirAll(path, 0o755); err != nil {
			return "", fmt.Errorf("cannot create a directory for the image: %w", err)
		}
	}
	binary, err := product.BuildStatic(ctx, root, dir, architecture, os.Stderr)
	if err != nil {
		return "", err
	}
	plugin, err := product.BuildStaticPlugin(ctx, root, dir, architecture, os.Stderr)
	if err != nil {
		return "", err
	}
	solarctl, err := product.BuildStaticCatalogCLI(ctx, root, dir, architecture, os.Stderr)
	if err != nil {
		return "", err
	}
	img, err := image.BuildWith(binary, plugin, solarctl)
	if err != nil {
		return "", err
	}
	if err := image.Write(file, reference, img); err != nil {
		return "", err
	}
	digest, err := img.Digest()
	if err != nil {
		return "", err
	}
	return digest.String(), nil
}

package release

import (
	"context"
	"fmt"
	"path/filepath"

	v1 "github.com/google/go-containerregistry/pkg/v1"

	"github.com/provider-finops/provider-finops/cluster/crossplane"
	"github.com/provider-finops/provider-finops/cluster/image"
	"github.com/provider-finops/provider-finops/cluster/process"
)

// imagePrograms are the programs in the image, starting with its entrypoint.
var imagePrograms = []string{"provider-finops", "kubectl-finops", "solarctl"}

// image returns the image of the compiled imagePrograms.
func (b *builder) image(architecture string) (v1.Image, error) {
	files := make([]string, len(imagePrograms))
	for i, program := range imagePrograms {
		files[i] = filepath.Join(b.binaryDir("linux", architecture), program)
	}
	return image.BuildWith(files[0], files[1:]...)
}

// writeImages writes both Crossplane packages per architecture and one OCI archive with
// the images of all architectures. It uses the output of writeBinaries.
func (b *builder) writeImages(ctx context.Context) error {
	for _, architecture := range b.imageArchitectures() {
		img, err := b.image(architecture)
		if err != nil {
			return err
		}
		if err := image.Write(b.imageFile(architecture), b.imageReference(), img); err != nil {
			return err
		}
		if _, err := crossplane.BuildProvider(ctx, b.Root, b.imageFile(architecture), b.packageFile(crossplane.Package, architecture), b.progress); err != nil {
			return err
		}
		if _, err := crossplane.BuildCatalog(ctx, b.Root, b.imageFile(architecture), b.packageFile(crossplane.CatalogPackage, architecture), b.progress); err != nil {
			return err
		}
	}
	layout := filepath.Join(b.work, "layout")
	if err := b.index(ctx, b.imageFile, "--name="+b.imageReference(), "--layout="+layout); err != nil {
		return err
	}
	return archive(filepath.Join(b.dist, "provider-finops_"+b.number()+"_image.tar"), layout, writeTar)
}

func (b *builder) pushImages(ctx context.Context) error {
	_, _ = fmt.Fprintf(b.progress, "pushing %s\n", b.imageReference())
	if err := b.index(ctx, b.imageFile, "--name="+b.imageReference()); err != nil {
		return err
	}
	for _, pkg := range []string{crossplane.Package, crossplane.CatalogPackage} {
		_, _ = fmt.Fprintf(b.progress, "pushing %s\n", b.packageReference(pkg))
		file := func(architecture string) string { return b.packageFile(pkg, architecture) }
		if err := b.index(ctx, file, "--name="+b.packageReference(pkg)); err != nil {
			return err
		}
	}
	return nil
}

// index combines the files of all architectures into a multi-platform OCI index.
// The project's pkgtool writes it to --layout if given, and pushes it otherwise.
func (b *builder) index(ctx context.Context, file func(architecture string) string, flags ...string) error {
	args := append([]string{"index"}, flags...)
	for _, architecture := range b.imageArchitectures() {
		args = append(args, file(architecture))
	}
	_, err := output(process.Command(ctx, b.tools.pkgtool, args...))
	return err
}

func (b *builder) imageFile(architecture string) string {
	return filepath.Join(b.work, "image-"+architecture+".tar")
}

func (b *builder) packageFile(pkg, architecture string) string {
	return filepath.Join(b.dist, pkg+"_"+b.number()+"_linux_"+architecture+".xpkg")
}

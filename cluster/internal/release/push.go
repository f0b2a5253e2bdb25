package release

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"
)

// ImagePlatforms lists the platforms for which there is an image.
const ImagePlatforms = "linux/amd64,linux/arm64"

// Push builds and uploads only what a Helm installation needs, the image and the chart. It also
// builds the kubectl plugin for this machine into o.Output. It ignores o.Push.
func Push(ctx context.Context, o Options, progress io.Writer) error {
	if err := o.validate(); err != nil {
		return err
	}
	helm, err := findHelm(ctx, progress)
	if err != nil {
		return err
	}
	work, err := os.MkdirTemp("", "finops-push-")
	if err != nil {
		return fmt.Errorf("cannot create a working directory: %w", err)
	}
	defer func() { _ = os.RemoveAll(work) }()

	b := &builder{Options: o, tools: tools{helm: helm}, work: work, dist: work, progress: progress}
	if err := b.writeChart(ctx); err != nil {
		return fmt.Errorf("cannot build the chart: %w", err)
	}
	index, err := b.buildIndex(ctx)
	if err != nil {
		return fmt.Errorf("cannot build the image: %w", err)
	}
	_, _ = fmt.Fprintln(progress, "building the plugin")
	if err := b.goBuild(ctx, "cmd/kubectl-finops", runtime.GOOS, runtime.GOARCH, o.Output); err != nil {
		return fmt.Errorf("cannot build the plugin: %w", err)
	}
	if err := b.pushIndex(ctx, index); err != nil {
		return fmt.Errorf("cannot push to %s: %w", o.Registry, err)
	}
	if err := b.pushChart(ctx); err != nil {
		return fmt.Errorf("cannot push to %s: %w", o.Registry, err)
	}
	return nil
}

func (b *builder) buildIndex(ctx context.Context) (v1.ImageIndex, error) {
	var index v1.ImageIndex = empty.Index
	for _, architecture := range b.imageArchitectures() {
		_, _ = fmt.Fprintf(b.progress, "building the image for linux/%s\n", architecture)
		for _, program := range imagePrograms {
			if err := b.goBuild(ctx, filepath.Join("cmd", program), "linux", architecture, b.binaryDir("linux", architecture)); err != nil {
				return nil, err
			}
		}
		img, err := b.image(architecture)
		if err != nil {
			return nil, err
		}
		platform := &v1.Platform{OS: "linux", Architecture: architecture}
		index = mutate.AppendManifests(index, mutate.IndexAddendum{Add: img, Descriptor: v1.Descriptor{Platform: platform}})
	}
	return index, nil
}

// pushIndex uses the credentials of "docker login".
func (b *builder) pushIndex(ctx context.Context, index v1.ImageIndex) error {
	_, _ = fmt.Fprintf(b.progress, "pushing %s\n", b.imageReference())
	tag, err := name.NewTag(b.imageReference(), name.StrictValidation)
	if err != nil {
		return err
	}
	return remote.WriteIndex(tag, index, remote.WithContext(ctx), remote.WithAuthFromKeychain(authn.DefaultKeychain))
}

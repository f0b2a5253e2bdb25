// Package image builds a reproducible, non-root, from-scratch container image for
// a static Go binary, without Docker.
package image

import (
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"time"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"github.com/google/go-containerregistry/pkg/v1/types"
)

// The unprivileged user and group. runAsNonRoot requires numeric IDs.
const (
	userID  = 65532
	groupID = 65532
)

// created is fixed to keep the digest reproducible.
var created = time.Unix(0, 0).UTC()

// Build returns an image that runs a static Linux binary, under its file name, as
// user 65532. The image has public CA certificates and /tmp, but no shell.
func Build(binary string) (v1.Image, error) {
	return BuildWith(binary)
}

// BuildWith is like Build, and adds further static binaries beside the entrypoint.
func BuildWith(binary string, extras ...string) (v1.Image, error) {
	img, err := build(binary, extras)
	if err != nil {
		return nil, fmt.Errorf("cannot create an image of %q: %w", binary, err)
	}
	return img, nil
}

func build(binary string, extras []string) (v1.Image, error) {
	program, err := inspect(binary)
	if err != nil {
		return nil, err
	}
	for _, file := range extras {
		extra, err := inspect(file)
		if err != nil {
			return nil, fmt.Errorf("cannot add %q: %w", file, err)
		}
		if extra.architecture != program.architecture {
			return nil, fmt.Errorf("cannot add %q: it is built for %s, not %s", file, extra.architecture, program.architecture)
		}
	}
	layer, err := layerOf(append([]string{binary}, extras...))
	if err != nil {
		return nil, err
	}
	entrypoint := path.Join("/", filepath.Base(binary))
	base := mutate.ConfigMediaType(mutate.MediaType(empty.Image, types.OCIManifestSchema1), types.OCIConfigJSON)
	img, err := mutate.Append(base, mutate.Addendum{
		Layer:   layer,
		History: v1.History{Created: v1.Time{Time: created}, CreatedBy: "COPY " + entrypoint, Comment: "from scratch"},
	})
	if err != nil {
		return nil, fmt.Errorf("cannot add its layer: %w", err)
	}
	config, err := img.ConfigFile()
	if err != nil {
		return nil, fmt.Errorf("cannot read its configuration: %w", err)
	}
	config = config.DeepCopy()
	config.Created = v1.Time{Time: created}
	config.OS = "linux"
	config.Architecture = program.architecture
	config.Config = v1.Config{
		User:       fmt.Sprintf("%d:%d", userID, groupID),
		Entrypoint: []string{entrypoint},
		WorkingDir: "/",
		Labels:     program.labels(filepath.Base(binary)),
	}
	return mutate.ConfigFile(img, config)
}

// Write saves the image as a docker-archive for ctr, docker or podman, tagged with
// reference, such as provider-finops:dev.
func Write(file, reference string, img v1.Image) (err error) {
	tag, err := name.NewTag(reference)
	if err != nil {
		return fmt.Errorf("invalid image reference %q: %w", reference, err)
	}
	// Write and rename, so that readers never see a partial archive.
	out, err := os.CreateTemp(filepath.Dir(file), "."+filepath.Base(file)+"-")
	if err != nil {
		return fmt.Errorf("cannot write image %q: %w", reference, err)
	}
	defer func() {
		if err != nil {
			_ = os.Remove(out.Name())
		}
	}()
	if err := errors.Join(tarball.Write(tag, img, out), out.Chmod(0o644), out.Close()); err != nil {
		return fmt.Errorf("cannot write image %q to %q: %w", reference, file, err)
	}
	if err := os.Rename(out.Name(), file); err != nil {
		return fmt.Errorf("cannot write image %q to %q: %w", reference, file, err)
	}
	return nil
}

// ExtendEntrypoint copies the image archive from to the file to, tagged with
// reference and with args appended to its entrypoint.
func ExtendEntrypoint(from, to, reference string, args ...string) error {
	img, err := tarball.ImageFromPath(from, nil)
	if err != nil {
		return fmt.Errorf("cannot read image %q: %w", from, err)
	}
	file, err := img.ConfigFile()
	if err != nil {
		return fmt.Errorf("cannot read the configuration of image %q: %w", from, err)
	}
	config := *file.Config.DeepCopy()
	config.Entrypoint = append(config.Entrypoint, args...)
	if img, err = mutate.Config(img, config); err != nil {
		return fmt.Errorf("cannot change the entrypoint of image %q: %w", from, err)
	}
	return Write(to, reference, img)
}

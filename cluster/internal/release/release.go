// Package release builds the files of a release and pushes its image, Crossplane
// package and Helm chart to a registry. docs/development/release.md lists the files.
package release

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// A builder holds the state of one Build.
type builder struct {
	Options

	tools    tools
	work     string // Intermediate files.
	dist     string // Finished files.
	progress io.Writer
}

// Build writes a release and returns its directory. An earlier build of the same
// version is replaced, and anything is pushed, only after all files are built.
func Build(ctx context.Context, o Options, progress io.Writer) (string, error) {
	if err := o.validate(); err != nil {
		return "", err
	}
	found, err := findTools(ctx, o.Root, progress)
	if err != nil {
		return "", err
	}
	if err := os.MkdirAll(o.Output, 0o755); err != nil {
		return "", fmt.Errorf("cannot create the output directory: %w", err)
	}
	work, err := os.MkdirTemp(o.Output, ".work-")
	if err != nil {
		return "", fmt.Errorf("cannot create a working directory: %w", err)
	}
	defer func() { _ = os.RemoveAll(work) }()

	b := &builder{Options: o, tools: found, work: work, dist: filepath.Join(work, "dist"), progress: progress}
	if err := b.writeFiles(ctx); err != nil {
		return "", err
	}
	if err := b.moveTo(filepath.Join(o.Output, o.Version)); err != nil {
		return "", fmt.Errorf("cannot replace the release directory: %w", err)
	}
	if o.Push {
		if err := b.push(ctx); err != nil {
			return "", fmt.Errorf("cannot push to %s (the files are in %s): %w", o.Registry, b.dist, err)
		}
	}
	return b.dist, nil
}

func (b *builder) writeFiles(ctx context.Context) error {
	if err := os.Mkdir(b.dist, 0o755); err != nil {
		return fmt.Errorf("cannot create a working directory: %w", err)
	}
	// The quick steps run first, so that they fail before minutes of compiling.
	for _, step := range []struct {
		name  string
		write func(context.Context) error
	}{
		{"manifests", b.writeManifests},
		{"chart", b.writeChart},
		{"binaries", b.writeBinaries},
		{"image and packages", b.writeImages},
		{"checksums", b.writeChecksums},
	} {
		_, _ = fmt.Fprintf(b.progress, "building the %s\n", step.name)
		if err := step.write(ctx); err != nil {
			return fmt.Errorf("cannot build the %s: %w", step.name, err)
		}
	}
	return nil
}

func (b *builder) moveTo(dir string) error {
	if err := os.RemoveAll(dir); err != nil {
		return err
	}
	from := b.dist
	b.dist = dir
	return os.Rename(from, dir)
}

// push uploads the chart last, so that it never refers to a missing image.
func (b *builder) push(ctx context.Context) error {
	if err := b.pushImages(ctx); err != nil {
		return err
	}
	return b.pushChart(ctx)
}

// writeChecksums lists every finished file in the format of sha256sum.
func (b *builder) writeChecksums(context.Context) error {
	files, err := os.ReadDir(b.dist)
	if err != nil {
		return err
	}
	var list []byte
	for _, file := range files {
		content, err := os.ReadFile(filepath.Join(b.dist, file.Name()))
		if err != nil {
			return err
		}
		list = fmt.Appendf(list, "%x  %s\n", sha256.Sum256(content), file.Name())
	}
	return writePublic(filepath.Join(b.dist, "checksums.txt"), list)
}

func writePublic(file string, content []byte) error {
	return os.WriteFile(file, content, 0o644)
}

// output runs a command and returns its stdout. An error includes its stderr.
func output(cmd *exec.Cmd) ([]byte, error) {
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("%s: %w: %s", filepath.Base(cmd.Path), err, strings.TrimSpace(stderr.String()))
	}
	return out, nil
}

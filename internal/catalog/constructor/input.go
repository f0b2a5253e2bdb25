package constructor

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
)

// maxInputBytes limits one input, because it is held in memory.
const maxInputBytes = 256 << 20

var errTooLarge = fmt.Errorf("the content exceeds the limit of %d MiB", maxInputBytes>>20)

// An input is local content that is stored with the component version.
type input struct {
	Type         string   `yaml:"type"`
	Path         string   `yaml:"path"`
	Text         string   `yaml:"text"`
	MediaType    string   `yaml:"mediaType"`
	Compress     bool     `yaml:"compress"`
	ExcludeFiles []string `yaml:"excludeFiles"`
	IncludeFiles []string `yaml:"includeFiles"`
	// PreserveDir puts the files below the name of their directory.
	PreserveDir bool `yaml:"preserveDir"`
	// Reproducible has no effect, because every archive is.
	Reproducible bool `yaml:"reproducible"`
	// Repository suggests to transfer tools where to publish a chart.
	Repository string `yaml:"repository"`
}

func (in *input) read(dir, resourceType string) (blob ocm.Blob, err error) {
	kind := strings.ToLower(ocm.BaseType(in.Type))
	path := in.Path
	if err := in.validate(kind); err != nil {
		return blob, err
	}
	if !filepath.IsAbs(path) {
		path = filepath.Join(dir, path)
	}
	blob.MediaType = "application/octet-stream"
	switch kind {
	case "helm":
		blob.MediaType = chartMediaType
		blob.Data, err = readChart(path)
	case "dir":
		blob.MediaType = "application/x-tar"
		blob.Data, err = in.readDir(path)
	case "file":
		blob.Data, err = readFile(path)
		if ocm.BaseType(resourceType) == "helmChart" {
			blob.MediaType = chartMediaType
		}
	default:
		blob.Data = []byte(in.Text)
	}
	if err != nil {
		return ocm.Blob{}, err
	}
	if ocm.BaseType(resourceType) == "kubernetesManifest" && (kind == "utf8" || strings.HasSuffix(path, ".yaml") || strings.HasSuffix(path, ".yml")) {
		blob.MediaType = "application/x-yaml"
	}
	blob.MediaType = cmp.Or(in.MediaType, blob.MediaType)
	if !in.Compress || kind == "helm" {
		return blob, nil
	}
	blob.MediaType = strings.TrimSuffix(blob.MediaType, "+gzip") + "+gzip"
	blob.Data, err = compress(blob.Data)
	return blob, err
}

func (in *input) readDir(dir string) ([]byte, error) {
	if !in.PreserveDir {
		return archive(dir, "", in.IncludeFiles, in.ExcludeFiles)
	}
	absolute, err := filepath.Abs(dir) // The path may be ".".
	if err != nil {
		return nil, err
	}
	// OCM matches patterns against the names in the archive, which start with the prefix.
	prefix := filepath.Base(absolute)
	relative := func(patterns []string) []string {
		all := slices.Clone(patterns)
		for _, pattern := range patterns {
			if rest, ok := strings.CutPrefix(pattern, prefix+"/"); ok {
				all = append(all, "/"+rest)
			}
		}
		return all
	}
	return archive(dir, prefix, relative(in.IncludeFiles), relative(in.ExcludeFiles))
}

func (in *input) validate(kind string) error {
	switch {
	case !slices.Contains([]string{"file", "dir", "helm", "utf8"}, kind):
		return fmt.Errorf("type %q is not supported: use file, dir, helm or utf8, or refer to an image with access", in.Type)
	case kind == "utf8" && (in.Text == "" || in.Path != ""):
		return errors.New("type utf8 needs text and no path")
	case kind != "utf8" && (in.Path == "" || in.Text != ""):
		return fmt.Errorf("type %s needs a path and no text", kind)
	case kind != "dir" && (in.ExcludeFiles != nil || in.IncludeFiles != nil || in.PreserveDir):
		return errors.New("excludeFiles, includeFiles and preserveDir apply only to type dir; a chart uses .helmignore")
	case kind != "helm" && in.Repository != "":
		return errors.New("repository applies only to type helm")
	}
	return nil
}

func readFile(path string) ([]byte, error) {
	file, err := os.Open(filepath.Clean(path))
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }()
	return readAll(file)
}

func readAll(r io.Reader) ([]byte, error) {
	data, err := io.ReadAll(io.LimitReader(r, maxInputBytes+1))
	if len(data) > maxInputBytes {
		return nil, errTooLarge
	}
	return data, err
}

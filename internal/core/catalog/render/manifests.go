package render

import (
	"bytes"
	"errors"
	"fmt"
	"iter"
	"path"
	"slices"
	"strings"

	"github.com/provider-finops/provider-finops/internal/core/catalog/artifact"
	"github.com/provider-finops/provider-finops/internal/core/catalog/images"
)

const (
	// singleFile is the name of a resource that is not an archive.
	singleFile = "manifests.yaml"

	maxDocuments = 10_000
	// maxOutputBytes bounds what YAML aliases, indentation and escaping can add.
	maxOutputBytes = artifact.MaxArchiveBytes
)

var errTooManyDocuments = fmt.Errorf("the manifests exceed the limit of %d documents or objects", maxDocuments)

func (r *renderer) manifests() error {
	content, err := r.content()
	if err != nil {
		return err
	}
	sources := artifact.Files{singleFile: content}
	if artifact.IsArchive(content) {
		if sources, err = artifact.Extract(content); err != nil {
			return err
		}
	} else if len(content) > artifact.MaxBytes {
		return artifact.ErrTooLarge
	}
	set, err := r.collect(sources, nil)
	if err != nil {
		return err
	}
	// The meaning of a tag can depend on the tags in later objects.
	if slices.ContainsFunc(set.report.Uses, func(u images.Use) bool { return u.Pulls != r.in.Declared.Redirect(u.Image, set.report.Uses) }) {
		set, err = r.collect(sources, set.report.Uses)
		if err != nil {
			return err
		}
	}
	r.files = set.files
	r.out.Namespaces = set.namespaces
	r.out.Images = &set.report
	kustomization := r.files.Kustomization()
	if r.in.Renderer == FirstRenderer {
		err = r.addFirstRules(kustomization, set)
	}
	r.files[artifact.KustomizationFile] = artifact.YAML(kustomization)
	return err
}

func (r *renderer) collect(sources artifact.Files, known []images.Use) (*manifestSet, error) {
	set := &manifestSet{files: artifact.Files{}, seen: map[objectID]bool{}, declared: r.in.Declared, warnOf: r.source.Declared, known: known}
	if r.in.Renderer == FirstRenderer {
		set.names = map[string]bool{}
	}
	for _, name := range sources.Names() {
		if isManifest(name) {
			if err := set.addFile(name, sources[name]); err != nil {
				return nil, err
			}
		}
	}
	if len(set.seen) == 0 { // Flux would delete everything that the previous version installed.
		return nil, errors.New("it has no Kubernetes objects; in an archive, they must be in .yaml, .yml or .json files")
	}
	return set, nil
}

// isManifest skips hidden files, such as those that tar adds on macOS.
func isManifest(name string) bool {
	return !strings.Contains("/"+name, "/.") && slices.Contains([]string{".yaml", ".yml", ".json"}, strings.ToLower(path.Ext(name)))
}

type objectID struct{ group, kind, namespace, name string }

// A manifestSet validates and collects the objects of a component.
type manifestSet struct {
	files      artifact.Files
	namespaces Namespaces
	seen       map[objectID]bool

	declared images.Set
	// known are the uses that an earlier pass found.
	known  []images.Use
	report images.Report
	// warnOf has the images whose use outside a container draws a warning.
	warnOf images.Set
	// names has the image names for FirstRenderer, and is nil otherwise.
	names map[string]bool

	documents, bytes int
}

func (s *manifestSet) addFile(name string, data []byte) error {
	// The original name could be too long for a tar header, or one that Flux ignores.
	output := name
	if name != singleFile {
		output = fmt.Sprintf("%04d-%s.yaml", len(s.files), artifact.Slug(strings.TrimSuffix(name, path.Ext(name)), 80))
	}
	for line, document := range documents(data) {
		s.documents++
		if s.documents > maxDocuments {
			return errTooManyDocuments
		}
		o, err := decodeObject(document)
		if err != nil {
			return fmt.Errorf("file %.128q, document at line %d: %w", name, line, err)
		}
		if len(o) == 0 {
			continue
		}
		if err := s.add(output, o); err != nil {
			return fmt.Errorf("file %.128q, document at line %d: %w", name, line, err)
		}
	}
	return nil
}

func (s *manifestSet) add(file string, o object) error {
	if items, ok := o["items"].([]any); ok && strings.HasSuffix(text(o, "kind"), "List") {
		for _, item := range items {
			member, _ := item.(object)
			if err := s.add(file, member); err != nil {
				return err
			}
		}
		return nil
	}
	metadata, _ := o["metadata"].(object)
	group, version := path.Split(text(o, "apiVersion"))
	id := objectID{strings.TrimSuffix(group, "/"), text(o, "kind"), text(metadata, "namespace"), text(metadata, "name")}
	switch {
	case id.group == "kustomize.config.k8s.io":
		return errors.New("a kustomization is not supported; package the output of kustomize build")
	case version == "" || id.kind == "" || id.name == "":
		return errors.New("apiVersion, kind and metadata.name are required, as strings")
	case s.seen[id]:
		return fmt.Errorf("%.64s %.256q is defined twice", id.kind, id.name)
	case len(s.seen) == maxDocuments:
		return errTooManyDocuments
	}
	s.seen[id] = true
	if id.group == "" && id.kind == "Namespace" {
		return s.namespaces.declare(metadata)
	}
	s.namespaces.Named = s.namespaces.Named || id.namespace != ""
	s.addImages(o)

	before := len(s.files[file])
	s.files[file] = artifact.AppendYAML(s.files[file], o)
	s.bytes += len(s.files[file]) - before
	if s.bytes > maxOutputBytes {
		return fmt.Errorf("the rendered manifests exceed the limit of %d MiB", maxOutputBytes>>20)
	}
	return nil
}

// addImages replaces the declared images in an object.
func (s *manifestSet) addImages(o object) {
	if s.names != nil {
		collectImages(o, s.names)
	}
	for _, field := range s.report.Scan(o, s.warnOf) {
		if field.Pulls = s.declared.Redirect(field.Image, s.known); field.Pulls != field.Image {
			field.Set(field.Pulls)
		}
		field.Fixed = field.Fixed && s.names != nil
		s.report.Add(field.Use)
	}
}

// documents yields each document of a YAML stream with the number of its first line.
// Parsing them separately bounds the parser's memory.
func documents(data []byte) iter.Seq2[int, []byte] {
	return func(yield func(int, []byte) bool) {
		var start, end int // The offsets of the current document.
		first := 1         // The number of its first line.
		number := 0
		for line := range bytes.Lines(data) {
			number++
			if rest, ok := bytes.CutPrefix(line, []byte("---")); ok && end > start && (len(rest) == 0 || rest[0] <= ' ') {
				if !yield(first, data[start:end]) {
					return
				}
				start = end
				first = number
			}
			end += len(line)
		}
		yield(first, data[start:])
	}
}

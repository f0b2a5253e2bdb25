package registrytest

import (
	"encoding/json"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
	check "github.com/provider-finops/provider-finops/internal/testkit/problemtest"
)

// A Sample holds the expected values for one file of the corpus, a directory of Open
// Component Model (OCM) descriptors from other projects. They come from its
// expected.json, which a generic YAML parser produced.
type Sample struct {
	File       string          `json:"file"`
	Valid      bool            `json:"valid"`
	Name       string          `json:"name"`
	Version    string          `json:"version"`
	Resources  int             `json:"resources"`
	Charts     int             `json:"charts"`
	References []ocm.Reference `json:"references"`
}

// OpenCorpus opens $CORPUS or its subdirectory ocm.
func OpenCorpus(t *testing.T) fs.FS {
	for _, dir := range []string{filepath.Join(os.Getenv("CORPUS"), "ocm"), os.Getenv("CORPUS")} {
		if _, err := os.Stat(filepath.Join(dir, "ctf")); err == nil {
			return os.DirFS(dir)
		}
	}
	t.Skip("NOT CHECKED: OCM descriptors of other projects; set CORPUS to a directory with expected.json and ctf") // make conformance prints this too.
	return nil
}

// PushCorpus uploads the corpus to the test registry. It returns the valid samples, and
// the manifest digests of the components in ctf/, which holds OCM transport archives
// (registry content exported to files).
func (r *Registry) PushCorpus(t *testing.T, corpus fs.FS) (samples []Sample, digests map[string]string) {
	data, err := fs.ReadFile(corpus, "expected.json")
	check.OK(t, err)
	check.OK(t, json.Unmarshal(data, &samples))
	check.Equal(t, len(samples), 38)
	for _, s := range samples {
		if strings.HasPrefix(s.File, "ctf/") {
			continue
		}
		document, err := fs.ReadFile(corpus, s.File)
		check.OK(t, err)
		artifact, err := ocm.Pack(document)
		if !s.Valid {
			check.Want(t, err, problem.InvalidDescriptor, "metadata.provider")
			continue
		}
		check.OK(t, err)
		check.OK(t, r.Client.Push(t.Context(), "", artifact))
	}
	digests = map[string]string{}
	for _, dir := range []string{"ctf/helloworld", "ctf/root-and-leaf"} {
		archive, err := fs.Sub(corpus, dir)
		check.OK(t, err)
		pushed, err := r.Client.PushArchive(t.Context(), "", archive)
		check.OK(t, err)
		for _, p := range pushed {
			digests[strings.TrimPrefix(p.Repository, "component-descriptors/")] = p.Digest.String()
		}
	}
	return slices.DeleteFunc(samples, func(s Sample) bool { return !s.Valid }), digests
}

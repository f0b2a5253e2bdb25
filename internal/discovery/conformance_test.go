package discovery

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/solar"
	"github.com/provider-finops/provider-finops/internal/solar/catalog"
	"github.com/provider-finops/provider-finops/internal/solar/entry"
	"github.com/provider-finops/provider-finops/internal/solar/ocm"
	"github.com/provider-finops/provider-finops/internal/solar/problem"
	"github.com/provider-finops/provider-finops/internal/solar/resolve"
	"github.com/provider-finops/provider-finops/internal/solar/values"
	check "github.com/provider-finops/provider-finops/internal/testkit/problemtest"
	"github.com/provider-finops/provider-finops/internal/testkit/registrytest"
)

// A sample holds the expected values for one file of the corpus, a directory of Open
// Component Model (OCM) descriptors from other projects. They come from its
// expected.json, which a generic YAML parser produced.
type sample struct {
	File       string          `json:"file"`
	Valid      bool            `json:"valid"`
	Name       string          `json:"name"`
	Version    string          `json:"version"`
	Resources  int             `json:"resources"`
	Charts     int             `json:"charts"`
	References []ocm.Reference `json:"references"`
}

// openCorpus opens $CORPUS or its subdirectory ocm.
func openCorpus(t *testing.T) fs.FS {
	for _, dir := range []string{filepath.Join(os.Getenv("CORPUS"), "ocm"), os.Getenv("CORPUS")} {
		if _, err := os.Stat(filepath.Join(dir, "ctf")); err == nil {
			return os.DirFS(dir)
		}
	}
	t.Skip("NOT CHECKED: OCM descriptors of other projects; set CORPUS to a directory with expected.json and ctf") // make conformance prints this too.
	return nil
}

// pushCorpus uploads the corpus to the test registry. It returns the valid samples, and
// the manifest digests of the components in ctf/, which holds OCM transport archives
// (registry content exported to files).
func pushCorpus(f *fixture, corpus fs.FS) (samples []sample, digests map[string]string) {
	t := f.t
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
		check.OK(t, f.registry.Client.Push(t.Context(), "", artifact))
	}
	digests = map[string]string{}
	for _, dir := range []string{"ctf/helloworld", "ctf/root-and-leaf"} {
		archive, err := fs.Sub(corpus, dir)
		check.OK(t, err)
		pushed, err := f.registry.Client.PushArchive(t.Context(), "", archive)
		check.OK(t, err)
		for _, p := range pushed {
			digests[strings.TrimPrefix(p.Repository, "component-descriptors/")] = p.Digest.String()
		}
	}
	return slices.DeleteFunc(samples, func(s sample) bool { return !s.Valid }), digests
}

// TestConformanceDescriptors scans the corpus: 38 component descriptors of other
// projects, of which 37 are valid and three come in transport archives.
func TestConformanceDescriptors(t *testing.T) {
	corpus := openCorpus(t)
	f := newFixture(t, registrytest.Options{})
	samples, digests := pushCorpus(f, corpus)
	f.run()
	check.Equal(t, f.last.Complete, true)
	byObject, byComponent := map[string]*entry.Entry{}, map[string]*entry.Entry{}
	for _, e := range f.last.Changed {
		byObject[e.ObjectName()], byComponent[e.Component] = e, e
	}
	check.Equal(t, len(byObject), 37)

	gardener := map[string]bool{}
	for _, s := range samples {
		t.Run(s.File, func(t *testing.T) {
			checkSample(t, s, byObject[entry.ID{Component: s.Name, Version: s.Version}.ObjectName()])
		})
		if strings.HasPrefix(s.File, "gardener/") {
			gardener[entry.ComponentObjectName(s.Name)] = true
		}
	}
	check.Equal(t, len(gardener), 20)
	check.Equal(t, len(digests), 3)
	for component, digest := range digests {
		check.Equal(t, byComponent[component].ManifestDigest, digest)
		check.Equal(t, byComponent[component].Warnings, nil)
	}
	check.Equal(t, byComponent["github.com/leaf"].Resources["mychart"].Access, entry.LocalBlob)
	check.Equal(t, byComponent["example.com/landscaper-component"].Resources["blueprint"].Access, entry.External)

	// Only the transport archives include their local blobs.
	reasons := map[problem.Reason]bool{}
	for _, p := range f.last.Problems {
		reasons[p.Reason] = true
	}
	check.Equal(t, reasons, map[problem.Reason]bool{problem.BlobMissing: true, problem.AmbiguousEntrypoint: true})
	checkLocks(t, f.last.Changed)
}

// checkSample compares a scan's result with a sample. The entrypoint, the Helm chart to
// install, is set only if the component has exactly one chart.
func checkSample(t *testing.T, s sample, e *entry.Entry) {
	check.Equal(t, len(e.Resources), s.Resources)
	charts := 0
	for _, r := range e.Resources {
		if r.Type == "helmChart" {
			charts++
		}
	}
	check.Equal(t, charts, s.Charts)
	check.Equal(t, e.Entrypoint != entry.Entrypoint{}, s.Charts == 1)
	check.Equal(t, e.Resources[e.Entrypoint.Resource].Type == "helmChart", s.Charts == 1)
	check.Equal(t, e.Unrenderable == problem.AmbiguousEntrypoint, s.Charts > 1)
	check.Equal(t, len(e.Dependencies), len(s.References))
	for _, r := range s.References {
		if !slices.ContainsFunc(e.Dependencies, func(d entry.Dependency) bool {
			return strings.HasPrefix(d.Name, r.Name) && d.Component == r.ComponentName && d.Requirement == r.Version
		}) {
			t.Errorf("reference %v is missing", r)
		}
	}
}

// checkLocks resolves the dependencies of each entry to a lock: one version per
// component, as in a package manager's lock file.
func checkLocks(t *testing.T, entries []*entry.Entry) {
	var objects catalog.Objects
	for _, e := range entries {
		v := catalog.ComponentVersion{Ref: solar.Ref{Namespace: "test", Name: e.ObjectName()}, Component: e.Component, Tag: e.Version}
		for _, d := range e.Dependencies {
			v.Dependencies = append(v.Dependencies, catalog.Dependency{Name: d.Name, Component: d.Component, Requirement: d.Requirement, ReferencedVersion: d.ReferencedVersion})
		}
		objects.Versions = append(objects.Versions, v)
	}
	// Gardener pins five versions of the autoscaler, and example.com/component pins two.
	failures := map[string]resolve.Reason{
		"github.com/gardener/gardener":        resolve.DependencyConflict,
		"example.com/kubernetes-root-example": resolve.DependencyConflict,
		"example.com/component":               resolve.DependencyConflict,
	}
	c := catalog.New(objects)
	for _, v := range objects.Versions {
		if len(v.Dependencies) == 0 {
			continue
		}
		t.Run("lock of "+v.Component, func(t *testing.T) {
			result := resolve.Resolve(c, c.Get(v.Ref), resolve.DefaultBudget)
			check.Equal(t, result.Closure.Reason, cmp.Or(failures[v.Component], resolve.Resolved))
			for _, d := range v.Dependencies {
				if result.Closure.OK() {
					check.Equal(t, result.Lock.ByComponent()[d.Component].Version, d.ReferencedVersion)
				}
			}
		})
	}
}

// docker-registry lists 100 repositories a page.
func TestConformancePagedScan(t *testing.T) {
	f := newFixture(t, registrytest.Options{})
	for i := range 101 {
		f.push("", fmt.Sprintf("c%d:v1", i))
	}
	f.run()
	check.Equal(t, len(f.last.Changed), 101)
	check.Equal(t, f.proxy.TakeCounts(), map[string]int{"GET _catalog": 2, "GET tags": 101, "GET manifests": 101, "GET blobs": 202})
	f.scan()
	check.Equal(t, f.proxy.TakeCounts(), map[string]int{"GET _catalog": 2, "GET tags": 101, "HEAD manifests": 101})
}

func TestConformanceValuesTemplate(t *testing.T) {
	text, err := fs.ReadFile(openCorpus(t), "solar/arc/values.yaml.tpl")
	check.OK(t, err)
	image := ocm.Image{Host: "r.example", Repository: "app", Tag: "v1"}
	got, err := values.Render(string(text), values.Data{OCIResources: map[string]ocm.Image{"arc-apiserver-image": image, "arc-controller-manager-image": image, "etcd-image": image}})
	check.OK(t, err)
	check.Equal(t, strings.Count(got, "  image:\n    repository: r.example/app\n    tag: v1"), 3)
}

package discovery

import (
	"cmp"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/core/catalog"
	"github.com/provider-finops/provider-finops/internal/core/catalog/entry"
	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
	"github.com/provider-finops/provider-finops/internal/core/catalog/resolve"
	"github.com/provider-finops/provider-finops/internal/core/catalog/snapshot"
	"github.com/provider-finops/provider-finops/internal/core/catalog/values"
	check "github.com/provider-finops/provider-finops/internal/testkit/problemtest"
	"github.com/provider-finops/provider-finops/internal/testkit/registrytest"
)

// TestConformanceDescriptors scans the corpus: 38 component descriptors of other
// projects, of which 37 are valid and three come in transport archives.
func TestConformanceDescriptors(t *testing.T) {
	corpus := registrytest.OpenCorpus(t)
	f := newFixture(t, registrytest.Options{})
	samples, digests := f.registry.PushCorpus(t, corpus)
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
		for _, warning := range byComponent[component].Warnings { // They have resources that cannot be installed.
			check.Equal(t, warning.Reason, problem.ResourceNotDeployed)
		}
	}
	check.Equal(t, byComponent["github.com/leaf"].Resources["mychart"].Access, entry.LocalBlob)
	check.Equal(t, byComponent["example.com/landscaper-component"].Resources["blueprint"].Access, entry.External)

	// Only the transport archives include their local blobs.
	reasons := map[problem.Reason]bool{}
	for _, p := range f.last.Problems {
		reasons[p.Reason] = true
	}
	check.Equal(t, reasons, map[problem.Reason]bool{problem.BlobMissing: true, problem.AmbiguousEntrypoint: true, problem.ResourceNotDeployed: true})
	checkLocks(t, f.last.Changed)
}

// checkSample compares a scan's result with a sample. The entrypoint, the Helm chart to
// install, is set only if the component has exactly one chart.
func checkSample(t *testing.T, s registrytest.Sample, e *entry.Entry) {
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
	var objects snapshot.Objects
	for _, e := range entries {
		v := snapshot.ComponentVersion{Ref: catalog.Ref{Namespace: "test", Name: e.ObjectName()}, Component: e.Component, Tag: e.Version}
		for _, d := range e.Dependencies {
			v.Dependencies = append(v.Dependencies, snapshot.Dependency{Name: d.Name, Component: d.Component, Requirement: d.Requirement, ReferencedVersion: d.ReferencedVersion})
		}
		objects.Versions = append(objects.Versions, v)
	}
	// Gardener pins five versions of the autoscaler, and example.com/component pins two.
	failures := map[string]resolve.Reason{
		"github.com/gardener/gardener":        resolve.DependencyConflict,
		"example.com/kubernetes-root-example": resolve.DependencyConflict,
		"example.com/component":               resolve.DependencyConflict,
	}
	c := snapshot.New(objects)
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
	text, err := fs.ReadFile(registrytest.OpenCorpus(t), "solar/arc/values.yaml.tpl")
	check.OK(t, err)
	image := ocm.Image{Host: "r.example", Repository: "app", Tag: "v1"}
	got, err := values.Render(string(text), values.Data{OCIResources: map[string]ocm.Image{"arc-apiserver-image": image, "arc-controller-manager-image": image, "etcd-image": image}})
	check.OK(t, err)
	check.Equal(t, strings.Count(got, "  image:\n    repository: r.example/app\n    tag: v1"), 3)
}

// The ocm CLI stores a chart as an archive of its OCI artifact.
func TestConformanceChartMetadata(t *testing.T) {
	archive, err := fs.ReadFile(registrytest.OpenCorpus(t), "ocm/chart-artifact-set.tgz")
	check.OK(t, err)
	check.Equal(t, chartInArchive(archive), entry.Chart{Name: "test-chart", Version: "0.1.0", AppVersion: "1.16.0", Description: "A Helm chart for Kubernetes"})
}

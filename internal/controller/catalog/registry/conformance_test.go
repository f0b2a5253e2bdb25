package registry

import (
	"net/http"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/catalog/entry"
	"github.com/provider-finops/provider-finops/internal/testkit/catalogapitest"
	check "github.com/provider-finops/provider-finops/internal/testkit/problemtest"
	"github.com/provider-finops/provider-finops/internal/testkit/registrytest"
)

// The API server must accept the objects made from the component descriptors of other
// projects (37 valid ones of 38), and store them so that a rescan finds nothing to do.
func TestConformanceCorpus(t *testing.T) {
	corpus := registrytest.OpenCorpus(t)
	f := newFixture(t, registrytest.Options{})
	samples, _ := f.remote.PushCorpus(t, corpus)
	f.runScan()
	f.wantCondition("Ready", "True", "Available")
	stored := map[string]v1alpha1.ComponentVersionSpec{}
	for _, cv := range f.versions() {
		stored[cv.Name] = cv.Spec
	}
	check.Equal(t, len(stored), 37)
	for _, s := range samples {
		spec := stored[entry.ID{Component: s.Name, Version: s.Version}.ObjectName()]
		check.Equal(t, []any{s.File, spec.Tag, len(spec.Resources), len(spec.Dependencies)}, []any{s.File, s.Version, s.Resources, len(s.References)})
	}
	problems := f.object.Status.ProblemCount
	f.restart()
	f.proxy.TakeCounts()
	f.runScan()
	check.Equal(t, f.catalogWrites(), nil)
	check.Equal(t, f.proxy.TakeCounts()["GET blobs"], 0)
	check.Equal(t, f.object.Status.ProblemCount, problems)
}

// A response that stalls ends after the real timeout, and other components are stored.
func TestConformanceStalledResponse(t *testing.T) {
	f := newFixture(t, registrytest.Options{})
	f.push("app:v1")
	f.push("lib:v1")
	ended := make(chan struct{})
	f.proxy.Intercept("app/blobs", func(w http.ResponseWriter, r *http.Request) {
		w.(http.Flusher).Flush()
		<-r.Context().Done()
		close(ended)
	})
	f.object.Spec.ScanInterval = &metav1.Duration{Duration: time.Hour}
	catalogapitest.Create(t, f.client, f.object)
	<-ended
	wantContains(t, f.wantCondition("ScanComplete", "False", "RegistryUnreachable"), "limit is 30s")
	f.version("lib:v1")
}

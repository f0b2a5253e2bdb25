package registry

import (
	"net/http"
	"testing"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	check "github.com/provider-finops/provider-finops/internal/testkit/problemtest"
	"github.com/provider-finops/provider-finops/internal/testkit/registrytest"
)

func TestRemovalNeedsTwoCompleteScans(t *testing.T) {
	f := newFixture(t, registrytest.Options{})
	f.push("app:v1")
	f.push("lib:v1")
	f.scan()
	f.remote.Delete(t, "", domain+"app:v1")
	f.scan()
	f.proxy.Intercept("/", registrytest.Status(http.StatusNotFound))
	f.scan("RegistryUnreachable")
	f.wantCondition("Reachable", "False", "RegistryUnreachable")
	f.proxy.Intercept("lib/tags", registrytest.Status(http.StatusBadGateway))
	f.scan("RegistryUnreachable lib")
	f.wantCondition("Reachable", "True", "Reachable")
	check.Equal(t, f.object.Status.ScanGeneration, 2)
	check.Equal(t, removed(f.version("app:v1")), false)

	f.proxy.Intercept("", nil)
	f.scan()
	check.Equal(t, []bool{removed(f.version("app:v1")), removed(f.version("lib:v1"))}, []bool{true, false})
	f.wantEvent("RemovedFromRegistry")
	f.restart()
	f.scan()
	check.Equal(t, f.catalogWrites(), nil)

	f.push("app:v1")
	f.scan()
	check.Equal(t, removed(f.version("app:v1")), false)
	check.Equal(t, f.version("app:v1").Generation, 1)
}

func TestVersionMovesBetweenRegistries(t *testing.T) {
	f := newFixture(t, registrytest.Options{})
	first, second := f.object, f.object.DeepCopy()
	first.Spec.SubPath, second.Spec.SubPath, second.Name = "a", "b", "mirror"
	scan := func(registry *v1alpha1.Registry, wantOwner string) {
		t.Helper()
		f.object = registry
		f.scan()
		cv := f.version("app:v1")
		check.Equal(t, cv.Spec.RegistryRef.Name, wantOwner)
		check.Equal(t, cv.Status.Conditions, nil) // Never marked as removed.
	}
	app := registrytest.Component(domain + "app:v1")
	f.remote.Push(t, "a", app)
	f.remote.Push(t, "b", app)
	scan(first, "main")
	f.catalogWrites()
	scan(second, "main")
	f.proxy.TakeCounts()
	scan(second, "main")
	check.Equal(t, f.catalogWrites(), nil)
	check.Equal(t, f.proxy.TakeCounts()["GET blobs"], 0)

	other := f.remote.Push(t, "b", registrytest.Component(domain+"app:v1", domain+"lib:v1"))
	for range 2 {
		f.scan("ContentConflict app:v1")
		wantContains(t, second.Status.Problems[0].Message, "Registry main has "+f.version("app:v1").Spec.ManifestDigest+", which is used, and Registry mirror has "+other)
	}
	f.remote.Push(t, "b", app)
	scan(second, "main")

	f.remote.Delete(t, "a", domain+"app:v1")
	scan(first, "main")
	scan(first, "mirror")
	f.remote.Push(t, "a", app)
	scan(first, "mirror")
	check.OK(t, f.client.Delete(t.Context(), second))
	scan(first, "main")
}

package target

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/catalogapitest"
	check "github.com/provider-finops/provider-finops/internal/testkit/problemtest"
)

// stored returns the ComponentVersions of the tasks whose artifact is in the registry.
func (f *fixture) stored(tasks []v1alpha1.RenderTask) (versions []string) {
	for _, task := range tasks {
		_, err := f.server.Client.Resolve(f.t.Context(), task.Spec.Repository, task.Status.Artifact.Digest)
		if check.OK(f.t, ignoreNotFound(err)); err == nil {
			versions = append(versions, task.Spec.ComponentVersionRef.Name)
		}
	}
	slices.Sort(versions)
	return versions
}

// block makes a ComponentVersion fail the gate.
func (f *fixture) block(version string) {
	cv := &v1alpha1.ComponentVersion{ObjectMeta: f.named(version)}
	catalogapitest.Update(f.t, f.client, cv, func() { cv.Annotations = map[string]string{v1alpha1.AnnotationUnrenderable: "BlobMissing"} })
}

// stallRendering keeps the controllers waiting for the content of a ComponentVersion.
func (f *fixture) stallRendering(version string) {
	cv := &v1alpha1.ComponentVersion{ObjectMeta: f.named(version)}
	f.await(cv, func() error { return nil })
	digest := cv.Spec.Resources[cv.Spec.Entrypoint.ResourceName].Digest
	f.proxy.Intercept("", func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodGet && strings.HasSuffix(r.URL.Path, digest) {
			<-r.Context().Done()
			return
		}
		f.serveRegistry(w, r)
	})
}

func TestLifecycle(t *testing.T) {
	f, r := newDeployment(t, "app 1.1.0: db ~1.1; db 1.1.0")
	f.awaitCondition(f.binding("a"), "Ready=True/Accepted")

	f.upgrade(r, "app-1.1.0")
	f.awaitReady(r)
	f.expect("a/app@1.1.0(db) a/db@1.1.0")

	t.Log("A cluster may still be applying the previous index, so its artifacts stay for a while.")
	f.resync()
	f.advance(taskRetention / 2)
	tasks := f.tasks()
	check.Equal(t, f.stored(tasks), []string{"app-1.0.0", "app-1.1.0", "db-1.0.0", "db-1.1.0"})
	f.awaitTasks("app-1.1.0", "db-1.1.0")
	check.Equal(t, f.stored(tasks), []string{"app-1.1.0", "db-1.1.0"})

	t.Log("A dependency and its artifact outlive the dependant by the prune delay.")
	f.remove(r)
	f.expect("a/db@1.1.0")
	f.awaitCondition(f.binding("a"), "Ready=False/ReleaseNotFound")
	f.awaitTasks("db-1.1.0")
	f.advance(taskRetention)
	f.awaitTasks("db-1.1.0")
	f.expect()
	f.advance(delay)
	f.expect("")
	f.awaitTasks()
	check.Equal(t, f.target.Status.BootstrapVersion, 4)
}

func TestConflictsLeaveIncumbentsAlone(t *testing.T) {
	f := newFixture(t, "app 1.0.0: operator ^1; app 2.0.0: operator ^2; operator 1.0.0 2.0.0")
	a, b := f.bind("a", "app-1.0.0"), f.bind("b", "app-1.0.0")
	f.createTarget()
	f.awaitReady(a, b)
	f.expect("a/app@1.0.0(operator) b/app@1.0.0(operator) operator/operator@1.0.0")

	added := f.bind("c", "app-2.0.0")
	catalogapitest.Update(t, f.client, added, func() { added.Spec.Priority = 100 })
	f.awaitCondition(f.binding("c"), "Ready=False/Rejected: ClusterWideConflict")
	f.upgrade(a, "app-2.0.0")
	f.awaitCondition(f.binding("a"), "Ready=False/Rejected: ClusterWideConflict (the published version stays)")
	f.advance(2 * delay)
	f.awaitCondition(f.target, "Planned=True/PartlyRejected")
	f.expect()

	f.upgrade(b, "app-2.0.0")
	f.awaitReady(a, b, added)
	f.expect("a/app@2.0.0(operator) b/app@2.0.0(operator) c/app@2.0.0(operator) operator/operator@2.0.0")
}

func TestBlockedReleaseStaysPublished(t *testing.T) {
	for name, block := range map[string]func(*fixture, *v1alpha1.Release){
		"MissingVersion":    func(f *fixture, r *v1alpha1.Release) { f.upgrade(r, "app-9.0.0") },
		"MissingDependency": func(f *fixture, r *v1alpha1.Release) { f.upgrade(r, "app-2.0.0") },
		"Unrenderable":      func(f *fixture, _ *v1alpha1.Release) { f.block("db-1.0.0") },
		"PatchWithoutEntrypoint": func(f *fixture, _ *v1alpha1.Release) {
			cv := catalogapitest.Versions(f.namespace, "db 1.0.1")[0]
			cv.Spec.Resources = map[string]v1alpha1.ResourceAccess{"manifests": {Type: "plainText", Access: v1alpha1.AccessExternal}}
			catalogapitest.Create(f.t, f.client, cv)
		},
		"VersionRemovedByForce": func(f *fixture, _ *v1alpha1.Release) {
			f.manager.Stop()
			cv := &v1alpha1.ComponentVersion{ObjectMeta: f.named("db-1.0.0")}
			catalogapitest.Update(f.t, f.client, cv, func() { cv.Finalizers = nil })
			f.remove(cv)
			f.start()
		},
	} {
		t.Run(name, func(t *testing.T) {
			f, r := newDeployment(t, "app 2.0.0: absent ^1; web 1.0.0")
			block(f, r)
			f.awaitCondition(r, "DependenciesReady=False/")

			other := f.bind("b", "web-1.0.0")
			f.awaitVerdict("b", "Accepted/")
			f.resync()
			f.advance(2 * delay)
			f.awaitReady(other)
			f.advance(2 * taskRetention)
			f.awaitTasks("app-1.0.0", "db-1.0.0", "web-1.0.0")
			f.expect(deployed + " b/web@1.0.0")
		})
	}
}

func TestPublishGrace(t *testing.T) {
	f, r := newDeployment(t, "slow 1.0.0; web 1.0.0")
	f.stallRendering("slow-1.0.0")
	f.bind("b", "slow-1.0.0")
	healthy := f.bind("c", "web-1.0.0")
	f.awaitCondition(healthy, "Rendered=True/")
	f.advance(delay / 2)
	f.awaitCondition(f.target, "Ready=False/WaitingForRender: Releases that are not rendered: "+f.namespace+"/b")
	f.expect()

	t.Log("A withdrawal does not wait.")
	f.remove(r)
	f.expect("a/db@1.0.0 c/web@1.0.0")
}

// The clock stands still, so the grace period never ends.
func TestFailedReleasesDelayNoOthers(t *testing.T) {
	f, _ := newDeployment(t, "blocked 1.0.0; top 1.0.0: invalid ^1; invalid 1.0.0; web 1.0.0")
	f.block("blocked-1.0.0")
	invalid := &v1alpha1.ComponentVersion{ObjectMeta: f.named("invalid-1.0.0")}
	catalogapitest.Update(t, f.client, invalid, func() { invalid.Spec.Entrypoint.Type = v1alpha1.EntrypointTypeKRO })
	f.awaitCondition(f.bind("b", "blocked-1.0.0"), "Ready=False/Unrenderable")
	f.awaitCondition(f.bind("c", "top-1.0.0"), "Ready=False/DependencyRenderFailed")
	f.awaitReady(f.bind("d", "web-1.0.0"))
	f.expect(deployed + " d/web@1.0.0")
}

func TestRestartPushesNothing(t *testing.T) {
	f, _ := newDeployment(t, "")
	f.manager.Stop()
	f.proxy.TakeCounts()
	f.start()
	f.resync()
	f.awaitReady(f.target)
	for request := range f.proxy.TakeCounts() {
		if !strings.HasPrefix(request, "HEAD") && !strings.HasPrefix(request, "GET") {
			t.Errorf("got the request %s", request)
		}
	}
	check.Equal(t, f.target.Status.BootstrapVersion, 1)
}

func TestObserveOnly(t *testing.T) {
	f, r := newDeployment(t, "app 1.1.0: db ~1.0")
	f.observeOnly()
	f.upgrade(r, "app-1.1.0")
	f.awaitCondition(r, "Rendered=True/")
	f.resync()
	f.awaitCondition(f.target, "IndexPublished=False/ObserveOnly")
	f.remove(f.target)
	f.expect()
}

func TestFluxNamespaceIsImmutable(t *testing.T) {
	t.Parallel()
	c := catalogapitest.Client(t)
	target := &v1alpha1.Target{Spec: v1alpha1.TargetSpec{RenderRegistryRef: v1alpha1.ObjectReference{Name: "main"}}}
	target.Namespace, target.Name = catalogapitest.Namespace(t, c), "edge"
	catalogapitest.Create(t, c, target)
	target.Spec.FluxNamespace = "other"
	if err := c.Update(t.Context(), target); err == nil || !strings.Contains(err.Error(), "fluxNamespace is immutable") {
		t.Errorf("got %v, want a rejection", err)
	}
}

func TestDeletion(t *testing.T) {
	for name, first := range map[string]func(*fixture) []client.Object{
		"Alone":            func(*fixture) []client.Object { return nil },
		"WithItsRegistry":  func(f *fixture) []client.Object { return []client.Object{f.registry} },
		"WithItsNamespace": func(f *fixture) []client.Object { return []client.Object{&f.tasks()[0], &f.tasks()[1], f.registry} },
	} {
		t.Run(name, func(t *testing.T) {
			f, r := newDeployment(t, "")
			f.await(f.registry, func() error { return want(len(f.registry.Finalizers) > 0, "a finalizer") })
			tasks := f.tasks()
			f.manager.Stop()
			catalogapitest.Delete(t, f.client, append(first(f), f.target)...)
			f.start()
			f.remove(f.target)

			f.expect(noIndex)
			check.Equal(t, len(f.tasks()), 0)
			check.Equal(t, f.stored(tasks), nil)
			f.awaitCondition(f.binding("a"), "Ready=False/TargetNotFound")
			f.remove(r)
		})
	}
}

func TestDeletionGivesUpOnADeadRegistry(t *testing.T) {
	f, _ := newDeployment(t, "")
	f.proxy.Intercept("", unavailable)
	catalogapitest.Delete(t, f.client, f.target)
	f.awaitCondition(f.target, "Synced=False/ReconcileError: delete failed")

	f.clock.Skip(100*delay + time.Minute)
	f.touch()
	f.remove(f.target)
	f.awaitEvent("ArtifactKept")
	f.locked(f.record)
	f.expect()
}

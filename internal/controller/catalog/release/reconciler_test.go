package release_test

import (
	"errors"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/registries/preflight"
	"github.com/provider-finops/provider-finops/internal/testkit/catalogapitest"
	"github.com/provider-finops/provider-finops/internal/testkit/registrytest"
)

func TestLifecycle(t *testing.T) {
	f := newFixture(t)
	app := f.deploy(f.version("app", "1.0.0", "db 1.0.0"))
	f.await(app, "DependenciesReady=False/MissingDependency", "db")
	f.awaitEvent("DependencyBlocked")

	catalogapitest.Create(t, f.c, f.version("db", "1.0.0"), f.version("db", "2.0.0"), f.version("app", "2.0.0", "db 2.0.0"))
	f.awaitReady(app)
	f.awaitEvent("Published")
	if s := app.Status; *s.Closure != (v1alpha1.ClosureStatus{Total: 2, Rendered: 2}) || s.RenderTaskRef == nil || s.EffectiveUniqueName != "app" || s.Targets[0].IndexDigest == "" {
		t.Errorf("got %+v", s)
	}

	catalogapitest.Update(t, f.c, app, func() { app.Spec.ComponentVersionRef.Name = "app-2.0.0" })
	f.awaitReady(app)
	catalogapitest.Update(t, f.c, app, func() { app.Spec.ComponentVersionRef.Name = "app-1.0.0" })
	f.await(app, "DependenciesReady=False/DowngradeRequired", "db")
	f.awaitEvent("KeptPrevious")
	catalogapitest.Update(t, f.c, app, func() { app.Annotations = map[string]string{v1alpha1.AnnotationAllowDowngrade: "db@1.0.0"} })
	f.awaitReady(app)
	catalogapitest.Wait(t, f.c, app, func() error {
		if len(app.Annotations) > 0 {
			return errors.New("the used approval remains")
		}
		return nil
	})

	f.delete(app)
	catalogapitest.WaitGone(t, f.c, app)
	edge := &v1alpha1.Target{ObjectMeta: f.named("edge")}
	if err := f.c.Get(t.Context(), client.ObjectKeyFromObject(edge), edge); err != nil || len(edge.Status.Index.Releases) > 0 {
		t.Errorf("the Release is gone, but the index is %+v: %v", edge.Status.Index, err)
	}
}

func TestPreflight(t *testing.T) {
	f := newFixture(t)
	upstream, mirror := f.registry.Proxy(t), f.registry.Proxy(t)
	catalogapitest.Create(t, f.c, f.version("db", "1.0.0"), f.newRegistry("mirror", mirror, upstream.Config.Host))
	cv := f.version("app", "1.0.0", "db ^1")
	cv.Spec.Resources["image"] = v1alpha1.ResourceAccess{Repository: upstream.Config.Host + "/web", Tag: "v1", Type: "ociImage"}
	cv.Spec.Resources["manual"] = v1alpha1.ResourceAccess{Type: "pdf", Access: v1alpha1.AccessExternal} // Not needed to deploy.
	app := f.deploy(cv)
	f.await(app, "DependenciesReady=False/RegistryNotBound", upstream.Config.Host+"/web:v1")

	binding := &v1alpha1.RegistryBinding{ObjectMeta: f.named("mirror")}
	binding.Spec.RegistryRef.Name, binding.Spec.TargetSelector = "mirror", &metav1.LabelSelector{MatchLabels: map[string]string{"site": "north"}}
	catalogapitest.Create(t, f.c, binding)
	catalogapitest.WaitCondition(t, f.c, binding, "Ready", "False", "NoMatch")
	if requests := mirror.TakeCounts(); len(requests) > 0 {
		t.Errorf("an unbound Registry received %v", requests)
	}
	edge := &v1alpha1.Target{ObjectMeta: f.named("edge")}
	catalogapitest.Update(t, f.c, edge, func() { edge.Labels = map[string]string{"site": "north"} })
	catalogapitest.WaitCondition(t, f.c, binding, "Ready", "True", "Bound")
	f.await(app, "DependenciesReady=False/ArtifactMissing", mirror.Config.Host+"/web:v1")
	if tasks := f.tasks(); len(tasks) > 0 {
		t.Errorf("%s was created while the gate was closed", tasks[0].Name)
	}

	f.push("web", "image")
	f.cacheClock.Step(preflight.MissingTTL)
	catalogapitest.Update(t, f.c, app, func() { app.Spec.Priority++ }) // Saves waiting for the requeue.
	f.awaitReady(app)
	if !slices.ContainsFunc(f.tasks(), func(task v1alpha1.RenderTask) bool {
		return strings.Contains(string(task.Spec.Input.Raw), `"mirror":"`+mirror.Config.Host) && strings.Contains(string(task.Spec.Input.Raw), `{"digest":"sha256:`)
	}) {
		t.Error("no task has the mirror's image by digest")
	}
	if requests := upstream.TakeCounts(); len(requests) > 0 {
		t.Errorf("the aliased host received %v", requests)
	}
}

func TestBadComponentsFailOnlyTheirRelease(t *testing.T) {
	f := newFixture(t)
	with := func(name, key string, resource v1alpha1.ResourceAccess) *v1alpha1.ComponentVersion {
		cv := f.version(name, "1.0.0")
		cv.Spec.Resources[key] = resource
		return cv
	}
	corrupt, image, absent := f.manifests("\x1f\x8btruncated gzip"), f.manifests("image"), f.manifests("absent")
	image.Type, absent.Digest = "ociImage", "sha256:"+strings.Repeat("0", 64)
	catalogapitest.Create(t, f.c, with("library", "manifests", corrupt))
	for _, c := range []struct {
		release    *v1alpha1.Release
		want, text string
	}{
		{f.deploy(with("archive", "manifests", corrupt)), "Rendered=False/Failed", "RenderFailed"},
		{f.deploy(f.version("consumer", "1.0.0", "library ^1")), "Ready=False/DependencyRenderFailed", "library 1.0.0: RenderFailed"},
		{f.deploy(with("blob", "manifests", absent)), "Ready=False/ArtifactMissing", absent.Digest},
		{f.deploy(with("image", "image", image)), "Ready=False/ArtifactMissing", "stored as a local blob"},
		{f.deploy(with("external", "chart", v1alpha1.ResourceAccess{Type: "helmChart", Access: v1alpha1.AccessExternal})), "Ready=False/ArtifactMissing", "access type"},
		{f.deploy(f.version("cycle", "1.0.0", "cycle 1.0.0")), "Ready=False/CyclicDependency", ""},
		{f.deploy(f.version("good", "1.0.0")), "Ready=True/Available", ""},
	} {
		f.await(c.release, c.want, c.text)
	}
}

func TestGrantsAndDryRun(t *testing.T) {
	f := newFixture(t)
	allow := func(from, to string) *v1alpha1.ReferenceGrant {
		g := &v1alpha1.ReferenceGrant{ObjectMeta: f.named(strings.ToLower(from)), Spec: v1alpha1.ReferenceGrantSpec{
			From: []v1alpha1.ReferenceGrantFrom{{Group: v1alpha1.Group, Kind: from, Namespace: f.tenant}},
			To:   []v1alpha1.ReferenceGrantTo{{Group: v1alpha1.Group, Kind: to}},
		}}
		catalogapitest.Create(t, f.c, g)
		return g
	}
	catalogapitest.Create(t, f.c, f.version("db", "1.0.0"))
	aggregate := f.version("app", "1.0.0", "db ^1")
	aggregate.Spec.Entrypoint = nil
	app := f.deploy(aggregate, func(r *v1alpha1.Release) { r.Namespace, r.Spec.DryRun = f.tenant, true })
	f.await(app, "ComponentVersionResolved=False/NotGranted", "to ComponentVersion")
	if s := app.Status; s.Component+s.Version+s.LockDigest+s.EffectiveUniqueName != "" {
		t.Errorf("the status describes an ungranted version: %+v", s)
	}
	catalog := allow("Release", "ComponentVersion")
	f.await(app, "DependenciesReady=False/NotGranted", "to Target")
	allow("ReleaseBinding", "Target")
	f.await(app, "DependenciesReady=True/AllReady", "")
	f.await(app, "Ready=False/DryRun", "")
	if tasks := f.tasks(); len(tasks) > 0 {
		t.Errorf("a dry run created %s", tasks[0].Name)
	}
	catalogapitest.Update(t, f.c, app, func() { app.Spec.DryRun = false })
	f.awaitReady(app)
	f.delete(catalog)
	f.await(app, "Ready=False/NotGranted", "")

	binding := &v1alpha1.RegistryBinding{ObjectMeta: metav1.ObjectMeta{Namespace: f.tenant, Name: "own"}}
	binding.Spec.RegistryRef.Name, binding.Spec.TargetRef = "absent", &v1alpha1.ObjectReference{Namespace: f.ns, Name: "absent"}
	catalogapitest.Create(t, f.c, binding)
	catalogapitest.WaitCondition(t, f.c, binding, "Ready", "False", "NotGranted")
	allow("RegistryBinding", "Target")
	catalogapitest.WaitCondition(t, f.c, binding, "Ready", "False", "TargetNotFound")
	catalogapitest.Update(t, f.c, binding, func() { binding.Spec.TargetRef.Name = "edge" })
	catalogapitest.WaitCondition(t, f.c, binding, "Ready", "False", "RegistryNotFound")
}

func TestRestartWritesNothing(t *testing.T) {
	f := newFixture(t)
	app := f.deploy(f.version("app", "1.0.0"))
	f.awaitReady(app)
	f.manager.Stop()
	f.start()
	// This Release is queued after app and takes two reconciles.
	marker := &v1alpha1.Release{ObjectMeta: f.named("marker"), Spec: app.Spec}
	catalogapitest.Create(t, f.c, marker)
	f.await(marker, "DependenciesReady=False/NotBound", "")
	for _, write := range f.manager.Writes.Take() {
		if strings.Contains(write, "/releases/app") || strings.HasSuffix(write, "/rendertasks") {
			t.Error(write)
		}
	}
}

func TestRegistryOutage(t *testing.T) {
	f := newFixture(t)
	catalogapitest.Create(t, f.c, f.version("db", "1.0.0"))
	app, other := f.deploy(f.version("app", "1.0.0", "db ^1")), f.version("other", "1.0.0")
	f.awaitReady(app)
	before := *meta.FindStatusCondition(app.Status.Conditions, "Ready")

	f.manager.Stop()
	f.proxy.Intercept("", registrytest.Status(http.StatusServiceUnavailable))
	f.start()
	f.await(f.deploy(other), "Ready=False/RegistryUnreachable", "503")
	f.await(app, "Synced=False/ReconcileError", "503")
	if after := *meta.FindStatusCondition(app.Status.Conditions, "Ready"); after != before {
		t.Errorf("the outage changed Ready to %+v", after)
	}

	f.delete(app)
	f.await(app, "Ready=False/Deleting", "")
	f.manager.Stop()
	f.options.WithdrawTimeout = time.Second
	f.start()
	catalogapitest.WaitGone(t, f.c, app)
	f.awaitEvent("WithdrawTimedOut")
}

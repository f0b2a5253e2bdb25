package release_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/registries/preflight"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/lock"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/options"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/registrybinding"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/release"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/rendertask"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/target"
	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/catalogapitest"
	"github.com/provider-finops/provider-finops/internal/testkit/registrytest"
)

func TestMain(m *testing.M) { os.Exit(catalogapitest.Main(m)) }

// fixture runs the controllers against a real API server and registry. The namespace ns has
// the catalog, the Registry "main" and the Target "edge".
type fixture struct {
	t          *testing.T
	c          client.Client
	ns, tenant string
	registry   *registrytest.Registry
	// proxy is the address of the Registry "main".
	proxy *registrytest.Proxy
	// cacheClock expires the results of the artifact preflight.
	cacheClock *clocktesting.FakeClock
	options    options.Options
	setups     []catalogapitest.SetupFunc
	manager    *catalogapitest.Manager
}

func newFixture(t *testing.T, more ...catalogapitest.SetupFunc) *fixture {
	t.Helper()
	t.Parallel()
	c := catalogapitest.Client(t)
	f := &fixture{
		t: t, c: c, ns: catalogapitest.Namespace(t, c), tenant: catalogapitest.Namespace(t, c), options: catalogapitest.Options(),
		setups:   append(more, lock.Setup, target.Setup, rendertask.Setup, registrybinding.Setup, release.Setup),
		registry: registrytest.Start(t, registrytest.Options{}), cacheClock: clocktesting.NewFakeClock(time.Unix(1, 0)),
	}
	f.proxy, f.options.PublishGrace = f.registry.Proxy(t), 100*time.Millisecond
	catalogapitest.Create(t, c, f.newRegistry("main", f.proxy),
		&v1alpha1.Target{ObjectMeta: f.named("edge"), Spec: v1alpha1.TargetSpec{RenderRegistryRef: v1alpha1.ObjectReference{Name: "main"}}})
	f.start()
	return f
}

// start runs the controllers with empty caches.
func (f *fixture) start() {
	f.options.Preflight = preflight.New(f.cacheClock)
	f.manager = catalogapitest.Start(f.t, f.options, []string{f.ns, f.tenant}, f.setups...)
}

func (f *fixture) named(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: f.ns, Name: name}
}

func (f *fixture) newRegistry(name string, at *registrytest.Proxy, aliases ...string) *v1alpha1.Registry {
	return &v1alpha1.Registry{ObjectMeta: f.named(name), Spec: v1alpha1.RegistrySpec{
		Hostname: at.Config.Host, PlainHTTP: true, Aliases: aliases,
	}}
}

// push stores content as the only blob of repository:v1, and returns the blob's digest.
func (f *fixture) push(repository, content string) string {
	f.t.Helper()
	blob := ocm.Blob{MediaType: "application/octet-stream", Data: []byte(content)}
	const kind = "application/vnd.oci.image.manifest.v1+json"
	manifest, err := json.Marshal(map[string]any{"schemaVersion": 2, "mediaType": kind, "config": blob.Describe(), "layers": []any{blob.Describe()}})
	if err := errors.Join(err, f.registry.Client.PushManifest(f.t.Context(), repository, ocm.Blob{MediaType: kind, Data: manifest}, []ocm.Blob{blob}, "v1")); err != nil {
		f.t.Fatal(err)
	}
	return blob.Describe().Digest.String()
}

// version returns the ComponentVersion <component>-<tag>. A dependency is "name requirement".
func (f *fixture) version(component, tag string, dependencies ...string) *v1alpha1.ComponentVersion {
	cv := &v1alpha1.ComponentVersion{ObjectMeta: f.named(component + "-" + tag), Spec: v1alpha1.ComponentVersionSpec{
		ComponentRef: v1alpha1.LocalObjectReference{Name: component}, Tag: tag,
		Entrypoint: &v1alpha1.Entrypoint{ResourceName: "manifests", Type: v1alpha1.EntrypointTypeManifests},
		Resources:  map[string]v1alpha1.ResourceAccess{"manifests": f.manifests("{apiVersion: v1, kind: ConfigMap, metadata: {name: " + component + "}}")},
	}}
	for _, d := range dependencies {
		name, requirement, _ := strings.Cut(d, " ")
		cv.Spec.Dependencies = append(cv.Spec.Dependencies, v1alpha1.ComponentDependency{Name: name, ComponentRef: v1alpha1.LocalObjectReference{Name: name}, Version: requirement})
	}
	return cv
}

func (f *fixture) manifests(content string) v1alpha1.ResourceAccess {
	return v1alpha1.ResourceAccess{Repository: f.proxy.Config.Host + "/source", Access: v1alpha1.AccessLocalBlob, Type: "kubernetesManifest", Digest: f.push("source", content)}
}

// deploy creates cv and a Release of it that is bound to the Target.
func (f *fixture) deploy(cv *v1alpha1.ComponentVersion, changes ...func(*v1alpha1.Release)) *v1alpha1.Release {
	catalogapitest.Create(f.t, f.c, cv)
	return f.bind(cv, changes...)
}

// bind is like deploy for a version that exists, or will.
func (f *fixture) bind(cv *v1alpha1.ComponentVersion, changes ...func(*v1alpha1.Release)) *v1alpha1.Release {
	r := &v1alpha1.Release{ObjectMeta: f.named(cv.Spec.ComponentRef.Name)}
	r.Spec.ComponentVersionRef = v1alpha1.ObjectReference{Namespace: f.ns, Name: cv.Name}
	for _, change := range changes {
		change(r)
	}
	catalogapitest.Create(f.t, f.c, r, &v1alpha1.ReleaseBinding{ObjectMeta: r.ObjectMeta, Spec: v1alpha1.ReleaseBindingSpec{
		ReleaseRef: v1alpha1.LocalObjectReference{Name: r.Name}, TargetRef: v1alpha1.ObjectReference{Namespace: f.ns, Name: "edge"},
	}})
	return r
}

// await waits for a current condition, given as Type=Status/Reason, whose message has text.
func (f *fixture) await(r *v1alpha1.Release, want, text string) {
	f.t.Helper()
	catalogapitest.Wait(f.t, f.c, r, func() error {
		for _, c := range r.Status.Conditions {
			if fmt.Sprintf("%s=%s/%s", c.Type, c.Status, c.Reason) == want && strings.Contains(c.Message, text) && c.ObservedGeneration == r.Generation {
				return nil
			}
		}
		return fmt.Errorf("want %s with %q, got %+v", want, text, r.Status)
	})
}

func (f *fixture) awaitReady(r *v1alpha1.Release) {
	f.t.Helper()
	f.await(r, "Ready=True/Available", "")
}

func (f *fixture) awaitEvent(reason string) {
	f.t.Helper()
	apitest.Eventually(f.t, "the event "+reason, func(ctx context.Context) error {
		var events corev1.EventList
		if err := f.c.List(ctx, &events, client.InNamespace(f.ns), client.MatchingFields{"reason": reason, "involvedObject.kind": "Release"}); err != nil || len(events.Items) > 0 {
			return err
		}
		return errors.New("not recorded")
	})
}

func (f *fixture) tasks() []v1alpha1.RenderTask {
	f.t.Helper()
	var list v1alpha1.RenderTaskList
	if err := f.c.List(f.t.Context(), &list, client.InNamespace(f.ns)); err != nil {
		f.t.Fatal(err)
	}
	return list.Items
}

func (f *fixture) delete(obj client.Object) {
	f.t.Helper()
	if err := f.c.Delete(f.t.Context(), obj); err != nil {
		f.t.Fatal(err)
	}
}

package target

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/lock"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/refcount"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/release"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/rendertask"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/catalogapitest"
	check "github.com/provider-finops/provider-finops/internal/testkit/problemtest"
	"github.com/provider-finops/provider-finops/internal/testkit/registrytest"
)

func TestMain(m *testing.M) { os.Exit(catalogapitest.Main(m)) }

// delay is the prune delay, the publish grace period and the withdraw timeout. It passes
// only when a test advances the clock.
const delay = time.Hour

// A fixture runs the controllers against a real API server and registry. One namespace
// has the catalog, the Releases and the Target.
type fixture struct {
	t         *testing.T
	client    client.Client
	namespace string
	server    *registrytest.Registry
	proxy     *registrytest.Proxy // The address that the controllers use.
	registry  *v1alpha1.Registry
	target    *v1alpha1.Target
	clock     catalogapitest.Clock
	manager   *catalogapitest.Manager

	// mu serializes the controllers' writes, and guards the fields below.
	mu     sync.Mutex
	faults faults
	// history has each new result of readCluster since the last call of expect.
	history []string
	last    string
	// followed is the render prefix of the index that the cluster follows.
	followed string
}

// newFixture returns a fixture with a catalog, but without a Target.
func newFixture(t *testing.T, catalog string) *fixture {
	t.Parallel()
	f := &fixture{t: t, client: catalogapitest.Client(t), server: registrytest.Start(t, registrytest.Options{}), last: noIndex}
	f.namespace, f.proxy = catalogapitest.Namespace(t, f.client), f.server.Proxy(t)
	f.proxy.Intercept("", f.serveRegistry)
	f.registry = &v1alpha1.Registry{ObjectMeta: f.named("main"), Spec: v1alpha1.RegistrySpec{Hostname: f.proxy.Config.Host, PlainHTTP: true}}
	catalogapitest.Create(t, f.client, f.registry)
	f.addVersions(catalog)
	f.start()
	return f
}

// newDeployment returns a fixture that has published app 1.0.0 as the Release "a".
func newDeployment(t *testing.T, catalog string) (*fixture, *v1alpha1.Release) {
	f := newFixture(t, "app 1.0.0: db ~1.0; db 1.0.0;"+catalog)
	r := f.bind("a", "app-1.0.0")
	f.createTarget()
	f.awaitReady(r, f.target)
	f.expect(deployed)
	return f, r
}

// deployed is what newDeployment publishes.
const deployed = "a/app@1.0.0(db) a/db@1.0.0"

// start replaces the controllers, and with them everything that they hold in memory.
func (f *fixture) start() {
	if f.manager != nil {
		f.manager.Stop()
	}
	f.locked(func() { f.faults.active = false })
	o := catalogapitest.Options()
	o.Clock, o.PruneDelay, o.PublishGrace, o.WithdrawTimeout = &f.clock, delay, delay, 100*delay
	cfg := rest.CopyConfig(catalogapitest.Config(f.t))
	cfg.Wrap(func(next http.RoundTripper) http.RoundTripper { return apiTransport{f, next} })
	f.manager = catalogapitest.StartOn(f.t, cfg, o, []string{f.namespace}, lock.Setup, refcount.Setup, release.Setup, rendertask.Setup, Setup)
}

func (f *fixture) locked(do func()) {
	f.mu.Lock()
	defer f.mu.Unlock()
	do()
}

func (f *fixture) named(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: f.namespace, Name: name}
}

// addVersions takes the notation of catalogtest.Parse. The component "operator" is cluster-wide.
func (f *fixture) addVersions(catalog string) {
	for _, cv := range catalogapitest.Versions(f.namespace, catalog) {
		for i, d := range cv.Spec.Dependencies {
			cv.Spec.Dependencies[i].ClusterWide = d.Name == "operator"
		}
		check.OK(f.t, catalogapitest.AddManifests(f.t.Context(), f.server.Client, f.proxy.Config.Host, cv))
		catalogapitest.Create(f.t, f.client, cv)
	}
}

func (f *fixture) createTarget() {
	f.target = &v1alpha1.Target{ObjectMeta: f.named("edge"), Spec: v1alpha1.TargetSpec{RenderRegistryRef: v1alpha1.ObjectReference{Name: "main"}}}
	catalogapitest.Create(f.t, f.client, f.target)
}

// bind creates a Release for the target namespace of the same name, and waits until it
// can be planned.
func (f *fixture) bind(name, version string) *v1alpha1.Release {
	r := &v1alpha1.Release{ObjectMeta: f.named(name), Spec: v1alpha1.ReleaseSpec{
		ComponentVersionRef: v1alpha1.ObjectReference{Name: version}, TargetNamespace: &name, UniqueName: name,
	}}
	cv, binding := &v1alpha1.ComponentVersion{ObjectMeta: f.named(version)}, f.binding(name)
	catalogapitest.Create(f.t, f.client, r, binding)
	f.eventually("the controllers' cache", func(ctx context.Context) (err error) {
		for _, obj := range []client.Object{cv, r, binding} {
			err = errors.Join(err, f.manager.GetClient().Get(ctx, client.ObjectKeyFromObject(obj), obj))
		}
		return errors.Join(err, want(objects.Committed(cv) && len(r.Finalizers) > 0, "a lock and a finalizer"))
	})
	return r
}

func (f *fixture) binding(name string) *v1alpha1.ReleaseBinding {
	return &v1alpha1.ReleaseBinding{ObjectMeta: f.named(name), Spec: v1alpha1.ReleaseBindingSpec{
		ReleaseRef: v1alpha1.LocalObjectReference{Name: name}, TargetRef: v1alpha1.ObjectReference{Name: "edge"},
	}}
}

func (f *fixture) upgrade(r *v1alpha1.Release, version string) {
	catalogapitest.Update(f.t, f.client, r, func() { r.Spec.ComponentVersionRef.Name = version })
}

func (f *fixture) pause(obj client.Object, paused bool) {
	catalogapitest.Update(f.t, f.client, obj, func() { obj.SetAnnotations(map[string]string{"crossplane.io/paused": fmt.Sprint(paused)}) })
}

// observeOnly sets the Target's management policy.
func (f *fixture) observeOnly() {
	catalogapitest.Update(f.t, f.client, f.target, func() { f.target.Spec.ManagementPolicies = xpv2.ManagementPolicies{xpv2.ManagementActionObserve} })
	f.awaitReady(f.target)
}

// remove deletes the objects and waits until they are gone.
func (f *fixture) remove(objects ...client.Object) {
	f.t.Helper()
	catalogapitest.Delete(f.t, f.client, objects...)
	for _, obj := range objects {
		f.eventually("the deletion of "+obj.GetName(), func(ctx context.Context) error {
			if err := f.client.Get(ctx, client.ObjectKeyFromObject(obj), obj); err != nil {
				return client.IgnoreNotFound(err)
			}
			return fmt.Errorf("it exists: %+v", obj)
		})
	}
}

func (f *fixture) tasks() []v1alpha1.RenderTask {
	var list v1alpha1.RenderTaskList
	check.OK(f.t, f.client.List(f.t.Context(), &list, client.InNamespace(f.namespace)))
	return list.Items
}

// awaitTasks advances the clock until the RenderTasks are those of the given ComponentVersions.
func (f *fixture) awaitTasks(versions ...string) {
	f.t.Helper()
	for attempt := 0; ; attempt++ {
		var got []string
		f.eventually("RenderTasks to be deleted", func(ctx context.Context) error {
			var tasks v1alpha1.RenderTaskList
			got = nil
			check.OK(f.t, f.client.List(ctx, &tasks, client.InNamespace(f.namespace)))
			for _, task := range tasks.Items {
				if task.DeletionTimestamp != nil {
					return errors.New(task.Name + " is being deleted")
				}
				got = append(got, task.Spec.ComponentVersionRef.Name)
			}
			return nil
		})
		if slices.Sort(got); slices.Equal(got, versions) || attempt == 30 {
			check.Equal(f.t, got, versions)
			return
		}
		f.advance(taskRetention)
	}
}

// advance moves the clock and waits until the Target is reconciled at the new time.
func (f *fixture) advance(d time.Duration) {
	f.t.Helper()
	f.clock.Skip(d)
	f.resync()
}

// resync waits for a whole reconcile of the Target. It forces one by editing the spec in a
// way that has no other effect.
func (f *fixture) resync() {
	f.t.Helper()
	catalogapitest.Update(f.t, f.client, f.target, func() {
		if ref := &f.target.Spec.RenderRegistryRef; ref.Namespace == "" {
			ref.Namespace = f.namespace
		} else {
			ref.Namespace = ""
		}
	})
	f.awaitCondition(f.target, "Synced=")
}

// touch requeues the Target and its RenderTasks, as their resync or backoff would later.
func (f *fixture) touch() {
	objects := []client.Object{f.target.DeepCopy()}
	for _, task := range f.tasks() {
		objects = append(objects, &task)
	}
	for _, obj := range objects {
		patch := fmt.Appendf(nil, `{"metadata":{"annotations":{"touched":"%d"}}}`, f.clock.Now().UnixNano())
		check.OK(f.t, client.IgnoreNotFound(f.client.Patch(f.t.Context(), obj, client.RawPatch(client.Merge.Type(), patch))))
	}
}

// await reloads obj until done returns nil.
func (f *fixture) await(obj client.Object, done func() error) {
	f.t.Helper()
	f.eventually(fmt.Sprintf("%T %s", obj, obj.GetName()), func(ctx context.Context) error {
		if err := f.client.Get(ctx, client.ObjectKeyFromObject(obj), obj); err != nil {
			return err
		}
		return done()
	})
}

// awaitCondition waits for a current condition that starts as given, in the form
// "Type=Status/Reason: message".
func (f *fixture) awaitCondition(obj client.Object, prefix string) {
	f.t.Helper()
	f.await(obj, func() error {
		conditions, err := catalogapitest.Conditions(obj)
		for _, c := range conditions {
			if c.ObservedGeneration == obj.GetGeneration() && strings.HasPrefix(fmt.Sprintf("%s=%s/%s: %s", c.Type, c.Status, c.Reason, c.Message), prefix) {
				return nil
			}
		}
		return errors.Join(err, fmt.Errorf("want %q, got %+v", prefix, conditions))
	})
}

func (f *fixture) awaitReady(objects ...client.Object) {
	f.t.Helper()
	for _, obj := range objects {
		f.awaitCondition(obj, "Ready=True/")
	}
}

// awaitVerdict waits for an entry of status.releases, in the form "State/Reason".
func (f *fixture) awaitVerdict(name, verdict string) {
	f.t.Helper()
	f.await(f.target, func() error {
		return want(slices.ContainsFunc(f.target.Status.Releases, func(r v1alpha1.TargetRelease) bool {
			return r.Ref.Name == name && string(r.State)+"/"+r.Reason == verdict
		}), fmt.Sprintf("%s for %s in %+v", verdict, name, f.target.Status.Releases))
	})
}

// awaitIndex waits until the registry has the given content, and the Target reports it.
func (f *fixture) awaitIndex(content string) {
	f.t.Helper()
	f.await(f.target, func() (err error) {
		f.locked(func() {
			f.record()
			digest, _ := f.server.Client.Resolve(f.t.Context(), f.indexRepository(), "current")
			index := f.target.Status.Index
			err = want(f.last == content && index != nil && index.Digest == digest, fmt.Sprintf("%q, got %q with %+v", content, f.last, f.target.Status.Conditions))
		})
		return err
	})
}

// expect checks everything that a cluster could have pulled since the last call.
func (f *fixture) expect(history ...string) {
	f.t.Helper()
	var got []string
	f.locked(func() { got, f.history, f.faults.seen = f.history, nil, nil })
	check.Equal(f.t, got, history)
}

// eventually polls done, and recovers from each injected fault in the meantime.
func (f *fixture) eventually(what string, done func(context.Context) error) {
	f.t.Helper()
	for faulty := true; faulty; {
		apitest.Eventually(f.t, what, func(ctx context.Context) error {
			if f.locked(func() { faulty = f.faults.active }); faulty {
				return nil
			}
			return done(ctx)
		})
		if faulty {
			f.recoverFromFault()
		}
	}
}

func want(ok bool, what string) error {
	if !ok {
		return errors.New("want " + what)
	}
	return nil
}

package refcount

import (
	"context"
	"fmt"
	"os"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/changes"
	lockcontroller "github.com/provider-finops/provider-finops/internal/controller/catalog/lock"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/options"
	"github.com/provider-finops/provider-finops/internal/testkit/catalogapitest"
)

func TestMain(m *testing.M) { os.Exit(catalogapitest.Main(m)) }

// A fixture has a public catalog namespace and a tenant namespace on the shared API server.
type fixture struct {
	t              *testing.T
	client         client.WithWatch
	public, tenant string
	opts           options.Options
}

func newFixture(t *testing.T) *fixture {
	t.Parallel()
	c := catalogapitest.Client(t)
	f := &fixture{t: t, client: c, public: catalogapitest.Namespace(t, c), tenant: catalogapitest.Namespace(t, c), opts: catalogapitest.Options()}
	f.opts.PublicCatalogs = []string{f.public}
	return f
}

func (f *fixture) start() *catalogapitest.Manager {
	return catalogapitest.Start(f.t, f.opts, []string{f.public, f.tenant}, Setup, lockcontroller.Setup)
}

// create creates one version in the public namespace; see catalogtest.Parse.
func (f *fixture) create(text string) *v1alpha1.ComponentVersion {
	f.t.Helper()
	return catalogapitest.CreateVersions(f.t, f.client, f.public, text)[0]
}

func (f *fixture) release(namespace, name string, cv *v1alpha1.ComponentVersion) *v1alpha1.Release {
	f.t.Helper()
	r := newRelease(namespace, name, cv)
	catalogapitest.Create(f.t, f.client, r)
	return r
}

func (f *fixture) target() *v1alpha1.Target {
	target := &v1alpha1.Target{
		ObjectMeta: metav1.ObjectMeta{Namespace: f.tenant, Name: "edge"},
		Spec:       v1alpha1.TargetSpec{RenderRegistryRef: v1alpha1.ObjectReference{Namespace: f.public, Name: "registry"}},
	}
	catalogapitest.Create(f.t, f.client, target)
	return target
}

func (f *fixture) waitMessage(cv *v1alpha1.ComponentVersion, conditionType, want string) {
	f.t.Helper()
	catalogapitest.Wait(f.t, f.client, cv, func() error {
		if c := meta.FindStatusCondition(cv.Status.Conditions, conditionType); c == nil || c.Message != want {
			return fmt.Errorf("want %s with message %q, got %+v", conditionType, want, c)
		}
		return nil
	})
}

func newRelease(namespace, name string, cv *v1alpha1.ComponentVersion) *v1alpha1.Release {
	return &v1alpha1.Release{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name}, Spec: v1alpha1.ReleaseSpec{ComponentVersionRef: reference(cv)}}
}

func reference(cv *v1alpha1.ComponentVersion) v1alpha1.ObjectReference {
	return v1alpha1.ObjectReference{Namespace: cv.Namespace, Name: cv.Name}
}

// protected returns a version with its finalizer, for use with inMemory.
func protected(text string) *v1alpha1.ComponentVersion {
	cv := catalogapitest.Versions("catalog", text)[0]
	cv.UID, cv.Finalizers = types.UID(cv.Name), []string{v1alpha1.FinalizerComponentVersion}
	return cv
}

// inMemory returns a fake API server, for tests that control the order of requests.
func inMemory(t *testing.T, items ...client.Object) client.WithWatch {
	scheme := runtime.NewScheme()
	must(t, v1alpha1.AddToScheme(scheme))
	b := fake.NewClientBuilder().WithScheme(scheme).WithObjects(items...).WithStatusSubresource(&v1alpha1.ComponentVersion{}, &v1alpha1.Component{}).
		WithIndex(&v1alpha1.ComponentVersion{}, "spec.componentRef.name", func(obj client.Object) []string {
			return []string{obj.(*v1alpha1.ComponentVersion).Spec.ComponentRef.Name}
		})
	for _, i := range objects.Indexes() {
		b.WithIndex(i.Object, i.Field, i.Values)
	}
	return b.Build()
}

// listingFrom returns a client whose lists come from an outdated cache.
func listingFrom(stale client.Reader, server client.WithWatch) client.WithWatch {
	return interceptor.NewClient(server, interceptor.Funcs{List: func(ctx context.Context, _ client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
		return stale.List(ctx, list, opts...)
	}})
}

func reconcileOnce(t *testing.T, r reconcile.Reconciler, obj client.Object) {
	t.Helper()
	_, err := r.Reconcile(t.Context(), changes.Request(objects.Ref(obj)))
	must(t, err)
}

// exists reloads obj.
func exists(t *testing.T, c client.Reader, obj client.Object) bool {
	t.Helper()
	err := c.Get(t.Context(), client.ObjectKeyFromObject(obj), obj)
	must(t, client.IgnoreNotFound(err))
	return err == nil
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func assertEqual[T any](t *testing.T, what string, want, got T) {
	t.Helper()
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("%s: -want, +got:\n%s", what, diff)
	}
}

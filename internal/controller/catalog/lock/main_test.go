package lock

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	xpevent "github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/changes"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/options"
	"github.com/provider-finops/provider-finops/internal/testkit/catalogapitest"
)

func TestMain(m *testing.M) { os.Exit(catalogapitest.Main(m)) }

// A fixture is a namespace on the shared API server.
type fixture struct {
	t         *testing.T
	client    client.WithWatch
	namespace string
	opts      options.Options
}

func newFixture(t *testing.T) *fixture {
	t.Parallel()
	c := catalogapitest.Client(t)
	return &fixture{t: t, client: c, namespace: catalogapitest.Namespace(t, c), opts: catalogapitest.Options()}
}

func (f *fixture) start() *catalogapitest.Manager {
	return catalogapitest.Start(f.t, f.opts, append([]string{f.namespace}, f.opts.PublicCatalogs...), Setup)
}

// create creates versions in the notation of catalogtest.Parse and returns the first.
func (f *fixture) create(text string) *v1alpha1.ComponentVersion {
	f.t.Helper()
	return catalogapitest.CreateVersions(f.t, f.client, f.namespace, text)[0]
}

func (f *fixture) annotate(obj client.Object, key, value string) {
	f.t.Helper()
	catalogapitest.Update(f.t, f.client, obj, func() { obj.SetAnnotations(map[string]string{key: value}) })
}

func (f *fixture) waitLock(cv *v1alpha1.ComponentVersion, want string, revision int64) {
	f.t.Helper()
	catalogapitest.WaitLock(f.t, f.client, cv, want)
	assertEqual(f.t, "revision", revision, cv.Spec.Lock.Revision)
}

func (f *fixture) waitUnresolved(cv *v1alpha1.ComponentVersion, reason string) {
	f.t.Helper()
	catalogapitest.WaitCondition(f.t, f.client, cv, "ClosureResolved", metav1.ConditionFalse, reason)
	assertEqual(f.t, "status.lockDigest", "", cv.Status.LockDigest)
}

// reconcileOnce runs a new reconciler, as after a restart, and reloads cv. The
// interceptors apply to everything but the confirming reads.
func (f *fixture) reconcileOnce(cv *v1alpha1.ComponentVersion, funcs interceptor.Funcs) error {
	f.t.Helper()
	c := client.NewNamespacedClient(interceptor.NewClient(f.client, funcs), f.namespace)
	_, err := NewReconciler(c, f.client, xpevent.NewNopRecorder(), f.opts).Reconcile(f.t.Context(), changes.Request(objects.Ref(cv)))
	must(f.t, f.client.Get(f.t.Context(), client.ObjectKeyFromObject(cv), cv))
	return err
}

func (f *fixture) resolveOnce(cv *v1alpha1.ComponentVersion) {
	f.t.Helper()
	must(f.t, f.reconcileOnce(cv, interceptor.Funcs{}))
}

// conditions returns the sorted conditions as Type=Status/Reason.
func conditions(cv *v1alpha1.ComponentVersion) string {
	var all []string
	for _, c := range cv.Status.Conditions {
		all = append(all, fmt.Sprintf("%s=%s/%s", c.Type, c.Status, c.Reason))
	}
	slices.Sort(all)
	return strings.Join(all, " ")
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

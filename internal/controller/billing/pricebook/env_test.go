package pricebook

import (
	"context"
	"fmt"
	"os"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/crossplane/crossplane-runtime/v2/pkg/ratelimiter"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/clock"
	clocktesting "k8s.io/utils/clock/testing"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/controller/billing/opencost"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

func TestMain(m *testing.M) { os.Exit(apitest.Main(m)) }

// now is the initial test time. It is deliberately not in UTC.
var now = time.Date(2026, 4, 1, 9, 0, 0, 500_000_000, time.FixedZone("", 2*60*60))

// restartedAt is now in the format of the restart annotation.
const restartedAt = "2026-04-01T07:00:00Z"

// A testEnv has two namespaces for PriceBooks, with nsA sorting first, and one
// for OpenCost. Cleanup deletes all PriceBooks, because the election is
// cluster-wide.
type testEnv struct {
	c        client.WithWatch
	nsA, nsB string
	opencost opencost.Installation
	mgr      ctrl.Manager
	writes   *apitest.Writes
	enqueued chan string
	clock    *clocktesting.FakePassiveClock

	// namespaces restricts the election. Empty means all.
	namespaces []string
}

// newTestEnv returns a testEnv whose manager is not started.
func newTestEnv(t *testing.T) *testEnv {
	t.Helper()
	c := apitest.Client(t)
	env := &testEnv{c: c, enqueued: make(chan string, 100), clock: clocktesting.NewFakePassiveClock(now)}
	names := []string{apitest.Namespace(t, c), apitest.Namespace(t, c)}
	slices.Sort(names)
	env.nsA, env.nsB = names[0], names[1]
	env.opencost = opencost.Installation{Namespace: apitest.Namespace(t, c), Deployment: "opencost"}
	env.mgr, env.writes = apitest.Manager(t)

	t.Cleanup(func() {
		ctx := context.Background()
		books := &v1alpha1.PriceBookList{}
		if err := c.List(ctx, books); err != nil {
			t.Errorf("cannot list books: %v", err)
		}
		for i := range books.Items {
			book := &books.Items[i]
			if err := c.Patch(ctx, book, client.RawPatch("application/merge-patch+json", []byte(`{"metadata":{"finalizers":null}}`))); err != nil {
				t.Errorf("cannot remove finalizers: %v", err)
			}
			if err := client.IgnoreNotFound(c.Delete(ctx, book)); err != nil {
				t.Errorf("cannot delete book: %v", err)
			}
		}
	})

	return env
}

func options(c clock.PassiveClock) reconciler.Options {
	return reconciler.Options{
		Logger: logging.NewNopLogger(), Clock: c, Poll: time.Hour,
		MaxConcurrentReconciles: 4, Limiter: ratelimiter.NewGlobal(1000),
	}
}

// steppingClock advances a minute on each call, so restarts are never rate
// limited.
type steppingClock struct {
	clock.PassiveClock

	calls atomic.Int64
}

func (c *steppingClock) Now() time.Time { return now.Add(time.Duration(c.calls.Add(1)) * time.Minute) }

func (env *testEnv) settings() Settings {
	return Settings{OpenCost: env.opencost, Namespaces: env.namespaces}
}

// manualReconciler runs the manager without controllers and returns a reconciler.
func (env *testEnv) manualReconciler(t *testing.T) reconcile.Reconciler {
	t.Helper()
	apitest.Run(t, env.mgr)

	return newReconciler(env.mgr, options(env.clock), env.settings(), func(_ context.Context, w *v1alpha1.PriceBook) { env.enqueued <- w.Name })
}

// startController runs the controller with its watches.
func (env *testEnv) startController(t *testing.T) {
	t.Helper()
	if err := Setup(env.mgr, options(&steppingClock{}), env.settings()); err != nil {
		t.Fatal(err)
	}
	apitest.Run(t, env.mgr)
}

func (env *testEnv) advanceClock(d time.Duration) { env.clock.SetTime(env.clock.Now().Add(d)) }

// createBook creates a PriceBook after applying change, which may be nil.
func (env *testEnv) createBook(t *testing.T, namespace, name string, change func(*v1alpha1.PriceBook)) *v1alpha1.PriceBook {
	t.Helper()
	book := &v1alpha1.PriceBook{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name},
		Spec: v1alpha1.PriceBookSpec{
			Currency: "EUR", ValuationMode: v1alpha1.ValuationModeCurrency,
			Rates: &v1alpha1.PriceRates{CPUHour: "0.025", RAMGbHour: "0.0035"},
		},
	}
	if change != nil {
		change(book)
	}
	if err := env.c.Create(t.Context(), book); err != nil {
		t.Fatalf("cannot create book: %v", err)
	}

	return book
}

// waitForNextSecond waits until a new object gets a later creationTimestamp than
// the given one. Timestamps have a resolution of one second.
func (env *testEnv) waitForNextSecond(t *testing.T, than *v1alpha1.PriceBook) {
	t.Helper()
	apitest.Eventually(t, "the next second", func(ctx context.Context) error {
		probe := &v1alpha1.PriceBook{ObjectMeta: metav1.ObjectMeta{Namespace: than.Namespace, GenerateName: "probe-"}, Spec: than.Spec}
		if err := env.c.Create(ctx, probe, client.DryRunAll); err != nil {
			return err
		}
		if !probe.CreationTimestamp.After(than.CreationTimestamp.Time) {
			return fmt.Errorf("it is still %s", probe.CreationTimestamp)
		}
		return nil
	})
}

// edit applies change to a PriceBook, retrying on errors.
func (env *testEnv) edit(t *testing.T, book *v1alpha1.PriceBook, change func(*v1alpha1.PriceBook)) {
	t.Helper()
	apitest.Eventually(t, "an edit", func(ctx context.Context) error {
		if err := env.c.Get(ctx, client.ObjectKeyFromObject(book), book); err != nil {
			return err
		}
		change(book)
		return env.c.Update(ctx, book)
	})
}

func (env *testEnv) remove(t *testing.T, book *v1alpha1.PriceBook) {
	t.Helper()
	if err := env.c.Delete(t.Context(), book); err != nil {
		t.Fatal(err)
	}
}

func annotate(value string) func(*v1alpha1.PriceBook) {
	return func(b *v1alpha1.PriceBook) {
		if value == "" {
			delete(b.Annotations, v1alpha1.AnnotationActive)
			return
		}
		b.Annotations = map[string]string{v1alpha1.AnnotationActive: value}
	}
}

// createDeployment creates OpenCost's Deployment.
func (env *testEnv) createDeployment(t *testing.T) {
	t.Helper()
	labels := map[string]string{"app": "opencost"}
	d := &appsv1.Deployment{
		ObjectMeta: metav1.ObjectMeta{Namespace: env.opencost.Namespace, Name: env.opencost.Deployment},
		Spec: appsv1.DeploymentSpec{
			Selector: &metav1.LabelSelector{MatchLabels: labels},
			Template: corev1.PodTemplateSpec{
				ObjectMeta: metav1.ObjectMeta{Labels: labels, Annotations: map[string]string{"kept": "yes"}},
				Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: "opencost", Image: "opencost"}}},
			},
		},
	}
	if err := env.c.Create(t.Context(), d); err != nil {
		t.Fatal(err)
	}
}

// podAnnotations returns the pod template annotations of the OpenCost Deployment.
func (env *testEnv) podAnnotations(t *testing.T) map[string]string {
	t.Helper()
	d := &appsv1.Deployment{}
	if err := env.c.Get(t.Context(), client.ObjectKey{Namespace: env.opencost.Namespace, Name: env.opencost.Deployment}, d); err != nil {
		t.Fatal(err)
	}

	return d.Spec.Template.Annotations
}

func (env *testEnv) configMap(t *testing.T) *corev1.ConfigMap {
	t.Helper()
	cm := &corev1.ConfigMap{}
	if err := env.c.Get(t.Context(), client.ObjectKey{Namespace: env.opencost.Namespace, Name: "finops-operator-custom-pricing-configs"}, cm); err != nil {
		t.Fatal(err)
	}

	return cm
}

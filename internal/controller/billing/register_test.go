package billing

import (
	"context"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/crossplane/crossplane-runtime/v2/pkg/ratelimiter"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/controller/billing/costjob"
	"github.com/provider-finops/provider-finops/internal/controller/billing/finopsprovider"
	"github.com/provider-finops/provider-finops/internal/controller/billing/offering"
	"github.com/provider-finops/provider-finops/internal/controller/billing/opencost"
	"github.com/provider-finops/provider-finops/internal/controller/billing/pricebook"
	"github.com/provider-finops/provider-finops/internal/controller/billing/subscription"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

func TestMain(m *testing.M) { os.Exit(apitest.Main(m)) }

// TestSetup runs all controllers with one object of each kind. They must
// converge, and a further reconcile must write nothing.
func TestSetup(t *testing.T) {
	c := apitest.Client(t)
	ns := apitest.Namespace(t, c)
	mgr, writes := apitest.Manager(t)
	o := reconciler.Options{Logger: logging.NewNopLogger(), Clock: clock.RealClock{}, Poll: time.Hour, MaxConcurrentReconciles: 4, Limiter: ratelimiter.NewGlobal(1000)}
	err := Setup(mgr, o, testSettings(ns))
	if err != nil {
		t.Fatal(err)
	}
	baseline := queueMetrics(t)
	apitest.Run(t, mgr)

	provider := &v1alpha1.FinOpsProvider{
		ObjectMeta: metav1.ObjectMeta{Name: "default"},
		Spec:       v1alpha1.FinOpsProviderSpec{OnPremOptions: &v1alpha1.OnPremOptions{}},
	}
	book := &v1alpha1.PriceBook{
		ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "tariff"},
		Spec: v1alpha1.PriceBookSpec{
			Currency: "EUR", ValuationMode: v1alpha1.ValuationModeCurrency, Rates: &v1alpha1.PriceRates{CPUHour: "0.025"},
		},
	}
	job := &v1alpha1.CostJob{
		ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "charges"},
		Spec:       v1alpha1.CostJobSpec{Type: v1alpha1.CostJobTypeSubscriptionChargeCollection, Interval: metav1.Duration{Duration: time.Hour}},
	}
	offer := &v1alpha1.Offering{
		ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "small"},
		Spec:       v1alpha1.OfferingSpec{Pricing: v1alpha1.Pricing{ResourcePricing: []v1alpha1.Meter{{Name: v1alpha1.MeterCPUHour}}}},
	}
	sub := &v1alpha1.Subscription{
		ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "blue"},
		Spec:       v1alpha1.SubscriptionSpec{OfferingRef: v1alpha1.ObjectReference{Namespace: ns, Name: "small"}},
	}
	objects := map[string]resource.Managed{
		subscription.Name: sub, offering.Name: offer, costjob.Name: job, pricebook.Name: book, finopsprovider.Name: provider,
	}
	// Deployments are not watched. If this one came after the PriceBook, the
	// PricingMounted condition would be written at the next reconcile.
	if err := c.Create(t.Context(), deployment(ns)); err != nil {
		t.Fatal(err)
	}
	for name, obj := range objects { // Creation order must not matter.
		if err := c.Create(t.Context(), obj); err != nil {
			t.Fatalf("cannot create the object of %s: %v", name, err)
		}
	}
	t.Cleanup(func() { // The election and the FinOpsProvider are shared with other tests.
		for _, obj := range []client.Object{book, provider} {
			if err := c.Delete(context.Background(), obj); err != nil {
				t.Errorf("cannot delete %q: %v", obj.GetName(), err)
			}
		}
	})

	for name, obj := range objects {
		apitest.Eventually(t, "the object of "+name, func(ctx context.Context) error {
			if err := c.Get(ctx, client.ObjectKeyFromObject(obj), obj); err != nil {
				return err
			}
			for _, want := range []xpv2.ConditionType{xpv2.TypeSynced, xpv2.TypeReady} {
				if got := obj.GetCondition(want); got.Status != corev1.ConditionTrue {
					return fmt.Errorf("%s: %+v", want, got)
				}
			}
			return nil
		})
	}
	for name, obj := range objects {
		// These annotations would block the retry of an interrupted Create.
		for key := range obj.GetAnnotations() {
			if strings.HasPrefix(key, "crossplane.io/external-create") {
				t.Errorf("the object of %s carries annotation %q", name, key)
			}
		}
	}
	if !book.Status.Active {
		t.Error("the only price book is not the active one")
	}
	if sub.Status.ActivatedAt == nil {
		t.Error("the Subscription is ready and was not activated")
	}

	apitest.Eventually(t, "idle controllers", isIdle(t, objects, baseline))
	before := apitest.ByController(t, apitest.Reconciles)
	writes.Take()
	for name, obj := range objects {
		patch := client.RawPatch("application/merge-patch+json", []byte(`{"metadata":{"labels":{"reconcile":"again"}}}`))
		if err := c.Patch(t.Context(), obj, patch); err != nil {
			t.Fatalf("cannot touch the object of %s: %v", name, err)
		}
	}
	apitest.Eventually(t, "a reconcile of everything", func(ctx context.Context) error {
		now := apitest.ByController(t, apitest.Reconciles)
		for name := range objects {
			if now[name] == before[name] {
				return fmt.Errorf("%s has not reconciled", name)
			}
		}
		return isIdle(t, objects, baseline)(ctx)
	})
	if got := writes.Take(); len(got) > 0 {
		t.Errorf("writes to up-to-date objects = %v, want none", got)
	}
}

func deployment(ns string) *appsv1.Deployment {
	labels := map[string]string{"app": "opencost"}
	return &appsv1.Deployment{
		ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "opencost"},
		Spec: appsv1.DeploymentSpec{
			Selector: &metav1.LabelSelector{MatchLabels: labels},
			Template: corev1.PodTemplateSpec{
				ObjectMeta: metav1.ObjectMeta{Labels: labels},
				Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: "opencost", Image: "opencost"}}},
			},
		},
	}
}

// testSettings returns Settings with OpenCost in the given namespace.
func testSettings(ns string) Settings {
	return Settings{
		OpenCost: opencost.Installation{Namespace: ns, Deployment: "opencost"},
		CostJob:  costjob.Settings{Image: "provider-finops:v1", PostgresDSN: "postgres://db", OpenCostURL: "http://opencost:9003", ClusterID: "default"},
	}
}

// queueMetrics returns queue depths and active workers, by metric and controller.
// The metrics are process-wide and include leftovers from earlier tests.
func queueMetrics(t *testing.T) map[string]map[string]float64 {
	t.Helper()
	all := map[string]map[string]float64{}
	for _, metric := range []string{"workqueue_depth", "controller_runtime_active_workers"} {
		all[metric] = apitest.ByController(t, metric)
	}
	return all
}

// isIdle returns a check that the queue metrics are back at the baseline.
func isIdle(t *testing.T, objects map[string]resource.Managed, baseline map[string]map[string]float64) func(context.Context) error {
	t.Helper()
	return func(context.Context) error {
		for metric, values := range queueMetrics(t) {
			for name := range objects {
				if value, ok := values[name]; !ok || value != baseline[metric][name] {
					return fmt.Errorf("%s of %s is %v, known: %t, earlier controllers left %v", metric, name, value, ok, baseline[metric][name])
				}
			}
		}
		return nil
	}
}

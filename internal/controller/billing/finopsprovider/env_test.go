package finopsprovider

import (
	"context"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/crossplane/crossplane-runtime/v2/pkg/ratelimiter"
	"github.com/go-logr/logr/funcr"
	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/controller/billing/opencost"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

func TestMain(m *testing.M) { os.Exit(apitest.Main(m)) }

var start = time.Date(2026, 4, 1, 9, 0, 0, 0, time.UTC)

const group = "dependencies.tenantoperator.stakater.com"

// A testEnv holds the singleton FinOpsProvider and a namespace for OpenCost.
type testEnv struct {
	c        client.WithWatch
	r        reconcile.Reconciler
	opencost opencost.Installation
	clock    *clocktesting.FakePassiveClock
	writes   *apitest.Writes
	p        *v1alpha1.FinOpsProvider

	log []string // Includes debug output.
}

func newTestEnv(t *testing.T, bundled bool, spec v1alpha1.FinOpsProviderSpec) *testEnv {
	t.Helper()
	mgr, writes := apitest.Manager(t)
	apitest.Run(t, mgr)
	c := apitest.Client(t)
	env := &testEnv{
		c: c, writes: writes,
		opencost: opencost.Installation{Namespace: apitest.Namespace(t, c), Deployment: "opencost"},
		clock:    clocktesting.NewFakePassiveClock(start),
	}
	log := funcr.New(func(prefix, args string) { env.log = append(env.log, prefix+" "+args) }, funcr.Options{Verbosity: 10})
	env.r = newReconciler(mgr, reconciler.Options{
		Logger: logging.NewLogrLogger(log), Clock: env.clock, Poll: time.Hour, MaxConcurrentReconciles: 1, Limiter: ratelimiter.NewGlobal(1000),
	}, env.opencost, bundled)

	env.p = &v1alpha1.FinOpsProvider{ObjectMeta: metav1.ObjectMeta{Name: "default"}, Spec: spec}
	if err := c.Create(t.Context(), env.p); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := c.Delete(context.Background(), env.p); err != nil {
			t.Errorf("cannot delete the provider: %v", err)
		}
	})

	return env
}

// A statusSummary holds the status fields that the tests compare.
type statusSummary struct {
	Ready   metav1.ConditionStatus
	Reason  string
	Message string
	Synced  metav1.ConditionStatus
	Time    string
}

func (env *testEnv) hasStatus(want statusSummary) func(ctx context.Context) error {
	return func(ctx context.Context) error {
		if err := env.c.Get(ctx, client.ObjectKeyFromObject(env.p), env.p); err != nil {
			return err
		}
		got := statusSummary{}
		if c := meta.FindStatusCondition(env.p.Status.Conditions, v1alpha1.TypeReady); c != nil {
			got.Ready, got.Reason, got.Message = c.Status, c.Reason, strings.ReplaceAll(c.Message, env.opencost.Namespace, "NAMESPACE")
		}
		if c := meta.FindStatusCondition(env.p.Status.Conditions, v1alpha1.TypeSynced); c != nil {
			got.Synced = c.Status
		}
		if at := env.p.Status.LastSyncTime; at != nil {
			got.Time = at.UTC().Format(time.TimeOnly)
		}
		if env.p.Status.ObservedGeneration != env.p.Generation {
			return fmt.Errorf("generation %d is not observed yet", env.p.Generation)
		}
		if got != want {
			return fmt.Errorf("-want, +got:\n%s", cmp.Diff(want, got))
		}
		return nil
	}
}

// converge reconciles until the status matches, then checks that a resync writes
// nothing.
func (env *testEnv) converge(t *testing.T, want statusSummary) {
	t.Helper()
	apitest.Converge(t, env.r, env.p, env.writes, env.hasStatus(want))
	apitest.AssertNoWrites(t, env.r, env.p, env.writes)
}

func (env *testEnv) edit(t *testing.T, spec v1alpha1.FinOpsProviderSpec) {
	t.Helper()
	env.p.Spec = spec
	if err := env.c.Update(t.Context(), env.p); err != nil {
		t.Fatal(err)
	}
}

func onPremises() v1alpha1.FinOpsProviderSpec {
	return v1alpha1.FinOpsProviderSpec{OnPremOptions: &v1alpha1.OnPremOptions{}}
}

func aws(secret, source string) v1alpha1.FinOpsProviderSpec {
	return v1alpha1.FinOpsProviderSpec{AWSOptions: &v1alpha1.AWSOptions{
		CloudOptions: v1alpha1.CloudOptions{CloudIntegrationSecret: secret, PricingModelSource: source},
	}}
}

// installCRD installs the OpenCost CRD.
func installCRD(t *testing.T) {
	t.Helper()
	if _, err := envtest.InstallCRDs(apitest.Config(t), envtest.CRDInstallOptions{Paths: []string{"testdata/opencosts.yaml"}}); err != nil {
		t.Fatal(err)
	}
}

// uninstallCRD removes the OpenCost CRD, because the tests share an API server.
func uninstallCRD(t *testing.T, c client.Client) {
	t.Helper()
	crd := &apiextensionsv1.CustomResourceDefinition{ObjectMeta: metav1.ObjectMeta{Name: "opencosts." + group}}
	if err := c.Delete(context.Background(), crd); err != nil {
		t.Errorf("cannot delete the CRD: %v", err)
	}
	apitest.Eventually(t, "the deletion of the CRD", func(ctx context.Context) error {
		return expectNotFound(c.Get(ctx, client.ObjectKeyFromObject(crd), crd))
	})
}

func expectNotFound(err error) error {
	if kerrors.IsNotFound(err) {
		return nil
	}

	return fmt.Errorf("want NotFound, got: %w", err)
}

func (env *testEnv) createOpenCost(t *testing.T, name string, spec map[string]any) *unstructured.Unstructured {
	t.Helper()
	u := &unstructured.Unstructured{Object: map[string]any{"spec": map[string]any{"opencost": spec}}}
	u.SetAPIVersion(group + "/v1alpha1")
	u.SetKind("OpenCost")
	u.SetNamespace(env.opencost.Namespace)
	u.SetName(name)
	if err := env.c.Create(t.Context(), u); err != nil {
		t.Fatal(err)
	}

	return u
}

func (env *testEnv) spec(t *testing.T, u *unstructured.Unstructured) map[string]any {
	t.Helper()
	if err := env.c.Get(t.Context(), client.ObjectKeyFromObject(u), u); err != nil {
		t.Fatal(err)
	}
	spec, _, err := unstructured.NestedMap(u.Object, "spec")
	if err != nil {
		t.Fatal(err)
	}

	return spec
}

func (env *testEnv) createDeployment(t *testing.T) {
	t.Helper()
	labels := map[string]string{"app": "opencost"}
	d := &appsv1.Deployment{
		ObjectMeta: metav1.ObjectMeta{Namespace: env.opencost.Namespace, Name: env.opencost.Deployment},
		Spec: appsv1.DeploymentSpec{
			Selector: &metav1.LabelSelector{MatchLabels: labels},
			Template: corev1.PodTemplateSpec{
				ObjectMeta: metav1.ObjectMeta{Labels: labels},
				Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: "opencost", Image: "opencost"}}},
			},
		},
	}
	if err := env.c.Create(t.Context(), d); err != nil {
		t.Fatal(err)
	}
}

func (env *testEnv) restartedAt(t *testing.T) string {
	t.Helper()
	d := &appsv1.Deployment{}
	if err := env.c.Get(t.Context(), client.ObjectKey{Namespace: env.opencost.Namespace, Name: env.opencost.Deployment}, d); err != nil {
		t.Fatal(err)
	}

	return d.Spec.Template.Annotations[opencost.AnnotationRestartedAt]
}

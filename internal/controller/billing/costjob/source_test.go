package costjob

import (
	"context"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/controller/billing/opencost"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

// TestDataSource changes the OpenCost Deployment step by step. Each check takes the
// controller's OPENCOST_DATA_SOURCE, the value expected in the CronJob, and the
// expected reason of the DataSourceVerified condition.
func TestDataSource(t *testing.T) {
	env := newTestEnv(t)
	j := env.create(t, &v1alpha1.CostJob{})
	s := settings()
	s.OpenCost = opencost.Installation{Namespace: env.ns, Deployment: "opencost"}
	check := func(set, want, wantReason string) {
		t.Helper()
		r := env.newReconciler(s.withVariable("OPENCOST_DATA_SOURCE", set))
		apitest.Converge(t, r, j, env.writes, env.synced(j, metav1.ConditionTrue, ""))
		var reason string
		if c := meta.FindStatusCondition(j.Status.Conditions, "DataSourceVerified"); c != nil {
			reason = c.Reason
			env.waitForEvent(t, j, reason)
		}
		if got := variable(env.cronJob(t.Context(), t, j), "OPENCOST_DATA_SOURCE"); got != want || reason != wantReason {
			t.Errorf("got %q with reason %q, want %q with reason %q", got, reason, want, wantReason)
		}
		apitest.AssertNoWrites(t, r, j, env.writes)
	}
	check("", "", "DataSourceUnknown")

	labels := map[string]string{"app": "opencost"}
	d := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: env.ns, Name: "opencost"}}
	d.Spec.Selector, d.Spec.Template.Labels = &metav1.LabelSelector{MatchLabels: labels}, labels
	d.Spec.Template.Spec.Containers = []corev1.Container{{
		Name: "opencost", Image: "opencost", Env: []corev1.EnvVar{{Name: "COLLECTOR_DATA_SOURCE_ENABLED", Value: "true"}},
	}}
	if err := env.c.Create(t.Context(), d); err != nil {
		t.Fatal(err)
	}
	check("prometheus", "prometheus", "DataSourceMismatch")
	check("", "collector", "")

	unavailable := &external{connector: &connector{settings: s, live: interceptor.NewClient(env.c, interceptor.Funcs{
		Get: func(context.Context, client.WithWatch, client.ObjectKey, client.Object, ...client.GetOption) error {
			return kerrors.NewServiceUnavailable("restarting")
		},
	})}}
	if got, err := unavailable.dataSource(t.Context(), j, env.cronJob(t.Context(), t, j)); got != "collector" || err != nil {
		t.Errorf("failed read: got %q, %v; want the CronJob's value", got, err)
	}
	if got, err := unavailable.dataSource(t.Context(), j, nil); err == nil {
		t.Errorf("failed read without a CronJob: got %q, want an error", got)
	}

	if err := env.c.Delete(t.Context(), d); err != nil {
		t.Fatal(err)
	}
	check("", "collector", "DataSourceUnknown")
	check("collector", "collector", "")

	secret := corev1.EnvFromSource{SecretRef: &corev1.SecretEnvSource{LocalObjectReference: corev1.LocalObjectReference{Name: "env"}}}
	configMap := corev1.EnvFromSource{ConfigMapRef: &corev1.ConfigMapEnvSource{LocalObjectReference: corev1.LocalObjectReference{Name: "env"}, Optional: new(true)}}
	d.ResourceVersion = ""
	d.Spec.Template.Spec.Containers = []corev1.Container{{Name: "opencost", Image: "opencost", EnvFrom: []corev1.EnvFromSource{configMap, secret}}}
	if err := env.c.Create(t.Context(), d); err != nil {
		t.Fatal(err)
	}
	check("collector", "collector", "")
	check("prometheus", "prometheus", "")
	check("", "prometheus", "DataSourceUnknown")

	// The ConfigMap's value is used although the Secret could override it.
	m := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: env.ns, Name: "env"}, Data: map[string]string{"COLLECTOR_DATA_SOURCE_ENABLED": "true"}}
	if err := env.c.Create(t.Context(), m); err != nil {
		t.Fatal(err)
	}
	check("", "collector", "DataSourceUnknown")
}

package costjob

import (
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

func TestOtherNamespacesGetNoCredentials(t *testing.T) {
	env := newTestEnv(t)
	s := settings()
	s.SecretNamespaces = []string{"platform"}
	j := env.create(t, &v1alpha1.CostJob{})
	apitest.Converge(t, env.newReconciler(s), j, env.writes, env.synced(j, metav1.ConditionFalse, "tenantIsolation.costJobNamespaces in the chart"))
	env.waitForEvent(t, j, "CredentialsWithheld")
	for _, list := range []client.ObjectList{&corev1.SecretList{}, &batchv1.CronJobList{}} {
		if err := env.c.List(t.Context(), list, client.InNamespace(env.ns)); err != nil || meta.LenList(list) > 0 {
			t.Errorf("got %d objects in %T and error %v, want none", meta.LenList(list), list, err)
		}
	}
	if !meta.IsStatusConditionFalse(j.Status.Conditions, v1alpha1.TypeReady) {
		t.Errorf("want Ready=False, got %+v", j.Status.Conditions)
	}

	s.SecretNamespaces = []string{"platform", env.ns}
	apitest.Converge(t, env.newReconciler(s), j, env.writes, env.synced(j, metav1.ConditionTrue, ""))
	if got := string(env.secret(t, "hourly-costjob-secret").Data["POSTGRES_CONNECTION_STRING"]); got != s.PostgresDSN {
		t.Errorf("connection string in the allowed namespace = %q", got)
	}
	if c := meta.FindStatusCondition(j.Status.Conditions, v1alpha1.TypeNamespaceAllowed); c != nil {
		t.Errorf("the condition remains: %+v", c)
	}
}

// The CronJob of an earlier release gets the new image. Its Secret, which a tenant could also
// have forged, does not get the new password.
func TestExistingCostJobInOtherNamespaceKeepsRunning(t *testing.T) {
	env := newTestEnv(t)
	j := env.create(t, &v1alpha1.CostJob{})
	apitest.Converge(t, env.newReconciler(settings()), j, env.writes, env.synced(j, metav1.ConditionTrue, ""))

	upgraded := settings()
	upgraded.SecretNamespaces = []string{"platform"}
	upgraded.Image = "registry.example.org/provider-finops:v2"
	upgraded.PostgresDSN = "postgres://finops:rotated@db/finops"
	r := env.newReconciler(upgraded)
	apitest.Converge(t, r, j, env.writes, env.synced(j, metav1.ConditionTrue, ""))
	env.waitForEvent(t, j, "NamespaceNotAllowed")
	if !meta.IsStatusConditionTrue(j.Status.Conditions, v1alpha1.TypeReady) || !meta.IsStatusConditionFalse(j.Status.Conditions, v1alpha1.TypeNamespaceAllowed) {
		t.Errorf("want Ready=True and NamespaceAllowed=False, got %+v", j.Status.Conditions)
	}
	if got := env.cronJob(t.Context(), t, j).Spec.JobTemplate.Spec.Template.Spec.Containers[0].Image; got != upgraded.Image {
		t.Errorf("image = %q, want %q", got, upgraded.Image)
	}
	if got := string(env.secret(t, "hourly-costjob-secret").Data["POSTGRES_CONNECTION_STRING"]); got != settings().PostgresDSN {
		t.Errorf("connection string = %q, want the earlier one", got)
	}
	apitest.AssertNoWrites(t, r, j, env.writes)
}

package costjob

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

// A restore from backup drops owner references or leaves a stale UID. The CostJob
// must adopt such objects, but not those of another owner.
func TestAdoption(t *testing.T) {
	owner := func(apiVersion, name string) []metav1.OwnerReference {
		return []metav1.OwnerReference{{APIVersion: apiVersion, Kind: "CostJob", Name: name, UID: "former", Controller: new(true)}}
	}
	cases := map[string]struct {
		owners []metav1.OwnerReference
		synced metav1.ConditionStatus
	}{
		"NoOwner":      {nil, metav1.ConditionTrue},
		"StaleOwner":   {owner("finops.stakater.com/v1alpha1", "hourly"), metav1.ConditionTrue},
		"OtherCostJob": {owner("finops.stakater.com/v1alpha1", "daily"), metav1.ConditionFalse},
		"OtherGroup":   {owner("example.org/v1", "hourly"), metav1.ConditionFalse},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			env := newTestEnv(t)
			j := env.create(t, &v1alpha1.CostJob{})
			apitest.Converge(t, env.newReconciler(settings()), j, env.writes, env.synced(j, metav1.ConditionTrue, ""))
			database := env.secret(t, "hourly-costjob-secret")
			if tc.owners != nil { // See TestDetachedSecretIsKept for the ownerless case.
				database.Data["POSTGRES_CONNECTION_STRING"] = []byte("postgres://former")
			}
			restored := []client.Object{env.cronJob(t.Context(), t, j), database, env.secret(t, "hourly-costjob-opencost")}
			for _, o := range restored {
				o.SetOwnerReferences(tc.owners)
				if err := env.c.Update(t.Context(), o); err != nil {
					t.Fatal(err)
				}
			}

			apitest.Converge(t, env.newReconciler(settings()), j, env.writes, env.synced(j, tc.synced, ""))
			adopted := tc.synced == metav1.ConditionTrue
			for _, o := range restored {
				if err := env.c.Get(t.Context(), client.ObjectKeyFromObject(o), o); err != nil {
					t.Fatal(err)
				}
				if metav1.IsControlledBy(o, j) != adopted || len(o.GetOwnerReferences()) != 1 {
					t.Errorf("%s: owners %v, want adopted = %t", o.GetName(), o.GetOwnerReferences(), adopted)
				}
			}
			if got := string(database.Data["POSTGRES_CONNECTION_STRING"]); (got == settings().PostgresDSN) != adopted {
				t.Errorf("connection string %q, want updated = %t", got, adopted)
			}
		})
	}
}

// A user removes the Secret's owner and edits it, to give the pods other
// credentials.
func TestDetachedSecretIsKept(t *testing.T) {
	for name, deleted := range map[string]bool{"CronJobDeleted": true, "CronJobRestored": false} {
		t.Run(name, func(t *testing.T) {
			env := newTestEnv(t)
			j, r := env.create(t, &v1alpha1.CostJob{}), env.newReconciler(settings())
			apitest.Converge(t, r, j, env.writes, env.synced(j, metav1.ConditionTrue, ""))
			cronJob, detached := env.cronJob(t.Context(), t, j), env.secret(t, "hourly-costjob-secret")
			detached.Data["POSTGRES_CONNECTION_STRING"] = []byte("postgres://restricted")
			for _, o := range []client.Object{cronJob, detached} {
				o.SetOwnerReferences(nil)
				if err := env.c.Update(t.Context(), o); err != nil {
					t.Fatal(err)
				}
			}
			if deleted {
				if err := env.c.Delete(t.Context(), cronJob); err != nil {
					t.Fatal(err)
				}
			}

			apitest.Converge(t, r, j, env.writes, env.synced(j, metav1.ConditionTrue, ""))
			if got := env.secret(t, detached.Name); got.ResourceVersion != detached.ResourceVersion {
				t.Fatal("the detached Secret was written")
			}
			env.waitForEvent(t, j, "SecretNotAdopted")
			apitest.AssertNoWrites(t, r, j, env.writes)
		})
	}
}

// TestUserSecretIsNotAdopted also checks that the pods get the OpenCost URL,
// which a user's database Secret does not contain.
func TestUserSecretIsNotAdopted(t *testing.T) {
	env := newTestEnv(t)
	supplied := &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: env.ns, Name: "hourly-costjob-secret"},
		StringData: map[string]string{"POSTGRES_CONNECTION_STRING": "postgres://restricted"},
	}
	if err := env.c.Create(t.Context(), supplied); err != nil {
		t.Fatal(err)
	}
	j := env.create(t, &v1alpha1.CostJob{})
	apitest.Converge(t, env.newReconciler(settings()), j, env.writes, env.synced(j, metav1.ConditionTrue, ""))

	if got := env.secret(t, supplied.Name); got.ResourceVersion != supplied.ResourceVersion {
		t.Error("the user's Secret was written")
	}
	if got := string(env.secret(t, "hourly-costjob-opencost").Data["OPENCOST_CONNECTION_STRING"]); got != "http://me:hunter2@opencost.opencost:9003" {
		t.Errorf("OpenCost URL = %q", got)
	}
}

func (env *testEnv) secret(t *testing.T, name string) *corev1.Secret {
	t.Helper()
	s := &corev1.Secret{}
	if err := env.c.Get(t.Context(), client.ObjectKey{Namespace: env.ns, Name: name}, s); err != nil {
		t.Fatal(err)
	}

	return s
}

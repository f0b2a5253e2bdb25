package costjob

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

// ready returns a check of the Ready condition at the current generation.
func (env *testEnv) ready(j *v1alpha1.CostJob, want metav1.ConditionStatus, reason, message string) func(ctx context.Context) error {
	return func(ctx context.Context) error {
		if err := env.c.Get(ctx, client.ObjectKeyFromObject(j), j); err != nil {
			return err
		}
		c := meta.FindStatusCondition(j.Status.Conditions, v1alpha1.TypeReady)
		if c == nil || c.Status != want || c.Reason != reason || c.Message != message || c.ObservedGeneration != j.Generation {
			return fmt.Errorf("want Ready=%s %s %q, got %+v", want, reason, message, c)
		}
		return nil
	}
}

// TestReady checks that Ready tracks whether the CronJob is up to date.
func TestReady(t *testing.T) {
	env := newTestEnv(t)
	j := env.create(t, &v1alpha1.CostJob{})
	settle := func(s Settings, want metav1.ConditionStatus, reason, message string) {
		t.Helper()
		apitest.Converge(t, env.newReconciler(s), j, env.writes, env.ready(j, want, reason, message))
	}
	const (
		scheduledMessage = `CronJob "hourly-cronjob" runs at "0 0 * * *"`
		noImageMessage   = "cannot create a CronJob: the collector image is not configured: set OPERATOR_IMAGE"
	)
	imageless := settings()
	imageless.Image = ""

	settle(imageless, metav1.ConditionFalse, "NotScheduled", noImageMessage)
	settle(settings(), metav1.ConditionTrue, "Scheduled", scheduledMessage)
	apitest.AssertNoWrites(t, env.newReconciler(settings()), j, env.writes)

	since := meta.FindStatusCondition(j.Status.Conditions, v1alpha1.TypeReady).LastTransitionTime
	j.Spec.Interval.Duration = time.Hour
	if err := env.c.Update(t.Context(), j); err != nil {
		t.Fatal(err)
	}
	settle(settings(), metav1.ConditionTrue, "Scheduled", `CronJob "hourly-cronjob" runs at "0 * * * *"`)
	if got := meta.FindStatusCondition(j.Status.Conditions, v1alpha1.TypeReady).LastTransitionTime; !got.Equal(&since) {
		t.Errorf("lastTransitionTime after a successful edit: want %s, got %s", since, got)
	}

	// An existing CronJob that cannot be updated also makes Ready False.
	settle(imageless, metav1.ConditionFalse, "NotScheduled", noImageMessage)
	settle(settings(), metav1.ConditionTrue, "Scheduled", `CronJob "hourly-cronjob" runs at "0 * * * *"`)
}

// TestCronJobRejected checks that an API validation error appears in Ready.
func TestCronJobRejected(t *testing.T) {
	env := newTestEnv(t)
	j := env.create(t, &v1alpha1.CostJob{ObjectMeta: metav1.ObjectMeta{Annotations: map[string]string{v1alpha1.AnnotationServiceAccount: "Not A Name"}}})
	apitest.Eventually(t, "the Ready condition", func(ctx context.Context) error {
		if _, err := env.newReconciler(settings()).Reconcile(ctx, reconcile.Request{NamespacedName: client.ObjectKeyFromObject(j)}); err != nil {
			return err
		}
		if err := env.synced(j, metav1.ConditionFalse, "")(ctx); j.Status.Conditions == nil {
			return err
		}
		if c := meta.FindStatusCondition(j.Status.Conditions, v1alpha1.TypeReady); c == nil || c.Reason != v1alpha1.ReasonNotScheduled || !strings.Contains(c.Message, "serviceAccountName") {
			return fmt.Errorf("want Ready=False NotScheduled naming serviceAccountName, got %+v", j.Status.Conditions)
		}
		return nil
	})
}

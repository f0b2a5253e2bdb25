package costjob

import (
	"context"
	"fmt"
	"math"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

// The expected minutes are 15 of fixed overhead, 6 recent hours at 5 each (2 to
// fetch and 3 to insert), and 2 for each older hour within the backfill limit (72 -
// 5 = 67 by default).
func TestDeadline(t *testing.T) {
	cases := map[string]struct {
		fetch    time.Duration
		backfill string
		want     int64
	}{
		"Defaults":      {want: (15 + 6*5 + 67*2) * 60},
		"NoBackfill":    {backfill: "0", want: (15 + 6*5) * 60},
		"LongBackfill":  {backfill: "405", want: (15 + 6*5 + 400*2) * 60},
		"CappedCatchUp": {fetch: time.Hour, want: (15 + 6*63 + 67*30) * 60},
		"NoOverflow":    {fetch: math.MaxInt64, want: math.MaxInt32},
	}
	for name, tc := range cases {
		s := settings()
		s.Variables = map[string]string{"MAX_BACKFILL_HOURS": tc.backfill}
		c, err := s.cronJob(&v1alpha1.CostJob{Spec: v1alpha1.CostJobSpec{OpenCostFetchTimeout: &metav1.Duration{Duration: tc.fetch}}})
		if err != nil {
			t.Fatal(err)
		}
		if got := *c.Spec.JobTemplate.Spec.ActiveDeadlineSeconds; got != tc.want {
			t.Errorf("%s: activeDeadlineSeconds = %d, want %d", name, got, tc.want)
		}
	}
}

// TestStuckJobIsReplaced runs the CronJob controller of Kubernetes against a Job
// that was created without a deadline.
func TestStuckJobIsReplaced(t *testing.T) {
	env := newTestEnv(t)
	r := env.newReconciler(settings())
	j := env.create(t, &v1alpha1.CostJob{Spec: v1alpha1.CostJobSpec{Interval: metav1.Duration{Duration: time.Minute}}})
	apitest.Converge(t, r, j, env.writes, env.synced(j, metav1.ConditionTrue, ""))

	c := env.cronJob(t.Context(), t, j)
	stuck := &batchv1.Job{Spec: *c.Spec.JobTemplate.Spec.DeepCopy(), ObjectMeta: metav1.ObjectMeta{
		Namespace: env.ns, Name: "stuck",
		OwnerReferences: []metav1.OwnerReference{*metav1.NewControllerRef(c, batchv1.SchemeGroupVersion.WithKind("CronJob"))},
	}}
	stuck.Spec.ActiveDeadlineSeconds = nil
	if err := env.c.Create(t.Context(), stuck); err != nil {
		t.Fatal(err)
	}
	activeFor := func(d time.Duration) {
		c.Status.Active = []corev1.ObjectReference{{Namespace: env.ns, Name: stuck.Name, UID: stuck.UID}}
		c.Status.LastScheduleTime = new(metav1.NewTime(time.Now().Add(-d))) //nolint:forbidigo // Kubernetes schedules by the real clock.
		if err := env.c.Status().Update(t.Context(), c); err != nil {
			t.Fatal(err)
		}
	}
	wantPolicy := func(want batchv1.ConcurrencyPolicy) {
		apitest.Converge(t, r, j, env.writes, func(ctx context.Context) error {
			if got := env.cronJob(ctx, t, j).Spec.ConcurrencyPolicy; got != want {
				return fmt.Errorf("concurrencyPolicy = %s, want %s", got, want)
			}
			return nil
		})
	}

	activeFor(2 * time.Hour)
	wantPolicy(batchv1.ForbidConcurrent)
	activeFor(4 * time.Hour)
	wantPolicy(batchv1.ReplaceConcurrent)

	apitest.ControllerManager(t, apitest.CronJobs)
	apitest.Eventually(t, "the deletion of the stuck Job", func(ctx context.Context) error {
		if err := env.c.Get(ctx, client.ObjectKeyFromObject(stuck), stuck); !kerrors.IsNotFound(err) {
			return errNotDeleted(err)
		}
		return nil
	})
	wantPolicy(batchv1.ForbidConcurrent)
}

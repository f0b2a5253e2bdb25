package install

import (
	"context"
	"fmt"
	"io"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

const (
	pollInterval = time.Second

	// activationTimeout limits the wait for a set's Subscriptions once the controller runs.
	activationTimeout = 2 * time.Minute

	// sampleDelay is the time that Prometheus gets to store the samples of a minute.
	sampleDelay = 5 * time.Second
)

// A FirstRun names the CostJobs to run after an installation.
type FirstRun struct {
	Namespace string
	CostJobs  []string // In order.
	Set       string   // If not empty, a SubscriptionSet whose Subscriptions the run is to charge.
	Clock     clock.Clock
}

// Collect runs each CostJob once, as a Job of its CronJob, and stops at the first failure.
// It does nothing if all of them have succeeded before.
func Collect(ctx context.Context, c client.Client, r FirstRun, out io.Writer) error {
	done, err := r.succeeded(ctx, c)
	if err != nil {
		return err
	}
	if done {
		fmt.Fprintln(out, "the collectors have already run")
		return nil
	}
	fmt.Fprintln(out, "waiting for the controller to create the CronJobs")
	cronJobs := make([]batchv1.CronJob, len(r.CostJobs))
	for i, name := range r.CostJobs {
		key := client.ObjectKey{Namespace: r.Namespace, Name: name + "-cronjob"}
		if err := await(ctx, c, key, &cronJobs[i], func() bool { return true }); err != nil {
			return err
		}
	}
	if r.Set != "" {
		r.awaitUsage(ctx, c, out)
	}
	for i := range cronJobs {
		if err := r.runOnce(ctx, c, &cronJobs[i], out); err != nil {
			return err
		}
	}
	return nil
}

func (r FirstRun) succeeded(ctx context.Context, c client.Client) (bool, error) {
	for _, name := range r.CostJobs {
		var job v1alpha1.CostJob
		if err := c.Get(ctx, client.ObjectKey{Namespace: r.Namespace, Name: name}, &job); err != nil {
			return false, fmt.Errorf("cannot read CostJob %s: %w", name, err)
		}
		if job.Status.LastSuccessfulExecutionTime == nil {
			return false, nil
		}
	}
	return true, nil
}

// awaitUsage waits for the set's Subscriptions and for the end of their first whole minute.
// If they stay inactive, the run still tests the collectors.
func (r FirstRun) awaitUsage(ctx context.Context, c client.Client, out io.Writer) {
	fmt.Fprintln(out, "waiting for the Subscriptions of SubscriptionSet", r.Set)
	limited, cancel := context.WithTimeout(ctx, activationTimeout)
	defer cancel()
	var set v1alpha1.SubscriptionSet
	err := await(limited, c, client.ObjectKey{Name: r.Set}, &set, func() bool {
		return len(set.Status.Conditions) > 0 && int(set.Status.Active)+len(set.Status.Skipped) >= int(set.Status.Selected)
	})
	if err != nil {
		fmt.Fprintf(out, "only %d of %d Subscriptions are active; see kubectl describe subscriptionset %s\n", set.Status.Active, set.Status.Selected, r.Set)
		return
	}
	fmt.Fprintln(out, "waiting for the first whole minute of usage")
	select {
	case <-ctx.Done():
	case <-r.Clock.After(untilMeasured(r.Clock.Now())):
	}
}

// untilMeasured returns the time until Prometheus has a whole minute that starts after now.
// The rest of the current minute can end before the first scrape of the release's pods.
func untilMeasured(now time.Time) time.Duration {
	return now.Truncate(time.Minute).Add(2*time.Minute + sampleDelay).Sub(now)
}

// runOnce is like "kubectl create job --from", and waits for the result.
func (r FirstRun) runOnce(ctx context.Context, c client.Client, cronJob *batchv1.CronJob, out io.Writer) error {
	template := cronJob.Spec.JobTemplate
	job := &batchv1.Job{ObjectMeta: template.ObjectMeta, Spec: template.Spec}
	job.Namespace = cronJob.Namespace
	// A collector reads a number at the end of the name as its scheduled time.
	job.Name = fmt.Sprintf("%s-%d-first", cronJob.Name, r.Clock.Now().Unix())
	job.OwnerReferences = []metav1.OwnerReference{{APIVersion: "batch/v1", Kind: "CronJob", Name: cronJob.Name, UID: cronJob.UID, Controller: new(true)}}
	metav1.SetMetaDataAnnotation(&job.ObjectMeta, "cronjob.kubernetes.io/instantiate", "manual")
	if err := c.Create(ctx, job); err != nil {
		return fmt.Errorf("cannot create Job %s: %w", job.Name, err)
	}
	fmt.Fprintln(out, "running Job", job.Name)
	err := await(ctx, c, client.ObjectKeyFromObject(job), job, func() bool { return has(job, batchv1.JobComplete) || has(job, batchv1.JobFailed) })
	if err != nil {
		return err
	}
	if has(job, batchv1.JobFailed) {
		return fmt.Errorf("the first collection failed: read kubectl logs job/%s -n %s, correct the values and run helm upgrade", job.Name, job.Namespace)
	}
	return nil
}

func has(job *batchv1.Job, condition batchv1.JobConditionType) bool {
	for _, c := range job.Status.Conditions {
		if c.Type == condition {
			return c.Status == corev1.ConditionTrue
		}
	}
	return false
}

// await reads an object until it exists and done returns true.
func await(ctx context.Context, c client.Client, key client.ObjectKey, o client.Object, done func() bool) error {
	err := wait.PollUntilContextCancel(ctx, pollInterval, true, func(ctx context.Context) (bool, error) {
		err := c.Get(ctx, key, o)
		return err == nil && done(), client.IgnoreNotFound(err)
	})
	if err != nil {
		return fmt.Errorf("cannot wait for %s: %w", key.Name, err)
	}
	return nil
}

package costjob

import (
	"math"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/internal/billing/config"
)

// startAllowance covers scheduling a pod and pulling its image.
const startAllowance = 5 * time.Minute

// deadlineSeconds returns the activeDeadlineSeconds for the Jobs of a CronJob,
// from the timeouts and limits in its environment.
//
// A run fetches older hours that were missed (catch-up), then the recent ones. The
// deadline lets it reach the recent hours even if every catch-up request times out.
// Each catch-up hour adds at most 30 minutes, so that a stuck Job ends before the
// hours it delays exceed MAX_BACKFILL_HOURS. Both collectors commit as they go, so
// the next run continues an interrupted one.
func deadlineSeconds(c *batchv1.CronJob) int64 {
	v := config.New(func(name string) string { return variable(c, name) })
	limits := v.Limits()
	fetch := v.OpenCostFetchTimeout().Seconds()
	insert := v.DatabaseInsertTimeout().Seconds()

	// Connect and lock; read the CostJob and the PriceBooks; finalize; write the status.
	fixed := startAllowance.Seconds() + 2*v.DatabaseInitTimeout().Seconds() + 2*v.KubernetesTimeout().Seconds() +
		insert + v.StatusUpdateTimeout().Seconds()
	window := float64(limits.LookbackHours+1) * (fetch + insert)
	catchUp := float64(max(limits.BackfillHours-limits.LookbackHours, 0)) * min(fetch, time.Hour.Seconds()/2)

	return int64(min(math.Ceil(fixed+window+catchUp), math.MaxInt32))
}

// replaceStuckJob sets the concurrency policy to Replace while the active Job is
// past the deadline, so that Kubernetes deletes it at the next scheduled time.
// This ends Jobs created without a deadline and needs no RBAC permission on Jobs.
func replaceStuckJob(wanted, current *batchv1.CronJob, now time.Time) {
	if current == nil || len(current.Status.Active) == 0 || current.Status.LastScheduleTime == nil {
		return
	}
	allowed := time.Duration(*wanted.Spec.StartingDeadlineSeconds+*wanted.Spec.JobTemplate.Spec.ActiveDeadlineSeconds) * time.Second
	if now.Sub(current.Status.LastScheduleTime.Time) > allowed {
		wanted.Spec.ConcurrencyPolicy = batchv1.ReplaceConcurrent
	}
}

// replacesJobs selects the CronJobs whose status changes need a reconcile, to
// restore Forbid as soon as the stuck Job is gone.
func replacesJobs(o client.Object) bool {
	c, ok := o.(*batchv1.CronJob)

	return ok && c.Spec.ConcurrencyPolicy == batchv1.ReplaceConcurrent
}

package costjob

import (
	"fmt"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	batchv1 "k8s.io/api/batch/v1"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

// silentRunThreshold is how long after its scheduled time a run may lack an
// execution record. A pod that cannot start cannot report that itself.
const silentRunThreshold = 5 * time.Minute

// silentRun returns a warning if the active Job is past silentRunThreshold
// without an execution record. The controller does not read pods, so the message
// gives the kubectl command that does.
func silentRun(j *v1alpha1.CostJob, c *batchv1.CronJob, now time.Time) (event.Event, bool) {
	if c == nil || len(c.Status.Active) == 0 || c.Status.LastScheduleTime == nil {
		return event.Event{}, false
	}
	due := c.Status.LastScheduleTime.Time
	if now.Sub(due) < silentRunThreshold {
		return event.Event{}, false
	}
	for _, record := range j.Status.ExecutionHistory {
		if !record.ExecutionTime.Time.Before(due) {
			return event.Event{}, false
		}
	}
	job := c.Status.Active[0].Name

	return event.Warning(reasonRunSilent, fmt.Errorf(
		"the run of Job %q, due at %s, has not finished and blocks later runs; if its pod does not start, \"kubectl describe pods -n %s -l batch.kubernetes.io/job-name=%s\" shows the cause",
		job, due.UTC().Format(time.RFC3339), c.Namespace, job)), true
}

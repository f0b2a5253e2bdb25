package costjob

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

// TestSilentRun checks when a Job that has written no execution record causes a
// warning.
func TestSilentRun(t *testing.T) {
	due := time.Date(2026, 4, 1, 13, 0, 0, 0, time.UTC)
	active := []corev1.ObjectReference{{Name: "charges-cronjob-29584140"}}
	cronJob := func(due time.Time, active []corev1.ObjectReference) *batchv1.CronJob {
		return &batchv1.CronJob{
			ObjectMeta: metav1.ObjectMeta{Namespace: "system", Name: "charges-cronjob"},
			Status:     batchv1.CronJobStatus{Active: active, LastScheduleTime: &metav1.Time{Time: due}},
		}
	}
	cases := map[string]struct {
		reason  string
		cronJob *batchv1.CronJob
		records []time.Time
		now     time.Time
		want    bool
	}{
		"None":           {"No run is due without a CronJob.", nil, nil, due.Add(time.Hour), false},
		"NeverDue":       {"No run is due before the first scheduled time.", &batchv1.CronJob{}, nil, due.Add(time.Hour), false},
		"BelowThreshold": {"A run below the threshold is not reported.", cronJob(due, active), nil, due.Add(silentRunThreshold - time.Second), false},
		"Ended":          {"A finished Job reports its result in its own status.", cronJob(due, nil), nil, due.Add(time.Hour), false},
		"Silent":         {"An active Job without a record is reported at the threshold.", cronJob(due, active), nil, due.Add(silentRunThreshold), true},
		"Before":         {"The record of an earlier run does not count.", cronJob(due, active), []time.Time{due.Add(-time.Hour)}, due.Add(silentRunThreshold), true},
		"Failed":         {"The record of a failed attempt shows that the pod starts.", cronJob(due, active), []time.Time{due, due.Add(-time.Hour)}, due.Add(silentRunThreshold), false},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			j := &v1alpha1.CostJob{}
			for _, at := range tc.records {
				j.Status.ExecutionHistory = append(j.Status.ExecutionHistory, v1alpha1.ExecutionRecord{ExecutionTime: metav1.NewTime(at)})
			}
			e, got := silentRun(j, tc.cronJob, tc.now)
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("%s\n-want, +got:\n%s", tc.reason, diff)
			}
			if got && !strings.Contains(e.Message, `Job "charges-cronjob-29584140", due at 2026-04-01T13:00:00Z`) {
				t.Errorf("%s\ngot message %q", tc.reason, e.Message)
			}
		})
	}
}

package costjob

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/prometheus/client_golang/prometheus/testutil"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

func TestMergeEnv(t *testing.T) {
	ref := &corev1.EnvVarSource{FieldRef: &corev1.ObjectFieldSelector{FieldPath: "metadata.name"}}
	cases := map[string]struct {
		reason             string
		template, computed []corev1.EnvVar
		want               []corev1.EnvVar
	}{
		"TemplateOnly": {
			reason:   "Template variables are kept.",
			template: []corev1.EnvVar{{Name: "A", Value: "1"}},
			want:     []corev1.EnvVar{{Name: "A", Value: "1"}},
		},
		"Both": {
			reason:   "A computed variable replaces the whole entry in place.",
			template: []corev1.EnvVar{{Name: "A", ValueFrom: ref}, {Name: "B", Value: "2"}},
			computed: []corev1.EnvVar{{Name: "A", Value: "1"}},
			want:     []corev1.EnvVar{{Name: "A", Value: "1"}, {Name: "B", Value: "2"}},
		},
		"ComputedOnly": {
			reason:   "New computed variables are appended.",
			template: []corev1.EnvVar{{Name: "A", Value: "1"}},
			computed: []corev1.EnvVar{{Name: "B", ValueFrom: ref}},
			want:     []corev1.EnvVar{{Name: "A", Value: "1"}, {Name: "B", ValueFrom: ref}},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			before := append([]corev1.EnvVar(nil), tc.template...)
			if diff := cmp.Diff(tc.want, mergeEnv(tc.template, tc.computed)); diff != "" {
				t.Errorf("\n%s\nmergeEnv(): -want, +got:\n%s", tc.reason, diff)
			}
			if diff := cmp.Diff(before, tc.template); diff != "" {
				t.Errorf("the template itself was changed: -want, +got:\n%s", diff)
			}
		})
	}
}

func TestMeterJob(t *testing.T) {
	s := settings()
	s.OpenCostToken = "hunter2"
	s.Prometheus.URL, s.Prometheus.Token, s.Prometheus.Headers, s.Prometheus.CAFile = "https://prometheus", "hunter2", "X-Key: hunter2", "/ca.crt"
	s.Prometheus.SigV4Region = "eu-west-1"
	j := &v1alpha1.CostJob{ObjectMeta: metav1.ObjectMeta{Name: "meters"}, Spec: v1alpha1.CostJobSpec{Type: v1alpha1.CostJobTypeCustomMeterCollection}}
	c, err := s.cronJob(j)
	if err != nil {
		t.Fatal(err)
	}
	data := map[string]string{}
	for _, secret := range s.secrets(j) {
		for key, value := range secret.Data {
			data[secret.Name+"/"+key] = string(value)
		}
	}
	loader := c.Spec.JobTemplate.Spec.Template.Spec.Containers[0]
	got := map[string]string{"args": strings.Join(loader.Args, " "), "ca": variable(c, "PROMETHEUS_CA_FILE"), "region": variable(c, "PROMETHEUS_SIGV4_REGION")}
	for _, v := range loader.Env {
		if v.ValueFrom != nil && v.ValueFrom.SecretKeyRef != nil {
			got[v.Name] = data[v.ValueFrom.SecretKeyRef.Name+"/"+v.ValueFrom.SecretKeyRef.Key]
		}
	}
	want := map[string]string{
		"args": "--mode=meterjob", "ca": "/ca.crt", "region": "eu-west-1", "POSTGRES_CONNECTION_STRING": s.PostgresDSN,
		"PROMETHEUS_URL": "https://prometheus", "PROMETHEUS_BEARER_TOKEN": "hunter2", "PROMETHEUS_HEADERS": "X-Key: hunter2",
	}
	if diff := cmp.Diff(want, got); diff != "" || strings.Contains(c.String(), "hunter2") || c.Spec.JobTemplate.Spec.ActiveDeadlineSeconds == nil {
		t.Errorf("the CronJob must have a deadline and no secret; -want, +got:\n%s", diff)
	}
}

// TestSchedulingSettings checks that every interval uses UTC and a five-minute
// starting deadline. A deadline of seconds misses runs
// (kubernetes/kubernetes#86647).
func TestSchedulingSettings(t *testing.T) {
	type times struct {
		Schedule, Zone           string
		Deadline                 int64
		Policy                   batchv1.ConcurrencyPolicy
		Succeeded, Failed, Tries int32
	}
	for interval, schedule := range map[time.Duration]string{
		time.Minute: "* * * * *", 5 * time.Minute: "*/5 * * * *", time.Hour: "0 * * * *", 6 * time.Hour: "0 */6 * * *",
		12 * time.Hour: "0 */12 * * *", 24 * time.Hour: "0 0 * * *", 7 * time.Minute: "0 0 * * *", 0: "0 0 * * *",
	} {
		for _, kind := range []v1alpha1.CostJobType{v1alpha1.CostJobTypeResourceCostCollection, v1alpha1.CostJobTypeSubscriptionChargeCollection} {
			c, err := settings().cronJob(&v1alpha1.CostJob{
				ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: "hourly"}, Spec: v1alpha1.CostJobSpec{Type: kind, Interval: metav1.Duration{Duration: interval}},
			})
			if err != nil {
				t.Fatal(err)
			}
			got := times{
				c.Spec.Schedule, *c.Spec.TimeZone, *c.Spec.StartingDeadlineSeconds, c.Spec.ConcurrencyPolicy,
				*c.Spec.SuccessfulJobsHistoryLimit, *c.Spec.FailedJobsHistoryLimit, *c.Spec.JobTemplate.Spec.BackoffLimit,
			}
			if diff := cmp.Diff(times{schedule, "Etc/UTC", 300, batchv1.ForbidConcurrent, 3, 3, 2}, got); diff != "" {
				t.Errorf("%s every %s: -want, +got:\n%s", kind, interval, diff)
			}
		}
	}
}

// TestClockOffsetReachesPods also checks that a zero offset omits the flag.
func TestClockOffsetReachesPods(t *testing.T) {
	for offset, want := range map[time.Duration][]string{
		0:          {"--mode=collectionjob"},
		-time.Hour: {"--mode=collectionjob", "--clock-offset=-1h0m0s"},
	} {
		s := settings()
		s.ClockOffset = offset
		c, err := s.cronJob(&v1alpha1.CostJob{
			ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: "hourly"}, Spec: v1alpha1.CostJobSpec{Type: v1alpha1.CostJobTypeSubscriptionChargeCollection},
		})
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(want, c.Spec.JobTemplate.Spec.Template.Spec.Containers[0].Args); diff != "" {
			t.Errorf("offset %s: -want, +got:\n%s", offset, diff)
		}
	}
}

// TestMetrics uses a CostJob that failed twice since its last success.
func TestMetrics(t *testing.T) {
	at := metav1.Date(2026, 4, 1, 9, 0, 0, 0, time.UTC)
	record := func(s v1alpha1.ExecutionStatus) v1alpha1.ExecutionRecord {
		return v1alpha1.ExecutionRecord{ExecutionTime: at, Status: s}
	}
	j := &v1alpha1.CostJob{
		ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: "hourly"},
		Spec:       v1alpha1.CostJobSpec{Type: v1alpha1.CostJobTypeResourceCostCollection},
		Status: v1alpha1.CostJobStatus{
			LastSuccessfulExecutionTime: &at,
			ExecutionHistory: []v1alpha1.ExecutionRecord{
				record(v1alpha1.ExecutionStatusFailed), record(v1alpha1.ExecutionStatusFailed),
				record(v1alpha1.ExecutionStatusSuccess), record(v1alpha1.ExecutionStatusFailed),
			},
		},
	}
	want := `
# HELP finops_costjob_consecutive_failures Consecutive failed runs of the CostJob, up to the length of its execution history.
# TYPE finops_costjob_consecutive_failures gauge
finops_costjob_consecutive_failures{name="hourly",namespace="ns",type="ResourceCostCollection"} 2
# HELP finops_costjob_last_success_timestamp_seconds Start time of the CostJob's last successful run.
# TYPE finops_costjob_last_success_timestamp_seconds gauge
finops_costjob_last_success_timestamp_seconds{name="hourly",namespace="ns",type="ResourceCostCollection"} 1.775034e+09
`
	c := collector{reader: fake.NewClientBuilder().WithScheme(apitest.Scheme()).WithObjects(j).Build()}
	if err := testutil.CollectAndCompare(c, strings.NewReader(want)); err != nil {
		t.Error(err)
	}
}

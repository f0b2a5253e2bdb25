package costjob

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/prometheus/client_golang/prometheus"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

func closeJob(name string, day int) *v1alpha1.CostJob {
	return &v1alpha1.CostJob{
		ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: name, CreationTimestamp: metav1.Date(2027, 2, day, 0, 0, 0, 0, time.UTC)},
		Spec: v1alpha1.CostJobSpec{
			Type: v1alpha1.CostJobTypeMonthClose, Interval: metav1.Duration{Duration: time.Hour},
			MonthClose: &v1alpha1.MonthClose{Issuer: v1alpha1.Issuer{Name: "Platform"}},
		},
	}
}

func TestCloseJob(t *testing.T) {
	j, s := closeJob("close", 1), settings()
	j.Spec.MonthClose.Delivery.Mail = &v1alpha1.MailDelivery{CredentialsSecret: "smtp"}
	c, err := s.cronJob(j)
	if err != nil {
		t.Fatal(err)
	}
	loader := c.Spec.JobTemplate.Spec.Template.Spec.Containers[0]
	got := loader.Args
	for _, v := range loader.Env {
		if v.ValueFrom != nil && v.ValueFrom.SecretKeyRef != nil && v.ValueFrom.SecretKeyRef.Optional != nil {
			got = append(got, v.Name+" "+v.ValueFrom.SecretKeyRef.Name+"/"+v.ValueFrom.SecretKeyRef.Key)
		}
	}
	if diff := cmp.Diff([]string{"--mode=closejob", "SMTP_USERNAME smtp/username", "SMTP_PASSWORD smtp/password"}, got); diff != "" || len(s.secrets(j)) != 1 {
		t.Errorf("it needs only the database's Secret; -want, +got:\n%s", diff)
	}

	j.Spec.MonthClose.Issuer.Name = "\u682a"
	if err := checkMonthClose(j); err == nil || !strings.Contains(err.Error(), "spec.monthClose.issuer") {
		t.Errorf("an issuer that no PDF can show: %v", err)
	}
	j.Spec.Type, j.Status.MonthClose = v1alpha1.CostJobTypeResourceCostCollection, &v1alpha1.MonthCloseStatus{}
	j.Report(metav1.Condition{Type: v1alpha1.TypeDelivered})
	if err := checkMonthClose(j); err != nil || j.Status.MonthClose != nil || len(j.Status.Conditions) > 0 {
		t.Errorf("another type keeps %+v, %v", j.Status, err)
	}
}

func TestMonthCloseMetrics(t *testing.T) {
	deadline := func(month time.Month, day int) float64 {
		return float64(time.Date(2027, month, day, 2, 0, 0, 0, time.UTC).Unix())
	}
	ran, later := closeJob("close", 1), closeJob("close", 1)
	ran.Status.MonthClose = &v1alpha1.MonthCloseStatus{
		LastClosed: "2027-02", NextMonth: "2027-03", Blockers: map[string]int32{"HoursMissing": 2}, Warnings: map[string]int32{"NoUsage": 1}, FailedDeliveries: 3,
		Review: &v1alpha1.ReviewStatus{HeldTotals: 4, Drafts: []v1alpha1.DraftDelivery{{Error: "refused"}, {}}},
	}
	later.Spec.MonthClose.FirstMonth = "2027-06"
	for name, tc := range map[string]struct {
		job  *v1alpha1.CostJob
		want map[string]float64
	}{
		"NeverRan":          {closeJob("close", 1), map[string]float64{"deadline_timestamp_seconds close ns": deadline(2, 2)}},
		"CreatedAfterGrace": {closeJob("close", 10), map[string]float64{"deadline_timestamp_seconds close ns": deadline(2, 10)}},
		"StartsLater":       {later, map[string]float64{"deadline_timestamp_seconds close ns": deadline(7, 2)}},
		"Ran": {ran, map[string]float64{
			"deadline_timestamp_seconds close ns": deadline(4, 2), "blockers close ns HoursMissing": 2, "warnings close ns 2027-02 NoUsage": 1,
			"deliveries close ns failed": 3, "deliveries close ns pending": 0, "held_totals close ns": 4, "failed_drafts close ns": 1,
		}},
	} {
		registry := prometheus.NewPedanticRegistry()
		registry.MustRegister(collector{reader: fake.NewClientBuilder().WithScheme(apitest.Scheme()).WithObjects(tc.job, closeJob("a-duplicate", 20)).Build()})
		families, err := registry.Gather()
		got := map[string]float64{}
		for _, family := range families {
			for _, m := range family.GetMetric() {
				if metric, ok := strings.CutPrefix(family.GetName(), "finops_month_close_"); ok {
					key := []string{metric}
					for _, label := range m.GetLabel() {
						key = append(key, label.GetValue())
					}
					got[strings.Join(key, " ")] = m.GetGauge().GetValue()
				}
			}
		}
		if diff := cmp.Diff(tc.want, got); diff != "" || err != nil {
			t.Errorf("%s: %v; -want, +got:\n%s", name, err, diff)
		}
	}
}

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
	"github.com/provider-finops/provider-finops/internal/billing/cloudimport"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/cloudcosts"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

func cloudJob() *v1alpha1.CostJob {
	return &v1alpha1.CostJob{ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: "aws"}, Spec: v1alpha1.CostJobSpec{
		Type: v1alpha1.CostJobTypeCloudCostCollection, Interval: metav1.Duration{Duration: time.Hour},
		CloudCosts: &v1alpha1.CloudCosts{S3: v1alpha1.S3Source{Endpoint: "https://s3.example", Bucket: "bills", CredentialsSecret: "bills"}},
	}}
}

func TestCloudJob(t *testing.T) {
	j := cloudJob()
	s := settings()
	c, err := s.cronJob(j)
	if err != nil {
		t.Fatal(err)
	}
	loader := c.Spec.JobTemplate.Spec.Template.Spec.Containers[0]
	got := loader.Args
	for _, v := range loader.Env {
		if v.ValueFrom != nil && v.ValueFrom.SecretKeyRef != nil && v.ValueFrom.SecretKeyRef.Optional != nil {
			got = append(got, v.ValueFrom.SecretKeyRef.Name+"/"+v.ValueFrom.SecretKeyRef.Key)
		}
	}
	want := []string{"--mode=cloudjob", "bills/AWS_ACCESS_KEY_ID", "bills/AWS_SECRET_ACCESS_KEY", "bills/AWS_SESSION_TOKEN"}
	if diff := cmp.Diff(want, got); diff != "" || len(s.secrets(j)) != 1 {
		t.Errorf("it needs only the database's Secret; -want, +got:\n%s", diff)
	}

	j.Spec.CloudCosts.ExchangeRates = []v1alpha1.ExchangeRate{{Currency: "USD", Rate: "1"}, {Currency: "USD", Rate: "2"}}
	if err := checkCloudCosts(j); err == nil || !strings.Contains(err.Error(), "spec.cloudCosts.exchangeRates: USD has two") {
		t.Errorf("two rates: got %v", err)
	}

	j.Report(metav1.Condition{Type: cloudcosts.TypeBillable, Status: metav1.ConditionFalse, Reason: cloudcosts.ReasonRateMissing})
	metrics := make(chan prometheus.Metric, len(cloudConditions))
	collectCloudCosts(metrics, j)
	j.Spec.Type = v1alpha1.CostJobTypeResourceCostCollection
	if err := checkCloudCosts(j); err != nil || len(j.Status.Conditions) > 0 || len(metrics) != 1 {
		t.Errorf("got %d metrics, and another type keeps %+v: %v", len(metrics), j.Status, err)
	}
}

func TestSourcesFollowTheCostJobs(t *testing.T) {
	database := billingtest.New(t)
	db := cloudimport.Store{Pool: database.Pool, ClusterID: billingtest.Cluster}
	for _, exists := range []bool{true, true, false, true} {
		kube := fake.NewClientBuilder().WithScheme(apitest.Scheme())
		want := []string{}
		if exists {
			kube.WithObjects(cloudJob(), closeJob("close", 1))
			want = append(want, "ns/aws")
		}
		if err := syncSources(t.Context(), kube.Build(), db, billingtest.At("2027-01")); err != nil {
			t.Fatal(err)
		}
		got, err := db.CostJobs(t.Context())
		if diff := cmp.Diff(want, got); err != nil || diff != "" {
			t.Errorf("%v: -want, +got:\n%s", err, diff)
		}
	}
}

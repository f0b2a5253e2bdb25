package doctor

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

func TestCollectorsOfCustomMeters(t *testing.T) {
	gpu := &v1alpha1.CustomMeter{ObjectMeta: metav1.ObjectMeta{Name: "gpu"}, Spec: v1alpha1.CustomMeterSpec{Prometheus: &v1alpha1.PrometheusSource{}}}
	c := checker{Installation: Installation{Cluster: fake.NewClientBuilder().WithScheme(apitest.Scheme()).WithObjects(gpu).Build()}}
	if got := c.collectors(t.Context(), true, false, false); got.Status != Fail || !strings.Contains(got.Message, "gpu") {
		t.Errorf("without a meter collector: %+v", got)
	}
	if got := c.collectors(t.Context(), false, true, false); got.Status != OK {
		t.Errorf("without OpenCost: %+v", got)
	}
}

func TestMetersWhoseMonitoringLacksSomething(t *testing.T) {
	for monitored, want := range map[metav1.ConditionStatus]string{
		metav1.ConditionFalse: "warn: amounts may be wrong for gpu (the message)",
		metav1.ConditionTrue:  "ok: no CustomMeter has a fault",
	} {
		gpu := &v1alpha1.CustomMeter{ObjectMeta: metav1.ObjectMeta{Name: "gpu"}}
		gpu.Report(v1alpha1.Ready(v1alpha1.ReasonValidationSucceeded, ""),
			metav1.Condition{Type: v1alpha1.TypeMeasuring, Status: metav1.ConditionFalse, Reason: v1alpha1.ReasonEmptyResult},
			metav1.Condition{Type: v1alpha1.TypeWellMonitored, Status: monitored, Message: "the message"})
		c := checker{Installation: Installation{Cluster: fake.NewClientBuilder().WithScheme(apitest.Scheme()).WithObjects(gpu).Build()}}
		if got := c.customMeters(t.Context()); string(got.Status)+": "+got.Message != want {
			t.Errorf("got %+v, want %s", got, want)
		}
	}
}

func TestEveryMeterWithAProblemIsNamed(t *testing.T) {
	ready := v1alpha1.Ready(v1alpha1.ReasonValidationSucceeded, "")
	missing := metav1.Condition{Type: v1alpha1.TypeWellMonitored, Status: metav1.ConditionFalse, Reason: v1alpha1.ReasonMetricMissing, Message: "no metric"}
	cluster := fake.NewClientBuilder().WithScheme(apitest.Scheme())
	for name, conditions := range map[string][]metav1.Condition{
		"a": {v1alpha1.NotReady(v1alpha1.ReasonInvalidQuery, "")},
		"b": {ready, {Type: v1alpha1.TypeMeasuring, Status: metav1.ConditionFalse, Reason: v1alpha1.ReasonHealthQueryEmpty, Message: "no exporter"}},
		"c": {ready, missing},
		"d": {ready, missing},
		"e": {ready, missing},
	} {
		m := &v1alpha1.CustomMeter{ObjectMeta: metav1.ObjectMeta{Name: name}}
		m.Report(conditions...)
		cluster.WithObjects(m)
	}
	c := checker{Installation: Installation{Cluster: cluster.Build()}}
	const want = "cannot measure a (InvalidQuery); amounts may be wrong for b (no exporter); c (no metric); d (no metric); e (MetricMissing)"
	if got := c.customMeters(t.Context()); got.Status != Warn || got.Message != want {
		t.Errorf("got %+v, want %s", got, want)
	}
}

func TestHeldUsage(t *testing.T) {
	db := billingtest.New(t)
	doubt := func(cluster, hour, namespace, class, cause string, held bool) {
		db.Exec(`INSERT INTO custom_doubts (cluster_id, hour, since, meter, namespace, class, cause, held, detail) VALUES ($1, $2, $2, 'tokens', $3, $4, $5, $6, $7)`,
			cluster, billingtest.At(hour), namespace, class, cause, held, "NaN in "+class)
	}
	c := checker{Installation: Installation{Store: db.Store}}
	doubt(db.Store.ClusterID, "2027-01-10T01", "expired", "a", "invalid", false)
	doubt(db.Store.ClusterID, "2027-01-10T01", "waiting", "a", "unconfirmed", true)
	doubt("other", "2027-01-10T01", "elsewhere", "a", "invalid", true)
	if got := c.heldUsage(t.Context()); got.Status != OK {
		t.Errorf("without a hold for a fault: %+v", got)
	}

	doubt(db.Store.ClusterID, "2027-01-10T05", "search", "b", "invalid", true)
	doubt(db.Store.ClusterID, "2027-01-10T05", "search", "c", "invalid", true)
	doubt(db.Store.ClusterID, "2027-01-10T06", "search", "a", "invalid", true)
	doubt(db.Store.ClusterID, "2027-01-10T07", "search", "", "previous_hour", true)
	const want = `charges stay provisional for meter tokens, namespace "search", 2 h from 2027-01-10T05 (invalid: NaN in b)`
	if got := c.heldUsage(t.Context()); got.Status != Warn || got.Message != want {
		t.Errorf("got %+v, want %s", got, want)
	}
}

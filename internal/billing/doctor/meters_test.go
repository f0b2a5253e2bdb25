package doctor

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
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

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

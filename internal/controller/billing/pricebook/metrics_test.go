package pricebook

import (
	"context"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/prometheus/client_golang/prometheus/testutil"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

// TestMetrics checks that only the active PriceBook has a series.
func TestMetrics(t *testing.T) {
	book := func(name string, active bool) *v1alpha1.PriceBook {
		return &v1alpha1.PriceBook{
			ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: name},
			Spec:       v1alpha1.PriceBookSpec{Currency: "EUR"},
			Status:     v1alpha1.PriceBookStatus{Active: active},
		}
	}
	want := `
# HELP finops_pricebook_active 1 for the active PriceBook.
# TYPE finops_pricebook_active gauge
finops_pricebook_active{currency="EUR",name="b",namespace="ns"} 1
`
	c := collector{reader: fake.NewClientBuilder().WithScheme(apitest.Scheme()).WithObjects(book("a", false), book("b", true)).Build()}
	if err := testutil.CollectAndCompare(c, strings.NewReader(want)); err != nil {
		t.Error(err)
	}
}

// TestCounters checks the counters after a switch, a failed restart and a
// successful one.
func TestCounters(t *testing.T) {
	env := newTestEnv(t)
	r := env.manualReconciler(t)
	before := counters(t)
	book := env.createBook(t, env.nsA, "tariff-a", nil)
	failed := winner
	failed.Synced, failed.Priced, failed.ActiveMessage = "False", false, messageRestartDue
	apitest.Eventually(t, "the failure", func(ctx context.Context) error {
		if _, err := r.Reconcile(ctx, requestFor(book)); err != nil {
			return err
		}
		return env.hasStatus(book, failed)(ctx)
	})
	afterFailure := counters(t)
	if afterFailure["failure"] == before["failure"] || afterFailure["success"] != before["success"] {
		t.Errorf("counters went from %v to %v, want only failures to increase", before, afterFailure)
	}

	env.createDeployment(t)
	apitest.Converge(t, r, book, env.writes, env.hasStatus(book, winner))
	after := counters(t)
	want := map[string]float64{"switches": 1, "success": 1, "failure": afterFailure["failure"] - before["failure"]}
	got := map[string]float64{}
	for name := range want {
		got[name] = after[name] - before[name]
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

// counters returns the switch and restart counters from the global registry.
func counters(t *testing.T) map[string]float64 {
	t.Helper()
	families, err := metrics.Registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	values := map[string]float64{}
	for _, f := range families {
		for _, m := range f.GetMetric() {
			switch f.GetName() {
			case "finops_pricebook_switches_total":
				values["switches"] += m.GetCounter().GetValue()
			case "finops_opencost_restarts_total":
				values[m.GetLabel()[0].GetValue()] += m.GetCounter().GetValue()
			}
		}
	}

	return values
}

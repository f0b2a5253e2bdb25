package sharedcost

import (
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus/testutil"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

func TestProblems(t *testing.T) {
	object := func(name string, conditions ...metav1.Condition) *v1alpha1.SharedCost {
		return &v1alpha1.SharedCost{ObjectMeta: metav1.ObjectMeta{Name: name}, Status: v1alpha1.SharedCostStatus{Conditions: conditions}}
	}
	cache := fake.NewClientBuilder().WithScheme(apitest.Scheme()).WithObjects(
		object("restored", v1alpha1.Ready(v1alpha1.ReasonValidationSucceeded, "")),
		object("invalid", v1alpha1.NotReady(v1alpha1.ReasonInvalidSpec, "")),
		object("unpaid", metav1.Condition{Type: v1alpha1.TypeRecovered, Status: metav1.ConditionFalse, Reason: v1alpha1.ReasonNoRecipients}),
	).Build()
	now := bill.MonthNamed("2027-02")
	s := &sweeper{connector: &connector{cache: cache, clock: clocktesting.NewFakePassiveClock(now.Start())}}
	s.vanished.Store("gone", now)
	s.vanished.Store("restored", now)
	s.vanished.Store("gone-last-month", now.Previous())

	const want = `
# HELP finops_shared_cost_problems 1 for each reason why a SharedCost may not be billed as specified.
# TYPE finops_shared_cost_problems gauge
finops_shared_cost_problems{reason="InvalidSpec",shared_cost="invalid"} 1
finops_shared_cost_problems{reason="NoRecipients",shared_cost="unpaid"} 1
finops_shared_cost_problems{reason="SharedCostVanished",shared_cost="gone"} 1
`
	if err := testutil.CollectAndCompare(collector{s}, strings.NewReader(want)); err != nil {
		t.Error(err)
	}
}

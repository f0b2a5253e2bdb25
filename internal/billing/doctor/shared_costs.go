package doctor

import (
	"context"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
)

// sharedCosts finds the SharedCosts that are not billed as specified, or have a likely mistake.
func (c *checker) sharedCosts(ctx context.Context) Check {
	var (
		all   v1alpha1.SharedCostList
		books v1alpha1.PriceBookList
	)
	if err := c.list(ctx, &all, &books); err != nil {
		return unreadable(err)
	}
	var faults, mistakes []string
	for i := range all.Items {
		o := &all.Items[i]
		if fault := c.sharedCostFault(o); fault != "" {
			faults = append(faults, o.Name+": "+fault)
		}
		if found := meta.FindStatusCondition(o.Status.Conditions, v1alpha1.TypeSpecWarning); found != nil {
			mistakes = append(mistakes, o.Name+": "+found.Message)
		}
		for _, w := range objects.SharedCostWarnings(o, books.Items) {
			mistakes = append(mistakes, o.Name+": "+w.String())
		}
	}
	if len(faults) > 0 {
		return newCheck(Fail, "Correct them before the month is closed. Without conditions, check the controller's RBAC rules.", "%s", abridge(faults))
	}
	if len(mistakes) > 0 {
		return newCheck(Warn, "Correct them before the month ends.", "%s", abridge(mistakes))
	}
	return newCheck(OK, "", "no SharedCost has a fault")
}

// sharedCostFault returns why a SharedCost may not be billed, or "".
func (c *checker) sharedCostFault(o *v1alpha1.SharedCost) string {
	for _, kind := range []string{v1alpha1.TypeReady, v1alpha1.TypeRecovered} {
		if found := meta.FindStatusCondition(o.Status.Conditions, kind); found != nil && found.Status == metav1.ConditionFalse {
			return found.Message
		}
	}
	if meta.FindStatusCondition(o.Status.Conditions, v1alpha1.TypeReady) == nil && c.Now.Sub(o.CreationTimestamp.Add(c.ClockOffset)) > reconcileDelay {
		return "not reconciled"
	}
	return ""
}

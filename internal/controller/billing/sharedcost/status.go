package sharedcost

import (
	"context"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/controller/billing/warnings"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/warning"
)

// report writes the status, and then emits an event for each new fault.
func (e *external) report(ctx context.Context, c *v1alpha1.SharedCost, invalid error, namespaces []contract.Namespace) error {
	var all v1alpha1.SharedCostList
	if err := e.cache.List(ctx, &all, client.UnsafeDisableDeepCopy); err != nil {
		return errors.Wrap(err, "cannot list the SharedCosts")
	}
	before := c.GetCondition(v1alpha1.TypeReady)
	ready := e.readiness(ctx, c, invalid)
	c.Report(ready)

	var found []warning.Warning
	c.Status.Namespaces = nil
	if invalid == nil {
		found = objects.PoolWarnings(c, all.Items, namespaces, e.clock.Now())
		c.Status.Namespaces = countSelected(c.Spec.Namespaces, namespaces)
	}
	added := warnings.SetCondition(&c.Status.Conditions, c.Generation, found)
	if err := e.statuses.UpdateIfChanged(ctx, c); err != nil {
		return errors.Wrap(err, "cannot update the status of the SharedCost")
	}
	warnings.Record(e.record, c, added)
	if ready.Status == metav1.ConditionFalse && string(before.Reason) != ready.Reason {
		e.record.Event(c, event.Warning(event.Reason(ready.Reason), errors.New(ready.Message)))
	}
	return nil
}

// readiness returns the Ready condition. A spec with an unknown meter is still recorded, because
// the meter may be applied later or have been deleted with its charges still open.
func (e *external) readiness(ctx context.Context, c *v1alpha1.SharedCost, invalid error) metav1.Condition {
	if invalid != nil && e.hasValidSpec() {
		return v1alpha1.NotReady(v1alpha1.ReasonInvalidSpec, "the last valid spec still applies: "+invalid.Error())
	}
	if invalid != nil {
		return v1alpha1.NotReady(v1alpha1.ReasonInvalidSpec, "nothing is billed: "+invalid.Error())
	}
	name := objects.DividingMeter(c)
	if name != "" && kerrors.IsNotFound(e.cache.Get(ctx, client.ObjectKey{Name: name}, &v1alpha1.CustomMeter{})) {
		return v1alpha1.NotReady(v1alpha1.ReasonCustomMeterNotFound, "spec.meter: CustomMeter "+name+" does not exist, so the pool may have no recipients; create it or correct the name")
	}
	return v1alpha1.Ready(v1alpha1.ReasonValidationSucceeded, "the pool can be divided")
}

// countSelected returns nil without a selector.
func countSelected(s *metav1.LabelSelector, namespaces []contract.Namespace) *int32 {
	if s == nil {
		return nil
	}
	selects := objects.Selects(s)
	var count int32
	for _, n := range namespaces {
		if selects(n.Labels) {
			count++
		}
	}
	return &count
}

package chargerun

import (
	"context"

	corev1 "k8s.io/api/core/v1"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/jobs/execution"
)

// subscriptionReleased says that nothing holds a deleted Subscription any more,
// and, if it was not a collector that let it go, why not.
func subscriptionReleased(alone bool) execution.Event {
	message := "all charges are settled"
	if alone {
		message += "; the controller has done it, since no SubscriptionChargeCollection CostJob exists"
	}
	return execution.Normal("Released", message)
}

// chargeParked says which charge is held back.
func chargeParked(cause error) execution.Event {
	return execution.Warning(v1alpha1.ReasonImplausibleCharge, cause.Error())
}

// reportUnrated says what was used and cannot be billed, in the log and, for those
// who do not read it, on the CostJob.
func (r *run) reportUnrated(ctx context.Context) {
	if len(r.unrated.hours) == 0 {
		return
	}
	message := r.unrated.String()
	r.log.Info(message)
	if r.world.costJob != nil {
		r.events.Emit(ctx, *r.world.costJob, execution.Warning("UsageWithoutRate", message))
	}
}

// reference identifies the Subscription in an event.
func (s *subscriptionState) reference() corev1.ObjectReference {
	return execution.Reference("Subscription", s.key, s.objectUID)
}

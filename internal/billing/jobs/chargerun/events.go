package chargerun

import (
	"context"
	"fmt"
	"time"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/execution"
)

// An eventReporter logs and emits the events of a run.
type eventReporter struct {
	events  execution.EventWriter
	log     logr.Logger
	costJob *corev1.ObjectReference // Nil if the run has none.
}

// reportOnCostJob logs an event and emits it on the run's CostJob, if there is one.
func (r eventReporter) reportOnCostJob(ctx context.Context, e execution.Event) {
	r.log.Info(e.Message, "reason", e.Reason)
	if r.costJob != nil {
		r.events.Emit(ctx, *r.costJob, e)
	}
}

// emit emits an event on a Subscription.
func (r eventReporter) emit(ctx context.Context, s *subscriptionState, e execution.Event) {
	r.events.Emit(ctx, s.reference(), e)
}

// subscriptionReleased returns the event for a removed finalizer.
func subscriptionReleased(sc scope) execution.Event {
	message := "all charges are final"
	if sc.kind == scopeOne {
		message += "; released by the controller because no SubscriptionChargeCollection CostJob exists"
	}
	return execution.Normal("Released", message)
}

// chargeParked returns the event for a charge that is withheld (parked) because it is
// implausibly large.
func chargeParked(cause error) execution.Event {
	return execution.Warning(v1alpha1.ReasonImplausibleCharge, cause.Error())
}

// reportLateEdits warns that the run, not the controller, recorded an edit of spec.quantities.
func (r eventReporter) reportLateEdits(ctx context.Context, subs []*subscriptionState, at time.Time) {
	const reason = "QuantitiesRecordedLate"
	if len(subs) == 0 {
		return
	}
	effect := "; it applies from " + at.Format(time.RFC3339) + ", and earlier time is charged by the previous quantities"
	for _, s := range subs[:min(len(subs), maxReported)] {
		r.emit(ctx, s, execution.Warning(reason, "the controller had not recorded an edit of spec.quantities"+effect))
	}
	r.reportOnCostJob(ctx, execution.Warning(reason, fmt.Sprintf(
		"the controller had not recorded an edit of spec.quantities in %d Subscriptions, such as %s%s", len(subs), subs[0].key, effect)))
}

// idleNotCollected returns the event for idle cost that s would share, but that is not stored.
func idleNotCollected(s *subscriptionState) execution.Event {
	return execution.Warning("IdleNotCollected",
		"Offering "+s.offering.String()+" sets shareIdle, but no idle cost is collected; set collectIdle on the ResourceCostCollection CostJob")
}

// reference identifies the Subscription in an event.
func (s *subscriptionState) reference() corev1.ObjectReference {
	return execution.Reference("Subscription", s.key, s.objectUID)
}

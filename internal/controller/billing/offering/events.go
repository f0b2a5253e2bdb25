package offering

import (
	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

// Event reasons of an Offering.
const (
	reasonPricingResolved  event.Reason = "PricingResolved"
	reasonValidationFailed event.Reason = "ValidationFailed"
	reasonDeletionBlocked  event.Reason = "DeletionBlockedByDependents"
)

func pricingResolved(message string) event.Event { return event.Normal(reasonPricingResolved, message) }

func validationFailed(message string) event.Event {
	return event.Warning(reasonValidationFailed, errors.New(message))
}

func deletionBlocked(message string) event.Event {
	return event.Warning(reasonDeletionBlocked, errors.New(message))
}

// recordEvents emits events for status transitions. Call it after the status is
// stored.
func (e *external) recordEvents(before, after *v1alpha1.Offering) {
	if before.Status.ResolvedPricing == nil && after.Status.ResolvedPricing != nil {
		e.record.Event(after, pricingResolved(messageOf(after, v1alpha1.TypePricingResolved)))
	}
	if c := newlyFalse(before, after, v1alpha1.TypeReady); c != nil {
		e.record.Event(after, validationFailed(c.Message))
	}
	if c := newlyFalse(before, after, v1alpha1.TypeDeleting); c != nil {
		e.record.Event(after, deletionBlocked(c.Message))
	}
}

// newlyFalse returns the condition if it became False, or stayed False with a
// different reason. Otherwise it returns nil.
func newlyFalse(before, after *v1alpha1.Offering, condition string) *metav1.Condition {
	current := meta.FindStatusCondition(after.Status.Conditions, condition)
	if current == nil || current.Status != metav1.ConditionFalse {
		return nil
	}
	previous := meta.FindStatusCondition(before.Status.Conditions, condition)
	if previous != nil && previous.Status == current.Status && previous.Reason == current.Reason {
		return nil
	}
	return current
}

package objects

import (
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

// ActiveSince returns when the Active condition became True, or the zero time if it is
// not True. Unlike status.activatedAt, it is not shifted by --clock-offset, so it can be
// compared with creation timestamps.
func ActiveSince(s *v1alpha1.Subscription) time.Time {
	c := meta.FindStatusCondition(s.Status.Conditions, v1alpha1.TypeActive)
	if c == nil || c.Status != metav1.ConditionTrue {
		return time.Time{}
	}
	return c.LastTransitionTime.Time
}

// LastChargeRunHour returns the hour of the last charge run that published costs on
// the Subscription, or nil if none has.
func LastChargeRunHour(s *v1alpha1.Subscription) *time.Time {
	for i := range s.Status.Costs {
		if b := &s.Status.Costs[i]; b.Granularity == v1alpha1.CostGranularityHour {
			return &b.Start.Time
		}
	}
	return nil
}

// Consecutive reports whether one of two Subscriptions takes over from the other, so that
// they are never active at the same time.
func Consecutive(a, b *v1alpha1.Subscription) bool {
	follows := func(next, previous *v1alpha1.Subscription) bool {
		start := next.Spec.StartsAt
		end := previous.Spec.EndsAt
		if start == nil || end == nil {
			// A later request may set the end date, so rely on the annotation.
			return start != nil && next.Status.ActivatedAt == nil && next.Namespace == previous.Namespace && next.Annotations[v1alpha1.AnnotationSucceeds] == previous.Name
		}
		return !start.Before(end)
	}
	return follows(a, b) || follows(b, a)
}

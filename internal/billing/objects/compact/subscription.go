// Package compact reduces the memory of an informer of Subscriptions, without changing
// what its readers see.
package compact

import (
	"unique"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

// finalizers is shared by the cached objects, which are read-only.
var finalizers = []string{v1alpha1.SubscriptionFinalizer}

// Subscription makes s share the strings that many objects repeat, and frees the spare
// capacity that decoding leaves in slices. Afterwards s is read-only.
//
// It must not drop a field: the controller updates the whole status from a cached copy,
// and records the annotations in the database.
func Subscription(s *v1alpha1.Subscription) {
	share(&s.APIVersion, &s.Kind, &s.Namespace, &s.Spec.OfferingRef.Namespace, &s.Spec.OfferingRef.Name)
	if len(s.Finalizers) == 1 && s.Finalizers[0] == finalizers[0] {
		s.Finalizers = finalizers
	}
	s.Labels = shareKeys(s.Labels)
	s.Annotations = shareKeys(s.Annotations)
	for i := range s.OwnerReferences {
		share(&s.OwnerReferences[i].APIVersion, &s.OwnerReferences[i].Kind)
	}
	s.Spec.UsageSources = fit(s.Spec.UsageSources)
	if s.Status.CompatibilityRoot == string(s.UID) {
		s.Status.CompatibilityRoot = string(s.UID)
	}
	status(&s.Status)
}

func status(s *v1alpha1.SubscriptionStatus) {
	share(&s.Ready)
	s.Conditions = fit(s.Conditions)
	s.Costs = fit(s.Costs)
	for i := range s.Conditions {
		c := &s.Conditions[i]
		share(&c.Type, &c.Reason, &c.Message)
		share(&c.Status)
	}
	for i := range s.Costs {
		b := &s.Costs[i]
		share(&b.Granularity)
		b.Breakdown = fit(b.Breakdown)
		for j := range b.Breakdown {
			share(&b.Breakdown[j].Name)
		}
	}
}

// share replaces each string with a canonical copy. No handle is kept, so a garbage
// collection can start a new copy, and values that are no longer used are freed.
func share[S ~string](all ...*S) {
	for _, s := range all {
		*s = S(unique.Make(string(*s)).Value())
	}
}

func shareKeys(m map[string]string) map[string]string {
	if len(m) == 0 {
		return m
	}
	shared := make(map[string]string, len(m))
	for key, value := range m {
		shared[unique.Make(key).Value()] = value
	}
	return shared
}

// fit returns s without spare capacity. Unlike slices.Clip, it frees the larger array.
func fit[T any](s []T) []T {
	if len(s) == cap(s) {
		return s
	}
	return append(make([]T, 0, len(s)), s...)
}

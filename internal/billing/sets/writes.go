package sets

import (
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

func ownSources(namespace string) []v1alpha1.UsageSource {
	return []v1alpha1.UsageSource{{Namespace: namespace}}
}

// conform returns a copy of s with the mutable fields that the set determines.
func conform(set *v1alpha1.SubscriptionSet, s *v1alpha1.Subscription) *v1alpha1.Subscription {
	s = s.DeepCopy()
	t := set.Spec.Template.DeepCopy()
	if t.Metadata != nil {
		meta.AddLabels(s, t.Metadata.Labels)
		meta.AddAnnotations(s, t.Metadata.Annotations)
	}
	meta.AddLabels(s, map[string]string{v1alpha1.LabelSubscriptionSet: set.Name})
	s.Spec.UsageSources = ownSources(s.Namespace)
	s.Spec.Quantities = t.Spec.Quantities
	s.Spec.Lifecycle = nil
	s.Spec.EndsAt = nil
	if t.Spec.Budget != nil {
		s.Spec.Budget = t.Spec.Budget
	}
	return s
}

// create plans a Subscription with the first of names that is free.
func (p *planner) create(namespace string, names []string, startsAt *metav1.Time) {
	i := slices.IndexFunc(names, func(name string) bool { return p.named(namespace, name) == nil })
	if i < 0 {
		p.exceptf(namespace, v1alpha1.ReasonNotActive, "the names %s to %s are taken by other Subscriptions", p.names[0], p.names[len(p.names)-1])
		return
	}
	t := p.set.Spec.Template.Spec
	p.Pending++
	p.Writes = append(p.Writes, Write{After: conform(p.set, &v1alpha1.Subscription{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: names[i]},
		Spec:       v1alpha1.SubscriptionSpec{OfferingRef: t.OfferingRef, Parent: t.Parent, StartsAt: startsAt},
	})})
}

// patch plans an update and reports whether one is needed.
func (p *planner) patch(before, after *v1alpha1.Subscription) bool {
	// An end date that has passed can no longer be changed.
	if at := before.Spec.EndsAt; at != nil && !at.After(p.Now) {
		after.Spec.EndsAt = at
	}
	if equality.Semantic.DeepEqual(before.Spec, after.Spec) && equality.Semantic.DeepEqual(before.ObjectMeta, after.ObjectMeta) {
		return false
	}
	p.Writes = append(p.Writes, Write{before, after})
	return true
}

// remove plans a deletion. s may be nil.
func (p *planner) remove(s *v1alpha1.Subscription) {
	if s != nil && s.DeletionTimestamp == nil {
		p.Writes = append(p.Writes, Write{Before: s})
	}
}

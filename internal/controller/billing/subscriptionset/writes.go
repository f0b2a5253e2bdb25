package subscriptionset

import (
	"context"
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"golang.org/x/sync/errgroup"
	"k8s.io/apimachinery/pkg/api/equality"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
)

// maxConcurrentWrites limits parallel API writes, as in the other controllers.
const maxConcurrentWrites = 16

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
	p.pending++
	p.writes = append(p.writes, write{after: conform(p.set, &v1alpha1.Subscription{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: names[i]},
		Spec:       v1alpha1.SubscriptionSpec{OfferingRef: t.OfferingRef, Parent: t.Parent, StartsAt: startsAt},
	})})
}

// patch plans an update and reports whether one is needed.
func (p *planner) patch(before, after *v1alpha1.Subscription) bool {
	// An end date that has passed can no longer be changed.
	if at := before.Spec.EndsAt; at != nil && !at.After(p.now) {
		after.Spec.EndsAt = at
	}
	if equality.Semantic.DeepEqual(before.Spec, after.Spec) && equality.Semantic.DeepEqual(before.ObjectMeta, after.ObjectMeta) {
		return false
	}
	p.writes = append(p.writes, write{before, after})
	return true
}

// remove plans a deletion. s may be nil.
func (p *planner) remove(s *v1alpha1.Subscription) {
	if s != nil && s.DeletionTimestamp == nil {
		p.writes = append(p.writes, write{before: s})
	}
}

// perform sends the writes, and returns the error of each. An object that has changed
// since it was read is left alone, because its event causes another reconcile.
func perform(ctx context.Context, c client.Writer, writes []write) []error {
	errs := make([]error, len(writes))
	var group errgroup.Group
	group.SetLimit(maxConcurrentWrites)
	for i, w := range writes {
		group.Go(func() error {
			if err := w.send(ctx, c); !kerrors.IsConflict(err) && !kerrors.IsNotFound(err) && !kerrors.IsAlreadyExists(err) {
				errs[i] = errors.Wrapf(err, "cannot write subscription %s", client.ObjectKeyFromObject(w.object()))
			}
			return nil
		})
	}
	_ = group.Wait() // Errors are returned per write.
	return errs
}

func (w write) object() *v1alpha1.Subscription {
	if w.after != nil {
		return w.after
	}
	return w.before
}

func (w write) send(ctx context.Context, c client.Writer) error {
	owner := client.FieldOwner(reconciler.FieldManager)
	switch {
	case w.before == nil:
		return c.Create(ctx, w.after, owner)
	case w.after == nil:
		return c.Delete(ctx, w.before, client.Preconditions{UID: &w.before.UID, ResourceVersion: &w.before.ResourceVersion})
	}
	return c.Patch(ctx, w.after, client.MergeFromWithOptions(w.before, client.MergeFromWithOptimisticLock{}), owner)
}

package subscription

import (
	"context"
	"strings"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	kmeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/controller/billing/mirror"
	"github.com/provider-finops/provider-finops/internal/core/billing/family"
	"github.com/provider-finops/provider-finops/internal/core/billing/gate"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// keptBySet reports whether s is deleted although its SubscriptionSet still wants it. It is
// then not deactivated. Its finalizer is removed instead, and the object that the set creates
// under the same name continues the open record, as after a restore. A deactivation and a new
// Subscription would leave a gap in usage and charge the fee period twice.
//
// Either answer is irreversible, so live must not be a cache.
func keptBySet(ctx context.Context, live client.Reader, m *mirror.Mirror, s *v1alpha1.Subscription) (bool, error) {
	if s.DeletionTimestamp == nil || m == nil || !objects.Billed(s) || objects.SetOf(s) == "" {
		return false, nil
	}
	return setRecreates(ctx, live, objects.SetOf(s), s)
}

// setRecreates reports whether the named set would create s again.
func setRecreates(ctx context.Context, live client.Reader, name string, s *v1alpha1.Subscription) (bool, error) {
	set := &v1alpha1.SubscriptionSet{}
	switch err := live.Get(ctx, client.ObjectKey{Name: name}, set); {
	case kerrors.IsNotFound(err), kerrors.IsForbidden(err), kmeta.IsNoMatchError(err):
		return false, nil // Without the CRD or RBAC, no controller would recreate it.
	case err != nil:
		return false, errors.Wrap(err, "cannot read the SubscriptionSet of the deleted Subscription")
	}
	ns := &metav1.PartialObjectMetadata{}
	ns.SetGroupVersionKind(namespaceKind)
	if err := live.Get(ctx, client.ObjectKey{Name: s.Namespace}, ns); err != nil {
		return false, errors.Wrap(client.IgnoreNotFound(err), "cannot read the namespace of the deleted Subscription")
	}
	return objects.SetRecreates(set, ns, s), nil
}

// releaseToSet allows the removal of the finalizer from a Subscription that [keptBySet] left
// active. Its current version is in the mirror by then.
func releaseToSet(ctx context.Context, live client.Reader, m *mirror.Mirror, s *v1alpha1.Subscription) (bool, error) {
	kept, err := keptBySet(ctx, live, m, s)
	if err != nil {
		return false, err
	}
	if !kept {
		return false, errors.New("the SubscriptionSet no longer recreates the Subscription; the next reconcile deactivates it")
	}
	return true, nil
}

// recordedLabels keeps the set's label in the record of a member whose object has lost it.
// The set recognizes its member by that.
func recordedLabels(s *v1alpha1.Subscription, stored mirror.Recorded) map[string]string {
	if stored.Set == "" || objects.SetOf(s) != "" {
		return s.Labels
	}
	return labels.Merge(s.Labels, labels.Set{v1alpha1.LabelSubscriptionSet: stored.Set})
}

// awaitMembers turns the absence of a parent, target or provider that a set is recreating
// into a failed read, which is retried and deactivates nothing.
func (e *external) awaitMembers(ctx context.Context, in *gate.Input) {
	if parent, err := in.Parent.Get(); in.Self.Parent != nil && err == nil && parent == nil {
		if err := e.awaitMember(ctx, *in.Self.Parent); err != nil {
			in.Parent = gate.Failed[gate.Parent](err)
		}
	}
	if target, err := in.Target.Get(); isSubscription(in.Self.Target) && err == nil && target == nil {
		if err := e.awaitMember(ctx, ref.Key{Namespace: in.Self.Target.Namespace, Name: in.Self.Target.Name}); err != nil {
			in.Target = gate.Failed[gate.TargetState](err)
		}
	}
	if err := e.awaitProviders(ctx, in); err != nil {
		in.Family = gate.Failed[family.Family](err)
	}
}

func isSubscription(t *gate.Target) bool {
	kind := v1alpha1.SubscriptionGroupVersionKind
	return t != nil && t.Kind == kind.Kind && strings.HasPrefix(t.APIVersion, kind.Group+"/")
}

// awaitProviders calls awaitMember for the recorded providers of each uncovered Offering.
func (e *external) awaitProviders(ctx context.Context, in *gate.Input) error {
	listed, _ := in.Family.Get() // The gates report the error.
	if listed == nil {
		return nil
	}
	of := in.Self.Member()
	for _, offering := range in.Requirements() {
		if _, covered := listed.Provider(of, offering); covered {
			continue
		}
		for _, recorded := range e.mirror.Providers(of.UID, offering) {
			if !e.wouldCover(ctx, of, recorded) {
				continue
			}
			if err := e.awaitMember(ctx, recorded.Key); err != nil {
				return err
			}
		}
	}
	return nil
}

// awaitMember checks whether a Subscription that was not found is about to be recreated by its
// SubscriptionSet, which requires an open record. It returns an error if so, or if that cannot be
// determined.
func (e *external) awaitMember(ctx context.Context, k ref.Key) error {
	for _, m := range e.mirror.OpenMembers(ctx, k) {
		// A member that has ended is still open until its deactivation is mirrored.
		current := &v1alpha1.Subscription{}
		if _, err := get(ctx, e.live, "subscription", k, current); err != nil {
			return err
		}
		if hasEnded(current) {
			return nil
		}
		s := &v1alpha1.Subscription{ObjectMeta: metav1.ObjectMeta{Namespace: k.Namespace, Name: k.Name}}
		s.Spec.OfferingRef = v1alpha1.ObjectReference{Namespace: m.Offering.Namespace, Name: m.Offering.Name}
		if !m.Parent.IsZero() {
			s.Spec.Parent = &v1alpha1.SubscriptionParent{SubscriptionRef: v1alpha1.ObjectReference{Namespace: m.Parent.Namespace, Name: m.Parent.Name}}
		}
		switch recreates, err := setRecreates(ctx, e.live, m.Set, s); {
		case err != nil:
			return err
		case recreates:
			return errors.Errorf("subscription %s is being recreated by SubscriptionSet %s", k, m.Set)
		}
	}
	return nil
}

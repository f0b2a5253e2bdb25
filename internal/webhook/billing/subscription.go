package billing

import (
	"context"
	"slices"

	admissionv1 "k8s.io/api/admission/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/core/billing/family"
	"github.com/provider-finops/provider-finops/internal/core/billing/gate"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// subscriptions rejects Subscriptions that refer to themselves.
type subscriptions struct {
	cache              client.Reader
	detectParentCycles bool
}

func (v *subscriptions) handler() *handler {
	return &handler{resource: "subscriptions", checks: map[admissionv1.Operation]check{admissionv1.Create: v.create}}
}

// create rejects a Subscription that is its own parent or target. The controller
// catches self-references introduced by later updates.
func (v *subscriptions) create(ctx context.Context, req admission.Request) (denial, error) {
	s := &v1alpha1.Subscription{}
	if err := decode(req.Object, req, s); err != nil {
		return denial{}, err
	}
	self := member(s)

	if s.Spec.Parent != nil {
		if verdict := gate.SelfParent(self.Key, &self.Parent); !verdict.Passes() {
			return denial{string(verdict.Reason), verdict.Message}, nil
		}
	}
	// Other spellings of the kind were always admitted and must remain restorable from a
	// backup. They get a warning, and the controller does not activate them.
	if l := s.Spec.Lifecycle; l != nil && l.TargetRef != nil && l.TargetRef.Kind == v1alpha1.SubscriptionGroupVersionKind.Kind {
		if verdict := gate.SelfTarget(self.Key, objects.GateTarget(l.TargetRef)); !verdict.Passes() {
			return denial{string(verdict.Reason), verdict.Message}, nil
		}
	}
	if v.detectParentCycles {
		if loop := family.FindCycle(self, v.parentOf(ctx, self)); slices.Contains(loop, self.Key) {
			return denial{v1alpha1.ReasonCircularDependencyDetected, (&family.CycleError{Path: loop}).Error()}, nil
		}
	}
	return denial{}, nil
}

// parentOf returns a parent lookup that includes self, which is not stored yet.
func (v *subscriptions) parentOf(ctx context.Context, self family.Member) family.ParentOf {
	return func(child family.Member) (*family.Member, error) {
		if child.Parent == self.Key {
			return &self, nil
		}
		p := &v1alpha1.Subscription{}
		err := v.cache.Get(ctx, client.ObjectKey{Namespace: child.Parent.Namespace, Name: child.Parent.Name}, p)
		if err != nil {
			return nil, client.IgnoreNotFound(err)
		}
		m := member(p)
		return &m, nil
	}
}

// member extracts the fields needed to traverse a Subscription's ancestors.
func member(s *v1alpha1.Subscription) family.Member {
	m := family.Member{Key: ref.Key{Namespace: s.Namespace, Name: s.Name}}
	if p := s.Spec.Parent; p != nil {
		m.Parent = ref.Key{Namespace: p.SubscriptionRef.Namespace, Name: p.SubscriptionRef.Name}
	}
	return m
}

package subscription

import (
	"fmt"
	"maps"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// An oracle computes the state that each Subscription should have, for TestAnyOrder
// to compare with the controller's. It is deliberately naive: it scans all objects
// and uses no indexes, caches or events.
type oracle struct {
	server *snapshot

	// removed maps each removed Subscription to its parent. It is never pruned.
	removed map[ref.Key]ref.Key
}

// firstUncovered returns the first Offering required by s that has no active
// Subscription under the same root, or "". s and its descendants do not count.
func (o oracle) firstUncovered(s *v1alpha1.Subscription, root string) string {
	beneath := o.descendants(s, root)
	for _, required := range o.required(s) {
		covered := false
		for _, p := range o.server.subs {
			covered = covered || p.Status.CompatibilityRoot == root && p.UID != s.UID && !beneath[keyOf(p)] &&
				p.Status.ActivatedAt != nil && p.Status.DeactivatedAt == nil && key(p.Spec.OfferingRef) == required
		}
		if !covered {
			return required.String()
		}
	}
	return ""
}

func (o oracle) required(s *v1alpha1.Subscription) []ref.Key {
	var required []ref.Key
	if c := o.server.offerings[key(s.Spec.OfferingRef)].Spec.Compatibility; c != nil {
		for _, r := range c.RequiredOfferings {
			required = append(required, key(r))
		}
	}
	return required
}

// descendants returns s and all its descendants.
func (o oracle) descendants(s *v1alpha1.Subscription, root string) map[ref.Key]bool {
	links := maps.Clone(o.removed)
	for _, p := range o.server.subs {
		delete(links, keyOf(p)) // An existing object has reused the name.
		if p.Status.CompatibilityRoot == root && p.Spec.Parent != nil {
			links[keyOf(p)] = key(p.Spec.Parent.SubscriptionRef)
		}
	}
	beneath := map[ref.Key]bool{keyOf(s): true}
	for grown := true; grown; {
		grown = false
		for child, parent := range links {
			if beneath[parent] && !beneath[child] {
				beneath[child], grown = true, true
			}
		}
	}
	return beneath
}

// root returns the uid of the family root, or "" if the parent chain is broken or
// cyclic.
func (o oracle) root(s *v1alpha1.Subscription) string {
	seen := map[ref.Key]bool{}
	for s != nil && !seen[keyOf(s)] {
		if s.Status.CompatibilityRoot != "" {
			return s.Status.CompatibilityRoot
		}
		if s.Spec.Parent == nil {
			return string(s.UID)
		}
		seen[keyOf(s)] = true
		s = o.server.subs[key(s.Spec.Parent.SubscriptionRef)]
	}
	return ""
}

// wantState returns the expected state of a Subscription that is not being deleted:
// "Status/Reason" of Ready, or "ended/Reason" of Active if it must be deactivated.
func (o oracle) wantState(s *v1alpha1.Subscription) string {
	active := s.Status.ActivatedAt != nil
	offering := o.server.offerings[key(s.Spec.OfferingRef)]
	orphan := false
	failure := ""
	fail := func(reason string) {
		if failure == "" {
			failure = "False/" + reason
		}
	}

	if offering.Status.Ready != "True" {
		fail(v1alpha1.ReasonOfferingNotReady)
	}
	if s.Spec.Parent != nil {
		parent, reason := o.server.subs[key(s.Spec.Parent.SubscriptionRef)], ""
		switch {
		case key(s.Spec.Parent.SubscriptionRef) == keyOf(s):
			fail(v1alpha1.ReasonCircularDependencyDetected)
		case parent == nil:
			reason = v1alpha1.ReasonParentSubscriptionNotFound
		case parent.Status.DeactivatedAt != nil:
			reason = v1alpha1.ReasonParentSubscriptionDeactivated
		case parent.Status.Ready != "True":
			fail(v1alpha1.ReasonParentSubscriptionNotReady)
		}
		switch {
		case reason == "":
		case !active:
			fail(reason)
		case s.Spec.Lifecycle != nil && s.Spec.Lifecycle.OnParentDeactivate == v1alpha1.ParentDeactivateActionOrphan:
			orphan = true
		default:
			return "ended/" + v1alpha1.ReasonParentDeactivated
		}
	}
	if root := o.root(s); root != "" && o.firstUncovered(s, root) != "" {
		if active {
			return "ended/" + v1alpha1.ReasonCompatibilityRequirementNotMet
		}
		fail(v1alpha1.ReasonCompatibilityRequirementNotMet)
	}
	switch {
	case failure != "":
		return failure
	case orphan:
		return "True/" + v1alpha1.ReasonOrphaned
	}
	return "True/" + v1alpha1.ReasonActivationSucceeded
}

func keyOf(s *v1alpha1.Subscription) ref.Key { return ref.Key{Namespace: s.Namespace, Name: s.Name} }

// reportedState returns the actual state of s in the format of wantState.
func reportedState(s *v1alpha1.Subscription) string {
	if s.Status.DeactivatedAt != nil {
		for _, c := range s.Status.Conditions {
			if c.Type == v1alpha1.TypeActive {
				return "ended/" + c.Reason
			}
		}
	}
	for _, c := range s.Status.Conditions {
		if c.Type == v1alpha1.TypeReady {
			return fmt.Sprintf("%s/%s", c.Status, c.Reason)
		}
	}
	return ""
}

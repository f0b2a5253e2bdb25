package gate

import (
	"errors"
	"fmt"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// offeringReady checks that the Offering exists and is ready. Before activation
// it must also allow the Subscription's namespace.
func offeringReady(in Input) (Verdict, error) {
	offering, err := in.Offering.Get()
	switch {
	case err != nil:
		return Verdict{}, err
	case offering == nil:
		return Verdict{OfferingNotFound, fmt.Sprintf("offering %s does not exist", in.Self.Offering)}, nil
	case !offering.Ready:
		return Verdict{OfferingNotReady, fmt.Sprintf("offering %s is not ready", in.Self.Offering)}, nil
	case !in.Self.Active() && offering.AllowedNamespaces != nil && !slices.Contains(offering.AllowedNamespaces, in.Self.Key.Namespace):
		return Verdict{OfferingNotReady, fmt.Sprintf("offering %s does not allow subscriptions from namespace %s", in.Self.Offering, in.Self.Key.Namespace)}, nil
	}
	return Verdict{}, nil
}

// parentReady checks that the parent, if any, is ready. An active Subscription
// with the Orphan policy also passes after losing its parent.
func parentReady(in Input) (Verdict, error) {
	if in.Self.Parent == nil {
		return Verdict{}, nil
	}
	if v := SelfParent(in.Self.Key, in.Self.Parent); !v.Passes() {
		return v, nil
	}
	lost, err := parentLost(in)
	if err != nil {
		return Verdict{}, err
	}
	if !lost.Passes() {
		orphaned, err := orphaned(in)
		if err != nil {
			return Verdict{}, err
		}
		if orphaned {
			return Verdict{}, nil
		}
		return lost, nil
	}
	if parent, _ := in.Parent.Get(); !parent.Ready {
		if len(in.ParentCycle) > 0 && in.Rules.DetectParentCycles {
			return Verdict{CircularDependencyDetected, "parent cycle: " + ref.Path(in.ParentCycle)}, nil
		}
		message := fmt.Sprintf("parent subscription %s is not ready", in.Self.Parent)
		if len(in.ParentCycle) > 0 {
			message += "; parent cycle: " + ref.Path(in.ParentCycle)
		}
		return Verdict{ParentSubscriptionNotReady, message}, nil
	}
	return Verdict{}, nil
}

// parentLost fails if the parent is missing or deactivated.
func parentLost(in Input) (Verdict, error) {
	parent, err := in.Parent.Get()
	switch {
	case err != nil:
		return Verdict{}, err
	case parent == nil:
		return Verdict{ParentSubscriptionNotFound, fmt.Sprintf("parent subscription %s does not exist", in.Self.Parent)}, nil
	case parent.Deactivated:
		return Verdict{ParentSubscriptionDeactivated, fmt.Sprintf("parent subscription %s has been deactivated permanently", in.Self.Parent)}, nil
	}
	return Verdict{}, nil
}

// parentEnded fails if the parent is lost and the policy is Deactivate.
func parentEnded(in Input) (Verdict, error) {
	if in.Self.Parent == nil || *in.Self.Parent == in.Self.Key {
		return Verdict{}, nil
	}
	lost, err := parentLost(in)
	if err != nil {
		return Verdict{}, err
	}
	if lost.Passes() {
		return Verdict{}, nil
	}
	orphaned, err := orphaned(in)
	if err != nil {
		return Verdict{}, err
	}
	if orphaned {
		return Verdict{}, nil
	}
	return Verdict{ParentDeactivated, fmt.Sprintf("parent subscription %s has ended", in.Self.Parent)}, nil
}

// orphaned reports whether an active Subscription has lost its parent and has the
// Orphan policy. The policy is resolved only if the parent is lost.
func orphaned(in Input) (bool, error) {
	if !in.Self.Active() || in.Self.Parent == nil {
		return false, nil
	}
	lost, err := parentLost(in)
	if err != nil {
		return false, err
	}
	if lost.Passes() {
		return false, nil
	}
	policy, err := in.policy()
	if err != nil {
		return false, err
	}
	return policy == Orphan, nil
}

// rootResolved prevents activation until the topmost ancestor (root) is known. A
// Subscription that was activated before roots were recorded stays active without
// one, and its required Offerings are not checked.
func rootResolved(in Input) (Verdict, error) {
	if _, err := in.root(); err != nil && !in.Self.Active() {
		return Verdict{}, err
	}
	return Verdict{}, nil
}

// root returns the recorded root UID, or else the one resolved in this reconcile.
func (in Input) root() (string, error) {
	if in.Self.Root != "" {
		return in.Self.Root, nil
	}
	root, err := in.Root.Get()
	if err != nil {
		return "", fmt.Errorf("cannot find the root of subscription %s: %w", in.Self.Key, err)
	}
	if root == nil {
		return "", fmt.Errorf("cannot find the root of subscription %s: family root not found", in.Self.Key)
	}
	return *root, nil
}

// requirementsCovered checks that every required Offering has an active
// Subscription in the family: the Subscriptions with the same root.
func requirementsCovered(in Input) (Verdict, error) {
	terms, err := in.terms()
	if err != nil {
		return Verdict{}, fmt.Errorf("cannot determine what offering %s requires: %w", in.Self.Offering, err)
	}
	if len(terms.Requires) == 0 {
		return Verdict{}, nil
	}
	if _, err := in.root(); err != nil {
		return Verdict{}, nil //nolint:nilerr // Without a root there is no family to search; see rootResolved.
	}
	members, err := in.Family.Get()
	if err != nil {
		return Verdict{}, fmt.Errorf("cannot list the family of subscription %s: %w", in.Self.Key, err)
	}
	if members == nil {
		return Verdict{}, fmt.Errorf("cannot list the family of subscription %s: family not found", in.Self.Key)
	}

	required := slices.DeleteFunc(slices.Clone(terms.Requires), func(k ref.Key) bool {
		return slices.Contains(in.RestoredCoverage, k) || in.Self.Active() && slices.Contains(in.Timeline.Succeeded, k)
	})
	offering, uncovered := members.Uncovered(in.Self.Member(), required)
	if !uncovered {
		return Verdict{}, nil
	}
	message := fmt.Sprintf("required offering %s not covered by an active subscription in the family", offering)
	if in.Self.Parent == nil {
		message += "; a subscription without parent can never be covered"
	}
	return Verdict{CompatibilityRequirementNotMet, message}, nil
}

// targetExists checks that the target, if any, is permitted and exists. With
// [TargetReady] it must also be ready before activation.
func targetExists(in Input) (Verdict, error) {
	if v := TargetPermitted(in); !v.Passes() {
		return v, nil
	}
	v, err := targetGone(in)
	if err != nil {
		return Verdict{}, err
	}
	if !v.Passes() {
		return v, nil
	}
	if target, err := in.Target.Get(); err == nil && target != nil && target.Unready && !in.Self.Active() {
		return Verdict{TargetNotFound, fmt.Sprintf("target %s exists and is not ready", in.Self.Target)}, nil
	}
	return Verdict{}, nil
}

// TargetPermitted fails for a self-reference or a target that the rules forbid.
// Callers must not read such a target: the status would disclose its existence.
func TargetPermitted(in Input) Verdict {
	t := in.Self.Target
	if t == nil {
		return Verdict{}
	}
	if v := SelfTarget(in.Self.Key, t); !v.Passes() {
		return v
	}
	if in.Rules.TargetSameNamespaceOnly && t.Namespace != in.Self.Key.Namespace {
		return Verdict{ValidationError, fmt.Sprintf("target %s must be in the subscription's namespace", t)}
	}
	if kinds := in.Rules.TargetKinds; len(kinds) > 0 && !slices.Contains(kinds, t.APIVersion+"/"+t.Kind) {
		return Verdict{ValidationError, fmt.Sprintf("targets of kind %s/%s are not permitted", t.APIVersion, t.Kind)}
	}
	return Verdict{}
}

// targetGone fails if the target is confirmed missing. Forbidden targets and
// self-references pass, so they never cause a deactivation.
func targetGone(in Input) (Verdict, error) {
	if in.Self.Target == nil || !TargetPermitted(in).Passes() {
		return Verdict{}, nil
	}
	target, err := in.Target.Get()

	// Before activation, an unknown kind counts as a missing target. Afterwards it is
	// an error, because a discovery failure must not cause a deactivation.
	var unknown *UnknownKindError
	if errors.As(err, &unknown) && !in.Self.Active() {
		return Verdict{TargetNotFound, fmt.Sprintf("target %s does not exist: %s", in.Self.Target, unknown)}, nil
	}
	if err != nil {
		return Verdict{}, err
	}
	if target == nil {
		return Verdict{TargetNotFound, fmt.Sprintf("target %s does not exist", in.Self.Target)}, nil
	}
	return Verdict{}, nil
}

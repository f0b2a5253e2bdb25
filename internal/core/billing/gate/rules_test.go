package gate

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// TestOptionalRules covers behaviour that a controller flag or an annotation
// enables. pending and active (table_test.go) return a valid Subscription before
// and after activation, modified by their arguments.
func TestOptionalRules(t *testing.T) {
	deactivate, orphan := Deactivate, Orphan
	forbids := func(in *Input) {
		in.Self.OnParentDeactivate = &deactivate
		in.Offering = Found(Offering{UID: "uid-offering", SpecJSON: "a", Ready: true, Terms: Terms{OnParentDeactivate: &orphan, ForbidsOverride: true}})
	}
	cycle := func(in *Input) {
		in.Parent = Found(Parent{})
		in.ParentCycle = []ref.Key{{Namespace: "a", Name: "x"}, {Namespace: "b", Name: "y"}, {Namespace: "a", Name: "x"}}
	}
	rule := func(r Rules) func(*Input) { return func(in *Input) { in.Rules = r } }
	allowed := func(namespaces ...string) func(*Input) {
		return func(in *Input) {
			in.Offering = Found(Offering{UID: "uid-offering", SpecJSON: "a", Ready: true, AllowedNamespaces: namespaces})
		}
	}
	unready := func(in *Input) {
		in.Self.TargetGate = TargetReady
		targetIs(Found(TargetState{Unready: true}))(in)
	}

	type want struct {
		Kind   Kind
		Reason Reason
	}
	cases := map[string]struct {
		reason string
		in     Input
		want   want
	}{
		"OverrideAllowed": {
			reason: "By default the Subscription's policy applies, even if the Offering forbids overrides.",
			in:     active(forbids, parentIs(Gone[Parent]())),
			want:   want{Deactivated, ParentDeactivated},
		},
		"OverrideForbidden": {
			reason: "With EnforceAllowOverride, the Offering's policy applies.",
			in:     active(forbids, parentIs(Gone[Parent]()), rule(Rules{EnforceAllowOverride: true})),
			want:   want{Billed, Orphaned},
		},
		"Cycle":                          {reason: "By default a cycle appears only in the message.", in: pending(cycle), want: want{Blocked, ParentSubscriptionNotReady}},
		"CycleDetected":                  {reason: "With DetectParentCycles, a cycle has its own reason.", in: pending(cycle, rule(Rules{DetectParentCycles: true})), want: want{Blocked, CircularDependencyDetected}},
		"NamespaceNotAllowed":            {reason: "A Subscription outside the allowed namespaces is blocked.", in: pending(allowed("other")), want: want{Blocked, OfferingNotReady}},
		"NamespaceAllowed":               {reason: "A Subscription in an allowed namespace is activated.", in: pending(allowed("other", "team")), want: want{Billed, ActivationSucceeded}},
		"NamespaceNotAllowedWhileActive": {reason: "Allowed namespaces do not affect an active Subscription.", in: active(allowed("other")), want: want{Billed, ActivationSucceeded}},
		"Unready":                        {reason: "With TargetReady, an unready target blocks activation.", in: pending(unready), want: want{Blocked, TargetNotFound}},
		"UnreadyLater":                   {reason: "Target readiness is checked only before activation.", in: active(unready), want: want{Billed, ActivationSucceeded}},
		"KindPermitted": {
			reason: "A target of a permitted kind passes.",
			in:     pending(targetIs(Found(TargetState{})), rule(Rules{TargetKinds: []string{"apps/v1/StatefulSet"}})),
			want:   want{Billed, ActivationSucceeded},
		},
		"KindForbidden": {
			reason: "A forbidden kind blocks activation without disclosing whether the target exists.",
			in:     pending(targetIs(Gone[TargetState]()), rule(Rules{TargetKinds: []string{"v1/ConfigMap"}})),
			want:   want{Blocked, ValidationError},
		},
		"KindForbiddenLater": {
			reason: "A forbidden target is not read, so it cannot cause a deactivation.",
			in:     active(targetIs(Gone[TargetState]()), rule(Rules{TargetKinds: []string{"v1/ConfigMap"}})),
			want:   want{Blocked, ValidationError},
		},
		"NamespaceForbidden": {
			reason: "The existence of a target in another namespace is not disclosed.",
			in:     pending(targetIs(Gone[TargetState]()), rule(Rules{TargetSameNamespaceOnly: true})),
			want:   want{Blocked, ValidationError},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			d := Decide(tc.in)
			if diff := cmp.Diff(tc.want, want{d.Kind, d.Reason}); diff != "" {
				t.Errorf("%s\nDecide(...): -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

package gate

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// TestSelfTarget checks when spec.lifecycle.targetRef counts as a reference to the
// Subscription itself.
func TestSelfTarget(t *testing.T) {
	self := ref.Key{Namespace: "team", Name: "disk"}
	itself := Verdict{TargetIsSelfReference, "subscription team/disk names itself as its target"}
	target := func(apiVersion, kind, namespace, name string) *Target {
		return &Target{APIVersion: apiVersion, Kind: kind, Namespace: namespace, Name: name}
	}

	cases := map[string]struct {
		reason string
		target *Target
		want   Verdict
	}{
		"None":           {reason: "A Subscription without a target passes."},
		"Itself":         {reason: "Group, kind, namespace and name all match.", target: target("finops.stakater.com/v1alpha1", "Subscription", "team", "disk"), want: itself},
		"OtherVersion":   {reason: "The API version is ignored.", target: target("finops.stakater.com/v1", "Subscription", "team", "disk"), want: itself},
		"LowerCaseKind":  {reason: "Discovery also resolves the kind in lower case.", target: target("finops.stakater.com/v1alpha1", "subscription", "team", "disk"), want: itself},
		"OtherName":      {reason: "Another Subscription may be the target.", target: target("finops.stakater.com/v1alpha1", "Subscription", "team", "vm")},
		"OtherNamespace": {reason: "The same name in another namespace is a different object.", target: target("finops.stakater.com/v1alpha1", "Subscription", "blue", "disk")},
		"NoNamespace":    {reason: "The namespace is not defaulted.", target: target("finops.stakater.com/v1alpha1", "Subscription", "", "disk")},
		"OtherKind":      {reason: "Another kind is a different object.", target: target("finops.stakater.com/v1alpha1", "Offering", "team", "disk")},
		"OtherGroup":     {reason: "A Subscription of another API group is a different object.", target: target("messaging.knative.dev/v1", "Subscription", "team", "disk")},
		"NoGroup":        {reason: "An apiVersion without a slash refers to the core group.", target: target("finops.stakater.com", "Subscription", "team", "disk")},
	}

	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(tc.want, SelfTarget(self, tc.target)); diff != "" {
				t.Errorf("%s\nSelfTarget(...): -want +got:\n%s", tc.reason, diff)
			}
		})
	}
}

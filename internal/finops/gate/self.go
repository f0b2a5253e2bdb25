package gate

import (
	"fmt"
	"strings"

	"github.com/provider-finops/provider-finops/internal/finops/ref"
)

const (
	subscriptionGroup = "finops.stakater.com"
	subscriptionKind  = "Subscription"
)

// SelfParent fails if a Subscription references itself as its parent. Both
// admission and the parent gate call it.
func SelfParent(self ref.Key, parent *ref.Key) Verdict {
	if parent == nil || *parent != self {
		return Verdict{}
	}
	return Verdict{CircularDependencyDetected, fmt.Sprintf("subscription %s names itself as its parent", self)}
}

// SelfTarget fails if a Subscription references itself as its target. It ignores
// the API version and the case of the kind, because discovery also resolves
// "subscription". Both admission and the target gate call it.
func SelfTarget(self ref.Key, target *Target) Verdict {
	if target == nil {
		return Verdict{}
	}
	group, _, versioned := strings.Cut(target.APIVersion, "/")
	if !versioned || group != subscriptionGroup || !strings.EqualFold(target.Kind, subscriptionKind) || target.Namespace != self.Namespace || target.Name != self.Name {
		return Verdict{}
	}
	return Verdict{TargetIsSelfReference, fmt.Sprintf("subscription %s names itself as its target", self)}
}

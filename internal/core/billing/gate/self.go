package gate

import (
	"fmt"
	"strings"

	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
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

// SelfTarget fails if a Subscription references itself as its target. Both
// admission and the target gate call it.
func SelfTarget(self ref.Key, target *Target) Verdict {
	if key, ok := TargetSubscription(target); !ok || key != self {
		return Verdict{}
	}
	return Verdict{TargetIsSelfReference, fmt.Sprintf("subscription %s names itself as its target", self)}
}

// TargetSubscription returns the key of a target that is a Subscription. It ignores the API
// version and the case of the kind, because discovery also resolves "subscription".
func TargetSubscription(t *Target) (ref.Key, bool) {
	if t == nil {
		return ref.Key{}, false
	}
	group, _, versioned := strings.Cut(t.APIVersion, "/")
	return ref.Key{Namespace: t.Namespace, Name: t.Name}, versioned && group == subscriptionGroup && strings.EqualFold(t.Kind, subscriptionKind)
}

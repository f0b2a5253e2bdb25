package subscription

import (
	"context"
	"iter"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/gate"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

// Settings holds the controller's options, most of which correspond to flags. The
// zero value is the default behaviour.
type Settings struct {
	// EnforceAllowOverride ignores a Subscription's onParentDeactivate if its Offering
	// sets allowOverride to false.
	EnforceAllowOverride bool

	// DetectParentCycles reports a cycle of parents as CircularDependencyDetected.
	DetectParentCycles bool

	// ReleaseNeverActivated removes the finalizer of a deleted Subscription at once if
	// it was never activated. By default that is left to the charge collector, the
	// CostJob that computes charges.
	ReleaseNeverActivated bool

	// BuiltinReleaseAfter is how long a deleted Subscription waits without a charge
	// collector before Settler writes its last charges and removes its finalizer. Zero
	// or a nil Settler disables this.
	BuiltinReleaseAfter time.Duration
	Settler             Settler

	// BusinessTime converts an API server timestamp to the billing clock, which tests
	// can offset. It is nil if the two clocks are unrelated.
	BusinessTime func(time.Time) time.Time

	// RegisterActivePeriods, if set, is called during setup with a function that lists
	// the activation and deactivation times of all Subscriptions, by uid.
	RegisterActivePeriods func(func(context.Context) (iter.Seq2[string, tick.ActivePeriod], bool))

	// TargetKinds lists the kinds allowed in spec.lifecycle.targetRef, as
	// apiVersion/Kind. Empty allows all.
	TargetKinds []string

	// TargetSameNamespaceOnly forbids targets in other namespaces and cluster-scoped
	// targets.
	TargetSameNamespaceOnly bool
}

// Rules returns the settings that affect activation and deactivation.
func (s Settings) Rules() gate.Rules {
	return gate.Rules{
		EnforceAllowOverride:    s.EnforceAllowOverride,
		DetectParentCycles:      s.DetectParentCycles,
		TargetKinds:             s.TargetKinds,
		TargetSameNamespaceOnly: s.TargetSameNamespaceOnly,
	}
}

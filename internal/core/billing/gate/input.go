package gate

import (
	"fmt"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/family"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
	"github.com/provider-finops/provider-finops/internal/core/billing/timeline"
)

// Input is the state that [Decide] evaluates.
type Input struct {
	// Now is the business time: the clock plus any configured offset. It is truncated
	// to seconds, the precision of the status.
	Now time.Time

	Self Subscription

	// Rules are the options enabled on the controller.
	Rules Rules

	Offering Read[Offering]

	// Recorded holds the terms stored for the Subscription, or [Gone] if none are.
	Recorded Read[Recorded]

	// Parent is ignored if Self has no parent.
	Parent Read[Parent]

	// ParentCycle is the cycle that the parent references lead into, if any. It
	// affects only the reported reason and message.
	ParentCycle []ref.Key

	// Root is the UID of the root ancestor, or [Failed] if it cannot be resolved. It
	// is ignored once Self.Root is set.
	Root Read[string]

	// Family holds the Subscriptions with the same root, which can provide required
	// Offerings. It is ignored if the Offering has no requirements.
	Family Read[family.Family]

	// RestoredCoverage lists required Offerings that count as provided: the relative
	// that subscribes to them is billed, but is not in Family because of a restore
	// from a backup.
	RestoredCoverage []ref.Key

	// Restoring is true if Self was restored and the objects it depends on may still
	// follow. Their absence does not deactivate it.
	Restoring bool

	// Target is ignored if Self has no target.
	Target Read[TargetState]

	// Timeline is what the dates of the family mean for Self. While TimelineErr is set,
	// nothing is activated or deactivated.
	Timeline    timeline.Outcome
	TimelineErr error

	// NoCollector is true if the cluster is confirmed to have no CostJob that releases
	// deleted Subscriptions, that is, removes their finalizer.
	NoCollector bool

	// FallbackRelease is set if the controller will release the Subscription instead.
	FallbackRelease *FallbackRelease

	// MinPeriodsEnd is the first hour in which the Offering's minPeriods allows a deleted
	// Subscription's release, or zero.
	MinPeriodsEnd time.Time
}

// Rules are optional behaviours. All are disabled in the zero value.
type Rules struct {
	// EnforceAllowOverride ignores the Subscription's lifecycle policy if the
	// Offering forbids overrides.
	EnforceAllowOverride bool

	// DetectParentCycles reports a parent cycle as CircularDependencyDetected.
	DetectParentCycles bool

	// TargetKinds lists the permitted target kinds as apiVersion/Kind; empty permits
	// all. TargetSameNamespaceOnly restricts targets to the Subscription's namespace.
	TargetKinds             []string
	TargetSameNamespaceOnly bool
}

// TargetState describes a target that exists.
type TargetState struct {
	// Unready is true if readiness was requested and the target is not ready.
	Unready bool
}

// A TargetGate is the state that a target must reach before activation.
type TargetGate string

// TargetReady requires the target to be ready. By default it only has to exist.
const TargetReady TargetGate = "ready"

// A Subscription holds the fields of the object being evaluated.
type Subscription struct {
	UID string
	Key ref.Key

	// Offering is the referenced Offering.
	Offering ref.Key

	// Parent is nil for a root Subscription.
	Parent *ref.Key

	// OnParentDeactivate is nil without a lifecycle block. A block that omits the
	// policy means Deactivate.
	OnParentDeactivate *Policy

	// Target is nil without a target reference.
	Target *Target

	// TargetGate is empty if the target only has to exist.
	TargetGate TargetGate

	// StartsAt and EndsAt are zero if unset.
	StartsAt, EndsAt time.Time

	// LastReason is the reason of the Ready condition, or empty before the first decision.
	// AwaitedStart is the start date that its message names, or zero.
	LastReason   Reason
	AwaitedStart time.Time

	// Orphaned is true if an earlier decision kept it active without its parent.
	Orphaned bool

	// Deleting is true if the object has a deletion timestamp.
	Deleting bool

	// Results of earlier decisions, immutable once set.
	ActivatedAt   *time.Time
	DeactivatedAt *time.Time
	Root          string

	// ChargedTo is the hour in progress of the last charge run, or nil before the
	// first. Earlier hours may be final.
	ChargedTo *time.Time

	// Bounds limit how early an activation or deactivation can be.
	Bounds Bounds

	// WallActivatedAt is the activation in wall-clock time, or zero if unknown.
	// Unlike business time, it is comparable with creation timestamps.
	WallActivatedAt time.Time
}

// Active reports whether the Subscription is being billed, regardless of
// readiness.
func (s Subscription) Active() bool { return s.ActivatedAt != nil && s.DeactivatedAt == nil }

// Member converts the Subscription to a family member.
func (s Subscription) Member() family.Member {
	m := family.Member{UID: s.UID, Key: s.Key, Root: s.Root, Offering: s.Offering, Active: s.Active()}
	if s.Parent != nil {
		m.Parent = *s.Parent
	}
	return m
}

// Terms are the fields of an Offering that affect a Subscription's lifecycle.
type Terms struct {
	Requires []ref.Key

	// OnParentDeactivate is nil if the Offering sets no policy.
	OnParentDeactivate *Policy

	// ForbidsOverride is true if Subscriptions must not override the policy. It
	// applies only with [Rules.EnforceAllowOverride].
	ForbidsOverride bool
}

// An Offering is the current state of the referenced Offering.
type Offering struct {
	UID       string
	CreatedAt time.Time
	Ready     bool

	// AllowedNamespaces lists the namespaces that may subscribe. Nil allows all.
	AllowedNamespaces []string

	// Metered is true if the Offering charges for usage.
	Metered bool

	// CloudCosts is true if the Offering bills the cloud costs of the usage sources.
	CloudCosts bool

	// SpecJSON is the Offering's serialized spec. It is equal for equal specs.
	SpecJSON string

	Terms Terms
}

// Recorded is the snapshot of the Offering that is stored with the Subscription.
type Recorded struct {
	OfferingUID string
	SpecJSON    string
	Terms       Terms

	// Active is true if the Subscription was recorded as active. An earlier snapshot
	// may be of an Offering that was replaced before the activation.
	Active bool
}

// A Parent is the state of the parent Subscription.
type Parent struct {
	Ready       bool
	Deactivated bool
}

// A Target references the object that a Subscription pays for. Namespace is empty
// only for cluster-scoped kinds.
type Target struct {
	APIVersion string
	Kind       string
	Namespace  string
	Name       string
}

// String returns the kind and name of the target.
func (t Target) String() string {
	if t.Namespace == "" {
		return t.Kind + " " + t.Name
	}
	return fmt.Sprintf("%s %s/%s", t.Kind, t.Namespace, t.Name)
}

// An UnknownKindError reports that the target's kind is not served, even after
// refreshing discovery. Callers pass it in [Input.Target].
type UnknownKindError struct{ Target Target }

func (e *UnknownKindError) Error() string {
	return fmt.Sprintf("the cluster has no kind %s in %s", e.Target.Kind, e.Target.APIVersion)
}

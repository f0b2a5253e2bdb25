package gate

// A Reason is a Subscription condition reason.
type Reason string

// Reasons for a failed activation precondition (gate), in the order of evaluation.
const (
	OfferingNotFound               Reason = "OfferingNotFound"
	OfferingNotReady               Reason = "OfferingNotReady"
	ParentSubscriptionNotFound     Reason = "ParentSubscriptionNotFound"
	ParentSubscriptionNotReady     Reason = "ParentSubscriptionNotReady"
	ParentSubscriptionDeactivated  Reason = "ParentSubscriptionDeactivated"
	CircularDependencyDetected     Reason = "CircularDependencyDetected"
	CompatibilityRequirementNotMet Reason = "CompatibilityRequirementNotMet" // Also a deactivation reason.
	TargetNotFound                 Reason = "TargetNotFound"                 // Also a deactivation reason.
	TargetIsSelfReference          Reason = "TargetIsSelfReference"
	NotStarted                     Reason = "NotStarted"
	EndDateReached                 Reason = "EndDateReached" // Also a deactivation reason.

	// ValidationError means that a gate could not be evaluated or the target is
	// forbidden.
	ValidationError Reason = "ValidationError"

	// RestoreIncomplete replaces the reasons above while a restore is in progress.
	RestoreIncomplete Reason = "RestoreIncomplete"
)

// Reasons for a billed Subscription.
const (
	ActivationSucceeded Reason = "ActivationSucceeded"
	Orphaned            Reason = "Orphaned"
)

// Reasons that are used only for a deactivation.
const (
	ParentDeactivated Reason = "ParentDeactivated"
	MarkedForDeletion Reason = "MarkedForDeletion"
)

package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Condition types. Each kind uses a subset.
const (
	// TypeReady indicates that an object is usable, or that a Subscription passes
	// every gate. The gates are the checks that must pass before billing starts, such
	// as that its Offering and its parent Subscription are ready.
	TypeReady = "Ready"

	// TypeSynced indicates whether the last reconcile succeeded. crossplane-runtime
	// sets it and defines its reasons.
	TypeSynced = "Synced"

	// TypeActive indicates that a Subscription is being billed, or that a PriceBook is
	// the active one. It is absent until a Subscription activates.
	TypeActive = "Active"

	// TypeSpecWarning is True while a PriceBook, Offering or Subscription has a
	// setting that is valid but probably unintended, and absent otherwise.
	TypeSpecWarning = "SpecWarning"

	// TypePricingResolved indicates whether an Offering's prices are published.
	TypePricingResolved = "PricingResolved"

	// TypeDeleting is False while deletion is blocked and True once it can proceed. It
	// is never True on a Subscription.
	TypeDeleting = "Deleting"

	// TypeCostsResolved reports the source of a Subscription's status.costs.
	TypeCostsResolved = "CostsResolved"

	// TypeChargesParked is True while an implausible charge is withheld for review.
	TypeChargesParked = "ChargesParked"

	// TypeUsageUnmatched is True while a Subscription has a usage source that has
	// never matched a workload, and absent otherwise.
	TypeUsageUnmatched = "UsageUnmatched"

	// TypeBudgetExceeded is True while the month's cost is above spec.budget. It is
	// absent from a Subscription without a budget.
	TypeBudgetExceeded = "BudgetExceeded"
)

// Reasons shared by several kinds.
const (
	// ReasonValidationSucceeded with Ready=True means that the object is valid. A
	// deactivated Subscription has it with Ready=False and the cause in the message.
	ReasonValidationSucceeded = "ValidationSucceeded"

	// ReasonValidationError means that a dependency could not be read. The controller
	// makes no decision and retries.
	ReasonValidationError = "ValidationError"

	// ReasonPricebookParseFailed is set on a PriceBook with a rate that cannot be
	// converted to micros (millionths of the currency), and on Offerings that need
	// that PriceBook or a rate that it does not set.
	ReasonPricebookParseFailed = "PricebookParseFailed"

	// ReasonCircularDependencyDetected is set on an Offering that directly or
	// transitively requires itself, and on a Subscription that is its own parent. Both
	// fields are immutable, so the object must be recreated.
	ReasonCircularDependencyDetected = "CircularDependencyDetected"
)

// Reasons for the Ready condition of a FinOpsProvider.
const (
	// ReasonSynced means that OpenCost's configuration matches the spec.
	ReasonSynced = "Synced"

	// ReasonNoValidProviderOption means that the cloud options have no effect because
	// cloudIntegrationSecret is empty.
	ReasonNoValidProviderOption = "NoValidProviderOption"

	// ReasonOpenCostResourceNotFound means that the OpenCost resource or its CRD is
	// missing, or that several resources match.
	ReasonOpenCostResourceNotFound = "OpenCostResourceNotFound"

	// ReasonSyncFailed means that configuring OpenCost failed and will be retried.
	ReasonSyncFailed = "SyncFailed"
)

// Reasons for the Ready condition of a CostJob.
const (
	// ReasonScheduled means that the CronJob and its Secret match the spec.
	ReasonScheduled = "Scheduled"

	// ReasonNotScheduled means that the CronJob or its Secret does not match the spec.
	// The message gives the cause.
	ReasonNotScheduled = "NotScheduled"
)

// Reasons for the Active condition of a PriceBook.
const (
	// ReasonActivated means that this PriceBook is active.
	ReasonActivated = "Activated"

	// ReasonDemoted means that another PriceBook is active.
	ReasonDemoted = "Demoted"

	// ReasonPromoting means that this PriceBook won the election and becomes active once
	// all others are demoted.
	ReasonPromoting = "Promoting"
)

// Reasons for the conditions of an Offering.
const (
	// ReasonPricingResolved means that the prices are published.
	ReasonPricingResolved = "PricingResolved"

	// ReasonNoActivePricebook means that a metered Offering is waiting for an active
	// PriceBook in currency mode.
	ReasonNoActivePricebook = "NoActivePricebook"

	// ReasonRequiredOfferingNotFound means that a required Offering does not exist.
	ReasonRequiredOfferingNotFound = "RequiredOfferingNotFound"

	// ReasonRequiredOfferingNotReady means that a required Offering is not ready.
	ReasonRequiredOfferingNotReady = "RequiredOfferingNotReady"

	// ReasonDependentSubscriptionsExist means that deletion is blocked by
	// Subscriptions to the Offering.
	ReasonDependentSubscriptionsExist = "DependentSubscriptionsExist"

	// ReasonDependentOfferingsExist means that deletion is blocked by Offerings that
	// require this one.
	ReasonDependentOfferingsExist = "DependentOfferingsExist"

	// ReasonDeletionAllowed means that the deleted Offering has no dependents.
	ReasonDeletionAllowed = "DeletionAllowed"
)

// Reasons for the conditions of a Subscription.
const (
	// ReasonActivationSucceeded means that every gate passes and billing has started.
	ReasonActivationSucceeded = "ActivationSucceeded"

	// ReasonOrphaned means that the parent was deactivated and the Orphan policy keeps
	// this Subscription active.
	ReasonOrphaned = "Orphaned"

	// ReasonOfferingNotFound means that the Offering does not exist.
	ReasonOfferingNotFound = "OfferingNotFound"

	// ReasonOfferingNotReady means that the Offering is not ready.
	ReasonOfferingNotReady = "OfferingNotReady"

	// ReasonParentSubscriptionNotFound means that the parent does not exist.
	ReasonParentSubscriptionNotFound = "ParentSubscriptionNotFound"

	// ReasonParentSubscriptionNotReady means that the parent is not ready.
	ReasonParentSubscriptionNotReady = "ParentSubscriptionNotReady"

	// ReasonParentSubscriptionDeactivated means that the parent was deactivated before
	// this Subscription could activate.
	ReasonParentSubscriptionDeactivated = "ParentSubscriptionDeactivated"

	// ReasonCompatibilityRequirementNotMet means that no other active member of the
	// family (the root Subscription and all its descendants) subscribes to a required
	// Offering. On Ready it clears when one activates; on Active it is permanent.
	ReasonCompatibilityRequirementNotMet = "CompatibilityRequirementNotMet"

	// ReasonTargetNotFound means that the target, the object named by
	// spec.lifecycle.targetRef, does not exist. On Ready it clears when the target is
	// created; on Active it is permanent.
	ReasonTargetNotFound = "TargetNotFound"

	// ReasonTargetIsSelfReference means that targetRef refers to the Subscription
	// itself.
	ReasonTargetIsSelfReference = "TargetIsSelfReference"

	// ReasonNotStarted on Ready means that the Subscription waits only for spec.startsAt.
	ReasonNotStarted = "NotStarted"

	// ReasonEndDateReached on Active means that the Subscription was deactivated at
	// spec.endsAt. On Ready, that time passed before it could activate.
	ReasonEndDateReached = "EndDateReached"

	// ReasonParentDeactivated on Active means that the Subscription was deactivated
	// with its parent.
	ReasonParentDeactivated = "ParentDeactivated"

	// ReasonEndRecorded on Active means that the object was restored from a backup
	// that predates the deactivation recorded in the database.
	ReasonEndRecorded = "EndRecorded"

	// ReasonRestoreIncomplete on Ready: the Subscription was restored from a backup
	// and is billed, but an object that it depends on is missing or not ready.
	ReasonRestoreIncomplete = "RestoreIncomplete"

	// ReasonMarkedForDeletion on Active means that the Subscription was deleted.
	ReasonMarkedForDeletion = "MarkedForDeletion"

	// ReasonWaitingForCollectionJob on Deleting means that the last charges are not
	// final yet. Finalizing them requires a CostJob of type
	// SubscriptionChargeCollection.
	ReasonWaitingForCollectionJob = "WaitingForCollectionJob"

	// ReasonFromDB on CostsResolved means that the costs come from stored charges.
	ReasonFromDB = "FromDB"

	// ReasonFromCalculator on CostsResolved means that stored charges could not be
	// read, so the costs contain only the calculated fee.
	ReasonFromCalculator = "FromCalculator"

	// ReasonImplausibleCharge on ChargesParked means that a charge exceeds a
	// plausibility limit and is withheld. The message identifies it.
	ReasonImplausibleCharge = "ImplausibleCharge"

	// ReasonChargesPlausible on ChargesParked=False means that the parked charges have
	// been written.
	ReasonChargesPlausible = "ChargesPlausible"

	// ReasonUsageSourceUnmatched on UsageUnmatched: the sources named in the message
	// matched nothing in at least 24 collected hours.
	ReasonUsageSourceUnmatched = "UsageSourceUnmatched"

	// ReasonActualExceeded with BudgetExceeded=True means that the month's cost so far
	// is above the budget.
	ReasonActualExceeded = "ActualExceeded"

	// ReasonForecastExceeded with BudgetExceeded=False means that only the forecast for
	// the month is above the budget.
	ReasonForecastExceeded = "ForecastExceeded"

	// ReasonWithinBudget with BudgetExceeded=False means that neither the cost nor its
	// forecast is above the budget.
	ReasonWithinBudget = "WithinBudget"
)

// Ready returns a Ready=True condition.
func Ready(reason, message string) metav1.Condition {
	return metav1.Condition{Type: TypeReady, Status: metav1.ConditionTrue, Reason: reason, Message: message}
}

// NotReady returns a Ready=False condition.
func NotReady(reason, message string) metav1.Condition {
	return metav1.Condition{Type: TypeReady, Status: metav1.ConditionFalse, Reason: reason, Message: message}
}

// Active returns the Active=True condition of a billed Subscription.
func Active(reason, message string) metav1.Condition {
	return metav1.Condition{Type: TypeActive, Status: metav1.ConditionTrue, Reason: reason, Message: message}
}

// Inactive returns the Active=False condition of a deactivated Subscription.
func Inactive(reason, message string) metav1.Condition {
	return metav1.Condition{Type: TypeActive, Status: metav1.ConditionFalse, Reason: reason, Message: message}
}

// Activated returns the Active=True condition of the active PriceBook.
func Activated(message string) metav1.Condition {
	return metav1.Condition{Type: TypeActive, Status: metav1.ConditionTrue, Reason: ReasonActivated, Message: message}
}

// Demoted returns the Active=False condition of an inactive PriceBook.
func Demoted(message string) metav1.Condition {
	return metav1.Condition{Type: TypeActive, Status: metav1.ConditionFalse, Reason: ReasonDemoted, Message: message}
}

// Promoting returns the Active=False condition of a PriceBook that is about to become active.
func Promoting(message string) metav1.Condition {
	return metav1.Condition{Type: TypeActive, Status: metav1.ConditionFalse, Reason: ReasonPromoting, Message: message}
}

// PricingResolved returns a PricingResolved=True condition.
func PricingResolved(message string) metav1.Condition {
	return metav1.Condition{Type: TypePricingResolved, Status: metav1.ConditionTrue, Reason: ReasonPricingResolved, Message: message}
}

// PricingUnresolved returns a PricingResolved=False condition. The Offering's
// Ready condition uses the same reason.
func PricingUnresolved(reason, message string) metav1.Condition {
	return metav1.Condition{Type: TypePricingResolved, Status: metav1.ConditionFalse, Reason: reason, Message: message}
}

// DeletionHeld returns the Deleting=False condition of an object whose deletion is
// blocked.
func DeletionHeld(reason, message string) metav1.Condition {
	return metav1.Condition{Type: TypeDeleting, Status: metav1.ConditionFalse, Reason: reason, Message: message}
}

// DeletionAllowed returns the Deleting=True condition of an Offering without
// dependents.
func DeletionAllowed(message string) metav1.Condition {
	return metav1.Condition{Type: TypeDeleting, Status: metav1.ConditionTrue, Reason: ReasonDeletionAllowed, Message: message}
}

// CostsResolved returns a CostsResolved=True condition. The reason identifies the
// source of the costs.
func CostsResolved(reason, message string) metav1.Condition {
	return metav1.Condition{Type: TypeCostsResolved, Status: metav1.ConditionTrue, Reason: reason, Message: message}
}

// ChargesParked returns a ChargesParked=True condition.
func ChargesParked(message string) metav1.Condition {
	return metav1.Condition{Type: TypeChargesParked, Status: metav1.ConditionTrue, Reason: ReasonImplausibleCharge, Message: message}
}

// ChargesPlausible returns a ChargesParked=False condition.
func ChargesPlausible(message string) metav1.Condition {
	return metav1.Condition{Type: TypeChargesParked, Status: metav1.ConditionFalse, Reason: ReasonChargesPlausible, Message: message}
}

// BudgetChecked returns the BudgetExceeded condition for one of its three reasons.
func BudgetChecked(reason, message string) metav1.Condition {
	c := metav1.Condition{Type: TypeBudgetExceeded, Status: metav1.ConditionFalse, Reason: reason, Message: message}
	if reason == ReasonActualExceeded {
		c.Status = metav1.ConditionTrue
	}
	return c
}

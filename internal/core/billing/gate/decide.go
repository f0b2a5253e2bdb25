package gate

import (
	"cmp"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// A Kind is the lifecycle state that a decision results in.
type Kind int

const (
	// Blocked means that a precondition (gate) failed. An active Subscription stays
	// active and is still billed.
	Blocked Kind = iota

	// Billed means that all gates passed.
	Billed

	// Deactivated means that this decision deactivates the Subscription.
	Deactivated

	// AlreadyDeactivated means that an earlier decision did. Gates are no longer
	// evaluated.
	AlreadyDeactivated

	// Terminating means that the Subscription is deleted and waits for its final
	// charges.
	Terminating
)

// NoCollector is appended to the deletion message if no charge CostJob exists. It
// is read back from the status, so the text must not change.
const NoCollector = "; no SubscriptionChargeCollection CostJob exists"

const (
	deletionBlockedMessage = "DeletionBlocked: waiting for a SubscriptionChargeCollection run to settle the charges"

	heldUntil = "; minPeriods blocks the release until a charge run for the hour "

	deletedMessage  = "the subscription was deleted"
	replacedMessage = "offering was replaced; recorded terms apply"

	overrideDeniedMessage = "the offering's lifecycle policy applies because it does not allow overrides"
)

// A Decision is the result of evaluating a Subscription.
type Decision struct {
	Kind Kind

	// Reason and Message describe the first failed gate (Blocked), why the
	// Subscription is billed (Billed), or the cause of the deactivation (Deactivated,
	// Terminating).
	Reason  Reason
	Message string

	// Waiting describes what blocks the deletion of a terminating Subscription.
	Waiting string

	// New values to persist, or nil or empty if unchanged. They are immutable once
	// written.
	ActivatedAt   *time.Time
	DeactivatedAt *time.Time
	Root          string

	// Dated is true if DeactivatedAt follows from an end date.
	Dated bool

	// OfferingUID identifies the Offering to record for the Subscription. If empty,
	// the existing record is kept.
	OfferingUID string

	// Replaced is true if the Offering was recreated with different terms after the
	// activation. The recorded terms still apply.
	Replaced bool

	// Cycle is the cycle of parent references that prevents activation, if any.
	Cycle []ref.Key

	// RootErr is set if the root of an active Subscription cannot be resolved.
	RootErr error

	// Retry is set if a failed read could have changed the decision.
	Retry error
}

// Irreversible reports whether the decision makes a permanent change based on the
// state of other objects. Callers must confirm it with uncached reads before
// persisting it. A deletion needs no confirmation, because it is read from the
// Subscription itself and cannot be undone.
func (d Decision) Irreversible() bool {
	return d.Kind == Deactivated || d.Dated || d.ActivatedAt != nil || d.Root != ""
}

// Decide returns the next lifecycle state of a Subscription.
func Decide(in Input) Decision {
	now := in.Now.UTC().Truncate(time.Second)
	switch {
	case in.Self.Deleting:
		return decideDeleted(in, now)
	case in.Self.DeactivatedAt != nil:
		return Decision{Kind: AlreadyDeactivated}
	case in.Self.Active():
		return decideActive(in, now)
	default:
		return decidePending(in, now)
	}
}

// decidePending activates the Subscription if all gates pass.
func decidePending(in Input, now time.Time) Decision {
	verdict, err := Activation.First(in)
	d := Decision{Root: rootToRecord(in), OfferingUID: in.offeringUID()}
	if !verdict.Passes() && !startedMeanwhile(in) {
		d.Kind = Blocked
		d.Reason = verdict.Reason
		d.Message = verdict.Message
		d.Retry = err
		d.Cycle = parentCycle(in, verdict)
		if awaitsStart(in, err) {
			d.Message += "; " + startsAt + in.Self.StartsAt.Format(time.RFC3339)
		}
		return d
	}
	d.Kind = Billed
	d.Reason = ActivationSucceeded
	d.ActivatedAt = cmp.Or(in.dueStart(), in.Self.startAt(now))
	if in.overrideDenied() {
		d.Message = overrideDeniedMessage
	}

	// After a late start, the parent or the Subscription itself may have ended already.
	in.Self.ActivatedAt = d.ActivatedAt
	d.Root = rootToRecord(in)
	if !in.dueEnd().IsZero() {
		end := in.endDateVerdict()
		d.Kind = Deactivated
		d.Reason = end.Reason
		d.Message = end.Message
		in.deactivate(&d, now)
	}
	return d
}

// decideActive checks whether an active Subscription must be deactivated. The
// causes are checked independently of the activation gates. Otherwise an unready
// Offering would mask them and billing would continue indefinitely.
func decideActive(in Input, now time.Time) Decision {
	d := Decision{Root: rootToRecord(in), OfferingUID: in.offeringUID(), Replaced: offeringReplaced(in)}

	end, readErr := Deactivation.Any(in)
	ends := !end.Passes() && !in.deferredByRestore(end)
	if (ends || reached(in.Self.EndsAt, now)) && in.TimelineErr == nil {
		if !in.dueEnd().IsZero() {
			end = in.endDateVerdict()
		}
		d.Kind = Deactivated
		d.Reason = end.Reason
		d.Message = end.Message
		in.deactivate(&d, now)
		return d
	}
	d.Retry = cmp.Or(readErr, in.TimelineErr)
	if _, err := in.root(); err != nil {
		d.RootErr = err
		d.Retry = err
	}

	verdict, err := Activation.First(in)
	if !verdict.Passes() {
		verdict = in.duringRestore(verdict)
		d.Kind = Blocked
		d.Reason = verdict.Reason
		d.Message = verdict.Message
		d.Cycle = parentCycle(in, verdict)
		if err != nil {
			d.Retry = err
		}
		return d
	}

	d.Kind = Billed
	d.Reason = ActivationSucceeded
	if orphan, err := orphaned(in); err == nil && orphan {
		d.Reason = Orphaned
		d.Message = "parent subscription " + in.Self.Parent.String() + " has ended; the subscription stays active under the Orphan policy"
	}
	if d.Replaced {
		d.Message = replacedMessage
	}
	if in.overrideDenied() {
		d.Message = strings.TrimPrefix(d.Message+"; "+overrideDeniedMessage, "; ")
	}
	return d
}

// decideDeleted sets the deactivation time if there is none. It does so even for a
// Subscription that was never activated, because the charge run does not remove
// the finalizer without it.
func decideDeleted(in Input, now time.Time) Decision {
	d := Decision{Kind: Terminating, Reason: MarkedForDeletion, Message: deletedMessage, Waiting: deletionBlockedMessage}
	if in.FallbackRelease != nil {
		d.Waiting += in.FallbackRelease.String()
	}
	if in.NoCollector {
		d.Waiting += NoCollector
	}
	if now.Before(in.MinPeriodsEnd) {
		d.Waiting += heldUntil + in.MinPeriodsEnd.UTC().Format(time.RFC3339) + " or later"
	}
	d.Retry = in.TimelineErr
	if in.Self.DeactivatedAt == nil && d.Retry == nil {
		in.deactivate(&d, now)
	}
	return d
}

// rootToRecord returns the UID of the root ancestor to persist, or "". A pending
// Subscription gets one after it passes the parent gate, when its ancestry is
// complete. An active one gets it as soon as it can be resolved.
func rootToRecord(in Input) string {
	if in.Self.Root != "" {
		return ""
	}
	root, err := in.root()
	if err != nil {
		return ""
	}
	if before, _ := (Chain{offeringReady, parentReady}).First(in); !before.Passes() && !in.Self.Active() {
		return ""
	}
	return root
}

func offeringReplaced(in Input) bool {
	current, err := in.Offering.Get()
	if err != nil || current == nil {
		return false
	}
	recorded, err := in.replaced(*current)
	return err == nil && recorded != nil
}

func parentCycle(in Input, verdict Verdict) []ref.Key {
	if verdict.Reason != ParentSubscriptionNotReady && verdict.Reason != CircularDependencyDetected {
		return nil
	}
	return in.ParentCycle
}

// ParseMinPeriodsEnd extracts [Input.MinPeriodsEnd] from a deletion message. It returns
// the zero time if minPeriods did not block the release.
func ParseMinPeriodsEnd(message string) time.Time {
	_, after, _ := strings.Cut(message, heldUntil)
	text, _, _ := strings.Cut(after, " ")
	end, _ := time.Parse(time.RFC3339, text)
	return end
}

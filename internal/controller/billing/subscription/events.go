package subscription

import (
	"fmt"
	"strings"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/lru"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/billing/gate"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// Event reasons of Subscriptions. A gate is a precondition for billing, such as an
// existing parent. To settle a deleted Subscription is to write its last charges,
// and to release it is to remove its finalizer.
const (
	reasonActivated          event.Reason = "Activated"
	reasonDeactivated        event.Reason = "Deactivated"
	reasonDeletionBlocked    event.Reason = "DeletionBlocked"
	reasonGateFailed         event.Reason = "GateFailed"
	reasonNoChargeCollector  event.Reason = "NoChargeCollector"
	reasonNoUsageBilled      event.Reason = "NoUsageBilled"
	reasonOfferingReplaced   event.Reason = "OfferingReplaced"
	reasonParentCycle        event.Reason = "ParentCycle"
	reasonPolicyOverridden   event.Reason = "PolicyOverridden"
	reasonRestored           event.Reason = "Restored"
	reasonRestoredAfterEnd   event.Reason = "RestoredAfterEnd"
	reasonRestoreUnconfirmed event.Reason = "RestoreUnconfirmed"
	reasonRootUnresolvable   event.Reason = "RootUnresolvable"
	reasonUsageSourceIgnored event.Reason = "UsageSourceIgnored"
)

func activated(why string) event.Event {
	return event.Normal(reasonActivated, "billing started: "+why)
}

// deactivated points out that a deactivation is permanent, which the status does not
// show.
func deactivated(d gate.Decision) event.Event {
	if d.Reason == gate.MarkedForDeletion {
		return event.Normal(reasonDeactivated, "billing stopped: "+string(d.Reason))
	}
	return event.Normal(reasonDeactivated, fmt.Sprintf("billing stopped: %s: %s; deactivation is permanent, create a new subscription to resume billing", d.Reason, d.Message))
}

func gateFailed(why, message string, active bool) event.Event {
	effect := "nothing is billed until every gate passes"
	if active {
		effect = "billing continues"
	}
	return event.Warning(reasonGateFailed, errors.Errorf("%s: %s; %s", why, message, effect))
}

// noChargeCollector reports that no collector exists. from is when the controller
// will settle the Subscription itself, or zero if it will not.
func noChargeCollector(from time.Time) event.Event {
	if from.IsZero() {
		return event.Warning(reasonNoChargeCollector, errors.New("deleted Subscriptions cannot be released: no SubscriptionChargeCollection CostJob exists"))
	}
	return event.Warning(reasonNoChargeCollector, errors.Errorf(
		"no SubscriptionChargeCollection CostJob exists; the controller will settle the charges at %s or later", from.Format(time.RFC3339)))
}

func noUsageBilled(why string) event.Event { return event.Normal(reasonNoUsageBilled, why) }

func policyOverridden(offering ref.Key) event.Event {
	return event.Warning(reasonPolicyOverridden, errors.Errorf(
		"offering %s sets Orphan, but spec.lifecycle.onParentDeactivate is set or defaults to Deactivate: the subscription will be deactivated with its parent", offering))
}

func offeringReplaced(offering ref.Key) event.Event {
	return event.Warning(reasonOfferingReplaced, errors.Errorf("offering %s was replaced by one with different terms; the recorded terms apply", offering))
}

func parentCycle(loop []ref.Key) event.Event {
	return event.Warning(reasonParentCycle, errors.Errorf("parent cycle: %s; none of them can activate", ref.Path(loop)))
}

func rootUnresolvable(err error) event.Event {
	return event.Warning(reasonRootUnresolvable, errors.Wrap(err, "restore the missing parent, or set status.compatibilityRoot to the uid of the root"))
}

func usageSourceIgnored(i int) event.Event {
	return event.Warning(reasonUsageSourceIgnored, errors.Errorf("usageSources[%d] is ignored: it sets only resourceType Pod and would select the whole cluster", i))
}

// recordTransitionEvents emits events for the status changes from before to after,
// and one-time warnings. Call it after the status is stored.
func (e *external) recordTransitionEvents(before, after *v1alpha1.Subscription, d gate.Decision, fallback *gate.FallbackRelease) {
	if before.Status.ActivatedAt == nil && after.Status.ActivatedAt != nil && !e.restored() {
		e.record.Event(after, activated(string(gate.ActivationSucceeded)))
	}
	if before.Status.DeactivatedAt == nil && after.Status.DeactivatedAt != nil && (d.Kind != gate.AlreadyDeactivated || !e.restored()) {
		e.record.Event(after, deactivated(d))
	}
	e.recordGateEvents(before, after, d)
	e.recordDeletionEvents(before, after, fallback)

	if d.Replaced && e.deduper.first(after.UID, reasonOfferingReplaced, 0) {
		e.record.Event(after, offeringReplaced(key(after.Spec.OfferingRef)))
	}
	if d.RootErr != nil && e.deduper.first(after.UID, reasonRootUnresolvable, 0) {
		e.record.Event(after, rootUnresolvable(d.RootErr))
	}
	for i, u := range after.Spec.UsageSources {
		if u == (v1alpha1.UsageSource{ResourceType: "Pod"}) && e.deduper.first(after.UID, reasonUsageSourceIgnored, i) {
			e.record.Event(after, usageSourceIgnored(i))
		}
	}
}

// recordTermsEvents reports likely mistakes once, at activation: usage that is not
// billed, and an Orphan policy that the Subscription's lifecycle block overrides.
func (e *external) recordTermsEvents(before, after *v1alpha1.Subscription, in gate.Input) {
	offering, err := in.Offering.Get()
	if err != nil || offering == nil || before.Status.ActivatedAt != nil || after.Status.ActivatedAt == nil {
		return
	}
	switch sources := len(after.Spec.UsageSources) > 0; {
	case sources && !offering.Metered && !offering.CloudCosts:
		e.record.Event(after, noUsageBilled("usageSources are given, but the offering has no resourcePricing or measured customMeters: no usage is billed"))
	case !sources && offering.Metered:
		e.record.Event(after, noUsageBilled("the offering has resourcePricing or measured customMeters, but no usageSources are given: no usage is billed"))
	}
	if in.Self.Parent != nil && in.Overrides(gate.Orphan) {
		e.record.Event(after, policyOverridden(in.Self.Offering))
	}
}

func (e *external) recordGateEvents(before, after *v1alpha1.Subscription, d gate.Decision) {
	if d.Kind != gate.Blocked || d.Reason == gate.NotStarted { // Waiting for a date is not a failure.
		return
	}
	previous := meta.FindStatusCondition(before.Status.Conditions, v1alpha1.TypeReady)
	if previous == nil || previous.Reason != string(d.Reason) {
		e.record.Event(after, gateFailed(string(d.Reason), d.Message, after.Status.ActivatedAt != nil))
	}
	if len(d.Cycle) > 0 && e.deduper.first(after.UID, reasonParentCycle, 0) {
		e.record.Event(after, parentCycle(d.Cycle))
	}
}

func (e *external) recordDeletionEvents(before, after *v1alpha1.Subscription, fallback *gate.FallbackRelease) {
	current := meta.FindStatusCondition(after.Status.Conditions, v1alpha1.TypeDeleting)
	if current == nil {
		return
	}
	previous := meta.FindStatusCondition(before.Status.Conditions, v1alpha1.TypeDeleting)
	if previous == nil {
		e.record.Event(after, event.Normal(reasonDeletionBlocked, current.Message))
	}
	collectorMissing := strings.Contains(current.Message, gate.NoCollector)
	if collectorMissing && (previous == nil || !strings.Contains(previous.Message, gate.NoCollector)) {
		var from time.Time
		if fallback != nil {
			from = fallback.NotBefore
		}
		e.record.Event(after, noChargeCollector(from))
	}
}

// maxDedupedEvents is the capacity of an eventDeduper.
const maxDedupedEvents = 4096

// An eventDeduper suppresses repeats of events that have no matching status
// transition. Its state is in memory, so such events repeat after a restart.
type eventDeduper struct{ seen *lru.Cache }

func newEventDeduper() eventDeduper { return eventDeduper{seen: lru.New(maxDedupedEvents)} }

type eventKey struct {
	uid    types.UID
	reason event.Reason
	detail int
}

// first marks an event as emitted and reports whether it is new.
func (d eventDeduper) first(uid types.UID, reason event.Reason, detail int) bool {
	s := eventKey{uid, reason, detail}
	if _, ok := d.seen.Get(s); ok {
		return false
	}
	d.seen.Add(s, true)
	return true
}

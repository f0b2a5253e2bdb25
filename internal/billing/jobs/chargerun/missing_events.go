package chargerun

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/execution"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
)

// Reasons of the events about missing Subscriptions. A Subscription is missing if its
// object disappeared before the charge collector released it, that is, stored its last
// charges and removed its finalizer. The collector then settles it: it computes the
// remaining charges from the Subscription's record in the database.
const (
	reasonFinalizerRemoved    = "FinalizerRemoved"
	reasonVanished            = "SubscriptionVanished"
	reasonSettledFromDatabase = "SettledFromDatabase"
	reasonSuperseded          = "SubscriptionSuperseded"
	reasonRestoreUndecided    = "RestoreUndecided"
)

// A missingNotice is an event about a missing Subscription.
type missingNotice struct {
	about corev1.ObjectReference
	event execution.Event
}

// detectedNotice returns the event for a Subscription that was just found missing. One
// that was still active can be restored from a backup until graceEnd.
func detectedNotice(r *postgres.MissingRecord, graceEnd time.Time) missingNotice {
	about := execution.Reference("Subscription", types.NamespacedName{Namespace: r.Namespace, Name: r.Name}, types.UID(r.ObjectUID))
	if r.DeactivatedAt != nil {
		return missingNotice{about, execution.Warning(reasonFinalizerRemoved, fmt.Sprintf(
			"the object was removed before its release; it was deactivated at %s and will be settled from the database",
			r.DeactivatedAt.UTC().Format(time.RFC3339)))}
	}
	return missingNotice{about, execution.Warning(reasonVanished, fmt.Sprintf(
		"the object no longer exists and no deactivation is recorded; unless it is restored by %s, it will be settled as deactivated at %s, when it was last seen",
		graceEnd.Format(time.RFC3339), r.LastSeenAt.UTC().Format(time.RFC3339)))}
}

// undecidedNotice returns the event for an object with the name of a missing Subscription,
// whose namespace uid is not recorded yet.
func undecidedNotice(s *subscriptionState) missingNotice {
	return missingNotice{s.reference(), execution.Warning(reasonRestoreUndecided,
		"charges are delayed until the controller has determined whether the object continues a missing Subscription of its name; "+
			"check that the controller runs and reaches the database")}
}

// settledNotice returns the event for a missing Subscription whose charges are now
// final. It is superseded if a restored copy is billed for the same time. The fee for
// its last period (the closing tick) is then omitted, to avoid billing it twice.
func settledNotice(s *subscriptionState) missingNotice {
	if s.superseded() {
		return missingNotice{s.reference(), execution.Warning(reasonSuperseded, fmt.Sprintf(
			"record %s was closed without its closing tick, because a restored copy is billed as record %s from %s; compare their charges",
			s.uid, s.missing.SuccessorUID, s.missing.SuccessorActivatedAt.UTC().Format(time.RFC3339)))}
	}
	return missingNotice{s.reference(), execution.Normal(reasonSettledFromDatabase,
		"all charges are final; the Subscription was deactivated at "+s.period.DeactivatedAt.Format(time.RFC3339))}
}

// reportMissing emits the events about missing Subscriptions. Their namespace may
// be gone too, so the CostJob gets a summary for each reason.
func (r eventReporter) reportMissing(ctx context.Context, notices []missingNotice) {
	var examples []missingNotice
	counts := map[string]int{}
	for _, n := range notices {
		reason := n.event.Reason
		counts[reason]++
		if counts[reason] == 1 {
			examples = append(examples, n)
		}
		r.log.Info(n.event.Message, "subscription", n.about.Namespace+"/"+n.about.Name, "reason", reason)
		if counts[reason] > maxReported {
			continue
		}
		if err := r.events.CreateIn(ctx, r.namespaceFor(n), n.about, n.event); err != nil {
			r.log.Info("cannot emit an event; the namespace may be gone", "reason", reason, "error", err.Error())
		}
	}
	if r.costJob == nil {
		return
	}
	for _, n := range examples {
		summary := n.event
		summary.Message = fmt.Sprintf("Subscription %s/%s: %s", n.about.Namespace, n.about.Name, n.event.Message)
		if more := counts[summary.Reason] - 1; more > 0 {
			summary.Message += fmt.Sprintf(" (and %d more, see the log of the run)", more)
		}
		r.events.Emit(ctx, *r.costJob, summary)
	}
}

// namespaceFor returns the namespace for a notice's event. An event that contains an amount is
// kept out of the missing Subscription's namespace, because that may have a new owner and a
// collector cannot check this.
func (r eventReporter) namespaceFor(n missingNotice) string {
	switch {
	case n.event.Reason != v1alpha1.ReasonImplausibleCharge:
		return n.about.Namespace
	case r.costJob != nil:
		return r.costJob.Namespace
	}
	return metav1.NamespaceSystem
}

// reportMissingParked reports the missing Subscriptions with a charge that is withheld
// (parked) as implausible. They have no status to carry the condition.
func (r eventReporter) reportMissingParked(ctx context.Context, subs []*subscriptionState) {
	var notices []missingNotice
	for _, s := range subs {
		if s.missing != nil && s.parked != nil {
			notices = append(notices, missingNotice{s.reference(), chargeParked(s.parked)})
		}
	}
	r.reportMissing(ctx, notices)
}

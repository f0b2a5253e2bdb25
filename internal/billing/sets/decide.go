package sets

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

// A Write creates (no Before), deletes (no After) or patches a Subscription.
type Write struct{ Before, After *v1alpha1.Subscription }

// Object returns the Subscription that is written.
func (w Write) Object() *v1alpha1.Subscription { return cmp.Or(w.After, w.Before) }

// A Plan is what a set has to write, and the state that it found.
type Plan struct {
	Ready  metav1.Condition
	Writes []Write

	Selected, Active, Pending int32
	Skipped, Exceptions       []v1alpha1.NamespaceNote
}

type planner struct {
	*Cluster
	Plan

	set    *v1alpha1.SubscriptionSet
	names  []string
	rivals []rival
}

// Decide compares a set with the cluster. It does no I/O.
func Decide(set *v1alpha1.SubscriptionSet, c *Cluster) Plan {
	p := &planner{Cluster: c, set: set, names: objects.MemberNames(set.Name), rivals: c.rivals(set)}
	if err := objects.ValidateSet(set); err != nil && set.DeletionTimestamp == nil {
		// An invalid selector selects nothing, and must not prune everything.
		return Plan{Ready: v1alpha1.NotReady(v1alpha1.ReasonInvalidSpec, "the spec is not applied: "+err.Error())}
	}
	p.Ready = p.readiness()
	selects := objects.Selects(&set.Spec.NamespaceSelector)
	for i := range c.namespaces {
		switch ns := &c.namespaces[i]; {
		case ns.DeletionTimestamp != nil:
		case set.DeletionTimestamp == nil && selects(ns.Labels):
			p.Selected++
			p.cover(ns)
		default:
			p.leave(ns.Name)
		}
	}
	return p.Plan
}

func (p *planner) readiness() metav1.Condition {
	name := p.set.Spec.Template.Spec.OfferingRef.String()
	switch o := p.offerings[name]; {
	case o == nil:
		return v1alpha1.NotReady(v1alpha1.ReasonOfferingNotFound, fmt.Sprintf("offering %s does not exist", name))
	case o.Status.Ready != metav1.ConditionTrue || o.DeletionTimestamp != nil:
		return v1alpha1.NotReady(v1alpha1.ReasonOfferingNotReady, fmt.Sprintf("offering %s is not ready or is being deleted; see its conditions", name))
	}
	return v1alpha1.Ready(v1alpha1.ReasonValidationSucceeded, "the set can create Subscriptions")
}

// isMember reports whether s has the set's label, or continues the record of a member.
func (p *planner) isMember(s *v1alpha1.Subscription) bool {
	if set := objects.SetOf(s); set != "" {
		return set == p.set.Name
	}
	return p.resemblesMember(s) && s.Status.DeactivatedAt == nil && p.isOpen(p.set, s.Namespace, s.Name)
}

// leave handles a namespace that the set does not select.
func (p *planner) leave(namespace string) {
	for _, s := range p.inNamespace[namespace] {
		switch {
		case objects.SetOf(s) != p.set.Name || s.DeletionTimestamp != nil:
		case p.set.Spec.Prune:
			p.remove(s)
		case s.Status.DeactivatedAt == nil:
			p.exceptf(namespace, v1alpha1.ReasonNotSelected, "subscription %s stays; delete it or set prune", s.Name)
		}
	}
}

// cover handles a selected namespace.
func (p *planner) cover(ns *metav1.PartialObjectMetadata) {
	current, outdated := p.sortMembers(ns.Name)
	if outdated != nil || current != nil && objects.Billed(current) {
		p.Active++
	}
	switch {
	case outdated != nil:
		p.changePlan(outdated, current)
	case current != nil:
		p.keep(current)
	default:
		p.subscribe(ns)
	}
}

// sortMembers returns the member that follows the template, and an active one that does not.
// Either may be nil. It disposes of the other members.
func (p *planner) sortMembers(namespace string) (current, outdated *v1alpha1.Subscription) {
	members := slices.DeleteFunc(slices.Clone(p.inNamespace[namespace]), func(s *v1alpha1.Subscription) bool { return !p.isMember(s) })
	inactive := func(s *v1alpha1.Subscription) int {
		if objects.Billed(s) {
			return 0
		}
		return 1
	}
	slices.SortStableFunc(members, func(a, b *v1alpha1.Subscription) int { return inactive(a) - inactive(b) })
	for _, s := range members {
		follows := objects.FollowsTemplate(p.set, s)
		billed := objects.Billed(s)
		switch {
		case s.Status.DeactivatedAt != nil:
			p.retire(s)
		case s.DeletionTimestamp != nil && !billed:
		case follows && current == nil:
			current = s
		case !billed:
			p.remove(s) // It has billed nothing.
		case !follows && outdated == nil:
			outdated = s
		default:
			p.exceptf(namespace, v1alpha1.ReasonMeteredTwice, "subscription %s is a second one of this set; remove its label and delete it", s.Name)
		}
	}
	return current, outdated
}

// retire deletes a member that has ended, which frees its name. It repairs the usage sources
// first, because they still determine the charges of its last hour.
func (p *planner) retire(s *v1alpha1.Subscription) {
	after := s.DeepCopy()
	after.Spec.UsageSources = ownSources(s.Namespace)
	if !p.patch(s, after) {
		p.remove(s)
	}
}

// keep repairs the only member of a namespace.
func (p *planner) keep(s *v1alpha1.Subscription) {
	after := conform(p.set, s)
	if at := s.Spec.StartsAt; at != nil && at.After(p.Now) && s.Status.ActivatedAt == nil {
		after.Spec.StartsAt = nil // There is no predecessor to wait for.
	}
	p.patch(s, after)
	switch {
	case objects.Billed(s):
		if o := p.overlap(s.Namespace, objects.Billed); o.with != nil {
			p.exceptf(s.Namespace, v1alpha1.ReasonMeteredTwice, "%s also meters the namespace; delete it, or stop selecting the namespace", o)
		}
	case p.unreconciled(s), onlyWaitsForStart(s):
		p.Pending++
	default:
		p.exceptf(s.Namespace, v1alpha1.ReasonNotActive, "subscription %s: %s", s.Name, readyMessage(s))
	}
}

func readyMessage(s *v1alpha1.Subscription) string {
	if ready := meta.FindStatusCondition(s.Status.Conditions, v1alpha1.TypeReady); ready != nil {
		return ready.Message
	}
	return "not reconciled; check whether it is paused"
}

// subscribe creates the first member of a namespace, unless usage would be billed twice.
func (p *planner) subscribe(ns *metav1.PartialObjectMetadata) {
	// A deleted member is continued in any case, or a tenant could swap it for its own Subscription.
	if name := p.interrupted(p.set, ns.Name); name != "" {
		p.create(ns.Name, slices.Concat([]string{name}, p.names), nil)
		return
	}
	skip := func(reason, message string) {
		p.Skipped = append(p.Skipped, v1alpha1.NamespaceNote{Namespace: ns.Name, Reason: reason, Message: message})
	}
	other := p.otherSet(ns)
	o := p.overlap(ns.Name, p.aboutToBill)
	switch {
	case other != "":
		skip(v1alpha1.ReasonSelectedByOtherSet, "the namespace belongs to SubscriptionSet "+other)
	case o.whole:
		skip(v1alpha1.ReasonAlreadyMetered, o.String()+" meters the namespace")
	case o.with != nil:
		skip(v1alpha1.ReasonPartlyMetered, o.String()+" meters some workloads or meters; kubectl finops unbilled shows the rest")
	case p.Ready.Status != metav1.ConditionTrue:
		p.Pending++
	default:
		p.create(ns.Name, p.names, nil)
	}
}

// changePlan handles an active member with another Offering or parent than the template. With
// prune, a successor starts at the instant at which it ends. The end is set only once the successor
// waits for nothing else, so that a mistake in the template ends nothing.
func (p *planner) changePlan(old, successor *v1alpha1.Subscription) {
	after := old.DeepCopy()
	after.Spec.UsageSources = ownSources(old.Namespace)
	if successor != nil {
		after.Spec.EndsAt = nil // Set no end date until the successor is sure to start.
	}
	next := "set prune to replace it"
	switch {
	case successor != nil && objects.Billed(successor):
		p.patch(successor, conform(p.set, successor))
		if !p.set.Spec.Prune {
			p.exceptf(old.Namespace, v1alpha1.ReasonMeteredTwice, "subscription %s has another offering or parent than the template; delete it", old.Name)
		} else if old.Spec.EndsAt == nil || old.Spec.EndsAt.After(p.Now) {
			p.remove(old)
		}
		return
	case !p.set.Spec.Prune && old.Spec.EndsAt != nil && !old.Spec.EndsAt.After(p.Now):
		return // The change is under way and can no longer be canceled.
	case !p.set.Spec.Prune:
		p.remove(successor)
	case successor == nil:
		next = "it is replaced once the offering is ready"
		if p.Ready.Status == metav1.ConditionTrue && old.DeletionTimestamp == nil {
			p.create(old.Namespace, p.names, p.changeDate(old))
		}
	default:
		next = p.handOver(old, after, successor)
	}
	p.patch(old, after)
	p.exceptf(old.Namespace, v1alpha1.ReasonOutdated, "subscription %s to offering %s differs from the template; %s", old.Name, old.Spec.OfferingRef, next)
}

// handOver aligns the end date of old with the start date of its successor. It sets the end date
// in after, a copy of old, and returns a description of the next step.
func (p *planner) handOver(old, after, successor *v1alpha1.Subscription) string {
	repaired := conform(p.set, successor)
	at := successor.Spec.StartsAt
	next := fmt.Sprintf("its successor %s waits: %s", successor.Name, readyMessage(successor))
	// The status of a new or edited successor does not tell whether it will start.
	undecided := p.unreconciled(successor) || statusIsStale(successor) || !equality.Semantic.DeepEqual(successor.Spec, repaired.Spec)
	// Without the Offering, the fee period that determined the date is unknown.
	switch due := p.changeDate(old); {
	case at == nil, at.After(due.Time) && p.offerings[old.Spec.OfferingRef.String()] != nil:
		repaired.Spec.StartsAt = due
		if due.Equal(old.Spec.EndsAt) {
			after.Spec.EndsAt = due
		}
	case at.Equal(old.Spec.EndsAt) && (undecided || !at.After(p.Now)), onlyWaitsForStart(successor) && at.After(p.Now):
		after.Spec.EndsAt = at
		next = fmt.Sprintf("%s replaces it at %s", successor.Name, at.UTC().Format(time.RFC3339))
	case at.Sub(p.Now) < SettleTime && !undecided:
		// The successor would miss its start date and then overlap with old, so postpone it.
		repaired.Spec.StartsAt = p.paidUntil(old, p.Now.Add(2*SettleTime))
	}
	p.patch(successor, repaired)
	return next
}

func statusIsStale(s *v1alpha1.Subscription) bool {
	ready := meta.FindStatusCondition(s.Status.Conditions, v1alpha1.TypeReady)
	return ready != nil && ready.ObservedGeneration < s.Generation
}

// changeDate returns when a successor replaces s. A change that is already scheduled keeps
// its date, however close. Any other end date is an edit.
func (p *planner) changeDate(s *v1alpha1.Subscription) *metav1.Time {
	if at := p.paidUntil(s, p.Now); at.Equal(s.Spec.EndsAt) {
		return at
	}
	return p.paidUntil(s, p.Now.Add(2*SettleTime))
}

// paidUntil returns the end of the fee period of s that contains t, or of the hour if there is no fee.
// Ending it earlier would charge two fees for the rest of the period.
func (p *planner) paidUntil(s *v1alpha1.Subscription, t time.Time) *metav1.Time {
	if o := p.offerings[s.Spec.OfferingRef.String()]; o != nil {
		if terms, err := objects.Terms(o.Spec.Pricing); err == nil && terms.Fee != nil {
			fee := terms.Fee.Apply(tick.ActivePeriod{ActivatedAt: s.Status.ActivatedAt.Time})
			return &metav1.Time{Time: fee.Boundary(fee.Ticks(t) + 1)}
		}
	}
	return &metav1.Time{Time: hour.Of(t).Add(hour.Length)}
}

func (p *planner) exceptf(namespace, reason, format string, args ...any) {
	p.Exceptions = append(p.Exceptions, v1alpha1.NamespaceNote{Namespace: namespace, Reason: reason, Message: fmt.Sprintf(format, args...)})
}

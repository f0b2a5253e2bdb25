package sets

import (
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// SettleTime is how long a Subscription may take to activate or to be replaced.
const SettleTime = time.Minute

// A rival is another set that creates Subscriptions.
type rival struct {
	set     *v1alpha1.SubscriptionSet
	selects func(map[string]string) bool
	older   bool
}

func (c *Cluster) rivals(of *v1alpha1.SubscriptionSet) []rival {
	var rivals []rival
	for i := range c.Sets {
		if set := &c.Sets[i]; set.Name != of.Name && objects.SetEnabled(set) {
			rivals = append(rivals, rival{set, objects.Selects(&set.Spec.NamespaceSelector), byAge(set, of) < 0})
		}
	}
	return rivals
}

// otherSet returns the set that a namespace belongs to: the one that has a Subscription in it,
// or else an older one that selects it. A label alone proves nothing, as a tenant may have set it.
func (p *planner) otherSet(ns *metav1.PartialObjectMetadata) string {
	older := ""
	for _, r := range p.rivals {
		if !r.selects(ns.Labels) {
			continue
		}
		member := func(s *v1alpha1.Subscription) bool {
			return objects.SetOf(s) == r.set.Name && s.Status.DeactivatedAt == nil
		}
		if slices.ContainsFunc(p.inNamespace[ns.Name], member) || p.interrupted(r.set, ns.Name) != "" {
			return r.set.Name
		}
		if r.older && older == "" {
			older = r.set.Name
		}
	}
	return older
}

// interrupted returns the name of a Subscription of the set that is still billed although its
// object is gone, or "". An object of that name continues it.
func (c *Cluster) interrupted(set *v1alpha1.SubscriptionSet, namespace string) string {
	for _, name := range objects.MemberNames(set.Name) {
		if s := c.named(namespace, name); s != nil && objects.FollowsTemplate(set, s) {
			continue
		}
		if c.isOpen(set, namespace, name) {
			return name
		}
	}
	return ""
}

// isOpen reports whether the database has an active member of this name that follows the template.
func (c *Cluster) isOpen(set *v1alpha1.SubscriptionSet, namespace, name string) bool {
	t := set.Spec.Template.Spec
	want := OpenMember{Set: set.Name, Offering: key(t.OfferingRef)}
	if t.Parent != nil {
		want.Parent = key(t.Parent.SubscriptionRef)
	}
	return slices.Contains(c.OpenMembers(ref.Key{Namespace: namespace, Name: name}), want)
}

// resemblesMember reports whether s has no set's label, but a member's name, Offering and parent.
func (p *planner) resemblesMember(s *v1alpha1.Subscription) bool {
	return objects.SetOf(s) == "" && slices.Contains(p.names, s.Name) && objects.FollowsTemplate(p.set, s)
}

func key(r v1alpha1.ObjectReference) ref.Key { return ref.Key{Namespace: r.Namespace, Name: r.Name} }

// An overlap is a Subscription outside the set that charges for the same usage.
type overlap struct {
	with  *v1alpha1.Subscription
	whole bool // It charges every meter for the whole namespace.
}

func (o overlap) String() string {
	return fmt.Sprintf("subscription %s/%s to offering %s", o.with.Namespace, o.with.Name, o.with.Spec.OfferingRef)
}

// overlap finds a Subscription for which counts is true, that meters the namespace, and that
// has the template's Offering or one of its meters.
func (p *planner) overlap(namespace string, counts func(*v1alpha1.Subscription) bool) (found overlap) {
	wanted := p.set.Spec.Template.Spec.OfferingRef
	own := meters(p.offerings[wanted.String()])
	// These count whatever their sources: a member beside one would charge the fee twice.
	similar := slices.DeleteFunc(slices.Clone(p.inNamespace[namespace]), func(s *v1alpha1.Subscription) bool { return !p.resemblesMember(s) })
	for _, s := range slices.Concat(p.bySource[namespace], p.bySource[""], similar) {
		if !counts(s) || s.Namespace == namespace && p.isMember(s) {
			continue
		}
		// The recorded terms of a deleted Offering still apply, and may have any meter.
		offering := p.offerings[s.Spec.OfferingRef.String()]
		theirs := meters(offering)
		missing := slices.DeleteFunc(slices.Clone(own), func(m string) bool { return slices.Contains(theirs, m) })
		if len(missing) == len(own) && s.Spec.OfferingRef.String() != wanted.String() && (offering != nil || !objects.Billed(s)) {
			continue
		}
		if len(missing) == 0 && slices.Contains(s.Spec.UsageSources, v1alpha1.UsageSource{Namespace: namespace}) {
			return overlap{s, true}
		}
		if found.with == nil {
			found.with = s
		}
	}
	return found
}

func meters(o *v1alpha1.Offering) []string {
	if o == nil {
		return nil
	}
	names := objects.UsageMeters(o)
	for _, m := range o.Spec.Pricing.CustomMeters {
		names = append(names, string(m.Name))
	}
	return names
}

// aboutToBill reports whether s is active, or within SettleTime of being activated or replaced.
// One that only waits does not keep a set from billing the namespace.
func (c *Cluster) aboutToBill(s *v1alpha1.Subscription) bool {
	switch {
	case s.Status.DeactivatedAt != nil:
		return s.Status.ActivatedAt != nil && objects.SetOf(s) == "" && c.Now.Sub(s.Status.DeactivatedAt.Time) < SettleTime
	case s.Status.ActivatedAt != nil:
		return true
	case onlyWaitsForStart(s):
		return s.Spec.StartsAt.Sub(c.Now) < SettleTime
	}
	return c.unreconciled(s)
}

// unreconciled reports whether s is so new that it has no status yet.
func (c *Cluster) unreconciled(s *v1alpha1.Subscription) bool {
	return meta.FindStatusCondition(s.Status.Conditions, v1alpha1.TypeReady) == nil && c.Wall.Sub(s.CreationTimestamp.Time) < SettleTime
}

// onlyWaitsForStart reports whether s passes every gate but its start time.
func onlyWaitsForStart(s *v1alpha1.Subscription) bool {
	ready := meta.FindStatusCondition(s.Status.Conditions, v1alpha1.TypeReady)
	return s.Spec.StartsAt != nil && ready != nil && ready.Reason == v1alpha1.ReasonNotStarted
}

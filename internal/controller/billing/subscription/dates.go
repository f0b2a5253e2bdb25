package subscription

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	kmeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/billing/objects/index"
	"github.com/provider-finops/provider-finops/internal/core/billing/family"
	"github.com/provider-finops/provider-finops/internal/core/billing/gate"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
	"github.com/provider-finops/provider-finops/internal/core/billing/timeline"
)

// relatives collects the Subscriptions whose dates can affect one: its ancestors, the
// providers of the Offerings that it requires, and theirs in turn.
type relatives struct {
	*external

	from     view
	members  []timeline.Member // The first is the Subscription itself.
	seen     map[ref.Key]bool
	searched map[ref.Key]bool // The Offerings whose providers are in members.
}

// readRelatives returns the input of package timeline, or nil if the family has no dates.
func (e *external) readRelatives(ctx context.Context, s *v1alpha1.Subscription, from view) ([]timeline.Member, error) {
	if hasEnded(s) {
		return nil, nil
	}
	dated, err := e.familyHasDates(ctx, s)
	if err != nil {
		return nil, err
	}
	if !dated {
		return nil, nil
	}
	r := relatives{external: e, from: from, seen: map[ref.Key]bool{member(s).Key: true}, searched: map[ref.Key]bool{}}
	if err := r.add(ctx, s); err != nil {
		return nil, err
	}
	root := r.root()
	for i := 0; i < len(r.members); i++ { //nolint:intrange // The loop appends.
		for _, offering := range r.members[i].Requires {
			if err := r.addProviders(ctx, root, offering); err != nil {
				return nil, errors.Wrapf(err, "cannot find the providers of offering %s", offering)
			}
		}
	}
	return r.members, nil
}

// familyHasDates keeps families without dates from paying for them. Before a Subscription
// has a root, any date in the cluster may be of its family.
func (e *external) familyHasDates(ctx context.Context, s *v1alpha1.Subscription) (bool, error) {
	if s.Spec.StartsAt != nil || s.Spec.EndsAt != nil {
		return true, nil
	}
	dated, err := listMembers(ctx, e.cached, client.MatchingFields{index.DatedSubscriptionsByRoot: cmp.Or(s.Status.CompatibilityRoot, index.AnyRoot)}, client.Limit(1))
	return len(dated) > 0, errors.Wrap(err, "cannot list the Subscriptions with dates")
}

// add adds s and its ancestors.
func (r *relatives) add(ctx context.Context, s *v1alpha1.Subscription) error {
	in := gate.Input{Self: objects.GateSubscription(s), Rules: r.rules, Offering: readOffering(ctx, r.cached, s.Spec.OfferingRef)}
	in.Recorded = r.readRecordedTerms(ctx, s, in.Offering)
	in.Self.Bounds.CreatedAt = new(r.earliestStart(s, in.Self.AwaitedStart))
	r.members = append(r.members, in.TimelineMember())
	if in.Self.Parent == nil {
		return nil
	}
	return r.addByKey(ctx, *in.Self.Parent)
}

func (r *relatives) addByKey(ctx context.Context, k ref.Key) error {
	if r.seen[k] || k.Namespace == "" { // The gates report a reference without a namespace.
		return nil
	}
	r.seen[k] = true
	s := &v1alpha1.Subscription{}
	ok, err := get(ctx, r.from, "relative", k, s)
	if err != nil {
		return err
	}
	if !ok {
		return nil
	}
	return r.add(ctx, s)
}

// root returns the uid of the family. Call it while members holds only ancestors.
func (r *relatives) root() string {
	if i := slices.IndexFunc(r.members, func(m timeline.Member) bool { return m.Root != "" }); i >= 0 {
		return r.members[i].Root
	}
	return r.members[len(r.members)-1].UID
}

func (r *relatives) addProviders(ctx context.Context, root string, offering ref.Key) error {
	if r.searched[offering] {
		return nil
	}
	r.searched[offering] = true
	candidates, err := r.candidates(ctx, root, offering)
	if err != nil {
		return err
	}
	for _, m := range candidates {
		if m.Offering != offering || !r.inFamily(ctx, m, root) {
			continue
		}
		if err := r.addByKey(ctx, m.Key); err != nil {
			return err
		}
	}
	return nil
}

// candidates returns a superset of the family's Subscriptions to an Offering. Only the API
// server can show that a lost provider has no successor.
func (r *relatives) candidates(ctx context.Context, root string, offering ref.Key) ([]family.Member, error) {
	if self := r.members[0]; r.from.live && !self.ActivatedAt.IsZero() && (self.EndsAt.IsZero() || self.EndsAt.After(r.clock.Now())) {
		return r.listCandidates(ctx, root, offering)
	}
	rooted, err := listMembers(ctx, r.cached, client.MatchingFields{index.SubscriptionsByBinding: index.Binding(root, offering.String())})
	if err != nil {
		return nil, err
	}
	// A Subscription has no root while it is new or its parent waits.
	unrooted, err := listMembers(ctx, r.cached, client.MatchingFields{index.UnrootedSubscriptionsByOffering: offering.String()})
	if err != nil {
		return nil, err
	}
	return append(rooted, unrooted...), nil
}

func (r *relatives) listCandidates(ctx context.Context, root string, offering ref.Key) ([]family.Member, error) {
	// A Subscription can get its root between the lists, so those without one come first.
	var all []family.Member
	for _, value := range []string{"", root} {
		members, _, err := listPages(ctx, r.from, client.MatchingFields{index.SubscriptionsByRoot: value, index.SubscriptionsByOfferingName: offering.Name})
		if kerrors.IsBadRequest(err) { // The API server does not support the field selector.
			members, _, err = listPages(ctx, r.from)
		}
		if err != nil {
			return nil, err
		}
		all = append(all, slices.DeleteFunc(members, func(m family.Member) bool { return m.Root != value })...)
	}
	return all, nil
}

// inFamily reports whether m may belong to the family. spec.parent is immutable, so cached
// reads are enough, unless they lack an ancestor.
func (r *relatives) inFamily(ctx context.Context, m family.Member, root string) bool {
	found, err := family.Root(m, parentOf(ctx, r.cached))
	return found == root || err != nil && r.from.live
}

// earliestStart returns the creation of s on the billing clock. A start date that this object
// was seen waiting for is never earlier, even if the clock offset has changed since.
func (e *external) earliestStart(s *v1alpha1.Subscription, awaited time.Time) time.Time {
	created := e.clock.Now()
	if e.businessTime != nil {
		created = e.businessTime(s.CreationTimestamp.Time)
	}
	ready := kmeta.FindStatusCondition(s.Status.Conditions, v1alpha1.TypeReady)
	if !awaited.IsZero() && awaited.Before(created) && ready != nil && !ready.LastTransitionTime.Before(&s.CreationTimestamp) {
		return awaited
	}
	return created
}

// untilNextDate shortens a poll interval so that the reconcile is not later than the
// Subscription's next date. Its relatives are reconciled when it changes.
func untilNextDate(c clock.PassiveClock, mg resource.Managed, poll time.Duration) time.Duration {
	s, ok := mg.(*v1alpha1.Subscription)
	if !ok || hasEnded(s) {
		return poll
	}
	self := objects.GateSubscription(s)
	now := c.Now()
	next := self.EndsAt
	if self.ActivatedAt == nil && !self.AwaitedStart.IsZero() {
		next = self.StartsAt
	}
	// A date can pass during the reconcile. One that is long past does not need a timer.
	if left := next.Sub(now); left > -time.Minute {
		return min(poll, max(left-left/8, time.Second)) // Requeue early, because a jitter of up to 10% is added.
	}
	return poll
}

// datesChanged reports whether an update changes what a Subscription's dates mean for its relatives.
func datesChanged(before, after *v1alpha1.Subscription) bool {
	a := objects.GateSubscription(before)
	b := objects.GateSubscription(after)
	return !a.StartsAt.Equal(b.StartsAt) || !a.EndsAt.Equal(b.EndsAt) || !a.AwaitedStart.Equal(b.AwaitedStart) ||
		!b.StartsAt.IsZero() && a.LastReason != b.LastReason
}

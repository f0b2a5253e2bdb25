package subscription

import (
	"context"
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects/index"
	"github.com/provider-finops/provider-finops/internal/core/billing/family"
	"github.com/provider-finops/provider-finops/internal/core/billing/gate"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// A view reads from either the informer cache or the API server.
type view struct {
	client.Reader

	// live is true for the API server.
	live bool
}

// readFamily reads enough of a Subscription's family, the tree formed by
// spec.parent, to decide whether its required Offerings are covered. An Offering is
// covered if the family has a provider: an active Subscription to it, other than
// this one and its descendants.
//
// For each required Offering it reads providers and their ancestors until one covers
// the Subscription. Before an activation it is enough to confirm those providers
// with the API server. A deactivation needs proof that no provider exists, so for an
// active Subscription the live view lists the whole family.
func (e *external) readFamily(ctx context.Context, from view, in gate.Input) gate.Read[family.Family] {
	required := in.Requirements()
	root := in.Self.Root
	if found, err := in.Root.Get(); root == "" && err == nil && found != nil {
		root = *found
	}
	if len(required) == 0 || root == "" {
		return gate.Read[family.Family]{} // The gates do not need it.
	}

	removedParents := e.tombstones.parents(ctx)
	if from.live && in.Self.Active() {
		fam, err := e.familyLists.get(ctx, root, required, removedParents)
		if err != nil {
			return gate.Failed[family.Family](errors.Wrap(err, "cannot list the family"))
		}
		return gate.Found(fam)
	}

	known := map[ref.Key]family.Member{}
	for _, offering := range required {
		if err := e.addProviders(ctx, from, known, in.Self.Member(), root, offering, removedParents); err != nil {
			return gate.Failed[family.Family](errors.Wrapf(err, "cannot find a provider of offering %s", offering))
		}
	}
	return gate.Found(newFamily(root, known, removedParents))
}

func newFamily(root string, known map[ref.Key]family.Member, removedParents map[ref.Key]ref.Key) family.Family {
	members := make([]family.Member, 0, len(known))
	for _, m := range known {
		members = append(members, m)
	}
	return family.New(root, members, removedParents)
}

// addProviders adds providers of an Offering and their ancestors to known, until one
// covers the member. With a live view it rereads each provider from the API server.
func (e *external) addProviders(ctx context.Context, from view, known map[ref.Key]family.Member, of family.Member, root string, offering ref.Key, removedParents map[ref.Key]ref.Key) error {
	candidates, err := listMembers(ctx, e.cached, client.MatchingFields{index.ActiveSubscriptionsByBinding: index.Binding(root, offering.String())})
	if err != nil {
		return err
	}
	slices.SortFunc(candidates, func(a, b family.Member) int { return ref.Compare(a.Key, b.Key) })
	for _, m := range candidates {
		if from.live {
			s := &v1alpha1.Subscription{}
			ok, err := get(ctx, from, "provider", m.Key, s)
			if err != nil {
				return err
			}
			if !ok {
				continue
			}
			m = member(s)
		}
		known[m.Key] = m
		if err := e.addAncestors(ctx, known, m); err != nil {
			return err
		}
		if _, covered := newFamily(root, known, removedParents).Provider(of, offering); covered {
			return nil
		}
	}
	return nil
}

// addAncestors adds the existing ancestors of m to known. spec.parent is immutable,
// so cached reads are enough.
func (e *external) addAncestors(ctx context.Context, known map[ref.Key]family.Member, m family.Member) error {
	for !m.Parent.IsZero() {
		if _, done := known[m.Parent]; done {
			return nil
		}
		s := &v1alpha1.Subscription{}
		ok, err := get(ctx, e.cached, "ancestor", m.Parent, s)
		if err != nil {
			return err
		}
		if !ok {
			return nil
		}
		m = member(s)
		m.Active = false // Its state is unconfirmed, so it must not count as a provider.
		known[m.Key] = m
	}
	return nil
}

// listMembers lists Subscriptions from the cache. It only reads them, so it skips
// the deep copy.
func listMembers(ctx context.Context, cache client.Reader, opts ...client.ListOption) ([]family.Member, error) {
	l := &v1alpha1.SubscriptionList{}
	if err := cache.List(ctx, l, append(opts, client.UnsafeDisableDeepCopy)...); err != nil {
		return nil, err
	}
	return membersOf(l), nil
}

func membersOf(list *v1alpha1.SubscriptionList) []family.Member {
	members := make([]family.Member, 0, len(list.Items))
	for i := range list.Items {
		members = append(members, member(&list.Items[i]))
	}
	return members
}

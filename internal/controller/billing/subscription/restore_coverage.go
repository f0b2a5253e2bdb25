package subscription

import (
	"context"
	"slices"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/billing/family"
	"github.com/provider-finops/provider-finops/internal/core/billing/gate"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// restoredCoverage keeps a restore from backup from deactivating a Subscription.
// Each Offering that it requires must be covered by a provider: an active
// Subscription to that Offering in the same family (the tree formed by spec.parent).
//
// It returns the required Offerings whose provider is in the family according to the
// database, but not according to status.compatibilityRoot. Either the provider's
// status is not restored yet, or one of the two was restored during a database
// outage and got a new root. It also returns those that are covered under a recreated root.
func (e *external) restoredCoverage(ctx context.Context, in gate.Input) []ref.Key {
	listed, err := in.Family.Get()
	if err != nil || listed == nil || !in.Self.Active() {
		return nil
	}
	of := in.Self.Member()
	return slices.DeleteFunc(in.Requirements(), func(offering ref.Key) bool {
		if _, covered := listed.Provider(of, offering); covered {
			return true
		}
		return !slices.ContainsFunc(e.mirror.Providers(of.UID, offering), func(recorded family.Member) bool {
			return e.coversAfterRestore(ctx, of, recorded)
		}) && !e.coveredUnderNewRoot(ctx, of, offering)
	})
}

// coveredUnderNewRoot reports whether a restored member has a provider under a root that was
// activated as new in a recreated namespace, before the accounts were joined. It does not use
// the records of the former providers, which end when they are settled as missing.
func (e *external) coveredUnderNewRoot(ctx context.Context, of family.Member, offering ref.Key) bool {
	ancestors := map[ref.Key]family.Member{}
	if !e.restored() || e.addAncestors(ctx, ancestors, of) != nil {
		return false
	}
	var root string
	for _, m := range ancestors {
		if m.Parent.IsZero() {
			root = m.Root
		}
	}
	if root == "" || root == of.Root {
		return false
	}
	known := map[ref.Key]family.Member{}
	removed := e.tombstones.parents(ctx)
	if e.addProviders(ctx, e.cached, known, of, root, offering, removed) != nil {
		return false
	}
	if _, covered := newFamily(root, known, removed).Provider(of, offering); !covered {
		return false
	}
	joined, err := e.mirror.NamespacesJoined(ctx, of.Root, root)
	return joined || err != nil // A database outage must not cause a deactivation.
}

// coversAfterRestore reports whether a provider that the database records as active
// has been restored and covers its Offering for the member of. The cache is enough,
// because a positive answer causes no irreversible write.
func (e *external) coversAfterRestore(ctx context.Context, of, recorded family.Member) bool {
	s := &v1alpha1.Subscription{}
	if ok, err := get(ctx, e.cached, "provider", recorded.Key, s); err != nil || !ok || hasEnded(s) {
		return false
	}
	provider := member(s)
	if provider.Offering != recorded.Offering || provider.Parent != recorded.Parent {
		return false
	}
	if provider.UID == recorded.UID && of.Root == recorded.Root {
		return false // No restore is involved, so the listed family decides.
	}
	if e.mirror.OriginalUID(provider.UID) != recorded.UID && e.mirror.Unmatched(provider.UID) {
		return false // A new Subscription has taken the name.
	}
	return e.wouldCover(ctx, of, recorded)
}

// wouldCover reports whether a recorded provider's place in the family lets it cover the member of.
func (e *external) wouldCover(ctx context.Context, of, recorded family.Member) bool {
	known := map[ref.Key]family.Member{recorded.Key: recorded}
	if err := e.addAncestors(ctx, known, recorded); err != nil {
		return false
	}
	for k, m := range known {
		m.Root = recorded.Root
		known[k] = m
	}
	_, covered := newFamily(recorded.Root, known, e.tombstones.parents(ctx)).Provider(of, recorded.Offering)
	return covered
}

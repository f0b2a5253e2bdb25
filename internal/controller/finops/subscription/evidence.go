package subscription

import (
	"context"
	"maps"
	"strconv"
	"sync"
	"sync/atomic"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/utils/lru"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/controller/finops/index"
	"github.com/provider-finops/provider-finops/internal/finops/family"
	"github.com/provider-finops/provider-finops/internal/finops/ref"
)

const (
	// pageSize bounds one answer of the API server.
	pageSize = 500

	// maxCachedFamilies bounds how many lists are kept. A family whose list is
	// dropped is listed again.
	maxCachedFamilies = 32
)

// familyListCache lists families from the server, for those that may have to end for
// what is missing in one.
//
// A list may serve every member that is decided by it, as long as it was made
// after the events that led there (design R2): not before the last provider of
// what is required has ended, and not before the last member of the family was
// activated. Otherwise the end of one provider would have each of a thousand
// members list all of them.
type familyListCache struct {
	live client.Reader

	// latest is the newest version of a Subscription that the cache has shown. What
	// the server lists is never older, unless its store was restored from an earlier
	// copy: such a list proves nothing.
	latest atomic.Uint64

	mu       sync.Mutex
	families *lru.Cache // Root → *listed.
}

func newFamilyListCache(live client.Reader) *familyListCache {
	return &familyListCache{live: live, families: lru.New(maxCachedFamilies)}
}

// A familyList family is what the server said at one version.
type familyList struct {
	// Versions of the events that came since the list was first asked for: of
	// the last activation, and of the last end by Offering. The evidence's lock
	// guards them.
	lastActivation   uint64
	lastDeactivation map[ref.Key]uint64

	mu      sync.Mutex // Held while listing, so that whoever waits shares the answer.
	version uint64
	members []family.Member

	// family is the family of the members, and of gone, the parents of those who are
	// gone. To make it for each of a thousand members would cost a million steps.
	family         family.Family
	removedParents map[ref.Key]ref.Key
}

// observeVersion remembers how new the cache is.
func (c *familyListCache) observeVersion(o client.Object) {
	version, err := strconv.ParseUint(o.GetResourceVersion(), 10, 64)
	if err != nil {
		return // There is nothing to compare.
	}
	for latest := c.latest.Load(); version > latest && !c.latest.CompareAndSwap(latest, version); {
		latest = c.latest.Load()
	}
}

// recordChange remembers that the cache has seen a member be activated, or be lost to
// those it covers. Where there is no list at hand there is nothing to remember:
// the next list is made after this.
func (c *familyListCache) recordChange(s *v1alpha1.Subscription, lost bool) {
	m := member(s)
	c.mu.Lock()
	defer c.mu.Unlock()
	f, ok := c.lookup(m.Root)
	if !ok {
		return
	}
	version, err := strconv.ParseUint(s.ResourceVersion, 10, 64)
	switch {
	case err != nil:
		c.families.Remove(m.Root) // There is nothing to compare.
	case lost:
		f.lastDeactivation[m.Offering] = max(f.lastDeactivation[m.Offering], version)
	default:
		f.lastActivation = max(f.lastActivation, version)
	}
}

// invalidate drops the list at hand of a family.
func (c *familyListCache) invalidate(root string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.families.Remove(root)
}

// get returns a family as the server lists it, from the list at hand if that is
// late enough for those who require the Offerings.
func (c *familyListCache) get(ctx context.Context, root string, required []ref.Key, removedParents map[ref.Key]ref.Key) (family.Family, error) {
	f, since := c.entry(root, required)
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.members != nil && f.version >= since {
		if !maps.Equal(f.removedParents, removedParents) {
			f.family, f.removedParents = family.New(root, f.members, removedParents), removedParents
		}
		return f.family, nil
	}

	since = max(since, c.latest.Load())
	members, version, err := listPages(ctx, c.live, client.MatchingFields{index.SubscriptionsByRoot: root})
	if kerrors.IsBadRequest(err) {
		// This server does not select by root, so it lists everybody.
		members, version, err = listPages(ctx, c.live)
	}
	if err != nil {
		return family.Family{}, err
	}
	if version < since {
		return family.Family{}, errors.Errorf("the list of version %d is older than %d, which was seen before", version, since)
	}
	f.members, f.version = members, version
	f.family, f.removedParents = family.New(root, members, removedParents), removedParents
	return f.family, nil
}

// entry returns the list at hand, empty if there is none, and the version that
// it must not be older than.
func (c *familyListCache) entry(root string, required []ref.Key) (*familyList, uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	f, ok := c.lookup(root)
	if !ok {
		f = &familyList{lastDeactivation: map[ref.Key]uint64{}}
		c.families.Add(root, f)
	}
	since := f.lastActivation
	for _, offering := range required {
		since = max(since, f.lastDeactivation[offering])
	}
	return f, since
}

func (c *familyListCache) lookup(root string) (*familyList, bool) {
	known, ok := c.families.Get(root)
	if !ok {
		return nil, false
	}
	f, ok := known.(*familyList)
	return f, ok
}

// listPages lists in pages, all of one version.
func listPages(ctx context.Context, from client.Reader, opts ...client.ListOption) (members []family.Member, version uint64, err error) {
	members = []family.Member{}
	for next := ""; ; {
		l := &v1alpha1.SubscriptionList{}
		if err := from.List(ctx, l, append(opts, client.Limit(pageSize), client.Continue(next))...); err != nil {
			return nil, 0, err
		}
		members = append(members, membersOf(l)...)
		if next = l.Continue; next == "" {
			// A version that is no number serves nobody else.
			version, _ = strconv.ParseUint(l.ResourceVersion, 10, 64)
			return members, version, nil
		}
	}
}

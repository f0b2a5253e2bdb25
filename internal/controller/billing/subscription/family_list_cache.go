package subscription

import (
	"context"
	"maps"
	"slices"
	"sync"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/resourceversion"
	"k8s.io/utils/lru"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects/index"
	"github.com/provider-finops/provider-finops/internal/core/billing/family"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

const (
	// pageSize is the maximum number of objects per list response.
	pageSize = 500

	// maxCachedFamilies is the capacity of a familyListCache.
	maxCachedFamilies = 32
)

// A familyListCache lists families (trees of Subscriptions) from the API server.
// Before a Subscription is deactivated for an unmet requirement, the list confirms
// that its family has no provider, that is, no active Subscription to the required
// Offering.
//
// A list is reused if it is at least as new as the family's last activation and the
// last deactivation of a provider of each required Offering. Without reuse, the loss
// of one provider would make every member list the whole family.
//
// The Subscriptions to the required Offerings are listed first. The whole family is
// needed only if one of them is active, to tell whether it is a descendant.
type familyListCache struct {
	live client.Reader

	// latest is the newest Subscription resourceVersion that the informer has delivered.
	// An older list means that etcd was restored from a backup, and is rejected.
	latest string // Guarded by mu.

	mu       sync.Mutex
	families *lru.Cache // From root uid to *familyList.
}

func newFamilyListCache(live client.Reader) *familyListCache {
	return &familyListCache{live: live, families: lru.New(maxCachedFamilies)}
}

// A familyList holds the members of a family at one resourceVersion.
type familyList struct {
	// The resourceVersions of the last activation, and of the last deactivation per
	// Offering, since the entry was created. Guarded by familyListCache.mu.
	lastActivation   string
	lastDeactivation map[ref.Key]string

	mu      sync.Mutex // Held while listing, so that concurrent callers share the result.
	version string
	members []family.Member

	// noProvider holds the resourceVersion of the last list, per Offering, that had no
	// active Subscription to it.
	noProvider map[ref.Key]string

	// family is built from members and removedParents. Rebuilding it for each member
	// would take quadratic time.
	family         family.Family
	removedParents map[ref.Key]ref.Key
}

// observeVersion records the resourceVersion of a watch event.
func (c *familyListCache) observeVersion(o client.Object) {
	version := o.GetResourceVersion()
	if !isValidVersion(version) {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.latest = maxVersion(c.latest, version)
}

func (c *familyListCache) latestVersion() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.latest
}

// recordChange records that a member was activated or, if lost is true, deactivated
// or removed. Uncached families are skipped, because their next list includes the
// change.
func (c *familyListCache) recordChange(s *v1alpha1.Subscription, lost bool) {
	m := member(s)
	c.mu.Lock()
	defer c.mu.Unlock()
	f, ok := c.lookup(m.Root)
	if !ok {
		return
	}
	version := s.ResourceVersion
	switch {
	case !isValidVersion(version):
		c.families.Remove(m.Root) // The list cannot be shown to be new enough.
	case lost:
		f.lastDeactivation[m.Offering] = maxVersion(f.lastDeactivation[m.Offering], version)
	default:
		f.lastActivation = maxVersion(f.lastActivation, version)
	}
}

// invalidate drops the cached list of a family.
func (c *familyListCache) invalidate(root string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.families.Remove(root)
}

// get returns a family as listed by the API server, or an empty one if it has no provider
// of any required Offering. It reuses lists that are new enough for those Offerings.
func (c *familyListCache) get(ctx context.Context, root string, required []ref.Key, removedParents map[ref.Key]ref.Key) (family.Family, error) {
	f, since := c.entry(root, required)
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.members != nil && !isOlder(f.version, since) {
		if !maps.Equal(f.removedParents, removedParents) {
			f.family = family.New(root, f.members, removedParents)
			f.removedParents = removedParents
		}
		return f.family, nil
	}

	switch none, err := c.lacksProviders(ctx, f, root, required, since); {
	case err != nil:
		return family.Family{}, err
	case none:
		return family.New(root, nil, nil), nil
	}

	members, version, err := c.list(ctx, since, client.MatchingFields{index.SubscriptionsByRoot: root})
	if kerrors.IsBadRequest(err) {
		// The API server does not support the field selector. List all Subscriptions.
		members, version, err = c.list(ctx, since)
	}
	if err != nil {
		return family.Family{}, err
	}
	f.members = members
	f.version = version
	f.family = family.New(root, members, removedParents)
	f.removedParents = removedParents
	return f.family, nil
}

// lacksProviders reports whether the API server confirms that the family has no provider
// of any required Offering. The caller must hold f.mu.
func (c *familyListCache) lacksProviders(ctx context.Context, f *familyList, root string, required []ref.Key, since string) (bool, error) {
	for _, offering := range required {
		if version, ok := f.noProvider[offering]; ok && !isOlder(version, since) {
			continue
		}
		// Do not select by namespace, which legacy references lack.
		members, version, err := c.list(ctx, since, client.MatchingFields{index.SubscriptionsByRoot: root, index.SubscriptionsByOfferingName: offering.Name})
		switch {
		case kerrors.IsBadRequest(err): // The API server does not support the field selector.
			return false, nil
		case err != nil:
			return false, err
		case slices.ContainsFunc(members, func(m family.Member) bool { return m.Active && m.Offering == offering }):
			return false, nil
		}
		f.noProvider[offering] = version
	}
	return true, nil
}

// list lists Subscriptions from the API server. It fails if the list is older than since
// or than the informer cache.
func (c *familyListCache) list(ctx context.Context, since string, opts ...client.ListOption) ([]family.Member, string, error) {
	since = maxVersion(since, c.latestVersion())
	members, version, err := listPages(ctx, c.live, opts...)
	if err != nil {
		return nil, "", err
	}
	if isOlder(version, since) {
		return nil, "", errors.Errorf("the list has resourceVersion %q, but %q was already observed", version, since)
	}
	return members, version, nil
}

// entry returns the cache entry of a family, creating it if needed, and the minimum
// resourceVersion that its list must have.
func (c *familyListCache) entry(root string, required []ref.Key) (*familyList, string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	f, ok := c.lookup(root)
	if !ok {
		f = &familyList{lastDeactivation: map[ref.Key]string{}, noProvider: map[ref.Key]string{}}
		c.families.Add(root, f)
	}
	since := f.lastActivation
	for _, offering := range required {
		since = maxVersion(since, f.lastDeactivation[offering])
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

// listPages returns all members of a paginated list and its resourceVersion.
func listPages(ctx context.Context, from client.Reader, opts ...client.ListOption) (members []family.Member, version string, err error) {
	members = []family.Member{}
	for next := ""; ; {
		l := &v1alpha1.SubscriptionList{}
		if err := from.List(ctx, l, append(opts, client.Limit(pageSize), client.Continue(next))...); err != nil {
			return nil, "", err
		}
		members = append(members, membersOf(l)...)
		if next = l.Continue; next == "" {
			return members, l.ResourceVersion, nil
		}
	}
}

// isOlder reports whether resourceVersion a precedes b. An empty or malformed
// version precedes every valid one.
func isOlder(a, b string) bool {
	order, err := resourceversion.CompareResourceVersion(a, b)
	if err != nil {
		return isValidVersion(b)
	}
	return order < 0
}

func isValidVersion(v string) bool {
	_, err := resourceversion.CompareResourceVersion(v, v)
	return err == nil
}

func maxVersion(a, b string) string {
	if isOlder(a, b) {
		return b
	}
	return a
}

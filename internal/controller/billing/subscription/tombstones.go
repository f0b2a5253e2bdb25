package subscription

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/family"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// tombstones tracks removed Subscriptions that still have descendants, so that their
// spec.parent chain can still be followed. Entries come from delete events and, for
// removals before this process became leader, from the mirror (the Subscription
// history in the database). A missing entry never causes a deactivation.
type tombstones struct {
	// load returns the mirror's tombstones.
	load func(context.Context) ([]postgres.LatestSubscription, error)

	// hasChildren reports whether an existing Subscription has that parent.
	hasChildren func(context.Context, ref.Key) bool

	// forget is called with the uid of each removed Subscription that is no longer
	// needed.
	forget func(uid string)

	mu   sync.Mutex
	seen []family.Member // In order of removal.
}

// add records a removed Subscription if it has descendants. Otherwise it prunes the
// ancestors that were kept only for this one.
func (ts *tombstones) add(ctx context.Context, m family.Member) {
	ts.mu.Lock()
	defer ts.mu.Unlock()
	if ts.needed(ctx, m.Key) {
		ts.seen = append(ts.seen, m)
		return
	}
	ts.forget(m.UID)
	for parent := m.Parent; !parent.IsZero() && !ts.needed(ctx, parent); {
		i := slices.IndexFunc(ts.seen, func(t family.Member) bool { return t.Key == parent })
		if i < 0 {
			return
		}
		ts.forget(ts.seen[i].UID)
		parent = ts.seen[i].Parent
		ts.seen = slices.Delete(ts.seen, i, i+1)
	}
}

func (ts *tombstones) needed(ctx context.Context, k ref.Key) bool {
	return ts.hasChildren(ctx, k) || slices.ContainsFunc(ts.seen, func(t family.Member) bool { return t.Parent == k })
}

// parents maps each removed Subscription to its parent. If a name was reused, the
// later Subscription wins.
func (ts *tombstones) parents(ctx context.Context) map[ref.Key]ref.Key {
	parents := map[ref.Key]ref.Key{}
	for _, row := range ts.rows(ctx) {
		if row.ParentName != "" {
			parents[ref.Key{Namespace: row.Namespace, Name: row.Name}] = ref.Key{Namespace: row.ParentNamespace, Name: row.ParentName}
		}
	}
	ts.mu.Lock()
	defer ts.mu.Unlock()
	for _, t := range ts.seen {
		if !t.Parent.IsZero() {
			parents[t.Key] = t.Parent
		}
	}
	return parents
}

// find returns the removed Subscription with that uid, or nil.
func (ts *tombstones) find(ctx context.Context, uid string) *family.Member {
	for _, row := range ts.rows(ctx) {
		if row.UID == uid {
			return &family.Member{
				UID: row.UID, Root: row.CompatibilityRoot,
				Key:    ref.Key{Namespace: row.Namespace, Name: row.Name},
				Parent: ref.Key{Namespace: row.ParentNamespace, Name: row.ParentName},
			}
		}
	}
	ts.mu.Lock()
	defer ts.mu.Unlock()
	for _, t := range ts.seen {
		if t.UID == uid {
			return &t
		}
	}
	return nil
}

// parentUID returns the parent uid of a removed Subscription, or "" if it is
// unknown.
func (ts *tombstones) parentUID(ctx context.Context, uid string) string {
	for _, row := range ts.rows(ctx) {
		if row.UID == uid {
			return row.ParentUID
		}
	}
	return ""
}

// rows returns the mirror's tombstones, oldest first, or nil if they cannot be read.
func (ts *tombstones) rows(ctx context.Context) []postgres.LatestSubscription {
	rows, err := ts.load(ctx)
	if err != nil {
		return nil
	}
	rows = slices.Clone(rows)
	slices.SortFunc(rows, func(a, b postgres.LatestSubscription) int { return cmp.Compare(a.ID, b.ID) })
	return rows
}

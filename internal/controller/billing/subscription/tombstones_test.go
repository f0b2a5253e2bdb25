package subscription

import (
	"context"
	"errors"
	"maps"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/family"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

func k(name string) ref.Key { return ref.Key{Namespace: "ns", Name: name} }

func node(name, parent string) family.Member {
	m := family.Member{UID: "uid-" + name, Key: k(name)}
	if parent != "" {
		m.Parent = k(parent)
	}
	return m
}

// A tombstone remembers the parent of a removed Subscription. It is kept only while
// that Subscription has an existing descendant.
func TestTombstonesArePruned(t *testing.T) {
	tree := map[string]family.Member{"root": node("root", ""), "mid": node("mid", "root"), "leaf": node("leaf", "mid"), "side": node("side", "root")}

	cases := map[string]struct {
		reason string
		order  []string
		want   []map[ref.Key]ref.Key // After each removal.
	}{
		"LeavesFirst": {
			reason: "Removing leaves first creates no tombstones.",
			order:  []string{"leaf", "mid", "side", "root"},
			want:   []map[ref.Key]ref.Key{{}, {}, {}, {}},
		},
		"RootFirst": {
			reason: "A tombstone is kept until its descendants are removed.",
			order:  []string{"root", "mid", "leaf", "side"},
			want:   []map[ref.Key]ref.Key{{}, {k("mid"): k("root")}, {}, {}},
		},
	}

	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			existing := maps.Clone(tree)
			forgotten := map[string]int{}
			r := &tombstones{
				forget: func(uid string) { forgotten[uid]++ },
				load:   func(context.Context) ([]postgres.LatestSubscription, error) { return nil, nil },
				hasChildren: func(_ context.Context, parent ref.Key) bool {
					for _, m := range existing {
						if m.Parent == parent {
							return true
						}
					}
					return false
				},
			}
			for i, n := range tc.order {
				delete(existing, n)
				r.add(t.Context(), tree[n])
				if diff := cmp.Diff(tc.want[i], r.parents(t.Context())); diff != "" {
					t.Errorf("%s\nparents() after removing %s: -want +got:\n%s", tc.reason, n, diff)
				}
			}
			if len(r.seen) > 0 {
				t.Errorf("%s\nremaining tombstones: %v", tc.reason, r.seen)
			}
			if diff := cmp.Diff(map[string]int{"uid-root": 1, "uid-mid": 1, "uid-leaf": 1, "uid-side": 1}, forgotten); diff != "" {
				t.Errorf("%s\nforget() calls: -want +got:\n%s", tc.reason, diff)
			}
		})
	}
}

// Removals from before this process became leader are read from the database. Of two
// rows with one name, the higher ID is the later one.
func TestTombstonesFromMirror(t *testing.T) {
	rows := []postgres.LatestSubscription{
		{ID: 7, UID: "uid-new", Namespace: "ns", Name: "mid", ParentNamespace: "ns", ParentName: "b", ParentUID: "uid-b"},
		{ID: 3, UID: "uid-old", Namespace: "ns", Name: "mid", ParentNamespace: "ns", ParentName: "a", ParentUID: "uid-a", CompatibilityRoot: "uid-top"},
		{ID: 4, UID: "uid-root", Namespace: "ns", Name: "root"},
	}
	r := &tombstones{load: func(context.Context) ([]postgres.LatestSubscription, error) { return rows, nil }}

	if diff := cmp.Diff(map[ref.Key]ref.Key{k("mid"): k("b")}, r.parents(t.Context())); diff != "" {
		t.Errorf("parents() with a reused name: -want +got:\n%s", diff)
	}
	want := &family.Member{UID: "uid-old", Key: k("mid"), Parent: k("a"), Root: "uid-top"}
	if diff := cmp.Diff(want, r.find(t.Context(), "uid-old")); diff != "" {
		t.Errorf("find(): -want +got:\n%s", diff)
	}
	if got := r.parentUID(t.Context(), "uid-old"); got != "uid-a" {
		t.Errorf("parentUID(): got %q", got)
	}
	if got := r.find(t.Context(), ""); got != nil {
		t.Errorf("find() with an empty uid = %v, want nil", got)
	}

	r.load = func(context.Context) ([]postgres.LatestSubscription, error) {
		return rows, errors.New("the database is unavailable")
	}
	if diff := cmp.Diff(map[ref.Key]ref.Key{}, r.parents(t.Context())); diff != "" {
		t.Errorf("parents() during an outage: -want +got:\n%s", diff)
	}
}

// The root is resolved through removed ancestors by uid, and is never guessed.
func TestRecordedAncestry(t *testing.T) {
	rows := []postgres.LatestSubscription{
		{ID: 1, UID: "uid-root", Namespace: "ns", Name: "root"},
		{ID: 2, UID: "uid-mid", Namespace: "ns", Name: "mid", ParentNamespace: "ns", ParentName: "root", ParentUID: "uid-root"},
		{ID: 3, UID: "uid-leaf", Namespace: "ns", Name: "leaf", ParentNamespace: "ns", ParentName: "mid", ParentUID: "uid-mid"},
	}

	cases := map[string]struct {
		reason   string
		rows     []postgres.LatestSubscription
		existing []family.Member
		want     string
		broken   bool
	}{
		"AllGone":            {reason: "The chain is followed through tombstones.", rows: rows, want: "uid-root"},
		"ExistingParent":     {reason: "An existing parent with the recorded uid is used.", rows: rows, existing: []family.Member{{UID: "uid-mid", Key: k("mid"), Root: "uid-root"}}, want: "uid-root"},
		"ReusedName":         {reason: "An object that reuses the parent's name is ignored.", rows: rows, existing: []family.Member{{UID: "uid-other", Key: k("mid"), Root: "uid-elsewhere"}}, want: "uid-root"},
		"UnknownParent":      {reason: "An unknown parent breaks the chain.", broken: true},
		"UnknownGrandparent": {reason: "An unknown grandparent breaks the chain.", rows: rows[1:], broken: true},
		"ReusedNameOnly":     {reason: "A reused name is ignored even if the recorded parent has no tombstone.", rows: rows[2:], existing: []family.Member{{UID: "uid-other", Key: k("mid"), Root: "uid-elsewhere"}}, broken: true},
		"NothingRecorded":    {reason: "Without a record the parent is found by name.", existing: []family.Member{{UID: "uid-mid", Key: k("mid"), Root: "uid-root"}}, want: "uid-root"},
	}

	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			e := &external{connector: &connector{
				tombstones: &tombstones{load: func(context.Context) ([]postgres.LatestSubscription, error) { return tc.rows, nil }},
			}}
			byName := func(child family.Member) (*family.Member, error) {
				for _, m := range tc.existing {
					if m.Key == child.Parent {
						return &m, nil
					}
				}
				return nil, nil //nolint:nilnil // ParentOf returns nil, nil for a missing parent.
			}

			got, err := family.Root(node("leaf", "mid"), e.recordedParentOf(t.Context(), byName))
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("%s\nRoot(...): -want +got:\n%s", tc.reason, diff)
			}
			var broken *family.BrokenChainError
			if errors.As(err, &broken) != tc.broken {
				t.Errorf("%s\nRoot(...): got error %v", tc.reason, err)
			}
		})
	}
}

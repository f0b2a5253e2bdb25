package family

import (
	"fmt"
	"testing"

	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// TestDeepChain builds a chain of 1,000 Subscriptions, each the parent of the
// next. The root satisfies (covers) every descendant's requirement for its
// Offering, and the leaf covers no ancestor.
func TestDeepChain(t *testing.T) {
	const deep = 1_000
	top, bottom, other := ref.Key{Namespace: "c", Name: "top"}, ref.Key{Namespace: "c", Name: "bottom"}, ref.Key{Namespace: "c", Name: "other"}
	chain := make([]Member, deep)
	byKey := map[ref.Key]Member{}
	for i := range chain {
		chain[i] = Member{UID: fmt.Sprint("uid-", i), Key: ref.Key{Namespace: "ns", Name: fmt.Sprint("m-", i)}, Offering: other, Active: true, Root: "uid-0"}
		if i > 0 {
			chain[i].Parent = chain[i-1].Key
		}
	}
	chain[0].Offering, chain[deep-1].Offering = top, bottom
	for _, m := range chain {
		m.Root = "" // Force a walk to the top.
		byKey[m.Key] = m
	}

	root, err := Root(byKey[chain[deep-1].Key], func(child Member) (*Member, error) { m := byKey[child.Parent]; return &m, nil })
	if root != "uid-0" || err != nil {
		t.Errorf("Root(leaf) = %q, %v, want uid-0", root, err)
	}
	f := New("uid-0", chain, nil)
	for i, m := range chain {
		if _, ok := f.Provider(m, top); ok != (i > 0) {
			t.Fatalf("root covers member %d = %t, want true only for descendants", i, ok)
		}
		if _, ok := f.Provider(m, bottom); ok {
			t.Fatalf("leaf covers its ancestor %d", i)
		}
	}
}

// TestWideFamily checks 10,000 siblings that require the Offering "node", with and
// without an active sibling that subscribes to it.
func TestWideFamily(t *testing.T) {
	const wide = 10_000
	node, part := ref.Key{Namespace: "c", Name: "node"}, ref.Key{Namespace: "c", Name: "part"}
	root := Member{UID: "uid-root", Key: ref.Key{Namespace: "ns", Name: "root"}, Root: "uid-root", Active: true}
	members := []Member{root, {UID: "uid-node", Key: ref.Key{Namespace: "ns", Name: "node"}, Parent: root.Key, Root: "uid-root", Offering: node, Active: true}}
	for i := range wide {
		members = append(members, Member{
			UID: fmt.Sprint("uid-", i), Key: ref.Key{Namespace: "ns", Name: fmt.Sprint("m-", i)}, Parent: root.Key, Root: "uid-root", Offering: part, Active: true,
		})
	}
	with := New("uid-root", members, nil)
	members[1].Active = false
	without := New("uid-root", members, nil)
	for _, m := range members[2:] {
		if missing, uncovered := with.Uncovered(m, []ref.Key{node}); uncovered {
			t.Fatalf("%s lacks %s", m.Key, missing)
		}
		if _, uncovered := without.Uncovered(m, []ref.Key{node}); !uncovered {
			t.Fatalf("%s is covered by a deactivated provider", m.Key)
		}
	}
}

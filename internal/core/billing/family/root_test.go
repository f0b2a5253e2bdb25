package family

import (
	"errors"
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

func key(name string) ref.Key { return ref.Key{Namespace: "ns", Name: name} }

// sub returns an active Member. An empty parent makes it a root.
func sub(name, parent, offering string) Member {
	m := Member{UID: "uid-" + name, Key: key(name), Offering: key(offering), Active: true}
	if parent != "" {
		m.Parent = key(parent)
	}
	return m
}

func withRoot(m Member, root string) Member { m.Root = root; return m }

func lookupIn(members ...Member) ParentOf {
	return func(child Member) (*Member, error) {
		for _, m := range members {
			if m.Key == child.Parent {
				return &m, nil
			}
		}
		return nil, nil
	}
}

var errDown = errors.New("connection refused")

func failingLookup(Member) (*Member, error) { return nil, errDown }

// TestRoot follows parent references to the topmost Subscription.
func TestRoot(t *testing.T) {
	type want struct {
		Root string
		Err  string
	}

	chain := make([]Member, 0, maxDepth+1)
	for i := range maxDepth + 1 {
		chain = append(chain, sub(fmt.Sprint(i), fmt.Sprint(i+1), ""))
	}
	longChain := func(child Member) (*Member, error) {
		var i int
		if _, err := fmt.Sscan(child.Parent.Name, &i); err != nil {
			return nil, err
		}
		return &chain[i], nil
	}

	cases := map[string]struct {
		reason   string
		of       Member
		parentOf ParentOf
		want     want
	}{
		"OwnRoot": {
			reason:   "A Subscription without parent is its own root; nothing is read.",
			of:       sub("a", "", ""),
			parentOf: failingLookup,
			want:     want{Root: "uid-a"},
		},
		"Grandparent": {
			reason:   "The topmost ancestor is the root.",
			of:       sub("c", "b", ""),
			parentOf: lookupIn(sub("b", "a", ""), sub("a", "", "")),
			want:     want{Root: "uid-a"},
		},
		"ParentWithRoot": {
			reason:   "The walk stops at an ancestor with a recorded root.",
			of:       sub("c", "b", ""),
			parentOf: lookupIn(withRoot(sub("b", "gone", ""), "uid-a")),
			want:     want{Root: "uid-a"},
		},
		"MissingLink": {
			reason:   "A missing ancestor is an error.",
			of:       sub("c", "b", ""),
			parentOf: lookupIn(sub("b", "a", "")),
			want:     want{Err: "the chain of parents is broken: subscription ns/a does not exist"},
		},
		"Cycle": {
			reason:   "A cycle is an error.",
			of:       sub("a", "b", ""),
			parentOf: lookupIn(sub("b", "a", ""), sub("a", "b", "")),
			want:     want{Err: "parent cycle: ns/a -> ns/b -> ns/a"},
		},
		"Itself": {
			reason:   "A self-reference is a cycle.",
			of:       sub("a", "a", ""),
			parentOf: lookupIn(sub("a", "a", "")),
			want:     want{Err: "parent cycle: ns/a -> ns/a"},
		},
		"LookupFailed": {
			reason:   "A failed lookup is not treated as a missing parent.",
			of:       sub("c", "b", ""),
			parentOf: failingLookup,
			want:     want{Err: "connection refused"},
		},
		"TooDeep": {
			reason:   "The walk stops at the depth limit.",
			of:       chain[0],
			parentOf: longChain,
			want:     want{Err: "cannot find the root ancestor of ns/0: too many ancestors"},
		},
	}

	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			var got want
			var err error
			if got.Root, err = Root(tc.of, tc.parentOf); err != nil {
				got.Err = err.Error()
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("%s\nRoot(...): -want +got:\n%s", tc.reason, diff)
			}
		})
	}
}

func TestFindCycle(t *testing.T) {
	cases := map[string]struct {
		reason   string
		of       Member
		parentOf ParentOf
		want     []ref.Key
	}{
		"None": {
			reason:   "A chain that reaches a root has no cycle.",
			of:       sub("b", "a", ""),
			parentOf: lookupIn(sub("a", "", "")),
		},
		"Member": {
			reason:   "The path starts at the given member of the cycle.",
			of:       sub("x", "y", ""),
			parentOf: lookupIn(sub("x", "y", ""), sub("y", "x", "")),
			want:     []ref.Key{key("x"), key("y"), key("x")},
		},
		"Below": {
			reason:   "The path omits members that only lead to the cycle.",
			of:       sub("w", "x", ""),
			parentOf: lookupIn(sub("x", "y", ""), sub("y", "x", "")),
			want:     []ref.Key{key("x"), key("y"), key("x")},
		},
		"Failed": {
			reason:   "Lookup errors are ignored.",
			of:       sub("b", "a", ""),
			parentOf: failingLookup,
		},
	}

	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(tc.want, FindCycle(tc.of, tc.parentOf)); diff != "" {
				t.Errorf("%s\nFindCycle(...): -want +got:\n%s", tc.reason, diff)
			}
		})
	}
}

package inventory

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/core/catalog"
	"github.com/provider-finops/provider-finops/internal/core/catalog/lock"
	"github.com/provider-finops/provider-finops/internal/core/catalog/resolve"
	"github.com/provider-finops/provider-finops/internal/core/catalog/snapshot"
)

// A Tree is a root with its closure.
type Tree struct {
	Target string `json:"target,omitempty"`
	// Resolved is true if every dependency is locked.
	Resolved bool `json:"resolved"`
	// Problem says why the root cannot be deployed.
	Problem string `json:"problem,omitempty"`
	// Nodes is in depth-first order and starts with the root.
	Nodes []Node `json:"nodes"`
}

// A Node is a row of a Tree.
type Node struct {
	Depth       int         `json:"depth"`
	Name        string      `json:"name"`
	Component   string      `json:"component"`
	Version     string      `json:"version,omitempty"`
	Ref         catalog.Ref `json:"componentVersionRef,omitzero"`
	Requirement string      `json:"requirement,omitempty"`
	RequiredBy  string      `json:"requiredBy,omitempty"`
	ClusterWide bool        `json:"clusterWide,omitempty"`
	State       string      `json:"state"`
	// Repeated is true if an earlier row has this node and its dependencies.
	Repeated bool `json:"repeated,omitempty"`
}

// An instance is a version in one place. The ID of its plan node is empty without a Target.
type instance struct {
	ref catalog.Ref
	id  string
}

type treeBuilder struct {
	placement

	catalog *snapshot.Catalog
	root    *snapshot.Item
	locked  map[string]*lock.Entry
	seen    map[instance]bool
	tree    Tree
}

// Tree returns the tree of a version that Find returned. In a cluster it shows the stored
// lock; elsewhere the lock that a cluster with these versions would choose.
func (in *Inventory) Tree(ref catalog.Ref) Tree { return in.tree(in.catalog().Get(ref), placement{}) }

func (in *Inventory) tree(root *snapshot.Item, p placement) Tree {
	locked, verdict := in.lockOf(root)
	b := &treeBuilder{placement: p, catalog: in.catalog(), root: root, locked: locked.ByComponent(), seen: map[instance]bool{}}
	b.tree.Resolved = verdict.OK()
	if !verdict.OK() {
		b.tree.Problem = string(verdict.Reason) + ": " + verdict.Message
	}
	b.visit(Node{Name: root.Ref.Name, Component: root.Component, Version: root.Tag, Ref: root.Ref, State: string(verdict.Reason)}, p.rootID)
	return b.tree
}

func (in *Inventory) lockOf(root *snapshot.Item) (lock.Lock, resolve.Verdict) {
	cv := in.stored[root.Ref]
	if cv == nil {
		result := resolve.Resolve(in.catalog(), root, resolve.DefaultBudget)
		return result.Lock, result.Closure
	}
	if c := meta.FindStatusCondition(cv.Status.Conditions, v1alpha1.TypeClosureResolved); c != nil {
		if verdict := (resolve.Verdict{Reason: resolve.Reason(c.Reason), Message: c.Message}); !verdict.OK() || objects.Committed(cv) {
			return root.Lock, verdict
		}
	}
	return root.Lock, resolve.Verdict{Reason: v1alpha1.ReasonPending, Message: "the catalog controller has not resolved the current spec yet"}
}

func (b *treeBuilder) visit(n Node, id string) {
	item := b.catalog.Get(n.Ref)
	n.Repeated = item != nil && b.seen[instance{n.Ref, id}]
	b.seen[instance{n.Ref, id}] = true
	b.tree.Nodes = append(b.tree.Nodes, n)
	if item == nil || n.Repeated {
		return
	}
	for _, e := range item.Edges {
		child := b.choose(e)
		childID := b.place(&child, id)
		child.Depth = n.Depth + 1
		child.State = cmp.Or(b.blocked[child.Component], child.State)
		b.visit(child, childID)
	}
}

// choose returns the locked version of a dependency. Without one it returns the highest
// match, so that the tree of an unresolved root leads to the cause.
func (b *treeBuilder) choose(e snapshot.Edge) Node {
	n := Node{Name: e.Name, Component: e.Component, Requirement: e.Requirement, RequiredBy: e.From.String(), ClusterWide: e.ClusterWide, State: "Missing"}
	if e.Err != nil {
		n.State = "InvalidRange"
	}
	matches := func(item *snapshot.Item) bool {
		return e.Err == nil && item.VersionErr == nil && e.Parsed.Matches(item.Version)
	}
	if locked := b.locked[e.Component]; locked != nil {
		if item := b.catalog.Get(locked.Ref); item == nil || matches(item) {
			n.Ref = locked.Ref
			n.Version = locked.Version
			n.ClusterWide = locked.ClusterWide
			n.State = "Locked"
			if item == nil || item.SourceRemoved || item.Deleting {
				n.State = "Removed"
			}
			return n
		}
	}
	listing := b.catalog.List(b.root.Ref.Namespace, e.Component)
	all := slices.Concat(listing.Candidates, listing.Unusable)
	if i := slices.IndexFunc(all, matches); i >= 0 {
		n.Ref = all[i].Ref
		n.Version = all[i].Tag
		n.State = "Available"
		if all[i].Problem() != "" {
			n.State = "Unusable"
		}
	}
	return n
}

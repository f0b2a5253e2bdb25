package bill

import (
	"cmp"
	"maps"
	"slices"
)

// State is the stage of a Subscription on a bill.
type State string

// The states.
const (
	Active   State = "active"
	Ended    State = "ended"    // Deactivated, but the object still exists.
	Released State = "released" // The object is gone and its charges are final.
)

// A Subscription is a node of a tree.
type Subscription struct {
	UID       string  `json:"uid"`
	Namespace string  `json:"namespace"`
	Name      string  `json:"name"`
	Offering  string  `json:"offering"` // NAMESPACE/NAME.
	ParentUID *string `json:"parentUid"`
	Depth     int     `json:"depth"`
	State     State   `json:"state"`
}

// Arrange returns the Subscriptions depth first, with siblings ordered by namespace,
// name and uid, and sets their depths. A Subscription whose parent is not in the list
// becomes a root. So does one member of each cycle, so that no amount is lost.
func Arrange(subscriptions []Subscription) []Subscription {
	nodes := slices.SortedFunc(slices.Values(subscriptions), func(a, b Subscription) int {
		return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name), cmp.Compare(a.UID, b.UID))
	})
	detachRoots(nodes)
	children := map[string][]int{} // Roots are under "".
	for i, n := range nodes {
		parent := *cmp.Or(n.ParentUID, new(string))
		children[parent] = append(children[parent], i)
	}
	ordered := make([]Subscription, 0, len(nodes))
	var visit func(parent string, depth int)
	visit = func(parent string, depth int) {
		for _, i := range children[parent] {
			nodes[i].Depth = depth
			ordered = append(ordered, nodes[i])
			visit(nodes[i].UID, depth+1)
		}
	}
	visit("", 0)
	return ordered
}

// detachRoots clears each parent that is absent or closes a cycle.
func detachRoots(nodes []Subscription) {
	index := make(map[string]int, len(nodes))
	for i, n := range nodes {
		index[n.UID] = i
	}
	walk := make([]int, len(nodes)) // The number of the walk that first reached a node.
	for start := range nodes {
		for i := start; walk[i] == 0 && nodes[i].ParentUID != nil; {
			walk[i] = start + 1
			parent, found := index[*nodes[i].ParentUID]
			if !found || walk[parent] == walk[i] {
				nodes[i].ParentUID = nil
				break
			}
			i = parent
		}
	}
}

// Subtree returns uid and its descendants from the result of Arrange, with uid as
// the root. It returns nil if uid is absent.
func Subtree(arranged []Subscription, uid string) []Subscription {
	first := slices.IndexFunc(arranged, func(s Subscription) bool { return s.UID == uid })
	if first < 0 {
		return nil
	}
	end := first + 1
	for end < len(arranged) && arranged[end].Depth > arranged[first].Depth {
		end++
	}
	return Arrange(arranged[first:end])
}

// An Item is a Subscription with its own amounts and those of its whole subtree.
type Item struct {
	Subscription
	*Outlook // Nil unless a forecast was requested.

	Own     Sums `json:"own"`
	Subtree Sums `json:"subtree"`
}

// Items adds up subtrees over the result of Arrange. It keeps the Subscriptions whose
// uid is a key of own, and their ancestors. It can return money.ErrOverflow.
func Items(arranged []Subscription, own map[string]Sums) ([]Item, error) {
	subtrees, err := subtreeSums(arranged, own)
	if err != nil {
		return nil, err
	}
	items := make([]Item, 0, len(own))
	for _, s := range arranged {
		if subtree, listed := subtrees[s.UID]; listed {
			items = append(items, Item{Subscription: s, Own: own[s.UID], Subtree: subtree})
		}
	}
	return items, nil
}

// subtreeSums adds each Subscription's amounts to those of its ancestors. In arranged,
// parents must precede their children.
func subtreeSums(arranged []Subscription, own map[string]Sums) (map[string]Sums, error) {
	subtrees := make(map[string]Sums, len(own))
	for uid, sums := range own {
		subtrees[uid] = maps.Clone(sums)
	}
	for _, s := range slices.Backward(arranged) {
		if subtree, listed := subtrees[s.UID]; listed && s.ParentUID != nil {
			sums := subtrees[*s.ParentUID]
			if err := sums.AddAll(subtree); err != nil {
				return nil, err
			}
			subtrees[*s.ParentUID] = sums
		}
	}
	return subtrees, nil
}

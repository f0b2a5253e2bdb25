package index

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/provider-finops/provider-finops/internal/core/catalog/artifact"
)

// A linkedNode is a Node, one installation of a component, with resolved dependencies.
type linkedNode struct {
	Node

	// dependencies is sorted by ID. Aggregates are replaced by their own dependencies.
	dependencies []*linkedNode
	// state is a hash that changes whenever the node or anything below it is redeployed.
	state   string
	visited bool
}

// isAggregate reports whether the node has nothing of its own to deploy.
func (n *linkedNode) isAggregate() bool { return n.Digest == "" }

// keepsNamespaces reports whether objects stay in the namespaces that they name.
func (n *linkedNode) keepsNamespaces() bool { return n.ClusterWide && n.Namespaces.Named }

func byID(a, b *linkedNode) int { return strings.Compare(a.ID, b.ID) }

// link returns the nodes sorted by ID.
func link(nodes []Node) ([]*linkedNode, error) {
	all := make(map[string]*linkedNode, len(nodes))
	for _, node := range nodes {
		if all[node.ID] != nil {
			return nil, fmt.Errorf("two nodes have the ID %s", node.ID)
		}
		all[node.ID] = &linkedNode{Node: node}
	}
	sorted := slices.SortedFunc(maps.Values(all), byID)
	for _, node := range sorted {
		if err := node.resolve(all); err != nil {
			return nil, err
		}
	}
	return sorted, nil
}

func (n *linkedNode) resolve(all map[string]*linkedNode) error {
	if n.state != "" {
		return nil
	}
	if n.visited {
		return fmt.Errorf("node %s is on a dependency cycle", n.ID)
	}
	n.visited = true
	for _, id := range n.DependsOn {
		dependency := all[id]
		if dependency == nil {
			return fmt.Errorf("node %s depends on %s, which is not in the index", n.ID, id)
		}
		if err := dependency.resolve(all); err != nil {
			return err
		}
		if dependency.isAggregate() {
			n.dependencies = append(n.dependencies, dependency.dependencies...)
		} else {
			n.dependencies = append(n.dependencies, dependency)
		}
	}
	slices.SortFunc(n.dependencies, byID)
	n.dependencies = slices.Compact(n.dependencies)
	lines := append(make([]string, 0, 2+len(n.dependencies)), n.Digest, n.Namespace)
	for _, dependency := range n.dependencies {
		lines = append(lines, dependency.state)
	}
	n.state = artifact.Hash(lines...)[:16]
	return nil
}

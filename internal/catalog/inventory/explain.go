package inventory

import (
	"maps"
	"slices"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/catalog"
	"github.com/provider-finops/provider-finops/internal/core/catalog/resolve"
	"github.com/provider-finops/provider-finops/internal/core/catalog/snapshot"
)

// An Explanation says why a version has its lock, or why it has none.
type Explanation struct {
	Name      string `json:"name"`
	Component string `json:"component"`
	Version   string `json:"version"`
	Resolved  bool   `json:"resolved"`
	Reason    string `json:"reason"`
	Message   string `json:"message"`
	// Unusable says why no lock can choose this version.
	Unusable      string              `json:"unusable,omitempty"`
	Dependencies  []Choice            `json:"dependencies"`
	ConsumerCount int32               `json:"consumerCount"`
	Consumers     []v1alpha1.Consumer `json:"consumers,omitempty"`
}

// A Choice has the facts that decide the version of one component.
type Choice struct {
	Component    string             `json:"component"`
	Locked       string             `json:"locked,omitempty"`
	Requirements []Requirement      `json:"requirements"`
	Available    []string           `json:"available"` // Highest first.
	Unusable     []string           `json:"unusable,omitempty"`
	HeldBack     *v1alpha1.HeldBack `json:"heldBack,omitempty"`
}

// A Requirement is a version or range, and who asks for it.
type Requirement struct {
	Requirement string `json:"requirement"`
	RequiredBy  string `json:"requiredBy"`
}

// Explain explains a version that Find returned.
func (in *Inventory) Explain(ref catalog.Ref) Explanation {
	root := in.catalog().Get(ref)
	locked, verdict := in.lockOf(root)
	e := Explanation{
		Name: ref.Name, Component: root.Component, Version: root.Tag, Unusable: root.Problem(),
		Resolved: verdict.OK(), Reason: string(verdict.Reason), Message: verdict.Message, Dependencies: []Choice{},
	}
	if cv := in.stored[ref]; cv != nil {
		e.ConsumerCount = cv.Status.ConsumerCount
		e.Consumers = cv.Status.Consumers
	}
	requirements := map[string][]Requirement{}
	for _, n := range in.Tree(ref).Nodes[1:] {
		requirements[n.Component] = append(requirements[n.Component], Requirement{n.Requirement, n.RequiredBy})
	}
	entries := locked.ByComponent()
	held := in.heldBack(root)
	for _, component := range slices.Sorted(maps.Keys(requirements)) {
		c := Choice{Component: component, Requirements: requirements[component], Available: []string{}, HeldBack: held[component]}
		if entry := entries[component]; entry != nil {
			c.Locked = entry.Version
		}
		listing := in.catalog().List(ref.Namespace, component)
		for _, item := range listing.Candidates {
			c.Available = append(c.Available, item.Tag)
		}
		for _, item := range listing.Unusable {
			c.Unusable = append(c.Unusable, item.Tag+" ("+item.Problem()+")")
		}
		e.Dependencies = append(e.Dependencies, c)
	}
	return e
}

// heldBack returns, by component, the higher matches that root's direct dependencies do not get.
func (in *Inventory) heldBack(root *snapshot.Item) map[string]*v1alpha1.HeldBack {
	held := map[string]*v1alpha1.HeldBack{}
	for i, d := range resolve.Resolve(in.catalog(), root, resolve.DefaultBudget).Dependencies {
		if d.HeldBack != nil {
			held[root.Edges[i].Component] = &v1alpha1.HeldBack{Version: d.HeldBack.Version, Because: d.HeldBack.Because}
		}
	}
	return held
}

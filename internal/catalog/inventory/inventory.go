// Package inventory answers the queries of solarctl. It reads component versions from a
// cluster, from registries or from files into one form, and never writes.
package inventory

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/catalog"
	"github.com/provider-finops/provider-finops/internal/core/catalog/lint"
	"github.com/provider-finops/provider-finops/internal/core/catalog/snapshot"
)

// An Inventory is a set of component versions. Add to it first, then query it.
type Inventory struct {
	// Namespace is where names are looked up. It is empty for registries and packages.
	Namespace string

	objects   snapshot.Objects
	indexed   *snapshot.Catalog
	artifacts map[catalog.Ref][]Artifact
	contents  map[catalog.Ref]content                    // Only those read from files or a registry.
	stored    map[catalog.Ref]*v1alpha1.ComponentVersion // Only those read from a cluster.
	problems  []lint.Finding                             // Found while reading.
	files     map[string]string                          // By the subject of a finding.
	offerings []lint.Offering
	scanned   map[repositoryKey]bool
}

// New returns an empty Inventory. public lists the namespaces in which the controller
// looks for a dependency after the dependent's own.
func New(public []string) *Inventory {
	return &Inventory{
		objects: snapshot.Objects{Public: slices.Clone(public)}, artifacts: map[catalog.Ref][]Artifact{},
		stored: map[catalog.Ref]*v1alpha1.ComponentVersion{}, files: map[string]string{}, scanned: map[repositoryKey]bool{},
		contents: map[catalog.Ref]content{},
	}
}

// add keeps the first of two versions with the same reference.
func (in *Inventory) add(v snapshot.ComponentVersion, artifacts []Artifact) {
	if _, exists := in.artifacts[v.Ref]; exists {
		return
	}
	for i := range artifacts {
		artifacts[i].Component = v.Component
		artifacts[i].Version = v.Tag
	}
	in.objects.Versions = append(in.objects.Versions, v)
	in.artifacts[v.Ref] = artifacts
	in.indexed = nil
}

func (in *Inventory) catalog() *snapshot.Catalog {
	if in.indexed == nil {
		in.indexed = snapshot.New(in.objects)
	}
	return in.indexed
}

// Refs returns the versions added so far, without those of other namespaces.
func (in *Inventory) Refs() (refs []catalog.Ref) {
	for _, v := range in.objects.Versions {
		if in.Namespace == "" || v.Ref.Namespace == in.Namespace {
			refs = append(refs, v.Ref)
		}
	}
	return refs
}

// Find looks up an object name or component:version. The component may be shortened to
// its last path elements if that is unambiguous.
func (in *Inventory) Find(name string) (catalog.Ref, error) {
	component, tag, _ := strings.Cut(name, ":")
	var matches []catalog.Ref
	var similar []string
	for _, ref := range in.Refs() {
		item := in.catalog().Get(ref)
		if ref.Name == name || lint.Subject(item) == name {
			return ref, nil
		}
		if strings.HasSuffix("/"+item.Component, "/"+component) {
			similar = append(similar, lint.Subject(item))
			if item.Tag == tag {
				matches = append(matches, ref)
			}
		}
	}
	if len(matches) == 1 {
		return matches[0], nil
	}
	problem := "was not found in namespace " + in.Namespace
	if len(matches) > 1 {
		problem = "is ambiguous"
	} else if in.Namespace == "" {
		problem = "was not found in the registry"
	}
	if i := slices.IndexFunc(in.problems, func(f lint.Finding) bool { return f.Subject == name }); i >= 0 {
		return catalog.Ref{}, fmt.Errorf("component version %q is unreadable: %s", name, in.problems[i].Message)
	}
	slices.Sort(similar)
	choices := cmp.Or(strings.Join(similar[max(0, len(similar)-5):], " or "), "an existing COMPONENT:VERSION")
	return catalog.Ref{}, fmt.Errorf("component version %q %s: use %s", name, problem, choices)
}

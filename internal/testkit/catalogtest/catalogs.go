// Package catalogtest builds component catalogs for tests and benchmarks, and
// solves them with libsolv for comparison. The first version of a catalog is its root.
package catalogtest

import (
	"fmt"
	"math/rand/v2"
	"strings"

	"github.com/provider-finops/provider-finops/internal/core/catalog"
	"github.com/provider-finops/provider-finops/internal/core/catalog/snapshot"
)

// Namespace is the default namespace of versions.
const Namespace = "own"

// Version returns a version whose object is named component-tag.
func Version(component, tag string, dependencies ...snapshot.Dependency) snapshot.ComponentVersion {
	return snapshot.ComponentVersion{
		Ref: catalog.Ref{Namespace: Namespace, Name: component + "-" + tag}, Component: component, Tag: tag, Dependencies: dependencies,
	}
}

// Needs returns a dependency that is named after its component.
func Needs(component, requirement string) snapshot.Dependency {
	return snapshot.Dependency{Name: component, Component: component, Requirement: requirement}
}

// Parse reads a catalog such as "a 1 2: b ^1, c @3; public/b 1 1.1!". Here versions
// 1 and 2 of a need b and c, and b is in the namespace public. "@" marks an exact
// reference from a descriptor, and "!" a version that is being deleted.
func Parse(text string) []snapshot.ComponentVersion {
	var versions []snapshot.ComponentVersion
	for group := range strings.SplitSeq(text, ";") {
		head, needs, _ := strings.Cut(group, ":")
		name, tags, _ := strings.Cut(strings.TrimSpace(head), " ")
		namespace, component, ok := strings.Cut(name, "/")
		if !ok {
			namespace = Namespace
			component = name
		}
		for tag := range strings.FieldsSeq(tags) {
			v := Version(component, strings.TrimSuffix(tag, "!"), parseDependencies(needs)...)
			v.Ref.Namespace = namespace
			v.Deleting = v.Tag != tag
			versions = append(versions, v)
		}
	}
	return versions
}

func parseDependencies(text string) []snapshot.Dependency {
	var dependencies []snapshot.Dependency
	for need := range strings.SplitSeq(text, ",") {
		if component, requirement, ok := strings.Cut(strings.TrimSpace(need), " "); ok {
			d := Needs(component, requirement)
			if exact, ok := strings.CutPrefix(requirement, "@"); ok {
				d.Requirement = exact
				d.ReferencedVersion = exact
			}
			dependencies = append(dependencies, d)
		}
	}
	return dependencies
}

// Large returns an acyclic catalog with 30 versions per component and 4 ranges per
// version. The root reaches every component. All ranges contain 1.14.0, so it has
// a solution. With conflicts, ranges exclude some of the highest versions.
func Large(components int, conflicts bool) []snapshot.ComponentVersion {
	const versions, edges = 30, 4
	rng := rand.New(rand.NewPCG(1, 0))
	all := make([]snapshot.ComponentVersion, 0, components*versions)
	for c := range components {
		targets := laterComponents(rng, c, components, edges)
		for minor := range versions {
			v := Version(name(c), fmt.Sprintf("1.%d.0", minor))
			for _, target := range targets {
				high := versions
				if conflicts {
					high -= rng.IntN(3)
				}
				v.Dependencies = append(v.Dependencies, between(target, rng.IntN(versions/2), high))
			}
			all = append(all, v)
		}
	}
	return all
}

// laterComponents returns up to n components after c, including the next one.
func laterComponents(rng *rand.Rand, c, components, n int) []int {
	if c+1 == components {
		return nil
	}
	targets := []int{c + 1}
	rest := rng.Perm(components - c - 2)
	for _, offset := range rest[:min(n-1, len(rest))] {
		targets = append(targets, c+2+offset)
	}
	return targets
}

// Random returns an acyclic catalog of 5 to 30 components with 6 versions each.
// The ranges are so narrow that about half of the catalogs have no solution.
func Random(seed uint64) []snapshot.ComponentVersion {
	const versions = 6
	rng := rand.New(rand.NewPCG(seed, 0))
	components := 5 + rng.IntN(26)
	all := make([]snapshot.ComponentVersion, 0, components*versions)
	for c := range components {
		for minor := range versions {
			v := Version(name(c), fmt.Sprintf("1.%d.0", minor))
			for _, target := range laterComponents(rng, c, components, 1+rng.IntN(3)) {
				low := rng.IntN(versions)
				v.Dependencies = append(v.Dependencies, between(target, low, low+2+rng.IntN(3)))
			}
			all = append(all, v)
		}
	}
	return all
}

func name(component int) string { return fmt.Sprintf("c%04d", component) }

func between(component, low, high int) snapshot.Dependency {
	return Needs(name(component), fmt.Sprintf(">=1.%d.0 <1.%d.0", low, high))
}

package charge

import (
	"slices"
	"strings"
)

// A SourceIndex finds the owners, such as Subscriptions, whose spec.usageSources select a
// workload, without testing every source.
type SourceIndex[T comparable] map[sourceKey][]ownedSource[T]

// A sourceKey is the namespace and name that a source selects. An empty field matches any value.
type sourceKey struct{ namespace, name string }

type ownedSource[T any] struct {
	source Source
	owner  T
}

// Add indexes a source.
func (x SourceIndex[T]) Add(source Source, owner T) {
	key := sourceKey{source.Namespace, source.Name}
	x[key] = append(x[key], ownedSource[T]{source, owner})
}

// Divided returns the namespaces in which a source selects only some workloads. "" stands for
// any namespace. In the others, all workloads have the same owners.
func (x SourceIndex[T]) Divided() map[string]bool {
	divided := map[string]bool{}
	for _, sources := range x {
		for _, s := range sources {
			if whole := s.source.Name == "" && (s.source.Kind == "" || s.source.Kind == kindPod); !whole {
				divided[s.source.Namespace] = true
			}
		}
	}
	return divided
}

// Owners returns each owner of a source that selects w once.
func (x SourceIndex[T]) Owners(w Workload) []T {
	var owners []T
	try := func(name string) {
		for _, namespace := range []string{w.Namespace, ""} {
			for _, s := range x[sourceKey{namespace, name}] {
				if s.source.Selects(w) && !slices.Contains(owners, s.owner) {
					owners = append(owners, s.owner)
				}
			}
		}
	}
	try("")
	// A source names the controller or the pod, possibly without generated suffixes: for
	// the Job backup-29584140, also try backup.
	for _, name := range []string{w.Controller, w.Pod} {
		for ; name != ""; name = name[:max(0, strings.LastIndexAny(name, "- "))] {
			try(name)
		}
	}
	return owners
}

// A NamespaceIndex finds the owners whose spec.usageSources can select a series in a namespace.
// Its key is the namespace of a source, which may be empty.
type NamespaceIndex[T comparable] map[string][]ownedSource[T]

// Add indexes all sources of an owner.
func (x NamespaceIndex[T]) Add(sources []Source, owner T) {
	for _, s := range sources {
		x[s.Namespace] = append(x[s.Namespace], ownedSource[T]{s, owner})
	}
}

// Owners returns each owner of a source that can select a series in the namespace once.
func (x NamespaceIndex[T]) Owners(namespace string) []T {
	var owners []T
	seen := map[T]bool{}
	for _, s := range slices.Concat(x[namespace], x[""]) {
		if s.source.canSelect(namespace) && !seen[s.owner] {
			seen[s.owner] = true
			owners = append(owners, s.owner)
		}
	}
	return owners
}

package charge

import (
	"fmt"
	"strings"
)

// A Source selects the workloads whose usage is charged. All non-empty fields
// must match.
type Source struct {
	Kind      string // The resourceType, such as "StatefulSet".
	Name      string
	Namespace string
}

// String lists the fields that are set, in YAML flow style.
func (s Source) String() string {
	var fields []string
	for _, f := range []struct{ name, value string }{{"resourceType", s.Kind}, {"name", s.Name}, {"namespace", s.Namespace}} {
		if f.value != "" {
			fields = append(fields, fmt.Sprintf("%s: %q", f.name, f.value))
		}
	}
	return "{" + strings.Join(fields, ", ") + "}"
}

const (
	kindPod     = "Pod"
	kindCronJob = "CronJob"
	kindJob     = "Job"
	kindRollout = "Rollout"
)

// isPseudoNamespace reports whether OpenCost uses namespace for cost that belongs
// to no workload. A source must name such a namespace to select it.
func isPseudoNamespace(namespace string) bool {
	return namespace == "__idle__" || namespace == "__unmounted__" || namespace == "__unallocated__"
}

// Ignored reports whether the source has no effective filter: it is empty or sets
// only the kind Pod. It then selects nothing rather than the whole cluster.
func (s Source) Ignored() bool {
	return s.Name == "" && s.Namespace == "" && (s.Kind == "" || s.Kind == kindPod)
}

// WholeNamespace reports whether the source selects every workload of one namespace.
func (s Source) WholeNamespace() bool {
	return s.Namespace != "" && s.Name == "" && (s.Kind == "" || s.Kind == kindPod)
}

// canSelect reports whether the source can match a series of a custom meter in a namespace.
func (s Source) canSelect(namespace string) bool {
	if s.Namespace != "" {
		return s.Namespace == namespace
	}
	return !s.Ignored() && namespace != "" && !isPseudoNamespace(namespace)
}

// Selects reports whether the source matches w.
func (s Source) Selects(w Workload) bool {
	switch {
	case s.Ignored():
		return false
	case s.Namespace == "" && isPseudoNamespace(w.Namespace):
		return false
	case s.Namespace != "" && s.Namespace != w.Namespace:
		return false
	case s.Name != "" && w.hasAlias(s.Kind, s.Name):
		return true
	case s.Kind == kindPod:
		return s.Name == "" || s.Name == w.Pod
	default:
		return (s.Kind == "" || w.is(s.Kind)) && (s.Name == "" || s.Name == w.Controller)
	}
}

// SelectedBy reports whether any source matches w. A workload that matches
// several sources is charged once.
func (w Workload) SelectedBy(sources []Source) bool {
	for _, s := range sources {
		if s.Selects(w) {
			return true
		}
	}
	return false
}

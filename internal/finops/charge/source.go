package charge

import (
	"fmt"
	"strings"
)

// A Source selects workloads whose measured usage is charged. Its set fields
// are combined: each has to match. An empty field is not set.
type Source struct {
	Kind      string // The resourceType, such as "StatefulSet".
	Name      string
	Namespace string
}

// String lists the fields that are set, in YAML flow style.
func (s Source) String() string {
	var fields []string
	for _, f := range [][2]string{{"resourceType", s.Kind}, {"name", s.Name}, {"namespace", s.Namespace}} {
		if f[1] != "" {
			fields = append(fields, fmt.Sprintf("%s: %q", f[0], f[1]))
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

// isPseudoNamespace reports whether a namespace is one of those in which OpenCost puts cost
// that no workload caused. It is nobody's unless somebody names it (BETTER-CJ-9).
func isPseudoNamespace(namespace string) bool {
	return namespace == "__idle__" || namespace == "__unmounted__" || namespace == "__unallocated__"
}

// Ignored reports whether a source selects nothing because it says nothing: one
// without any field, or of kind Pod alone, which adds no filter and would select
// the whole cluster (BETTER-SUB-12).
func (s Source) Ignored() bool {
	return s.Name == "" && s.Namespace == "" && (s.Kind == "" || s.Kind == kindPod)
}

// Selects reports whether a workload is selected (40.10).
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

// SelectedBy reports whether any of the sources selects the workload. However
// many do, it counts once (OPEN-SUB-12).
func (w Workload) SelectedBy(sources []Source) bool {
	for _, s := range sources {
		if s.Selects(w) {
			return true
		}
	}
	return false
}

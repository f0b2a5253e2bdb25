package warning

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/provider-finops/provider-finops/internal/core/billing/gate"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// A Source is an entry of a Subscription's usageSources. Empty fields are unset.
type Source struct{ ResourceType, Name, Namespace string }

// String lists the fields that are set.
func (s Source) String() string {
	var fields []string
	if s.ResourceType != "" {
		fields = append(fields, "resourceType: "+s.ResourceType)
	}
	if s.Name != "" {
		fields = append(fields, "name: "+quote(s.Name))
	}
	if s.Namespace != "" {
		fields = append(fields, "namespace: "+quote(s.Namespace))
	}
	return "{" + strings.Join(fields, ", ") + "}"
}

// anyWorkload reports whether the source filters by namespace at most.
func (s Source) anyWorkload() bool {
	return s.Name == "" && (s.ResourceType == "" || s.ResourceType == "Pod")
}

// ignored reports whether billing skips the source because it has no filter.
func (s Source) ignored() bool { return s.Namespace == "" && s.anyWorkload() }

// placeholder reports whether OpenCost uses the name for cost without a workload.
func placeholder(name string) bool {
	return name == "__idle__" || name == "__unmounted__" || name == "__unallocated__"
}

const dnsLabel = `[a-z0-9]([-a-z0-9]*[a-z0-9])?`

var (
	namespaceName = regexp.MustCompile(`^` + dnsLabel + `$`)
	workloadName  = regexp.MustCompile(`^` + dnsLabel + `(\.` + dnsLabel + `)*$`)
)

func invalid(name string, pattern *regexp.Regexp, maxLength int) bool {
	return name != "" && !placeholder(name) && (len(name) > maxLength || !pattern.MatchString(name))
}

// Sources warns about sources that can never match, or match in every namespace.
func Sources(sources []Source) []Warning {
	const format = "usageSources[%d].%s %s is not a valid Kubernetes name and matches nothing; use the exact lowercase name, without wildcards or a kind"
	var found []Warning
	for i, s := range sources {
		if invalid(s.Namespace, namespaceName, 63) {
			found = append(found, newf(ReasonInvalidUsageSource, format, i, "namespace", quote(s.Namespace)))
		}
		if invalid(s.Name, workloadName, 253) {
			found = append(found, newf(ReasonInvalidUsageSource, format, i, "name", quote(s.Name)))
		} else if s.Namespace == "" && !s.ignored() {
			found = append(found, newf(ReasonUsageSourceAllNamespaces,
				"usageSources[%d] has no namespace and covers matching workloads in all namespaces; set namespace to limit it", i))
		}
	}
	return found
}

// Overlaps reports whether the specs alone show that both sources can select the
// same workload. They do not show which controller owns a named Pod.
func (s Source) Overlaps(o Source) bool {
	compatible := func(a, b string) bool { return a == "" || b == "" || a == b }
	jobsOf := func(cron, job Source) bool {
		return cron.ResourceType == "CronJob" && cron.Name != "" && job.ResourceType == "Job"
	}
	switch {
	case s.ignored(), o.ignored(), !compatible(s.Namespace, o.Namespace):
		return false
	case s.Namespace != o.Namespace && (placeholder(s.Namespace) || placeholder(o.Namespace)):
		return false
	case s.anyWorkload(), o.anyWorkload():
		return true
	case (s.ResourceType == "Pod") != (o.ResourceType == "Pod"):
		return false
	}
	return compatible(s.Name, o.Name) && (compatible(s.ResourceType, o.ResourceType) || jobsOf(s, o) || jobsOf(o, s))
}

// Overlap is the warning for source i when another Subscription with the same root
// ancestor is charged for the same workloads by the given meters.
func Overlap(i int, other ref.Key, meters []string) Warning {
	return newf(ReasonUsageSourcesOverlap,
		"usageSources[%d] overlaps a source of Subscription %s in the same family, so both are charged for %s; narrow one of the sources",
		i, other, strings.Join(meters, ", "))
}

// AlreadyBilled is the warning for source i of a Subscription in the given namespace, when
// another one is charged for the same workloads. One of another namespace may belong to
// another tenant, so it is not named.
func AlreadyBilled(i int, namespace string, other ref.Key, meters []string) Warning {
	who := "a Subscription in another namespace"
	if other.Namespace == namespace {
		who = "Subscription " + other.String()
	}
	return newf(ReasonUsageAlreadyBilled,
		"usageSources[%d] overlaps a source of %s, so both would be charged for %s; narrow one of the sources", i, who, strings.Join(meters, ", "))
}

// NoSources warns if an Offering has usage meters and no source selects any usage for them.
func NoSources(sources []Source, meters []string) []Warning {
	if len(meters) == 0 || slices.ContainsFunc(sources, func(s Source) bool { return !s.ignored() }) {
		return nil
	}
	return []Warning{newf(ReasonNoUsageSources,
		"the Offering charges for %s, but usageSources selects no workload, so no usage is billed; add a source with the workloads' namespace", strings.Join(meters, ", "))}
}

// NoWholeNamespace is for an Offering with cloud costs. It warns if no source selects a whole namespace.
func NoWholeNamespace(sources []Source) []Warning {
	if slices.ContainsFunc(sources, func(s Source) bool { return s.Namespace != "" && s.anyWorkload() }) {
		return nil
	}
	return []Warning{newf(ReasonNoWholeNamespace,
		"the Offering has cloudCosts, but usageSources selects no whole namespace, so no cloud cost is billed; add a source with only a namespace")}
}

// SourcesChanged warns about an edit of usageSources. Order and duplicates do not
// affect charges and are ignored.
func SourcesChanged(before, after []Source) []Warning {
	var changes []string
	if removed := difference(before, after); removed != "" {
		changes = append(changes, "removed "+removed)
	}
	if added := difference(after, before); added != "" {
		changes = append(changes, "added "+added)
	}
	if len(changes) == 0 {
		return nil
	}
	return []Warning{newf(ReasonUsageSourcesChanged,
		"usageSources changed, which also applies to past hours that are not final: %s", strings.Join(changes, "; "))}
}

// difference lists the sources that are in a but not in b.
func difference(a, b []Source) string {
	skip := make(map[Source]bool, len(b))
	for _, s := range b {
		skip[s] = true
	}
	var listed []string
	for _, s := range a {
		if !skip[s] {
			skip[s] = true
			listed = append(listed, s.String())
		}
	}
	if n := len(listed); n > maxListed {
		listed = append(listed[:maxListed], fmt.Sprintf("and %d more", n-maxListed))
	}
	return strings.Join(listed, ", ")
}

// TargetChanged warns about an edit of an active Subscription's targetRef. Nil
// means no target.
func TargetChanged(before, after *gate.Target) []Warning {
	if before == after || before != nil && after != nil && *before == *after {
		return nil
	}
	describe := func(t *gate.Target) string {
		if t == nil {
			return "none"
		}
		return quote(t.APIVersion + " " + t.String())
	}
	effect := "the Subscription is deactivated permanently if the new target does not exist"
	if after == nil {
		effect = "deleting the former target no longer stops billing"
	}
	return []Warning{newf(ReasonTargetChanged, "lifecycle.targetRef changed from %s to %s; %s", describe(before), describe(after), effect)}
}

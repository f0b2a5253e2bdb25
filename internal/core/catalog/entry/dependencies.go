package entry

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"unicode/utf8"

	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
	"github.com/provider-finops/provider-finops/internal/core/catalog/version"
)

// Dependency is a direct reference to another component, as declared in an Open
// Component Model (OCM) descriptor.
type Dependency struct {
	// Name is the reference's key; see ocm.Keys.
	Name      string
	Component string
	// Requirement is an exact version or a range. It may be invalid.
	Requirement string
	// ReferencedVersion is the version that OCM tools transfer. It is empty if the
	// descriptor has a range in its place.
	ReferencedVersion string
	// ClusterWide is true if the component is installed once per cluster.
	ClusterWide bool
}

func (m mapper) mapDependencies() error {
	references := m.stored.Descriptor.References
	for i, key := range ocm.Keys(references) {
		reference := references[i]
		owner := "reference " + key
		d := Dependency{Name: key, Component: reference.ComponentName, Requirement: m.requirement(owner, reference), ClusterWide: m.flag(owner, reference.Labels, LabelClusterWide, false)}
		if utf8.RuneCountInString(d.Requirement) > version.MaxRequirementLength {
			return problem.New(problem.RejectedByAPI, "%s: the requirement exceeds the limit of %d characters", owner, version.MaxRequirementLength)
		}
		if ocm.IsVersion(reference.Version) {
			d.ReferencedVersion = reference.Version
		} else {
			m.warnf(problem.NonConformingReference, "%s: OCM tools reject version %.256q; use an exact version and put the range in label %s", owner, reference.Version, LabelVersionConstraint)
		}
		m.entry.Dependencies = append(m.entry.Dependencies, d)
	}
	slices.SortFunc(m.entry.Dependencies, func(a, b Dependency) int { return cmp.Compare(a.Name, b.Name) })
	return nil
}

// requirement returns the versions that a reference accepts: the range in its constraint
// label, or else its version. owner names the reference in warnings.
func (m mapper) requirement(owner string, reference ocm.Reference) string {
	value, ok := m.label(owner, reference.Labels, LabelVersionConstraint)
	if !ok {
		return reference.Version
	}
	text, _ := value.(string)
	if text == "" {
		m.warnf(problem.InvalidLabel, "%s: label %s must be a non-empty string", owner, LabelVersionConstraint)
		// Quote the value so that it cannot parse as a version. A number is unreliable: a
		// YAML tool may have turned 1.10 into 1.1.
		return strconv.Quote(fmt.Sprint(value))
	}
	requirement, err := version.ParseRequirement(text)
	if err != nil {
		m.warnf(problem.InvalidLabel, "%s: label %s: %v", owner, LabelVersionConstraint, err)
	} else if referenced, err := version.Parse(reference.Version); err == nil && !requirement.Matches(referenced) {
		m.warnf(problem.ReferenceOutsideConstraint, "%s: version %s does not satisfy %q", owner, reference.Version, text)
	}
	return text
}

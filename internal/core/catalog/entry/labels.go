package entry

import (
	"slices"
	"strings"

	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
)

// Control labels are the descriptor labels that affect deployment.
const (
	LabelLayer             = "ocm.software/solar/layer"
	LabelEntrypoint        = "ocm.software/solar/entrypoint"
	LabelClusterWide       = "ocm.software/solar/cluster-wide"
	LabelVersionConstraint = "ocm.software/solar/version-constraint"
	LabelValuesFor         = "opendefense.cloud/helm/values-for"
)

const controlPrefix = "ocm.software/solar/"

// checkLabelNames warns of control labels that are misspelled or in the wrong place. They
// have no effect, so a range would silently be an exact version.
func (m mapper) checkLabelNames() {
	check := func(owner string, labels []ocm.Label, known ...string) {
		for _, l := range labels {
			if strings.HasPrefix(l.Name, controlPrefix) && !slices.Contains(known, l.Name) {
				m.warnf(problem.UnknownLabel, "%s: label %.200q has no effect; a component takes %s and %s, a reference %s and %s",
					owner, l.Name, LabelLayer, LabelEntrypoint, LabelVersionConstraint, LabelClusterWide)
			}
		}
	}
	d := m.stored.Descriptor
	check("component", d.Labels, LabelLayer, LabelEntrypoint)
	for i, key := range ocm.Keys(d.References) {
		check("reference "+key, d.References[i].Labels, LabelVersionConstraint, LabelClusterWide)
	}
	for i, key := range m.keys {
		check("resource "+key, d.Resources[i].Labels)
	}
}

// label returns the value of a control label. A signed label takes precedence,
// because an unsigned one can be added without invalidating a signature.
func (m mapper) label(owner string, labels []ocm.Label, name string) (any, bool) {
	if i := slices.IndexFunc(labels, func(l ocm.Label) bool { return l.Name == name && l.Signing }); i >= 0 {
		return labels[i].Value, true
	}
	i := labelIndex(labels, name)
	if i < 0 {
		return nil, false
	}
	if m.options.RequireSignedLabels {
		m.warnf(problem.UnsignedControlLabel, "%s: label %s is ignored; set signing: true", owner, name)
		return nil, false
	}
	m.warnf(problem.UnsignedControlLabel, "%s: a signature would not cover label %s; set signing: true", owner, name)
	return labels[i].Value, true
}

func labelIndex(labels []ocm.Label, name string) int {
	return slices.IndexFunc(labels, func(l ocm.Label) bool { return l.Name == name })
}

func (m mapper) layer() Layer {
	value, ok := m.label("component", m.stored.Descriptor.Labels, LabelLayer)
	if value == string(Infrastructure) {
		return Infrastructure
	}
	if ok && value != string(Application) {
		m.warnf(problem.InvalidLabel, "label %s must be application or infrastructure; using application", LabelLayer)
	}
	return Application
}

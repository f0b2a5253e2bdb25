package entry

import (
	"fmt"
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
	LabelDeploy            = "ocm.software/solar/deploy"
	LabelValuesFor         = "opendefense.cloud/helm/values-for"
)

const controlPrefix = "ocm.software/solar/"

// checkLabelNames warns of control labels that are misspelled or in the wrong place. They
// have no effect, so a range would silently be an exact version.
func (m mapper) checkLabelNames() {
	check := func(owner string, labels []ocm.Label, known ...string) {
		for _, l := range labels {
			switch intended := intendedLabel(l.Name); {
			case slices.Contains(known, l.Name):
			case slices.Contains(known, intended):
				m.warnf(problem.UnknownLabel, "%s: label %.200q has no effect; did you mean %s?", owner, l.Name, intended)
			case intended != "" || strings.HasPrefix(l.Name, controlPrefix):
				m.warnf(problem.UnknownLabel, "%s: label %.200q has no effect; a component takes %s and %s, a reference %s and %s, a resource %s and %s",
					owner, l.Name, LabelLayer, LabelEntrypoint, LabelVersionConstraint, LabelClusterWide, LabelValuesFor, LabelDeploy)
			}
		}
	}
	d := m.stored.Descriptor
	check("component", d.Labels, LabelLayer, LabelEntrypoint)
	for i, key := range ocm.Keys(d.References) {
		check("reference "+key, d.References[i].Labels, LabelVersionConstraint, LabelClusterWide)
	}
	for i, key := range m.keys {
		check("resource "+key, d.Resources[i].Labels, LabelValuesFor, LabelDeploy)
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

// flag returns the value of a control label that is true or false.
func (m mapper) flag(owner string, labels []ocm.Label, name string, fallback bool) bool {
	value, ok := m.label(owner, labels, name)
	if text := fmt.Sprint(value); text == "true" || text == "false" {
		return text == "true"
	}
	if ok {
		m.warnf(problem.InvalidLabel, "%s: label %s must be true or false; using %t", owner, name, fallback)
	}
	return fallback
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

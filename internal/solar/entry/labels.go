package entry

import (
	"slices"

	"github.com/provider-finops/provider-finops/internal/solar/ocm"
	"github.com/provider-finops/provider-finops/internal/solar/problem"
)

// Control labels are the descriptor labels that affect deployment.
const (
	LabelLayer             = "ocm.software/solar/layer"
	LabelEntrypoint        = "ocm.software/solar/entrypoint"
	LabelClusterWide       = "ocm.software/solar/cluster-wide"
	LabelVersionConstraint = "ocm.software/solar/version-constraint"
	LabelValuesFor         = "opendefense.cloud/helm/values-for"
)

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

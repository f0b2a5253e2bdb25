package entry

import (
	"regexp"
	"slices"
	"strings"

	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
)

// EntrypointType says how a component is deployed.
type EntrypointType string

// The entrypoint types.
const (
	Helm      EntrypointType = "helm"
	Manifests EntrypointType = "manifests"
)

// Entrypoint is the resource that deploys a component.
type Entrypoint struct {
	// Resource is a key of Entry.Resources.
	Resource string
	Type     EntrypointType
}

// chooseEntrypoint selects the resource that LabelEntrypoint names, or else the Helm
// chart, or else the manifests. An ambiguous choice prevents deployment.
func (m mapper) chooseEntrypoint() {
	eligible := func(types ...EntrypointType) []string {
		return slices.DeleteFunc(m.candidates(types...), func(key string) bool { return m.excluded[key] })
	}
	candidates := eligible(Helm)
	if len(candidates) == 0 {
		candidates = eligible(Manifests)
	}
	name, chosen := m.label("component", m.stored.Descriptor.Labels, LabelEntrypoint)
	if chosen {
		if candidates = m.named(name, eligible(Helm, Manifests)); len(candidates) == 0 {
			m.entry.MarkUnrenderable(problem.New(problem.InvalidLabel, "label %s must name a chart or a manifest resource", LabelEntrypoint))
		}
	}
	switch len(candidates) {
	case 0:
		m.rejectMistypedResources()
	case 1:
		m.entry.Entrypoint = Entrypoint{Resource: candidates[0], Type: entrypointType(m.source(candidates[0]))}
	default:
		m.entry.MarkUnrenderable(problem.New(problem.AmbiguousEntrypoint, "several resources can be deployed; set label %s to one of %s", LabelEntrypoint, strings.Join(candidates, ", ")))
	}
	m.warnOfUndeployed(chosen)
}

var deployableType = regexp.MustCompile(`(?i)^(helm|charts?|helm.?charts?|((kubernetes|k8s|kube).?)?manifests?|kubernetes|k8s|ya?ml)$`)

// rejectMistypedResources prevents the deployment of a component without an entrypoint if
// a resource was evidently meant to be one. It would otherwise be ready with nothing
// installed.
func (m mapper) rejectMistypedResources() {
	for _, key := range m.keys {
		if r := m.source(key); m.entry.Unrenderable == "" && !m.excluded[key] && deployableType.MatchString(ocm.BaseType(r.Type)) {
			m.entry.MarkUnrenderable(problem.New(problem.NoEntrypoint, "resource %s: type %.100q cannot be deployed; use helmChart or kubernetesManifest", key, r.Type))
		}
	}
}

// linkValuesTemplates attaches each template of Helm values to the chart that its
// LabelValuesFor names. A chart can have only one.
func (m mapper) linkValuesTemplates() {
	all := m.candidates(Helm)
	for _, key := range m.keys {
		name, ok := m.label("resource "+key, m.source(key).Labels, LabelValuesFor)
		if !ok {
			continue
		}
		charts := m.named(name, all)
		if len(charts) != 1 || m.entry.Resources[charts[0]].ValuesTemplate != "" {
			m.entry.MarkUnrenderable(problem.New(problem.InvalidValuesTemplate, "resource %s: label %s must name one chart that has no other template", key, LabelValuesFor))
			continue
		}
		chart := m.entry.Resources[charts[0]]
		chart.ValuesTemplate = key
		m.entry.Resources[charts[0]] = chart
	}
}

// candidates returns the keys of the resources of the given types.
func (m mapper) candidates(types ...EntrypointType) []string {
	return slices.DeleteFunc(slices.Clone(m.keys), func(key string) bool { return !slices.Contains(types, entrypointType(m.source(key))) })
}

// named returns the keys that a label value selects, by key or by OCM name.
func (m mapper) named(name any, keys []string) []string {
	return slices.DeleteFunc(slices.Clone(keys), func(key string) bool { return name != key && name != m.source(key).Name })
}

func (m mapper) source(key string) ocm.Resource {
	return m.stored.Descriptor.Resources[slices.Index(m.keys, key)]
}

// entrypointType returns "" for a resource that cannot be deployed.
func entrypointType(r ocm.Resource) EntrypointType {
	if labelIndex(r.Labels, LabelValuesFor) >= 0 {
		return ""
	}
	switch ocm.BaseType(r.Type) {
	case "helmChart":
		return Helm
	case "kubernetesManifest":
		return Manifests
	case "blob", "yaml", "directoryTree", "fileSystem":
		if strings.Contains(r.Access.Field("mediaType"), "yaml") {
			return Manifests
		}
	}
	return ""
}

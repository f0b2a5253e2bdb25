package entry

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
)

// passiveType matches the types of resources that are evidently not meant to be installed.
var passiveType = regexp.MustCompile(`(?i)^((oci|container|docker).?)?image$|^(sbom|spdx|cyclonedx|license|documentation|executable|npmPackage|mavenPackage)$`)

// IsPassive reports whether resources of a type, such as images, are never installed.
func IsPassive(resourceType string) bool { return passiveType.MatchString(resourceType) }

// optedOut returns the keys of the resources whose LabelDeploy is false.
func (m mapper) optedOut() map[string]bool {
	keys := map[string]bool{}
	for i, key := range m.keys {
		keys[key] = !m.flag("resource "+key, m.stored.Descriptor.Resources[i].Labels, LabelDeploy, true)
	}
	return keys
}

// warnOfUndeployed reports the resources that a Release would leave out although they may
// hold something to install. chosen is true if LabelEntrypoint selected the entrypoint.
func (m mapper) warnOfUndeployed(chosen bool) {
	if m.entry.Unrenderable != "" {
		return
	}
	var described []string
	for i, key := range m.keys {
		r := m.stored.Descriptor.Resources[i]
		if !m.accountedFor(key, r) && (!chosen || entrypointType(r) == "") {
			m.entry.Undeployed = append(m.entry.Undeployed, key)
			described = append(described, fmt.Sprintf("%s (type %.100q)", key, r.Type))
		}
	}
	if len(described) == 0 {
		return
	}
	slices.Sort(m.entry.Undeployed)
	cause := "nothing is installed"
	fix := "give the resource to install the type helmChart or kubernetesManifest"
	if name := m.entry.Entrypoint.Resource; name != "" {
		cause = "only resource " + name + " is installed"
		fix = "move what else must be installed to a component of its own"
	}
	m.warnf(problem.ResourceNotDeployed, "%s; %s, or set label %s to false on: %s", cause, fix, LabelDeploy, strings.Join(described, ", "))
}

// accountedFor reports whether a resource is deployed, serves the one that is, or is not
// meant to be deployed.
func (m mapper) accountedFor(key string, r ocm.Resource) bool {
	kind := ocm.BaseType(r.Type)
	entrypoint := m.entry.Entrypoint.Resource
	if key == entrypoint || m.excluded[key] || labelIndex(r.Labels, LabelValuesFor) >= 0 || IsPassive(kind) {
		return true
	}
	// Any other OCI artifact is presumably one that the workload pulls.
	installable := entrypointType(r) != "" || deployableType.MatchString(kind) || strings.Contains(r.Access.Field("mediaType"), "helm")
	return entrypoint != "" && m.entry.Resources[key].Access == OCI && !installable
}

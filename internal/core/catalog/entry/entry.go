// Package entry maps a descriptor to its catalog entry: the content of a ComponentVersion
// object, as plain structs.
package entry

import (
	"cmp"
	"slices"
	"strings"

	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
	"github.com/provider-finops/provider-finops/internal/core/catalog/version"
)

// Layer separates what tenants may deploy from shared platform components.
type Layer string

// The layers.
const (
	Application    Layer = "application"
	Infrastructure Layer = "infrastructure"
)

// ID identifies a component version by its OCM name and version.
type ID struct {
	Component, Version string
}

func (id ID) String() string { return id.Component + ":" + id.Version }

// Compare orders by component and then by the text of the version.
func (id ID) Compare(other ID) int {
	return cmp.Or(cmp.Compare(id.Component, other.Component), cmp.Compare(id.Version, other.Version))
}

// Entry is a component version in the catalog.
type Entry struct {
	ID

	// SubPath is the prefix of the repository in which it was found.
	SubPath        string
	ManifestDigest string
	Layer          Layer
	// Dependencies is sorted by name.
	Dependencies []Dependency
	// Resources is indexed by ocm.Keys.
	Resources map[string]Resource
	// Entrypoint is zero if the component deploys nothing of its own.
	Entrypoint Entrypoint
	// Undeployed has the sorted keys of the resources that may be meant to be installed, but are not.
	Undeployed []string
	// Unrenderable is the reason why the component must not be deployed, if any.
	Unrenderable problem.Reason
	Warnings     []*problem.Error
}

// Options describes the registry in which a descriptor was found.
type Options struct {
	Host      string
	PlainHTTP bool
	// Aliases are other hosts whose repositories the registry serves under the same path.
	Aliases []string
	// RequireSignedLabels ignores control labels that lack "signing: true".
	RequireSignedLabels bool
}

// Serves reports whether host is the registry or one of its aliases.
func (o Options) Serves(host string) bool {
	same := func(other string) bool { return strings.EqualFold(host, other) }
	return same(o.Host) || slices.ContainsFunc(o.Aliases, same)
}

// New maps a stored component version. Digests of tagged images and rendered values
// need registry access and are left to the caller. New fails with RejectedByAPI if a
// requirement is too long to store.
func New(stored *ocm.Stored, options Options) (*Entry, error) {
	d := stored.Descriptor
	e := &Entry{ID: ID{d.Name, d.Version}, SubPath: stored.Repository.SubPath, ManifestDigest: stored.Digest}
	m := mapper{entry: e, stored: stored, options: options, keys: ocm.Keys(d.Resources)}
	if _, err := version.Parse(d.Version); err != nil {
		m.warnf(problem.InvalidVersion, "%v", err)
	}
	if err := m.mapDependencies(); err != nil {
		return nil, err
	}
	m.checkLabelNames()
	e.Layer = m.layer()
	m.mapResources()
	m.excluded = m.optedOut()
	m.linkValuesTemplates()
	m.chooseEntrypoint()
	return e, nil
}

// MarkUnrenderable records a warning that prevents deployment.
func (e *Entry) MarkUnrenderable(warning *problem.Error) {
	e.Unrenderable = cmp.Or(e.Unrenderable, warning.Reason)
	e.Warnings = append(e.Warnings, warning)
}

// A mapper fills in an Entry from a descriptor.
type mapper struct {
	entry   *Entry
	stored  *ocm.Stored
	options Options
	keys    []string // Of the resources, in the descriptor's order.
	// excluded is true for the key of a resource whose LabelDeploy is false.
	excluded map[string]bool
}

func (m mapper) warnf(reason problem.Reason, format string, args ...any) {
	m.entry.Warnings = append(m.entry.Warnings, problem.New(reason, format, args...))
}

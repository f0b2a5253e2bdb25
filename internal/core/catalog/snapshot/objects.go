package snapshot

import (
	"github.com/provider-finops/provider-finops/internal/core/catalog"
	"github.com/provider-finops/provider-finops/internal/core/catalog/grant"
	"github.com/provider-finops/provider-finops/internal/core/catalog/lock"
)

// Objects are the contents of a catalog. Only the order of Public matters. A root is the
// version whose dependencies are being resolved, and its lock lists the versions chosen
// for them.
type Objects struct {
	Versions   []ComponentVersion
	Components []Component // Needed only for components without versions.
	Grants     []grant.Grant

	// Public lists the namespaces to search after a root's own.
	Public []string
}

// A Component identifies a component within a namespace. Key is its OCM name or,
// if it has none, the name of its object.
type Component struct{ Namespace, Key string }

// A ComponentVersion holds the fields of the object that resolution reads.
type ComponentVersion struct {
	Ref            catalog.Ref
	Component      string // The component's key.
	Tag            string
	ManifestDigest string
	Layer          string
	Dependencies   []Dependency

	Deleting      bool
	SourceRemoved bool // The registry no longer has this version.

	// Hold keeps the locked versions for as long as they are usable and fit.
	Hold bool
	// AllowDowngrade is the annotation that approves downgrades: "component@version,...".
	AllowDowngrade string

	Lock            lock.Lock
	CommittedDigest string // The lock digest in the status.
}

// A Dependency is a direct dependency of a ComponentVersion.
type Dependency struct {
	Name              string // Unique within the ComponentVersion.
	Component         string
	Requirement       string
	ReferencedVersion string // The exact version in the descriptor, if any.
	ClusterWide       bool

	// LockedVersion is the version that the last resolution reported.
	LockedVersion string
}

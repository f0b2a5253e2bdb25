package resolve

import (
	"github.com/provider-finops/provider-finops/internal/core/catalog"
	"github.com/provider-finops/provider-finops/internal/core/catalog/lock"
)

// A Reason is the reason of a status condition.
type Reason string

// Reasons for success.
const (
	NoDependencies Reason = "NoDependencies"
	Resolved       Reason = "Resolved"
)

// Reasons for failure. BudgetExceeded leaves open whether a lock exists, so its
// condition is Unknown rather than False.
const (
	InvalidVersion       Reason = "InvalidVersion"
	InvalidConstraint    Reason = "InvalidConstraint"
	CyclicDependency     Reason = "CyclicDependency"
	MissingDependency    Reason = "MissingDependency"
	NotGranted           Reason = "NotGranted"
	NoMatchingVersion    Reason = "NoMatchingVersion"
	DependencyConflict   Reason = "DependencyConflict"
	LockedVersionRemoved Reason = "LockedVersionRemoved"
	DowngradeRequired    Reason = "DowngradeRequired"
	LockTooLarge         Reason = "LockTooLarge"
	BudgetExceeded       Reason = "ResolutionBudgetExceeded"
)

// A Verdict is the content of a status condition.
type Verdict struct {
	Reason  Reason
	Message string // At most MaxMessage bytes.
}

// OK reports whether the condition is True.
func (v Verdict) OK() bool { return v.Reason == Resolved || v.Reason == NoDependencies }

// A Result is the desired state of a root, the ComponentVersion whose dependencies were
// resolved. Its lock lists the chosen versions.
type Result struct {
	// Closure covers all dependencies, and must be OK before anything is deployed.
	// Direct covers only the root's own.
	Closure, Direct Verdict
	// DeclaredCycle is set if the root is on a cycle of exact references.
	DeclaredCycle bool

	// Lock is the previous lock unless Closure is OK.
	Lock         lock.Lock
	Dependencies []Dependency // In the root's order.

	// Downgrades is the annotation value that approves the necessary downgrades.
	// If Closure is OK they were approved, and the caller removes the annotation.
	Downgrades string

	// Confirm lists the versions to read from the API server after writing the
	// spec. The status may report success only if all exist and none is being
	// deleted. With no change to spec or status, the reads can be skipped.
	Confirm []catalog.Ref

	Steps int // Candidates tried, in all searches.
}

// A Dependency is the outcome for one direct dependency.
type Dependency struct {
	Name string
	Ref  catalog.Ref // Zero if unresolved.
	// LockedVersion keeps its last value while unresolved, to prevent a downgrade.
	LockedVersion string
	HeldBack      *HeldBack
}

// HeldBack names a higher version that satisfies a dependency but was not chosen.
type HeldBack struct{ Version, Because string }

// Package gate decides whether a Release may be rendered for a Target, and lists what
// blocks it.
package gate

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// Reason is a reason of the DependenciesReady condition or of a Blocker.
type Reason string

// Reasons for an open gate.
const (
	AllReady       Reason = "AllReady"
	NoDependencies Reason = "NoDependencies"
)

// Reasons for a closed gate.
const (
	MissingDependency      Reason = "MissingDependency"
	NotResolved            Reason = "NotResolved"
	DependencyConflict     Reason = "DependencyConflict"
	CyclicDependency       Reason = "CyclicDependency"
	NotBound               Reason = "NotBound"
	PlanPending            Reason = "PlanPending"
	DowngradeRequired      Reason = "DowngradeRequired"
	NotGranted             Reason = "NotGranted"
	Unrenderable           Reason = "Unrenderable"
	ArtifactMissing        Reason = "ArtifactMissing"
	RegistryNotBound       Reason = "RegistryNotBound"
	ImageNotDeclared       Reason = "ImageNotDeclared"
	ImageNotRedirected     Reason = "ImageNotRedirected"
	ImagesUnchecked        Reason = "ImagesUnchecked"
	DependencyRenderFailed Reason = "DependencyRenderFailed"
	RegistryUnreachable    Reason = "RegistryUnreachable"
	WaitingForDependencies Reason = "WaitingForDependencies"
)

// precedence orders causes before their effects. A failed dependency makes its consumers
// wait, so WaitingForDependencies must not hide it.
var precedence = []Reason{
	MissingDependency, NotResolved, DependencyConflict, CyclicDependency, NotBound, PlanPending,
	DowngradeRequired, NotGranted, Unrenderable, ArtifactMissing, RegistryNotBound,
	ImageNotDeclared, ImageNotRedirected, ImagesUnchecked,
	DependencyRenderFailed, RegistryUnreachable, WaitingForDependencies, AllReady, NoDependencies,
}

// Compare orders first the reason to report when both apply.
func (r Reason) Compare(other Reason) int {
	return cmp.Compare(slices.Index(precedence, r), slices.Index(precedence, other))
}

// Open reports whether the root may be rendered.
func (r Reason) Open() bool { return r == AllReady || r == NoDependencies }

const (
	maxBlocking     = 20
	maxMessageBytes = 4 << 10
)

// A Finding is one problem of a component version.
type Finding struct {
	Reason  Reason
	Message string
}

// A Blocker is a Finding with the component that it concerns.
type Blocker struct {
	Finding

	Component, Version string
	// RequiredBy is a component that depends on it directly. It is empty for the root.
	RequiredBy string
}

func (b Blocker) String() string {
	return strings.TrimSpace(b.Component+" "+b.Version) + ": " + b.Message
}

// A Verdict is the state of the gate.
type Verdict struct {
	Reason  Reason
	Message string
	// Conflict is the reason of the DependencyConflict condition, or "" for none.
	Conflict string
	// Blocking holds the first 20 of Blocked entries.
	Blocking []Blocker
	Blocked  int
}

// Unresolved returns the verdict for a root without a complete lock (one chosen version
// for each direct and indirect dependency). The cause is the root's failing condition.
func Unresolved(cause Finding, blocking []Blocker) Verdict {
	v := Verdict{Reason: cause.Reason, Message: cause.Message}
	switch string(cause.Reason) {
	case "MissingDependency", "NoMatchingVersion", "LockedVersionRemoved":
		v.Reason = MissingDependency
	case "DependencyConflict":
		v.Conflict = "NoCommonVersion"
	case "CyclicDependency", "NotGranted":
	default:
		v.Reason = NotResolved
		v.Message = fmt.Sprintf("%s: %s", cause.Reason, cause.Message)
	}
	if strings.Contains(cause.Message, "/allow-downgrade=") {
		v.Message += "; that annotation goes on each ComponentVersion with this reason, not on the Release"
	}
	return v.with(blocking)
}

// Rejected returns the verdict for a root that the Target's plan did not accept.
func Rejected(root Blocker) Verdict {
	v := Verdict{Reason: root.Reason, Message: root.Message}
	switch {
	case root.Reason == "ClusterWideConflict" || root.Reason == "NamespaceConflict":
		v.Reason = DependencyConflict
		v.Conflict = string(root.Reason)
	case root.Reason == "Filtered":
		v.Reason = NotBound
	case root.Reason.Open() || !slices.Contains(precedence, root.Reason):
		v.Reason = NotResolved
		v.Message = fmt.Sprintf("%s: %s", root.Reason, root.Message)
	}
	return v.with([]Blocker{root})
}

func (v Verdict) with(blocking []Blocker) Verdict {
	v.Blocked = len(blocking)
	v.Blocking = slices.Clone(blocking[:min(len(blocking), maxBlocking)])
	for i := range v.Blocking {
		v.Blocking[i].Message = Truncate(v.Blocking[i].Message)
	}
	v.Message = Truncate(v.Message)
	return v
}

// Truncate cuts a message to 4 KiB and says how much is missing.
func Truncate(message string) string {
	if len(message) <= maxMessageBytes {
		return message
	}
	kept := strings.ToValidUTF8(message[:maxMessageBytes-32], "") // Leave room for the suffix.
	return fmt.Sprintf("%s and %d more bytes", kept, len(message)-len(kept))
}

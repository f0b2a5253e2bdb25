package plan

import (
	"time"

	"github.com/provider-finops/provider-finops/internal/core/catalog"
	"github.com/provider-finops/provider-finops/internal/core/catalog/lock"
	"github.com/provider-finops/provider-finops/internal/core/catalog/snapshot"
)

const (
	// MaxNodes is the largest number of nodes in a plan, unused ones included.
	MaxNodes = 2048
	// MaxBytes limits a plan's JSON. A Target stores two plans, one of them with
	// artifacts, and must stay below etcd's request size of 1.5 MiB.
	MaxBytes = 512 << 10
	// Budget is the number of versions that one search may try.
	Budget = 50_000
)

// Input is everything that a plan depends on. The order of Candidates is irrelevant.
type Input struct {
	// Candidates has one entry per Release. An incumbent without one is removed.
	Candidates []Candidate
	// Versions holds the ComponentVersions that the candidates, their locks and the
	// published plan name, as far as they exist.
	Versions  map[catalog.Ref]*snapshot.ComponentVersion
	Published Plan

	Now        time.Time
	PruneDelay time.Duration

	// rendered holds, by node ID, versions to prefer because they have an artifact.
	rendered map[string]Source
}

// A Candidate is a Release that is bound to the Target.
type Candidate struct {
	Release, Binding catalog.Ref
	Priority         int32
	Created          time.Time

	UniqueName string
	Labels     map[string]string
	// Avoids is the anti-affinity selector. It may be nil.
	Avoids func(labels map[string]string) bool

	Root           catalog.Ref
	Lock           lock.Lock
	Namespace      string // Namespace on the Target.
	AllowDowngrade string // "component@version,...".

	// DryRun asks for a verdict without a change to the plan.
	DryRun bool
	// Hold, if set, says why the root and lock must not be used.
	Hold *Cause
}

// A State is the outcome for a candidate.
type State string

// The states. An incumbent is KeptPrevious where a new Release would be Rejected.
const (
	Accepted     State = "Accepted"
	Rejected     State = "Rejected"
	KeptPrevious State = "KeptPrevious"
	Filtered     State = "Filtered"
)

// The reasons that this package reports. Callers add others through Candidate.Hold.
const (
	ClusterWideConflict = "ClusterWideConflict"
	NamespaceConflict   = "NamespaceConflict"
	DowngradeRequired   = "DowngradeRequired"
	NotResolved         = "NotResolved"
	TooLarge            = "PlanTooLarge"
	DryRun              = "DryRun"
	DuplicateName       = "DuplicateUniqueName"
	AntiAffinity        = "AntiAffinity"
)

// A Cause explains a verdict.
type Cause struct{ Reason, Message string }

// A Verdict is the decision on the root and lock that a candidate asked for.
type Verdict struct {
	Cause

	Release, Root           catalog.Ref
	RootVersion, LockDigest string
	State                   State
}

// A Result is a plan and one verdict per candidate, sorted by Release.
type Result struct {
	Plan     Plan
	Verdicts []Verdict
}

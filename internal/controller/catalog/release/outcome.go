package release

import (
	"cmp"
	"errors"
	"time"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/registries/preflight"
	"github.com/provider-finops/provider-finops/internal/core/catalog/gate"
)

// An outcome is the state of a Release on one Target.
type outcome struct {
	// status has an empty Reason if the Release is ready there.
	status  v1alpha1.ReleaseTargetStatus
	verdict gate.Verdict
	// rendering and publishing are the reasons of the conditions Rendered and Published.
	rendering, publishing string
	closure               v1alpha1.ClosureStatus

	// progressing is true if the state is expected to change without intervention.
	progressing bool
	// kept is true if the Target rejected a change and keeps the published version.
	kept bool
	// downgraded is true if everything in the allow-downgrade annotation is published.
	downgraded bool
	// unverified is true if the images of a rendered node are not listed yet.
	unverified bool
	// unchecked says why they cannot be listed.
	unchecked string
	// deployed is true if the index has some version of the Release.
	deployed bool
	// err is a failed request, which the Synced condition reports.
	err error

	evaluatedAt time.Time
	validFor    time.Duration
}

func newOutcome(target string, now time.Time) *outcome {
	return &outcome{
		status:    v1alpha1.ReleaseTargetStatus{Target: target},
		rendering: v1alpha1.ReasonPending, publishing: v1alpha1.ReasonWaitingForTarget,
		evaluatedAt: now, validFor: preflight.PresentTTL,
	}
}

func (o *outcome) isReady() bool {
	return o.publishing == v1alpha1.ReasonPublished && o.status.Reason == ""
}

func (o *outcome) recheck(after time.Duration) { o.validFor = min(o.validFor, after) }

// stop records why the Release is not ready.
func (o *outcome) stop(phase v1alpha1.ReleasePhase, reason, message string) {
	o.status.Phase = phase
	o.status.Reason = reason
	o.status.Message = gate.Truncate(message)
	o.recheck(preflight.MissingTTL)
}

// block records a closed gate.
func (o *outcome) block(v gate.Verdict) {
	phase := v1alpha1.PhaseBlocked
	if v.Reason == gate.WaitingForDependencies {
		phase = v1alpha1.PhaseRendering
	}
	if v.Reason == gate.DependencyRenderFailed {
		o.rendering = v1alpha1.ReasonFailed
	}
	o.stop(phase, string(v.Reason), v.Message)
	o.verdict = v
	o.closure.Blocking = count(v.Blocked)
	// NotResolved also shows between the two writes that update a lock.
	o.progressing = v.Reason == gate.PlanPending || v.Reason == gate.WaitingForDependencies || v.Reason == gate.NotResolved
	for _, b := range v.Blocking {
		o.status.Blocking = append(o.status.Blocking, v1alpha1.BlockingDependency{
			Component: b.Component, Version: b.Version, Reason: string(b.Reason), Message: b.Message, RequiredBy: b.RequiredBy,
		})
	}
}

// fail records a request that failed or has not returned yet.
func (o *outcome) fail(err error) {
	if errors.Is(err, preflight.ErrPending) {
		o.recheck(time.Second)
	} else if err != nil {
		o.err = cmp.Or(o.err, err)
		o.recheck(preflight.FailureTTL)
	}
}

func count(n int) int32 { return int32(n) } //nolint:gosec // Counts of API objects are small.

package release

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/catalog/gate"
)

// outcomesWith returns n outcomes with one verdict. They are ready if its gate is open.
func outcomesWith(n int, v gate.Verdict) []*outcome {
	var outcomes []*outcome
	for i := range n {
		o := newOutcome(fmt.Sprintf("%s/%d", v.Reason, i), time.Time{})
		if o.verdict = v; v.Reason.Open() {
			o.rendering, o.publishing = v1alpha1.ReasonAllRendered, v1alpha1.ReasonPublished
		} else {
			o.block(v)
		}
		outcomes = append(outcomes, o)
	}
	return outcomes
}

func TestStatusLimits(t *testing.T) {
	s := &subject{release: &v1alpha1.Release{}}
	for _, ready := range []int{511, 512} {
		status := s.summarize(slices.Concat(outcomesWith(ready, gate.Verdict{Reason: gate.AllReady}), outcomesWith(1, gate.Verdict{Reason: gate.NotGranted}))).Status
		if len(status.Targets) != 512 || status.Targets[0].Reason != "NotGranted" || int(status.TargetCount) != ready+1 || int(status.ReadyTargets) != ready || status.Ready != "False" {
			t.Errorf("%d ready: %d listed, %d of %d ready, Ready=%s, first %+v", ready, len(status.Targets), status.ReadyTargets, status.TargetCount, status.Ready, status.Targets[0])
		}
	}

	long := gate.Finding{Reason: gate.MissingDependency, Message: strings.Repeat("x", 5000)}
	release := s.summarize(outcomesWith(512, gate.Unresolved(long, slices.Repeat([]gate.Blocker{{Finding: long}}, 20))))
	if data, err := json.Marshal(release); err != nil || len(data) > 512<<10 || len(release.Status.Targets[0].Blocking) != 20 {
		t.Errorf("the largest status has %d bytes and %d blocking entries: %v", len(data), len(release.Status.Targets[0].Blocking), err)
	}
}

func TestReadyWaitsForAllBindingsOfAProfile(t *testing.T) {
	s := &subject{release: &v1alpha1.Release{}, binding: "fleet"}
	if status := s.summarize(outcomesWith(1, gate.Verdict{Reason: gate.AllReady})).Status; status.Ready != "False" {
		t.Errorf("got %+v", status.Conditions)
	}
}

func TestWriteDelay(t *testing.T) {
	type status = v1alpha1.ReleaseStatus
	ready, unready, now := status{Ready: "True"}, status{Ready: "False"}, time.Unix(1, 0)
	// With 100 Targets, progress waits 10 s longer than with none.
	for name, c := range map[string]struct {
		stored, next status
		reason       gate.Reason
		want         time.Duration
	}{
		"new spec":           {ready, status{ObservedGeneration: 1}, gate.PlanPending, 0},
		"breaks":             {ready, unready, gate.ArtifactMissing, 0},
		"becomes ready":      {unready, ready, gate.AllReady, 0},
		"patch is published": {ready, status{Ready: "True", LockDigest: "new"}, gate.AllReady, 0},
		"patch in progress":  {ready, unready, gate.WaitingForDependencies, 20 * time.Second},
		"installing":         {unready, unready, gate.WaitingForDependencies, 11 * time.Second},
		"only details":       {ready, ready, gate.AllReady, 2 * time.Second},
	} {
		m, outcomes := &memo{writtenAt: now}, outcomesWith(100, gate.Verdict{Reason: c.reason})
		if got := m.writeDelay(&c.stored, &c.next, outcomes, now); got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
		if got := m.writeDelay(&c.stored, &c.next, outcomes, now.Add(c.want)); got != 0 {
			t.Errorf("%s: postponed again by %s", name, got)
		}
	}
}

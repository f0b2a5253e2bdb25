package release

import (
	"maps"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/catalog"
)

// allTargets stands for every Target of a Release.
var allTargets = catalog.Ref{Name: "*"}

// A memo keeps the outcomes of a Release between reconciles, so that an event on one
// Target does not cost an evaluation of all. Losing it only costs time.
type memo struct {
	// stale and targets are guarded by Reconciler.mu. The rest belongs to the running
	// reconcile.
	stale   sets.Set[catalog.Ref]
	targets int

	fingerprint string
	outcomes    map[catalog.Ref]*outcome
	// unwrittenSince is when the status first differed from the stored one, or zero.
	unwrittenSince, writtenAt time.Time
}

// invalidate discards an outcome and returns how long to collect further events. A
// reconcile is linear in the number of Targets, so the delay is too.
func (r *Reconciler) invalidate(release, target catalog.Ref) time.Duration {
	r.mu.Lock()
	defer r.mu.Unlock()
	m := r.memos[release]
	if m == nil {
		return 0
	}
	if m.stale == nil {
		m.stale = sets.New[catalog.Ref]()
	}
	m.stale.Insert(target)
	return time.Duration(10+m.targets) * time.Millisecond
}

// recall returns the memo of a Release without its stale outcomes. Call it before reading
// the cache, so that no later change is missed.
func (r *Reconciler) recall(release catalog.Ref) *memo {
	r.mu.Lock()
	defer r.mu.Unlock()
	m := r.memos[release]
	if m == nil {
		m = &memo{}
		r.memos[release] = m
	}
	m.targets = len(m.outcomes)
	now := r.timer.Now()
	maps.DeleteFunc(m.outcomes, func(target catalog.Ref, o *outcome) bool {
		return m.stale.HasAny(target, allTargets) || !now.Before(o.evaluatedAt.Add(o.validFor))
	})
	m.stale = nil
	return m
}

func (r *Reconciler) forget(release catalog.Ref) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.memos, release)
}

// writeDelay returns how long to postpone a changed status. Each write carries all
// Targets, so writing every step would cost bytes quadratic in their number.
func (m *memo) writeDelay(stored, next *v1alpha1.ReleaseStatus, outcomes []*outcome, now time.Time) time.Duration {
	if m.unwrittenSince.IsZero() {
		m.unwrittenSince = now
	}
	wasReady := stored.Ready == metav1.ConditionTrue
	stopped := slices.ContainsFunc(outcomes, func(o *outcome) bool { return !o.isReady() && !o.progressing })
	progressing := slices.ContainsFunc(outcomes, func(o *outcome) bool { return o.progressing })
	gap := time.Duration(len(outcomes)) * 100 * time.Millisecond
	switch {
	case stored.ObservedGeneration != next.ObservedGeneration, wasReady && stopped:
		return 0
	case progressing && wasReady: // The stored status still describes what is published.
		return m.unwrittenSince.Add(10*time.Second + gap).Sub(now)
	case progressing:
		return m.unwrittenSince.Add(time.Second + gap).Sub(now)
	case stored.Ready != next.Ready, stored.LockDigest != next.LockDigest:
		return 0
	}
	return m.writtenAt.Add(gap / 5).Sub(now)
}

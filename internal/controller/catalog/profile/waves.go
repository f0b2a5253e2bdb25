package profile

import (
	"context"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/catalog/rollout"
	"github.com/provider-finops/provider-finops/internal/core/catalog/wave"
)

func (p *pass) resolved() bool { return p.root != nil && objects.Committed(p.root) }

// dropUsedPromotion removes the promotion of the previous rollout. The annotation names only
// a lock, and two versions with the same dependencies have the same lock digest.
func (r *Reconciler) dropUsedPromotion(ctx context.Context, p *pass) error {
	profile := p.profile
	superseded := p.resolved() && profile.Status.Rollout != "" && profile.Status.Rollout != rollout.ID(p.root)
	if !superseded || !strings.HasSuffix(profile.Annotations[v1alpha1.AnnotationPromoteWave], "@"+profile.Status.LockDigest) {
		return nil
	}
	before := profile.DeepCopy()
	delete(profile.Annotations, v1alpha1.AnnotationPromoteWave)
	return r.client.Patch(ctx, profile, client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{}))
}

// progress updates the waves in the status and the RolloutComplete condition.
func (r *Reconciler) progress(ctx context.Context, p *pass) error {
	profile := p.profile
	status := &p.profile.Status
	if !p.resolved() {
		status.Waves = nil
		status.Promotion = ""
		profile.Report(v1alpha1.False(v1alpha1.TypeRolloutComplete, v1alpha1.ReasonWaitingForWave, "the ComponentVersion of the Release is not resolved"))
		return nil
	}
	if id := rollout.ID(p.root); status.Rollout != id {
		status.Rollout = id
		status.LockDigest = p.root.Status.LockDigest
		status.Waves = nil
	}
	waves, err := r.loadWaves(ctx, p)
	if err != nil {
		return err
	}
	health := ptr.Deref(profile.Spec.HealthGate, v1alpha1.HealthGate{})
	now := r.clock.Now()
	progress := wave.Evaluate(wave.Rollout{
		Waves: waves, Mode: wave.Mode(health.Mode), Soak: ptr.Deref(health.Soak, metav1.Duration{}).Duration,
		LockDigest: status.LockDigest, Promotion: profile.Annotations[v1alpha1.AnnotationPromoteWave],
	}, now)

	status.Waves = nil
	status.Promotion = progress.Promotion
	for i, w := range progress.Waves {
		if profile.Spec.Paused && w.State == wave.Rolling && w.Updated == 0 {
			w.State = wave.Pending
		}
		if waves[i].Previous.State == wave.Pending && w.State == wave.Rolling {
			p.started = append(p.started, waves[i].Name)
		}
		status.Waves = append(status.Waves, toStatus(waves[i], w))
	}
	if !progress.RecheckAt.IsZero() {
		p.requeueAfter = progress.RecheckAt.Sub(now)
	}
	switch {
	case progress.Waiting == "":
		profile.Report(v1alpha1.True(v1alpha1.TypeRolloutComplete, v1alpha1.ReasonComplete, ""))
	case profile.Spec.Paused:
		profile.Report(v1alpha1.False(v1alpha1.TypeRolloutComplete, v1alpha1.ReasonPaused, "spec.paused is set; "+progress.Waiting))
	default:
		profile.Report(v1alpha1.False(v1alpha1.TypeRolloutComplete, v1alpha1.ReasonWaitingForWave, progress.Waiting))
	}
	return nil
}

// loadWaves groups the Targets. The implicit last wave exists only if it has any.
func (r *Reconciler) loadWaves(ctx context.Context, p *pass) ([]wave.Wave, error) {
	waves := make([]wave.Wave, len(p.profile.Spec.Waves))
	for i, w := range p.profile.Spec.Waves {
		waves[i].Name = w.Name
	}
	position := func(name string) int {
		return slices.IndexFunc(waves, func(w wave.Wave) bool { return w.Name == name })
	}
	for _, target := range p.targets {
		report, err := rollout.Report(ctx, r.client, target)
		if err != nil {
			return nil, err
		}
		member := wave.Target{Name: objects.Ref(target).String(), Report: report}
		if entry, current := rollout.Published(target, objects.Ref(p.release), p.root); current {
			member.UpdatedAt = entry.Since.Time
			member.IndexDigest = target.Status.Index.Digest
		}
		own := rollout.WaveOf(p.profile, target)
		if position(own) < 0 {
			waves = slices.Concat(waves, []wave.Wave{{Name: own}})
		}
		w := &waves[position(own)]
		w.Targets = append(w.Targets, member)
	}
	for _, stored := range p.profile.Status.Waves {
		if i := position(stored.Name); i >= 0 {
			waves[i].Previous = wave.Status{State: wave.State(stored.State), HealthDigest: stored.HealthDigest, HealthySince: ptr.Deref(stored.HealthySince, metav1.Time{}).Time}
		}
	}
	return waves, nil
}

func toStatus(w wave.Wave, s wave.Status) v1alpha1.WaveStatus {
	status := v1alpha1.WaveStatus{
		Name: w.Name, Targets: count(len(w.Targets)), Updated: count(s.Updated), Healthy: count(s.Healthy),
		State: v1alpha1.WaveState(s.State), HealthDigest: s.HealthDigest,
	}
	if !s.HealthySince.IsZero() {
		status.HealthySince = &metav1.Time{Time: s.HealthySince}
	}
	return status
}

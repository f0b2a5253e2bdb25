package profile

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/catalog/rollout"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
	"github.com/provider-finops/provider-finops/internal/core/catalog"
)

// A Reconciler reconciles Profiles.
type Reconciler struct {
	client   client.Client
	clock    clock.PassiveClock
	log      logging.Logger
	statuses *reconciler.StatusWriter
	events   event.Recorder
}

// A pass is the state of one reconcile. Only profile may be modified.
type pass struct {
	profile *v1alpha1.Profile
	// release and root, its ComponentVersion, are nil if they are missing or not granted.
	release *v1alpha1.Release
	root    *v1alpha1.ComponentVersion
	targets []*v1alpha1.Target

	// started names the waves that this pass opens.
	started      []string
	requeueAfter time.Duration
}

// Reconcile implements reconcile.Reconciler. The garbage collector deletes the bindings of
// a deleted Profile.
func (r *Reconciler) Reconcile(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
	p := &pass{profile: &v1alpha1.Profile{}}
	if err := r.client.Get(ctx, request.NamespacedName, p.profile); err != nil || p.profile.DeletionTimestamp != nil {
		return reconcile.Result{}, client.IgnoreNotFound(err)
	}
	switch err := r.sync(ctx, p); {
	case kerrors.IsConflict(err):
		return reconcile.Result{RequeueAfter: 100 * time.Millisecond}, nil
	case err != nil:
		return reconcile.Result{}, err
	}
	return reconcile.Result{RequeueAfter: p.requeueAfter}, nil
}

func (r *Reconciler) sync(ctx context.Context, p *pass) error {
	if err := r.loadRelease(ctx, p); err != nil {
		return err
	}
	if err := r.dropUsedPromotion(ctx, p); err != nil {
		return err
	}
	profile := p.profile
	var bindErr error
	selector, invalid := validate(p)
	if invalid != nil {
		// Existing bindings stay: a mistake in the spec must not uninstall anything.
		profile.Status.Waves = nil
		profile.Report(*invalid, v1alpha1.False(v1alpha1.TypeRolloutComplete, v1alpha1.ReasonWaitingForWave, invalid.Message))
	} else {
		var err error
		if p.targets, err = rollout.SelectTargets(ctx, r.client, "Profile", profile.Namespace, selector); err != nil {
			return err
		}
		profile.Status.MatchedTargets = count(len(p.targets))
		if bindErr = r.bind(ctx, profile, p.targets); kerrors.IsConflict(bindErr) {
			return bindErr
		}
		if err := r.progress(ctx, p); err != nil {
			return err
		}
		profile.Report(p.ready())
	}

	synced := v1alpha1.True(v1alpha1.TypeSynced, string(xpv2.ReasonReconcileSuccess), "")
	if bindErr != nil {
		synced = v1alpha1.False(v1alpha1.TypeSynced, string(xpv2.ReasonReconcileError), bindErr.Error())
	}
	profile.Report(p.fromRelease(v1alpha1.TypeRendered), synced)
	profile.Status.ObservedGeneration = profile.Generation
	if err := r.statuses.UpdateIfChanged(ctx, profile); err != nil {
		return client.IgnoreNotFound(err)
	}
	for _, w := range p.started {
		r.events.Event(p.release, event.Normal("WaveAdvanced", fmt.Sprintf("wave %s of Profile %s has started", w, profile.Name)))
	}
	return bindErr
}

func (r *Reconciler) loadRelease(ctx context.Context, p *pass) (err error) {
	namespace := p.profile.Namespace
	if p.release, err = rollout.Find[v1alpha1.Release](ctx, r.client, catalog.Ref{Namespace: namespace, Name: p.profile.Spec.ReleaseRef.Name}); p.release == nil {
		return err
	}
	ref := objects.Resolve(p.release.Spec.ComponentVersionRef, namespace)
	granted, err := rollout.Granted(ctx, r.client, catalog.Release, namespace, catalog.ComponentVersion, ref.Namespace)
	if granted {
		p.root, err = rollout.Find[v1alpha1.ComponentVersion](ctx, r.client, ref)
	}
	return err
}

// validate returns the Target selector, or the Ready condition of an unusable Profile.
func validate(p *pass) (labels.Selector, *metav1.Condition) {
	invalidf := func(reason, format string, args ...any) (labels.Selector, *metav1.Condition) {
		return nil, new(v1alpha1.False(v1alpha1.TypeReady, reason, fmt.Sprintf(format, args...)))
	}
	spec := &p.profile.Spec
	selector, err := metav1.LabelSelectorAsSelector(&spec.TargetSelector)
	if err != nil {
		return invalidf(v1alpha1.ReasonInvalidSelector, "spec.targetSelector: %v", err)
	}
	for i := range spec.Waves {
		if _, err := metav1.LabelSelectorAsSelector(&spec.Waves[i].TargetSelector); err != nil {
			return invalidf(v1alpha1.ReasonInvalidSelector, "spec.waves[%d].targetSelector: %v", i, err)
		}
	}
	if p.release == nil {
		return invalidf(v1alpha1.ReasonReleaseNotFound, "spec.releaseRef: Release %s does not exist", spec.ReleaseRef.Name)
	}
	if spec.Layer == v1alpha1.ComponentLayerInfrastructure && (p.root == nil || p.root.Spec.Layer != spec.Layer) {
		return invalidf(v1alpha1.ReasonLayerMismatch, "spec.layer is infrastructure, so Release %s must name an existing ComponentVersion of that layer", p.release.Name)
	}
	return selector, nil
}

func (p *pass) ready() metav1.Condition {
	if len(p.targets) == 0 {
		return v1alpha1.False(v1alpha1.TypeReady, v1alpha1.ReasonNoMatch, "spec.targetSelector matches no Target; a Target in another namespace needs a ReferenceGrant from Profile")
	}
	ready := p.fromRelease(v1alpha1.TypeReady)
	// The status of the Release can lag behind a new lock or Target.
	outdated := func(w v1alpha1.WaveStatus) bool { return w.Updated < w.Targets }
	if waves := p.profile.Status.Waves; ready.Status == metav1.ConditionTrue && (len(waves) == 0 || slices.ContainsFunc(waves, outdated)) {
		return v1alpha1.False(v1alpha1.TypeReady, v1alpha1.ReasonWaitingForWave, "the Release is not published for all Targets yet")
	}
	return ready
}

// fromRelease copies a condition of the Release.
func (p *pass) fromRelease(kind string) metav1.Condition {
	if p.release != nil {
		if c := meta.FindStatusCondition(p.release.Status.Conditions, kind); c != nil && c.ObservedGeneration == p.release.Generation {
			return *c
		}
	}
	return v1alpha1.False(kind, v1alpha1.ReasonPending, "the Release has no current status")
}

func count(n int) int32 { return int32(n) } //nolint:gosec // Counts of API objects are small.

package release

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"golang.org/x/sync/errgroup"
	"k8s.io/apimachinery/pkg/api/equality"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/cache"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/catalog/registries/preflight"
	"github.com/provider-finops/provider-finops/internal/catalog/rollout"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/options"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
	"github.com/provider-finops/provider-finops/internal/core/catalog"
)

// parallelTargets limits the Targets that one reconcile evaluates at a time.
const parallelTargets = 8

// A Reconciler reconciles Releases.
type Reconciler struct {
	client   client.Client
	gate     *rollout.Gate
	previews *rollout.Previewer
	options  options.Options
	statuses *reconciler.StatusWriter
	events   event.Recorder

	subscriptions *subscriptions
	// timer measures requeue delays. Like the work queue, it ignores options.Clock.
	timer clock.PassiveClock

	mu    sync.Mutex
	memos map[catalog.Ref]*memo
	// creating holds the RenderTasks that the cache may not have seen yet.
	creating *cache.Expiring
}

// Reconcile implements reconcile.Reconciler.
func (r *Reconciler) Reconcile(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
	ref := catalog.Ref(request.NamespacedName)
	m := r.recall(ref)
	release, err := rollout.Find[v1alpha1.Release](ctx, r.client, ref)
	var after time.Duration
	switch {
	case release == nil:
		r.forget(ref)
	case release.DeletionTimestamp != nil:
		after, err = r.withdraw(ctx, release.DeepCopy())
	case !controllerutil.ContainsFinalizer(release, v1alpha1.FinalizerRelease):
		// The resulting event starts the next reconcile.
		err = r.patch(ctx, release, func(o *v1alpha1.Release) { controllerutil.AddFinalizer(o, v1alpha1.FinalizerRelease) })
	default:
		after, err = r.sync(ctx, release, m)
	}
	if kerrors.IsConflict(err) {
		return reconcile.Result{RequeueAfter: time.Second}, nil
	}
	if err != nil {
		return reconcile.Result{}, client.IgnoreNotFound(err)
	}
	return reconcile.Result{RequeueAfter: after}, nil
}

// sync deploys a Release and returns when to reconcile it again.
func (r *Reconciler) sync(ctx context.Context, stored *v1alpha1.Release, m *memo) (time.Duration, error) {
	s, err := r.load(ctx, stored)
	if err != nil {
		return 0, err
	}
	outcomes, err := r.evaluateAll(ctx, s, m)
	if err != nil {
		return 0, err
	}
	now := r.timer.Now()
	after := preflight.PresentTTL
	for _, o := range outcomes {
		after = min(after, max(o.evaluatedAt.Add(o.validFor).Sub(now), time.Second))
	}

	next := s.summarize(outcomes)
	if err := r.reportNotices(ctx, s, next, outcomes); err != nil {
		return 0, err
	}
	if !equality.Semantic.DeepEqual(&stored.Status, &next.Status) {
		if delay := m.writeDelay(&stored.Status, &next.Status, outcomes, now); delay > 0 {
			return min(after, delay), nil
		}
		next = next.DeepCopy() // The response is decoded into it.
		if err := r.statuses.UpdateIfChanged(ctx, next); err != nil {
			return 0, fmt.Errorf("cannot update the status: %w", err)
		}
		m.writtenAt = now
		for _, e := range changes(stored, next, outcomes) {
			r.events.Event(next, e)
		}
	}
	m.unwrittenSince = time.Time{}

	if len(outcomes) > 0 && !slices.ContainsFunc(outcomes, func(o *outcome) bool { return !o.downgraded }) {
		return after, r.patch(ctx, next, func(o *v1alpha1.Release) { delete(o.Annotations, v1alpha1.AnnotationAllowDowngrade) })
	}
	return after, nil
}

// evaluateAll returns the outcome for each bound Target, reusing those in the memo.
func (r *Reconciler) evaluateAll(ctx context.Context, s *subject, m *memo) ([]*outcome, error) {
	if fingerprint := s.fingerprint(); m.fingerprint != fingerprint {
		m.fingerprint = fingerprint
		m.outcomes = nil
	}
	targets := slices.Collect(maps.Keys(s.targets))
	outcomes := make([]*outcome, len(targets))
	var group errgroup.Group
	group.SetLimit(parallelTargets)
	for i, target := range targets {
		if outcomes[i] = m.outcomes[target]; outcomes[i] == nil {
			outcomes[i] = newOutcome(target.String(), r.timer.Now())
			group.Go(func() error { return r.evaluate(ctx, s, target, outcomes[i]) })
		}
	}
	if err := group.Wait(); err != nil {
		return nil, err
	}
	m.outcomes = make(map[catalog.Ref]*outcome, len(targets))
	for i, target := range targets {
		m.outcomes[target] = outcomes[i]
	}
	return outcomes, nil
}

// withdraw keeps a deleted Release until no Target deploys it, so that a Subscription that
// refers to it is billed for that long.
func (r *Reconciler) withdraw(ctx context.Context, release *v1alpha1.Release) (time.Duration, error) {
	if !controllerutil.ContainsFinalizer(release, v1alpha1.FinalizerRelease) {
		return 0, r.reportDeleting(ctx, release)
	}
	var targets v1alpha1.TargetList
	if err := rollout.ListBy(ctx, r.client, &targets, indexDeployed, objects.Ref(release).String()); err != nil {
		return 0, err
	}
	if len(targets.Items) > 0 {
		if left := r.options.WithdrawTimeout - r.options.Clock.Since(release.DeletionTimestamp.Time); left > 0 {
			return left, r.reportDeleting(ctx, release)
		}
		r.events.Event(release, event.Warning("WithdrawTimedOut", fmt.Errorf("after %s, %d Targets such as %s still contain the Release; it keeps running there until they publish again",
			r.options.WithdrawTimeout, len(targets.Items), objects.Ref(&targets.Items[0]))))
	}
	return 0, r.patch(ctx, release, func(o *v1alpha1.Release) { controllerutil.RemoveFinalizer(o, v1alpha1.FinalizerRelease) })
}

func (r *Reconciler) reportDeleting(ctx context.Context, release *v1alpha1.Release) error {
	release.Status.ObservedGeneration = release.Generation
	release.Report(v1alpha1.False(v1alpha1.TypeReady, v1alpha1.ReasonDeleting, "the Release stays until its Targets have published an index without it"))
	return r.statuses.UpdateIfChanged(ctx, release)
}

// patch stores a change of metadata. It leaves release as it is.
func (r *Reconciler) patch(ctx context.Context, release *v1alpha1.Release, change func(*v1alpha1.Release)) error {
	changed := release.DeepCopy()
	change(changed)
	return r.client.Patch(ctx, changed, client.MergeFromWithOptions(release, client.MergeFromWithOptimisticLock{}))
}

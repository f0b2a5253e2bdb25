package refcount

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	xpevent "github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/changes"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/options"
	"github.com/provider-finops/provider-finops/internal/core/catalog/refcount"
)

// A Reconciler counts the consumers of ComponentVersions and manages their deletion.
type Reconciler struct {
	client   client.Client
	live     client.Reader // Bypasses the cache.
	recorder xpevent.Recorder
	opts     options.Options

	mu     sync.Mutex
	unused sets.Set[types.UID] // Deleting and without consumers at the last uncached count.

	awaited sync.Map // By namespace, the client.ObjectKey of a version that was awaiting its lock.
}

// NewReconciler returns a reconciler that reads from c, which may be cached, and
// confirms each deletion with the uncached reader live.
func NewReconciler(c client.Client, live client.Reader, recorder xpevent.Recorder, o options.Options) *Reconciler {
	return &Reconciler{client: c, live: live, recorder: recorder, opts: o}
}

// Reconcile updates the consumer count and the finalizers of one ComponentVersion.
func (r *Reconciler) Reconcile(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
	return result(r.reconcileVersion(ctx, req))
}

func (r *Reconciler) reconcileVersion(ctx context.Context, req reconcile.Request) (time.Duration, error) {
	cv := &v1alpha1.ComponentVersion{}
	if err := r.client.Get(ctx, req.NamespacedName, cv); err != nil {
		return 0, err
	}
	if len(cv.Finalizers) > 0 && r.firstCountMustWait(ctx, cv) {
		return batchDelay, nil
	}
	consumers, dependentsFirst, err := r.countCached(ctx, objects.Ref(cv))
	if err != nil {
		return 0, err
	}
	state := refcount.State{
		Deleting: cv.DeletionTimestamp != nil, Discovered: r.mayDelete(cv), Consumers: len(consumers),
		SourceRemovedAt: falseSince(cv.Status.Conditions, v1alpha1.TypeSourceAvailable), UnusedSince: falseSince(cv.Status.Conditions, v1alpha1.TypeInUse),
	}
	action, requeue := refcount.Decide(state, r.opts.Clock.Now(), r.opts.GCGrace)
	if action == refcount.Recount && !dependentsFirst {
		if consumers, err = r.countLive(ctx, cv); err != nil {
			return 0, err
		}
		state.Consumers = len(consumers)
		state.Uncached = true
		requeue = recountInterval
		action, _ = refcount.Decide(state, r.opts.Clock.Now(), r.opts.GCGrace)
	}
	if action == refcount.Delete {
		return 0, r.deleteUnchanged(ctx, cv)
	}

	err = changes.SetFinalizers(ctx, r.client, cv, map[string]bool{
		v1alpha1.FinalizerComponentVersion: action != refcount.RemoveFinalizer, v1alpha1.FinalizerComponentVersionRef: len(consumers) > 0,
	})
	if err != nil {
		return 0, err
	}
	if len(cv.Finalizers) == 0 {
		return 0, nil
	}
	return requeue, r.report(ctx, cv, consumers.Summarize(cv.Namespace, r.opts.AllConsumerNames))
}

func (r *Reconciler) report(ctx context.Context, cv *v1alpha1.ComponentVersion, summary refcount.Summary) error {
	before := cv.Status.DeepCopy()
	cv.Status.ConsumerCount = int32(summary.Count) //nolint:gosec // A number of objects.
	cv.Status.Consumers = nil
	for _, c := range summary.Listed {
		cv.Status.Consumers = append(cv.Status.Consumers, v1alpha1.Consumer{Kind: string(c.Kind), Namespace: c.Ref.Namespace, Name: c.Ref.Name})
	}
	message := fmt.Sprintf("ReferencedBy: %d", summary.Count)
	if summary.Hidden > 0 {
		message += fmt.Sprintf(" (%d in other namespaces)", summary.Hidden)
	}
	inUse := v1alpha1.False(v1alpha1.TypeInUse, v1alpha1.ReasonUnreferenced, message)
	deletion := v1alpha1.False(v1alpha1.TypeReady, v1alpha1.ReasonDeleting, "the version is being deleted")
	if summary.Count > 0 {
		inUse = v1alpha1.True(v1alpha1.TypeInUse, v1alpha1.ReasonReferenced, message)
		deletion = v1alpha1.False(v1alpha1.TypeReady, v1alpha1.ReasonDeletionBlocked, summary.String())
	}
	// A new generation alone needs no write: the lock controller advances the condition.
	if old := meta.FindStatusCondition(before.Conditions, inUse.Type); old == nil || old.Message != message {
		cv.Report(inUse)
	}
	if cv.DeletionTimestamp != nil {
		cv.Report(deletion)
	}
	if equality.Semantic.DeepEqual(before, &cv.Status) {
		return nil
	}
	if err := r.client.Status().Update(ctx, cv); err != nil {
		return fmt.Errorf("cannot update the status: %w", err)
	}
	if cv.DeletionTimestamp != nil && summary.Count > 0 {
		r.recorder.Event(cv, xpevent.Warning(v1alpha1.ReasonDeletionBlocked, errors.New(deletion.Message)))
	}
	return nil
}

// mayDelete reports whether obj is subject to automatic deletion.
func (r *Reconciler) mayDelete(obj client.Object) bool {
	return objects.Discovered(obj) && len(r.opts.Namespaces) == 0
}

// deleteUnchanged fails with a conflict if obj has changed since it was read, for
// example because it is back in its registry.
func (r *Reconciler) deleteUnchanged(ctx context.Context, obj client.Object) error {
	return r.client.Delete(ctx, obj, client.Preconditions{UID: new(obj.GetUID()), ResourceVersion: new(obj.GetResourceVersion())})
}

// falseSince returns when a condition became False, or zero if it is not False.
func falseSince(conditions []metav1.Condition, conditionType string) time.Time {
	if c := meta.FindStatusCondition(conditions, conditionType); c != nil && c.Status == metav1.ConditionFalse {
		return c.LastTransitionTime.Time
	}
	return time.Time{}
}

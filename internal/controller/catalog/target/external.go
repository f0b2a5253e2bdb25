package target

import (
	"context"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/clients/oci"
	"github.com/provider-finops/provider-finops/internal/core/catalog/plan"
)

const (
	// recheck is the requeue delay while a node is not ready. No watch reports that an
	// artifact has arrived in a registry.
	recheck = 30 * time.Second
	// soon is the requeue delay for work that is already due.
	soon = 100 * time.Millisecond
)

// An external is the state of one reconcile.
type external struct {
	*controller

	memo      *memo
	now, wake time.Time

	registry   *v1alpha1.Registry // Nil if it is missing or not granted.
	client     *oci.Client
	repository string
	intact     bool // The registry's current index is the one in the status.
	restored   bool // The status was read from the registry and is not stored yet.

	next         plan.Plan    // What Create and Update publish.
	waiting      []string     // Releases that next leaves out or unchanged.
	waitingSince *metav1.Time // Start of the publish grace period, should one be needed.
}

// Observe plans, and decides whether there is an index to publish.
func (e *external) Observe(ctx context.Context, t *v1alpha1.Target) (managed.ExternalObservation, error) {
	// This writes nothing. It fails if the cache has not seen the last status update.
	if err := e.statuses.UpdateIfChanged(ctx, t); err != nil {
		return managed.ExternalObservation{}, err
	}
	if t.DeletionTimestamp != nil {
		return e.observeDeletion(ctx, t)
	}
	if err := e.resolveRegistry(ctx, t); err != nil {
		return managed.ExternalObservation{}, err
	}
	// Planning continues during a registry outage, so that Releases get their verdicts.
	outage := e.readIndex(ctx, t)
	collected, result, err := e.plan(ctx, t)
	if err != nil {
		return managed.ExternalObservation{}, err
	}
	e.finishMove(ctx, t)
	push := false
	switch {
	case !meta.IsStatusConditionTrue(t.Status.Conditions, v1alpha1.TypePlanned):
		e.wakeAt(t, e.now.Add(time.Second))
	case outage != nil:
		return managed.ExternalObservation{}, e.registryFailed(t, outage)
	case e.registry != nil:
		push, err = e.decide(ctx, t, collected, result)
		if err != nil {
			return managed.ExternalObservation{}, err
		}
	}
	// With nothing to push, a missing index must neither be created nor fail the
	// management policy Observe.
	return managed.ExternalObservation{ResourceExists: !push || t.Status.Index != nil, ResourceUpToDate: !push}, nil
}

// Create publishes the first index.
func (e *external) Create(ctx context.Context, t *v1alpha1.Target) (managed.ExternalCreation, error) {
	return managed.ExternalCreation{}, e.publish(ctx, t)
}

// Update replaces the index.
func (e *external) Update(ctx context.Context, t *v1alpha1.Target) (managed.ExternalUpdate, error) {
	return managed.ExternalUpdate{}, e.publish(ctx, t)
}

// Disconnect does nothing: registry clients are pooled.
func (*external) Disconnect(context.Context) error { return nil }

// wakeAt requeues t no later than at. It ignores the zero time.
func (e *external) wakeAt(t *v1alpha1.Target, at time.Time) {
	if !at.IsZero() && (e.wake.IsZero() || at.Before(e.wake)) {
		e.wake = at
		e.requeue.After(t, min(max(at.Sub(e.now), soon), e.Poll))
	}
}

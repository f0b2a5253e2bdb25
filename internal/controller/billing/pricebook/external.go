// Package pricebook elects the active PriceBook and pushes its prices to
// OpenCost.
//
// Each reconcile validates one PriceBook and runs the election over all of them
// (see package election). At most one is active at any time, even with concurrent
// controllers (see switchActive). Only the winner's reconcile updates OpenCost,
// so the result does not depend on reconcile order.
//
// The managed reconciler's external resource is the election result plus
// OpenCost's pricing document. Only Observe and Update act on it. PriceBooks need
// no finalizer, because a delete event enqueues the next winner.
package pricebook

import (
	"context"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/controller/billing/warnings"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
)

// connector holds the dependencies shared by all reconciles.
type connector struct {
	client   client.Client // Writes; reads from the cache.
	live     client.Reader // Uncached.
	statuses *reconciler.StatusWriter
	settings Settings
	clock    clock.PassiveClock
	record   event.Recorder
	requeue  *reconciler.RequeueHints
	prices   priceTracker

	// enqueue triggers a reconcile of another PriceBook.
	enqueue func(ctx context.Context, b *v1alpha1.PriceBook)
}

// Connect returns a client for one reconcile of one PriceBook.
func (c *connector) Connect(context.Context, *v1alpha1.PriceBook) (managed.TypedExternalClient[*v1alpha1.PriceBook], error) {
	return &external{connector: c, cache: c.client, now: c.clock.Now()}, nil
}

type external struct {
	*connector

	cache client.Reader
	next  plan
	now   time.Time // Selects the rates in effect.
}

// A plan carries the result of Observe to Update.
type plan struct {
	electionResult

	pricing pricingUpdate
	ready   bool // The reconciled PriceBook has valid rates.
}

// Observe validates the PriceBook, runs the election and compares OpenCost's
// pricing document.
func (e *external) Observe(ctx context.Context, b *v1alpha1.PriceBook) (managed.ExternalObservation, error) {
	if meta.WasDeleted(b) {
		// A foreign finalizer delays the deletion. The PriceBook is no longer a
		// candidate, and there is nothing to clean up.
		return managed.ExternalObservation{}, e.demoteDeleted(ctx, b)
	}
	ready := e.validate(ctx, b)
	o, err := e.elect(ctx)
	if err != nil {
		return managed.ExternalObservation{}, errors.Wrap(err, "cannot elect the active price book")
	}
	e.next = plan{electionResult: o, ready: ready}
	if o.won(b) && b.Status.Active {
		// Warn if the active currency or rates changed sharply.
		e.prices.observe(b, e.now)
		warnings.Record(e.record, b, e.prices.commit(b))
	}

	if o.won(b) && ready && hasCurrencyRates(b) && e.settings.OpenCost.Exists() {
		if e.next.pricing, err = e.compare(ctx, b); err != nil {
			return managed.ExternalObservation{}, err
		}
	}
	e.reportActive(b)
	e.reportMount(ctx, b)

	return managed.ExternalObservation{
		ResourceExists:   true,
		ResourceUpToDate: e.next.upToDate() && e.next.pricing.upToDate(),
	}, nil
}

// Create does nothing: Observe always reports that the resource exists.
func (e *external) Create(context.Context, *v1alpha1.PriceBook) (managed.ExternalCreation, error) {
	return managed.ExternalCreation{}, nil
}

// retryInterval is the requeue delay after a conflict or a stale read.
const retryInterval = 50 * time.Millisecond

// Update switches the active PriceBook and then pushes its prices to OpenCost.
func (e *external) Update(ctx context.Context, b *v1alpha1.PriceBook) (managed.ExternalUpdate, error) {
	err := e.activate(ctx, b)
	if isStale(err) {
		// The election used outdated objects. Requeue without reporting an error.
		e.requeue.After(b, retryInterval)
		return managed.ExternalUpdate{}, nil
	}
	if err != nil {
		return managed.ExternalUpdate{}, err
	}

	wait, err := e.applyPricingUpdate(ctx, b, e.next.pricing)
	if kerrors.IsConflict(err) || kerrors.IsAlreadyExists(err) {
		// The ConfigMap was written concurrently, so retry without reporting an error.
		wait = retryInterval
		err = nil
	}
	if wait > 0 {
		e.requeue.After(b, wait)
	}
	if err == nil && wait == 0 {
		e.next.pricing = e.next.pricing.done()
	}
	if e.next.won(b) {
		reportWinner(b, e.next)
	}

	return managed.ExternalUpdate{}, err
}

// activate switches the active PriceBook and, if b is about to push its prices, confirms
// that b is still the active one.
func (e *external) activate(ctx context.Context, b *v1alpha1.PriceBook) error {
	if err := e.switchActive(ctx, b); err != nil {
		return err
	}
	if !e.next.won(b) || e.next.pricing.upToDate() {
		return nil
	}
	return e.confirmStillActive(ctx, b)
}

// Delete does nothing; see Observe.
func (e *external) Delete(context.Context, *v1alpha1.PriceBook) (managed.ExternalDelete, error) {
	return managed.ExternalDelete{}, nil
}

// Disconnect does nothing: the client is shared.
func (e *external) Disconnect(context.Context) error { return nil }

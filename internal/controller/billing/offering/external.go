// Package offering reconciles Offerings. It validates their requirements,
// publishes each price once, mirrors their versions to the database and blocks
// deletion while dependents exist. The rules are in package offer.
//
// The managed reconciler's external resource is the Offering's row in the mirror,
// the history of object versions in PostgreSQL. Observe writes the status itself,
// because the reconciler's own status update is not guaranteed to happen.
package offering

import (
	"context"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/billing/objects/meters"
	"github.com/provider-finops/provider-finops/internal/controller/billing/mirror"
	"github.com/provider-finops/provider-finops/internal/controller/billing/warnings"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
	"github.com/provider-finops/provider-finops/internal/core/billing/offer"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// connector holds the dependencies shared by all reconciles.
type connector struct {
	cache    client.Reader
	live     client.Reader // Uncached.
	guard    offer.Guard
	statuses *reconciler.StatusWriter
	mirror   *mirror.Mirror // Nil without a database.
	clock    clock.PassiveClock
	record   event.Recorder
	meters   *meters.Gate
	requeue  *reconciler.RequeueHints
}

// Connect returns a client for one reconcile of one Offering.
func (c *connector) Connect(context.Context, *v1alpha1.Offering) (managed.TypedExternalClient[*v1alpha1.Offering], error) {
	return &external{connector: c}, nil
}

type external struct {
	*connector

	// deletion is the result of the dependents check, passed from Observe to Delete.
	deletion offer.Verdict
}

// Observe validates and prices the Offering, updates its status and compares it
// with the mirror.
func (e *external) Observe(ctx context.Context, o *v1alpha1.Offering) (managed.ExternalObservation, error) {
	if meta.WasDeleted(o) {
		return e.observeDeletion(ctx, o)
	}

	in := e.gather(ctx, e.cache, o)
	d := offer.Decide(in)
	if d.Publish != nil {
		// A published price is permanent, so compute it from uncached reads.
		in = e.gather(ctx, e.live, o)
		d = offer.Decide(in)
	}
	before := o.DeepCopy()
	report(o, d, in.Meters, e.clock.Now())
	added := setWarnings(o, in)
	if err := e.statuses.UpdateIfChanged(ctx, o); err != nil {
		return managed.ExternalObservation{}, errors.Wrap(err, "cannot update the Offering status")
	}
	e.recordEvents(before, o)
	warnings.Record(e.record, o, added)
	if d.Retry != nil {
		return managed.ExternalObservation{}, errors.Wrap(d.Retry, "cannot read the Offering's dependencies")
	}
	return e.compare(ctx, o)
}

// observeDeletion reports the external resource as existing until the Offering
// has no dependents and its row is closed.
func (e *external) observeDeletion(ctx context.Context, o *v1alpha1.Offering) (managed.ExternalObservation, error) {
	verdict, err := objects.OfferingDeletable(ctx, e.cache, e.live, ref.Key{Namespace: o.Namespace, Name: o.Name}, e.guard)
	if err != nil {
		verdict = offer.Verdict{Reason: offer.ValidationError, Message: err.Error()}
	}
	e.deletion = verdict

	before := o.DeepCopy()
	reportDeletion(o, verdict)
	if err := e.statuses.UpdateIfChanged(ctx, o); err != nil {
		return managed.ExternalObservation{}, errors.Wrap(err, "cannot update the status of the deleted Offering")
	}
	e.recordEvents(before, o)
	if err != nil {
		return managed.ExternalObservation{}, errors.Wrap(err, "cannot list the Offering's dependents")
	}
	if !verdict.Passes() {
		return managed.ExternalObservation{ResourceExists: true, ResourceUpToDate: true}, nil
	}
	return e.compare(ctx, o)
}

// compare checks the Offering's hash against the mirror's in-memory state.
func (e *external) compare(ctx context.Context, o *v1alpha1.Offering) (managed.ExternalObservation, error) {
	if e.mirror == nil {
		open := !meta.WasDeleted(o)
		return managed.ExternalObservation{ResourceExists: open, ResourceUpToDate: open}, nil
	}
	v, err := version(o)
	if err != nil {
		return managed.ExternalObservation{}, err
	}
	hash, err := v.Hash()
	if err != nil {
		return managed.ExternalObservation{}, err
	}
	stored, ok, err := e.mirror.Offering(ctx, v.UID)
	if err != nil {
		return managed.ExternalObservation{}, errors.Wrap(err, "cannot read the Offering from the mirror")
	}
	return managed.ExternalObservation{ResourceExists: ok, ResourceUpToDate: stored.Hash == hash}, nil
}

// Create mirrors the first version.
func (e *external) Create(ctx context.Context, o *v1alpha1.Offering) (managed.ExternalCreation, error) {
	return managed.ExternalCreation{}, e.store(ctx, o)
}

// Update mirrors a new version.
func (e *external) Update(ctx context.Context, o *v1alpha1.Offering) (managed.ExternalUpdate, error) {
	return managed.ExternalUpdate{}, e.store(ctx, o)
}

// Delete closes the row, which marks it as deleted. While dependents exist it
// returns an error, which the managed reconciler reports before it requeues.
func (e *external) Delete(ctx context.Context, o *v1alpha1.Offering) (managed.ExternalDelete, error) {
	if !e.deletion.Passes() {
		return managed.ExternalDelete{}, errors.New(e.deletion.Message)
	}
	if err := e.mirror.CloseOffering(ctx, string(o.GetUID())); err != nil {
		mirrorErrors.Inc()
		return managed.ExternalDelete{}, errors.Wrap(err, "cannot close the Offering in the mirror")
	}
	return managed.ExternalDelete{}, nil
}

// Disconnect does nothing: the clients are shared.
func (e *external) Disconnect(context.Context) error { return nil }

func (e *external) store(ctx context.Context, o *v1alpha1.Offering) error {
	v, err := version(o)
	if err != nil {
		return err
	}
	if err := e.mirror.StoreOffering(ctx, v); err != nil {
		mirrorErrors.Inc()
		return errors.Wrap(err, "cannot mirror the Offering")
	}
	return nil
}

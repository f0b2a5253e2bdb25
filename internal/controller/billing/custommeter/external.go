// Package custommeter reconciles CustomMeters. It tries their queries, mirrors their
// versions to the database and blocks deletion while an Offering uses them.
//
// The managed reconciler's external resource is the meter's row in the mirror. No
// Offering depends on a meter's conditions, so a Prometheus outage cannot affect a
// Subscription.
package custommeter

import (
	"context"
	"sync/atomic"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/billing/objects/meters"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/clients/prometheus"
	"github.com/provider-finops/provider-finops/internal/controller/billing/mirror"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
)

var mirrorErrors = mirror.Errors.WithLabelValues("CustomMeter")

// connector holds the dependencies shared by all reconciles.
type connector struct {
	cache    client.Reader
	live     client.Reader // Uncached.
	statuses *reconciler.StatusWriter
	mirror   *mirror.Mirror // Nil without a database.
	settings Settings
	clock    clock.PassiveClock
	record   event.Recorder

	prometheus atomic.Pointer[prometheus.Client] // Nil until first used.
}

// Connect returns a client for one reconcile of one CustomMeter.
func (c *connector) Connect(context.Context, *v1alpha1.CustomMeter) (managed.TypedExternalClient[*v1alpha1.CustomMeter], error) {
	return &external{connector: c}, nil
}

type external struct {
	*connector

	version postgres.ClusterObject
	inUse   string // Why the deletion is blocked.
}

// Observe checks the meter, updates its status and compares it with the mirror. The
// meter is always reported to exist, because one upsert stores any version.
func (e *external) Observe(ctx context.Context, m *v1alpha1.CustomMeter) (managed.ExternalObservation, error) {
	var err error
	if e.version, err = objects.Stored(m, m.Spec, e.settings.ClockOffset); err != nil {
		return managed.ExternalObservation{}, err
	}
	before := m.DeepCopy()
	if meta.WasDeleted(m) {
		if e.inUse, err = meters.InUse(ctx, e.cache, e.live, m.Name); err != nil {
			return managed.ExternalObservation{}, err
		}
		if e.inUse == "" {
			return managed.ExternalObservation{}, counted(e.mirror.CloseObject(ctx, postgres.CustomMeters, e.version.UID))
		}
		m.Report(v1alpha1.DeletionHeld(v1alpha1.ReasonDependentOfferingsExist, e.inUse))
	} else if err := e.check(ctx, m); err != nil {
		return managed.ExternalObservation{}, err
	}
	if err := e.statuses.UpdateIfChanged(ctx, m); err != nil {
		return managed.ExternalObservation{}, errors.Wrap(err, "cannot update the CustomMeter status")
	}
	e.recordEvents(before, m)

	stored, err := e.mirror.HasObject(ctx, e.version)
	if err != nil {
		return managed.ExternalObservation{}, err
	}
	if !stored && e.inUse != "" {
		// The meter is still collected, and Update is not called during deletion.
		if err := e.store(ctx); err != nil {
			return managed.ExternalObservation{}, err
		}
	}
	return managed.ExternalObservation{ResourceExists: true, ResourceUpToDate: stored}, nil
}

// Create does nothing; see Observe.
func (e *external) Create(context.Context, *v1alpha1.CustomMeter) (managed.ExternalCreation, error) {
	return managed.ExternalCreation{}, nil
}

// Update mirrors a new version.
func (e *external) Update(ctx context.Context, _ *v1alpha1.CustomMeter) (managed.ExternalUpdate, error) {
	return managed.ExternalUpdate{}, e.store(ctx)
}

// Delete is called only while the meter is in use. The managed reconciler reports the
// error and requeues.
func (e *external) Delete(context.Context, *v1alpha1.CustomMeter) (managed.ExternalDelete, error) {
	return managed.ExternalDelete{}, errors.New(e.inUse)
}

// Disconnect does nothing: the clients are shared.
func (e *external) Disconnect(context.Context) error { return nil }

func (e *external) store(ctx context.Context) error {
	return counted(e.mirror.StoreObject(ctx, postgres.CustomMeters, e.version))
}

func counted(err error) error {
	if err != nil {
		mirrorErrors.Inc()
	}
	return errors.Wrap(err, "cannot mirror the CustomMeter")
}

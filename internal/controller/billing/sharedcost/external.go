// Package sharedcost reconciles SharedCosts. The external resource is the record of the object's
// name in the database, from which months are settled. An invalid spec is not recorded, so the
// last valid one still applies; without one, the fault is recorded for the close to report. The
// charge run writes the pool to the status.
package sharedcost

import (
	"context"
	"slices"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/controller/billing/mirror"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
)

var mirrorErrors = mirror.Errors.WithLabelValues("SharedCost")

// connector holds the dependencies that all reconciles share.
type connector struct {
	cache       client.Reader
	statuses    *reconciler.StatusWriter
	mirror      *mirror.Mirror // Nil without a database.
	record      event.Recorder
	clock       clock.PassiveClock
	clockOffset time.Duration
}

// Connect returns a client for one reconcile.
func (c *connector) Connect(context.Context, *v1alpha1.SharedCost) (managed.TypedExternalClient[*v1alpha1.SharedCost], error) {
	return &external{connector: c}, nil
}

type external struct {
	*connector

	newest   postgres.ObjectVersion   // Of the object's name, under any uid. Zero if there is none.
	previous objects.SharedCostRecord // The content of newest.
	next     postgres.ClusterObject
}

// Observe checks the object, updates its status and compares it with its record. It reports that
// the record exists unless the object is being deleted, because Update stores any version.
func (e *external) Observe(ctx context.Context, c *v1alpha1.SharedCost) (managed.ExternalObservation, error) {
	recorded, err := e.mirror.SharedCosts(ctx)
	if err != nil {
		return managed.ExternalObservation{}, counted(err)
	}
	e.newest = recorded[c.Name]
	if meta.WasDeleted(c) {
		return managed.ExternalObservation{ResourceExists: e.isOpen()}, nil
	}
	if e.newest.UID != "" {
		if e.previous, err = objects.ReadSharedCostRecord(e.newest.ClusterObject); err != nil {
			return managed.ExternalObservation{}, err
		}
	}
	namespaces, err := e.namespaces(ctx)
	if err != nil {
		return managed.ExternalObservation{}, err
	}
	invalid := objects.ValidateSharedCost(c)
	// The status precedes the database write, so that a stale object is never recorded.
	if err := e.report(ctx, c, invalid, namespaces); err != nil {
		return managed.ExternalObservation{}, err
	}
	if e.mirror == nil {
		return managed.ExternalObservation{ResourceExists: true, ResourceUpToDate: true}, nil
	}
	changed, err := e.plan(c, invalid, namespaces)
	return managed.ExternalObservation{ResourceExists: true, ResourceUpToDate: !changed}, err
}

func (e *external) isOpen() bool { return e.newest.UID != "" && e.newest.DeletedAt.IsZero() }

func (e *external) hasValidSpec() bool { return e.isOpen() && e.previous.Invalid == "" }

// plan sets the next version, and reports whether it must be recorded. For an object that is not
// valid, it has the recorded spec with the current namespaces, or else only the fault.
func (e *external) plan(c *v1alpha1.SharedCost, invalid error, namespaces []contract.Namespace) (changed bool, err error) {
	var next objects.SharedCostRecord
	switch {
	case invalid == nil:
		next = objects.NewSharedCostRecord(c).Select(namespaces, e.previous.Selected, e.clock.Now())
	case e.hasValidSpec():
		next = e.previous.Select(namespaces, e.previous.Selected, e.clock.Now())
	default:
		next = objects.InvalidSharedCostRecord(c, invalid)
		next.Selected = e.previous.Selected // The next valid spec keeps the deleted namespaces.
	}
	if e.next, err = objects.Stored(c, next, e.clockOffset); err != nil {
		return false, err
	}
	return !e.isOpen() || e.newest.UID != e.next.UID || !equalRecords(e.previous, next), nil
}

// equalRecords treats empty lists and maps as nil, because the JSON omits them.
func equalRecords(a, b objects.SharedCostRecord) bool {
	sameEntry := func(x, y contract.SelectedNamespace) bool {
		return x.Name == y.Name && x.UID == y.UID && x.DeletedAt.Equal(y.DeletedAt)
	}
	return a.AppliesFrom == b.AppliesFrom && a.Invalid == b.Invalid &&
		equality.Semantic.DeepEqual(a.SharedCostSpec, b.SharedCostSpec) && slices.EqualFunc(a.Selected, b.Selected, sameEntry)
}

func (c *connector) namespaces(ctx context.Context) ([]contract.Namespace, error) {
	list := &metav1.PartialObjectMetadataList{}
	list.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("NamespaceList"))
	if err := c.cache.List(ctx, list, client.UnsafeDisableDeepCopy); err != nil {
		return nil, errors.Wrap(err, "cannot list the namespaces")
	}
	namespaces := make([]contract.Namespace, len(list.Items))
	for i := range list.Items {
		n := &list.Items[i]
		namespaces[i] = contract.Namespace{Name: n.Name, UID: string(n.UID), Labels: n.Labels}
	}
	return namespaces, nil
}

// Create does nothing; see Observe.
func (e *external) Create(context.Context, *v1alpha1.SharedCost) (managed.ExternalCreation, error) {
	return managed.ExternalCreation{}, nil
}

// Update records a new version.
func (e *external) Update(ctx context.Context, _ *v1alpha1.SharedCost) (managed.ExternalUpdate, error) {
	return managed.ExternalUpdate{}, counted(e.mirror.AppendSharedCost(ctx, e.next))
}

// Delete marks the record as deleted at the time of the request, which can be in an earlier month.
func (e *external) Delete(ctx context.Context, c *v1alpha1.SharedCost) (managed.ExternalDelete, error) {
	return managed.ExternalDelete{}, counted(e.mirror.CloseSharedCost(ctx, e.newest.UID, c.DeletionTimestamp.Add(e.clockOffset)))
}

// Disconnect does nothing, because all clients are shared.
func (e *external) Disconnect(context.Context) error { return nil }

func counted(err error) error {
	if err != nil {
		mirrorErrors.Inc()
	}
	return errors.Wrap(err, "cannot mirror the SharedCost")
}

// Package finopsprovider configures OpenCost for the cluster's cloud provider.
//
// If the multi-tenant operator runs OpenCost, the controller patches that
// operator's OpenCost resource with the settings from package cloud. For a
// standalone OpenCost it only validates the spec.
//
// The OpenCost resource is the managed reconciler's external resource. It is
// never created or deleted. Settings are only enabled, and deleting the
// FinOpsProvider does not revert them.
package finopsprovider

import (
	"context"
	"strings"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	"k8s.io/apimachinery/pkg/api/equality"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/controller/billing/opencost"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
	"github.com/provider-finops/provider-finops/internal/core/billing/cloud"
)

// connector holds the dependencies shared by all reconciles.
type connector struct {
	client   client.Client
	live     client.Reader // Uncached, because the OpenCost CRD may not be installed.
	mapper   apimeta.RESTMapper
	opencost opencost.Installation
	bundled  bool // The multi-tenant operator runs OpenCost.
	clock    clock.PassiveClock
	requeue  *reconciler.RequeueHints
	log      logging.Logger
}

// Connect returns a client for one reconcile.
func (c *connector) Connect(context.Context, *v1alpha1.FinOpsProvider) (managed.TypedExternalClient[*v1alpha1.FinOpsProvider], error) {
	return &external{connector: c}, nil
}

type external struct {
	*connector

	next change
}

// A change holds the current and desired OpenCost resource.
type change struct {
	found  *unstructured.Unstructured
	wanted *unstructured.Unstructured

	write   bool // The resource needs a patch.
	restart bool // A restart is pending from an earlier patch.
}

// Observe compares the OpenCost resource with the spec.
func (e *external) Observe(ctx context.Context, p *v1alpha1.FinOpsProvider) (managed.ExternalObservation, error) {
	if meta.WasDeleted(p) {
		return managed.ExternalObservation{}, nil
	}
	upToDate := managed.ExternalObservation{ResourceExists: true, ResourceUpToDate: true}

	s, ok := options(p).Select()
	if !ok {
		e.log.Info("No valid provider option configured")
		reportNoOption(p)

		return upToDate, nil
	}
	if !e.bundled {
		reportSynced(p, messageOwnOpenCost, e.clock.Now(), false)

		return upToDate, nil
	}

	found, err := e.resource(ctx)
	var missing *notFoundError
	if errors.As(err, &missing) {
		// An immediate retry cannot help, so wait for the next resync.
		reportNotFound(p, missing)

		return upToDate, nil
	}
	if err != nil {
		return managed.ExternalObservation{}, e.failed(p, err)
	}
	if e.next, err = compare(found, s); err != nil {
		return managed.ExternalObservation{}, e.failed(p, err)
	}
	if e.next.write || e.next.restart {
		return managed.ExternalObservation{ResourceExists: true}, nil
	}
	reportSynced(p, messageSynced(hasStaleCloudSettings(found, s)), e.clock.Now(), false)

	return upToDate, nil
}

func compare(found *unstructured.Unstructured, s cloud.Settings) (change, error) {
	u, err := wanted(found, s)
	if err != nil {
		return change{}, err
	}
	_, pending := found.GetAnnotations()[opencost.AnnotationRestartPending]

	return change{found: found, wanted: u, write: !equality.Semantic.DeepEqual(found.Object, u.Object), restart: pending}, nil
}

// Create does nothing: the multi-tenant operator creates the resource.
func (e *external) Create(context.Context, *v1alpha1.FinOpsProvider) (managed.ExternalCreation, error) {
	return managed.ExternalCreation{}, nil
}

// Update patches the OpenCost resource and restarts OpenCost. The patch sets the
// restart-pending annotation, which is removed after the restart, so the next
// reconcile resumes after a failure in between.
func (e *external) Update(ctx context.Context, p *v1alpha1.FinOpsProvider) (managed.ExternalUpdate, error) {
	wait, err := e.apply(ctx, p)
	switch {
	case kerrors.IsConflict(err), errors.Is(err, errStale):
		e.requeue.After(p, retryInterval) // Retry with fresh objects.
		return managed.ExternalUpdate{}, nil
	case err != nil:
		return managed.ExternalUpdate{}, e.failed(p, err)
	case wait > 0:
		e.requeue.After(p, wait)
		reportSynced(p, messageRestartDue, e.clock.Now(), e.next.write)
		return managed.ExternalUpdate{}, nil
	}
	s, _ := options(p).Select()
	reportSynced(p, messageSynced(hasStaleCloudSettings(e.next.wanted, s)), e.clock.Now(), true)

	return managed.ExternalUpdate{}, nil
}

// retryInterval is the requeue delay after a conflict or a stale read.
const retryInterval = 50 * time.Millisecond

// errStale means that the reconcile used an outdated FinOpsProvider.
var errStale = errors.New("the FinOpsProvider changed during the reconcile")

// confirm checks with an uncached read that p is current; a suspended controller
// may have a stale cache. The OpenCost resource was read earlier, so if a newer
// spec is applied after this check, our patch conflicts.
func (e *external) confirm(ctx context.Context, p *v1alpha1.FinOpsProvider) error {
	current := &v1alpha1.FinOpsProvider{}
	err := e.live.Get(ctx, client.ObjectKeyFromObject(p), current)
	switch {
	case kerrors.IsNotFound(err), err == nil && (current.UID != p.UID || current.Generation != p.Generation):
		return errStale
	case err != nil:
		return errors.Wrapf(err, "cannot read FinOpsProvider %q", p.Name)
	}

	return nil
}

// apply patches the resource and restarts OpenCost. If the restart is rate
// limited, it returns how long to wait.
func (e *external) apply(ctx context.Context, p *v1alpha1.FinOpsProvider) (wait time.Duration, err error) {
	if err := e.confirm(ctx, p); err != nil {
		return 0, err
	}
	u := e.next.wanted
	if e.next.write {
		meta.AddAnnotations(u, map[string]string{opencost.AnnotationRestartPending: "true"})
		if err := e.patch(ctx, u, e.next.found); err != nil {
			return 0, err
		}
	}
	wait, err = e.opencost.Restart(ctx, e.client, e.live, e.clock.Now())
	if err != nil {
		return wait, err
	}
	if wait > 0 {
		return wait, nil
	}
	before := u.DeepCopy()
	meta.RemoveAnnotations(u, opencost.AnnotationRestartPending)

	return 0, e.patch(ctx, u, before)
}

// Delete does nothing; see Observe.
func (e *external) Delete(context.Context, *v1alpha1.FinOpsProvider) (managed.ExternalDelete, error) {
	return managed.ExternalDelete{}, nil
}

// Disconnect does nothing: the client is shared.
func (e *external) Disconnect(context.Context) error { return nil }

// patch sends only the changed fields, because another operator owns the
// resource. The optimistic lock keeps an older spec from overwriting a newer one.
func (e *external) patch(ctx context.Context, u, before *unstructured.Unstructured) error {
	patch := client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{})

	return errors.Wrapf(e.client.Patch(ctx, u, patch, client.FieldOwner(reconciler.FieldManager)),
		"cannot configure OpenCost resource %q", client.ObjectKeyFromObject(u).String())
}

// failed sets Ready to False and returns the error, redacted for events and logs.
func (e *external) failed(p *v1alpha1.FinOpsProvider, err error) error {
	err = redactSecretName(err, p)
	reportFailed(p, err)

	return err
}

// redactSecretName removes the Secret name from err. Validation errors from the
// API server quote the rejected value.
func redactSecretName(err error, p *v1alpha1.FinOpsProvider) error {
	s, _ := options(p).Select()
	if s.IntegrationSecret == "" || !strings.Contains(err.Error(), s.IntegrationSecret) {
		return err
	}

	return errors.New(strings.ReplaceAll(err.Error(), s.IntegrationSecret, "(cloudIntegrationSecret)"))
}

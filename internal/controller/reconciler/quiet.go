package reconciler

import (
	"context"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// quietManager supplies a quietClient to the managed reconciler.
type quietManager struct {
	ctrl.Manager

	statuses *StatusWriter
}

// GetClient implements manager.Manager.
func (m quietManager) GetClient() client.Client {
	return quietClient{Client: m.Manager.GetClient(), statuses: m.statuses}
}

// quietClient suppresses two unnecessary writes of the managed reconciler: the
// update of an unchanged status after each reconcile, and the external-create
// annotations, which an idempotent Create does not need.
type quietClient struct {
	client.Client

	statuses *StatusWriter
}

// Update discards the update that sets external-create-pending before Create,
// and removes the external-create annotations from obj. It rejects other updates
// instead of losing them. The managed reconciler issues only one other, for late
// initialization, which no kind uses.
func (quietClient) Update(_ context.Context, obj client.Object, _ ...client.UpdateOption) error {
	if meta.GetExternalCreatePending(obj).IsZero() {
		return errors.Errorf("cannot update %T %q: only status updates and patches are supported", obj, obj.GetName())
	}
	meta.RemoveAnnotations(obj,
		meta.AnnotationKeyExternalCreatePending,
		meta.AnnotationKeyExternalCreateSucceeded,
		meta.AnnotationKeyExternalCreateFailed)
	return nil
}

// Status returns a writer that skips no-op updates.
func (c quietClient) Status() client.SubResourceWriter {
	return quietStatus{SubResourceWriter: c.Client.Status(), statuses: c.statuses}
}

type quietStatus struct {
	client.SubResourceWriter

	statuses *StatusWriter
}

// Update writes the status if it changed.
func (w quietStatus) Update(ctx context.Context, obj client.Object, opts ...client.SubResourceUpdateOption) error {
	return w.statuses.UpdateIfChanged(ctx, obj, opts...)
}

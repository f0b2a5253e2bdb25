package reconciler

import (
	"context"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/internal/kube"
)

// StatusWriter updates the status subresource. It skips no-op updates, which
// still cost an API request.
type StatusWriter struct {
	client client.Client
	writes *kube.WriteTracker // Includes the finalizer patches of NewReconciler.
}

// NewStatusWriter returns a StatusWriter for one kind. The client should read
// from the cache.
func NewStatusWriter(c client.Client) *StatusWriter {
	return &StatusWriter{client: c, writes: kube.NewWriteTracker(c)}
}

// UpdateIfChanged writes the status if it differs from the stored one. It returns
// a conflict error if obj is stale; the caller must then requeue.
func (s *StatusWriter) UpdateIfChanged(ctx context.Context, obj client.Object, opts ...client.SubResourceUpdateOption) error {
	if s.writes.IsStale(obj) {
		// The status may equal the stale cached one and still differ from the stored
		// one, so the write cannot be skipped as a no-op.
		return kerrors.NewConflict(schema.GroupResource{Resource: "status"}, obj.GetName(), errors.New("the cache has not seen the last write yet"))
	}
	if s.writes.HasStatus(ctx, obj) {
		return nil
	}
	return s.writes.Write(ctx, obj, func() error {
		return s.client.Status().Update(ctx, obj, append(opts, client.FieldOwner(FieldManager))...)
	})
}

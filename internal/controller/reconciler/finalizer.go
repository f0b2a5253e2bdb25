package reconciler

import (
	"context"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// withFinalizerFirst adds the finalizer before Observe. crossplane-runtime adds it
// afterwards, so a Subscription could be deleted unnoticed after Observe started its
// billing, and the update would discard the status that Observe set.
func withFinalizerFirst(s *StatusWriter, k Kind) managed.ReconcilerOption {
	finalizer := k.Finalizer
	return managed.WithInitializers(managed.InitializerFn(func(ctx context.Context, mg resource.Managed) error {
		if finalizer == "" || meta.WasDeleted(mg) || meta.FinalizerExists(mg, finalizer) {
			return nil
		}
		if k.NeedsFinalizer != nil && !k.NeedsFinalizer(mg) {
			return nil
		}
		err := s.patchFinalizers(ctx, mg, func() { meta.AddFinalizer(mg, finalizer) })
		return errors.Wrapf(err, "cannot add finalizer %q", finalizer)
	}))
}

// patchFinalizers calls change and patches only the resulting difference.
func (s *StatusWriter) patchFinalizers(ctx context.Context, o client.Object, change func()) error {
	before, _ := o.DeepCopyObject().(client.Object)
	change()

	// A merge patch replaces the whole list. The optimistic lock protects entries
	// that were added concurrently.
	patch := client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{})
	return s.writes.Write(ctx, o, func() error { return s.client.Patch(ctx, o, patch, client.FieldOwner(FieldManager)) })
}

// withFinalizers disables crossplane-runtime's default finalizer, and removes the kind's
// with a patch. The default full update would be rejected for objects from older releases,
// whose references have no namespace.
func withFinalizers(s *StatusWriter, k Kind) managed.ReconcilerOption {
	return managed.WithFinalizer(resource.FinalizerFns{
		AddFinalizerFn: func(context.Context, resource.Object) error { return nil },
		RemoveFinalizerFn: func(ctx context.Context, o resource.Object) error {
			if k.CanRemoveFinalizer != nil {
				allowed, err := k.CanRemoveFinalizer(ctx, o)
				if err != nil {
					return err
				}
				if !allowed {
					return nil
				}
			}
			if !meta.FinalizerExists(o, k.Finalizer) {
				return nil
			}
			err := s.patchFinalizers(ctx, o, func() { meta.RemoveFinalizer(o, k.Finalizer) })
			return errors.Wrapf(resource.IgnoreNotFound(err), "cannot remove finalizer %q", k.Finalizer)
		},
	})
}

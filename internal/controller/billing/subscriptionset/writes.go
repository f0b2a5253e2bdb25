package subscriptionset

import (
	"context"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	"golang.org/x/sync/errgroup"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/internal/billing/sets"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
)

// maxConcurrentWrites limits parallel API writes, as in the other controllers.
const maxConcurrentWrites = 16

// perform sends the writes, and returns the error of each. An object that has changed
// since it was read is left alone, because its event causes another reconcile.
func perform(ctx context.Context, c client.Writer, writes []sets.Write) []error {
	errs := make([]error, len(writes))
	var group errgroup.Group
	group.SetLimit(maxConcurrentWrites)
	for i, w := range writes {
		group.Go(func() error {
			if err := send(ctx, c, w); !kerrors.IsConflict(err) && !kerrors.IsNotFound(err) && !kerrors.IsAlreadyExists(err) {
				errs[i] = errors.Wrapf(err, "cannot write subscription %s", client.ObjectKeyFromObject(w.Object()))
			}
			return nil
		})
	}
	_ = group.Wait() // Errors are returned per write.
	return errs
}

func send(ctx context.Context, c client.Writer, w sets.Write) error {
	owner := client.FieldOwner(reconciler.FieldManager)
	switch {
	case w.Before == nil:
		return c.Create(ctx, w.After, owner)
	case w.After == nil:
		return c.Delete(ctx, w.Before, client.Preconditions{UID: &w.Before.UID, ResourceVersion: &w.Before.ResourceVersion})
	}
	return c.Patch(ctx, w.After, client.MergeFromWithOptions(w.Before, client.MergeFromWithOptimisticLock{}), owner)
}

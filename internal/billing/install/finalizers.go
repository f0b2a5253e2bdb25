package install

import (
	"context"
	"errors"
	"fmt"
	"io"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/kube"
)

// RemoveFinalizers removes the provider's finalizers from all objects
// and reports each to out. It continues after an error.
//
// This ends no Subscription, and a reinstalled controller adds the finalizers back.
// Objects that were already deleted disappear; the next charge run settles such
// Subscriptions from their database records.
func RemoveFinalizers(ctx context.Context, c client.Client, out io.Writer) error {
	return errors.Join(
		removeFromKind(ctx, c, "Subscription", v1alpha1.SubscriptionFinalizer, out),
		removeFromKind(ctx, c, "Offering", v1alpha1.OfferingFinalizer, out),
		removeFromKind(ctx, c, "CustomMeter", v1alpha1.CustomMeterFinalizer, out),
		removeFromKind(ctx, c, "BillingAccount", v1alpha1.BillingAccountFinalizer, out),
		removeFromKind(ctx, c, "SharedCost", v1alpha1.SharedCostFinalizer, out),
		removeFromKind(ctx, c, "SubscriptionSet", v1alpha1.SubscriptionSetFinalizer, out),
	)
}

func removeFromKind(ctx context.Context, c client.Client, kind, finalizer string, out io.Writer) error {
	list := &metav1.PartialObjectMetadataList{}
	list.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(kind + "List"))
	err := c.List(ctx, list)
	if client.IgnoreNotFound(err) != nil && !meta.IsNoMatchError(err) { // The CRD may already be deleted.
		return fmt.Errorf("cannot list %ss: %w", kind, err)
	}
	var errs []error
	for i := range list.Items {
		o := &list.Items[i]
		if !controllerutil.ContainsFinalizer(o, finalizer) {
			continue
		}
		key := client.ObjectKeyFromObject(o)
		if err := removeFromObject(ctx, c, kind, key, finalizer); err != nil {
			errs = append(errs, fmt.Errorf("cannot remove the finalizer of %s %s: %w", kind, key, err))
			continue
		}
		fmt.Fprintln(out, "removed the finalizer of", kind, key)
	}
	return errors.Join(errs...)
}

func removeFromObject(ctx context.Context, c client.Client, kind string, key client.ObjectKey, finalizer string) error {
	return client.IgnoreNotFound(kube.RetryOnConflict(func() error {
		o := &metav1.PartialObjectMetadata{}
		o.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(kind))
		if err := c.Get(ctx, key, o); err != nil {
			return err
		}
		// A merge patch replaces the whole list, so guard against concurrent changes.
		patch := client.MergeFromWithOptions(o.DeepCopy(), client.MergeFromWithOptimisticLock{})
		controllerutil.RemoveFinalizer(o, finalizer)
		return c.Patch(ctx, o, patch)
	}))
}

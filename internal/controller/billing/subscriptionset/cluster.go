package subscriptionset

import (
	"context"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/sets"
)

// pageSize bounds the response of an uncached list of Subscriptions.
const pageSize = 500

// readCluster lists all objects that decide needs. A Subscription can meter any namespace,
// so all of them are read.
func readCluster(ctx context.Context, from client.Reader, cached bool) (*sets.Cluster, error) {
	all := &v1alpha1.SubscriptionSetList{}
	offerings := &v1alpha1.OfferingList{}
	namespaces := &metav1.PartialObjectMetadataList{}
	namespaces.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("NamespaceList"))
	var subscriptions []v1alpha1.Subscription
	for next, more := "", true; more; {
		page := &v1alpha1.SubscriptionList{}
		opts := []client.ListOption{client.Limit(pageSize), client.Continue(next)}
		if cached {
			opts = []client.ListOption{client.UnsafeDisableDeepCopy}
		}
		if err := from.List(ctx, page, opts...); err != nil {
			return nil, errors.Wrap(err, "cannot list the Subscriptions")
		}
		for i := range page.Items {
			// These fields take most of the memory. The items are shallow copies, so clearing them
			// does not modify the cache.
			page.Items[i].ManagedFields = nil
			page.Items[i].Status.Costs = nil
		}
		subscriptions = append(subscriptions, page.Items...)
		next = page.Continue
		more = !cached && page.Continue != ""
	}
	// List the other kinds last, so that they are no older than a long list of Subscriptions.
	for _, list := range []client.ObjectList{offerings, namespaces, all} {
		if err := from.List(ctx, list, client.UnsafeDisableDeepCopy); err != nil {
			return nil, errors.Wrap(err, "cannot list the Offerings, namespaces and SubscriptionSets")
		}
	}
	return sets.NewCluster(all.Items, namespaces.Items, offerings.Items, subscriptions), nil
}

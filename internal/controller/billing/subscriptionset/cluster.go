package subscriptionset

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/controller/billing/mirror"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// pageSize bounds the response of an uncached list of Subscriptions.
const pageSize = 500

// A cluster is the input of [decide]. Its objects may belong to the cache and are read-only.
type cluster struct {
	now  time.Time // On the billing clock.
	wall time.Time // For comparisons with creation timestamps.

	sets       []v1alpha1.SubscriptionSet     // Oldest first.
	namespaces []metav1.PartialObjectMetadata // By name.
	offerings  map[string]*v1alpha1.Offering  // By namespace/name.

	inNamespace map[string][]*v1alpha1.Subscription
	bySource    map[string][]*v1alpha1.Subscription // By the namespaces that they meter; "" is any.

	// openMembers returns the members of this name that the database has as active.
	openMembers func(ref.Key) []mirror.OpenMember
}

// readCluster lists all objects that decide needs. A Subscription can meter any namespace,
// so all of them are read.
func readCluster(ctx context.Context, from client.Reader, cached bool) (*cluster, error) {
	sets := &v1alpha1.SubscriptionSetList{}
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
	for _, list := range []client.ObjectList{offerings, namespaces, sets} {
		if err := from.List(ctx, list, client.UnsafeDisableDeepCopy); err != nil {
			return nil, errors.Wrap(err, "cannot list the Offerings, namespaces and SubscriptionSets")
		}
	}
	return newCluster(sets.Items, namespaces.Items, offerings.Items, subscriptions), nil
}

func newCluster(sets []v1alpha1.SubscriptionSet, namespaces []metav1.PartialObjectMetadata, offerings []v1alpha1.Offering, subscriptions []v1alpha1.Subscription) *cluster {
	slices.SortFunc(sets, func(a, b v1alpha1.SubscriptionSet) int { return byAge(&a, &b) })
	slices.SortFunc(namespaces, func(a, b metav1.PartialObjectMetadata) int { return strings.Compare(a.Name, b.Name) })
	c := &cluster{
		sets: sets, namespaces: namespaces, offerings: map[string]*v1alpha1.Offering{},
		inNamespace: map[string][]*v1alpha1.Subscription{}, bySource: map[string][]*v1alpha1.Subscription{},
	}
	for i := range offerings {
		c.offerings[client.ObjectKeyFromObject(&offerings[i]).String()] = &offerings[i]
	}
	sorted := make([]*v1alpha1.Subscription, len(subscriptions))
	for i := range subscriptions {
		sorted[i] = &subscriptions[i]
	}
	slices.SortFunc(sorted, func(a, b *v1alpha1.Subscription) int { return byAge(a, b) })
	for _, s := range sorted {
		c.inNamespace[s.Namespace] = append(c.inNamespace[s.Namespace], s)
		for _, u := range s.Spec.UsageSources {
			list := c.bySource[u.Namespace]
			ignored := u == v1alpha1.UsageSource{ResourceType: "Pod"}
			if !ignored && (len(list) == 0 || list[len(list)-1] != s) {
				c.bySource[u.Namespace] = append(list, s)
			}
		}
	}
	return c
}

func byAge(a, b metav1.Object) int {
	return cmp.Or(a.GetCreationTimestamp().Compare(b.GetCreationTimestamp().Time),
		strings.Compare(a.GetNamespace(), b.GetNamespace()), strings.Compare(a.GetName(), b.GetName()))
}

// named returns the Subscription with a name, or nil.
func (c *cluster) named(namespace, name string) *v1alpha1.Subscription {
	for _, s := range c.inNamespace[namespace] {
		if s.Name == name {
			return s
		}
	}
	return nil
}

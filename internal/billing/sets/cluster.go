// Package sets decides which Subscriptions a SubscriptionSet needs. It does no I/O, and the
// controller and kubectl finops preview share it.
package sets

import (
	"cmp"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// A Cluster is the input of [Decide]. Its objects may belong to the cache and are read-only.
type Cluster struct {
	Now  time.Time // On the billing clock.
	Wall time.Time // For comparisons with creation timestamps.

	Sets       []v1alpha1.SubscriptionSet     // Oldest first.
	namespaces []metav1.PartialObjectMetadata // By name.
	offerings  map[string]*v1alpha1.Offering  // By namespace/name.

	inNamespace map[string][]*v1alpha1.Subscription
	bySource    map[string][]*v1alpha1.Subscription // By the namespaces that they meter; "" is any.

	// OpenMembers returns the members of this name that the database has as active.
	OpenMembers func(ref.Key) []OpenMember
}

// An OpenMember is a Subscription of a SubscriptionSet that is recorded as activated and not
// deactivated. Its object may not exist.
type OpenMember struct {
	Set              string
	Offering, Parent ref.Key
}

// NewCluster indexes the objects, and sorts sets and namespaces in place. The caller sets the
// times and OpenMembers.
func NewCluster(sets []v1alpha1.SubscriptionSet, namespaces []metav1.PartialObjectMetadata, offerings []v1alpha1.Offering, subscriptions []v1alpha1.Subscription) *Cluster {
	slices.SortFunc(sets, func(a, b v1alpha1.SubscriptionSet) int { return byAge(&a, &b) })
	slices.SortFunc(namespaces, func(a, b metav1.PartialObjectMetadata) int { return strings.Compare(a.Name, b.Name) })
	c := &Cluster{
		Sets: sets, namespaces: namespaces, offerings: map[string]*v1alpha1.Offering{},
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
func (c *Cluster) named(namespace, name string) *v1alpha1.Subscription {
	for _, s := range c.inNamespace[namespace] {
		if s.Name == name {
			return s
		}
	}
	return nil
}

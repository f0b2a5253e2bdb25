// Package inspect reports on the Subscription objects of a cluster: their families,
// which are the trees that spec.parent forms, and the impact of deleting them.
package inspect

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects/legacyref"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// Subscriptions lists the Subscriptions in scope.
func Subscriptions(ctx context.Context, from client.Reader, scope store.Scope) ([]v1alpha1.Subscription, error) {
	namespaces := scope.Namespaces
	if scope.All() {
		namespaces = []string{metav1.NamespaceAll}
	}
	var all []v1alpha1.Subscription
	for _, namespace := range namespaces {
		var list v1alpha1.SubscriptionList
		if err := from.List(ctx, &list, client.InNamespace(namespace)); err != nil {
			return nil, fmt.Errorf("cannot list Subscriptions: %w", err)
		}
		all = append(all, list.Items...)
	}
	for i := range all {
		completeReferences(&all[i], all[i].Status.Conditions)
	}
	return all, nil
}

// completeReferences fills in missing reference namespaces, as a controller with
// --legacy-reference-namespaces does. A controller without that flag reports a
// ValidationError instead, so such objects are left unchanged.
func completeReferences(o runtime.Object, conditions []metav1.Condition) {
	if condition(conditions, v1alpha1.TypeReady).Reason != v1alpha1.ReasonValidationError {
		legacyref.Complete(o)
	}
}

// condition returns the zero Condition if the type is absent.
func condition(conditions []metav1.Condition, conditionType string) metav1.Condition {
	if c := meta.FindStatusCondition(conditions, conditionType); c != nil {
		return *c
	}
	return metav1.Condition{}
}

// find returns the index of the Subscription that a uid or NAMESPACE/NAME refers to.
func find(all []v1alpha1.Subscription, scope store.Scope, restores store.Restores, subscription string) (int, error) {
	want, err := bill.ParseReference(subscription)
	if err != nil {
		return 0, err
	}
	for i := range all {
		s := &all[i]
		matches := s.Namespace == want.Namespace && s.Name == want.Name || restores.Original(string(s.UID)) == restores.Original(want.UID)
		if matches && scope.Contains(s.Namespace) {
			return i, nil
		}
	}
	return 0, fmt.Errorf("subscription %q %w", subscription, store.ErrNotFound)
}

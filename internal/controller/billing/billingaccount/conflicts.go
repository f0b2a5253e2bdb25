package billingaccount

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
)

// maxListed bounds the conflicts in the condition's message.
const maxListed = 5

// A conflict is another account that selects one of an account's namespaces.
type conflict struct{ namespace, account string }

// conflicts returns the first shared namespace of each other account, by account name.
func conflicts(ctx context.Context, cache client.Reader, a *v1alpha1.BillingAccount) ([]conflict, error) {
	namespaces := &metav1.PartialObjectMetadataList{}
	namespaces.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("NamespaceList"))
	accounts := &v1alpha1.BillingAccountList{}
	for _, list := range []client.ObjectList{namespaces, accounts} {
		if err := cache.List(ctx, list, client.UnsafeDisableDeepCopy); err != nil {
			return nil, errors.Wrap(err, "cannot compare the namespaces of the accounts")
		}
	}
	selects := objects.Selects(&a.Spec.NamespaceSelector)
	own := slices.DeleteFunc(namespaces.Items, func(ns metav1.PartialObjectMetadata) bool { return !selects(ns.Labels) })
	slices.SortFunc(own, func(x, y metav1.PartialObjectMetadata) int { return strings.Compare(x.Name, y.Name) })

	var found []conflict
	for i := range accounts.Items {
		other := &accounts.Items[i]
		if other.Name == a.Name {
			continue
		}
		selects := objects.Selects(&other.Spec.NamespaceSelector)
		if n := slices.IndexFunc(own, func(ns metav1.PartialObjectMetadata) bool { return selects(ns.Labels) }); n >= 0 {
			found = append(found, conflict{own[n].Name, other.Name})
		}
	}
	slices.SortFunc(found, func(x, y conflict) int { return strings.Compare(x.account, y.account) })
	return found, nil
}

func reportConflicts(a *v1alpha1.BillingAccount, found []conflict) {
	if len(found) == 0 {
		meta.RemoveStatusCondition(&a.Status.Conditions, v1alpha1.TypeNamespaceConflict)
		return
	}
	var parts []string
	for _, c := range found[:min(len(found), maxListed)] {
		parts = append(parts, fmt.Sprintf("namespace %s is also selected by BillingAccount %s", c.namespace, c.account))
	}
	if len(found) > maxListed {
		parts = append(parts, fmt.Sprintf("%d more accounts overlap", len(found)-maxListed))
	}
	a.Report(metav1.Condition{
		Type: v1alpha1.TypeNamespaceConflict, Status: metav1.ConditionTrue, Reason: v1alpha1.ReasonSelectedByOtherAccount,
		Message: strings.Join(parts, "; ") + "; change a selector or the namespace's labels, or the month cannot be closed",
	})
}

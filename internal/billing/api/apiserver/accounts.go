package apiserver

import (
	"cmp"
	"context"
	"fmt"
	"net/http"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/api"
	"github.com/provider-finops/provider-finops/internal/billing/store"
)

var billingAccounts = schema.GroupVersionResource{Group: v1alpha1.Group, Version: v1alpha1.Version, Resource: "billingaccounts"}

// accountScope authorizes the reports of a BillingAccount. kube-apiserver lets every user
// request them. The review comes first, so that a refusal does not depend on the account.
func (a *admission) accountScope(ctx context.Context, caller user.Info, name string) (store.Scope, error) {
	allowed, err := a.mayGetAccount(ctx, caller, name)
	if err != nil {
		return store.Scope{}, err
	}
	if !allowed {
		return store.Scope{}, api.Errorf(http.StatusForbidden, "%s %q is forbidden: User %q cannot get resource %q at the cluster scope",
			billingAccounts.GroupResource(), name, caller.GetName(), billingAccounts.Resource)
	}
	// The database may not know yet that the name has a new owner.
	account, err := a.accounts.Get(ctx, name, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		return store.Scope{}, store.AccountNotFound(name)
	}
	if err != nil {
		return store.Scope{}, fmt.Errorf("cannot get BillingAccount %s: %w", name, err)
	}
	restored, _, _ := unstructured.NestedString(account.Object, "status", "recordedUID") // The CRD makes it a string.
	return store.Scope{AccountUID: cmp.Or(restored, string(account.GetUID()))}, nil
}

// clusterScope authorizes a cluster-wide report. It has the amounts of accounts only if the
// caller may get all of them.
func (a *admission) clusterScope(ctx context.Context, caller user.Info, route api.Route) (store.Scope, error) {
	scope := route.Scope()
	if err := a.authorize(ctx, caller, route.Resource, metav1.NamespaceAll); err != nil {
		return store.Scope{}, err
	}
	if !scope.All() {
		return scope, nil
	}
	allowed, err := a.mayGetAccount(ctx, caller, "")
	if err != nil {
		return store.Scope{}, err
	}
	scope.NoAccounts = !allowed
	return scope, nil
}

// mayGetAccount reviews the access to one BillingAccount or, with "", to all.
func (a *admission) mayGetAccount(ctx context.Context, caller user.Info, name string) (bool, error) {
	decision, _, err := a.authorizer.Authorize(ctx, authorizer.AttributesRecord{
		User: caller, Verb: "get", Name: name, ResourceRequest: true,
		APIGroup: billingAccounts.Group, APIVersion: billingAccounts.Version, Resource: billingAccounts.Resource,
	})
	if decision != authorizer.DecisionAllow && err != nil {
		return false, fmt.Errorf("cannot review the caller's access: %w", err)
	}
	return decision == authorizer.DecisionAllow, nil
}

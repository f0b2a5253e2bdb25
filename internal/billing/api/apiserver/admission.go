package apiserver

import (
	"context"
	"fmt"
	"net/http"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/authorization/authorizerfactory"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/client-go/dynamic"
	authorizationclient "k8s.io/client-go/kubernetes/typed/authorization/v1"
	coreclient "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/internal/billing/api"
	"github.com/provider-finops/provider-finops/internal/billing/store"
)

// admission decides whether, when and in which scope a request runs.
type admission struct {
	namespaces coreclient.NamespaceInterface
	accounts   dynamic.ResourceInterface
	authorizer authorizer.Authorizer
	limiter    limiter
	maxQueries int64
}

func newAdmission(config *rest.Config, namespaces coreclient.NamespaceInterface, maxQueries int64) (*admission, error) {
	reviews, err := authorizationclient.NewForConfig(config)
	if err != nil {
		return nil, err
	}
	objects, err := dynamic.NewForConfig(config)
	if err != nil {
		return nil, err
	}
	// Neither decisions nor namespaces are cached. After a namespace is recreated, either
	// cache would let one of its two owners read the other's bill.
	delegate, err := authorizerfactory.DelegatingAuthorizerConfig{
		SubjectAccessReviewClient: reviews,
		WebhookRetryBackoff:       &wait.Backoff{Duration: 500 * time.Millisecond, Factor: 1.5, Jitter: 0.2, Steps: 3},
	}.New()
	return &admission{namespaces: namespaces, accounts: objects.Resource(billingAccounts), authorizer: delegate, maxQueries: maxQueries}, err
}

// admit is a api.AdmitFunc.
func (a *admission) admit(ctx context.Context, route api.Route) (store.Scope, func(), error) {
	caller, _ := request.UserFrom(ctx) // The server has set it.
	scope, err := a.scope(ctx, caller, route)
	if err != nil {
		return store.Scope{}, nil, err
	}
	if route.Account != "" || route.Namespaces != nil {
		scope.Readable = a.readable(caller)
	}
	release, err := a.limiter.acquire(ctx, limitsOf(caller.GetName(), route, a.maxQueries))
	return scope, release, err
}

// scope authorizes every namespace of a route. kube-apiserver has checked only the one
// in the path.
func (a *admission) scope(ctx context.Context, caller user.Info, route api.Route) (store.Scope, error) {
	if route.Account != "" {
		return a.accountScope(ctx, caller, route.Account)
	}
	if route.Namespaces == nil {
		return a.clusterScope(ctx, caller, route)
	}
	scope := route.Scope()
	for _, name := range route.Namespaces {
		if err := a.authorize(ctx, caller, route.Resource, name); err != nil {
			return scope, err
		}
		namespace, err := a.namespaces.Get(ctx, name, metav1.GetOptions{})
		if apierrors.IsNotFound(err) {
			return scope, api.Errorf(http.StatusNotFound, "namespace %q not found; only cluster-wide reports (-A) include deleted namespaces", name)
		}
		if err != nil {
			return scope, fmt.Errorf("cannot get namespace %s: %w", name, err)
		}
		scope.NamespaceUIDs = append(scope.NamespaceUIDs, string(namespace.UID))
	}
	return scope, nil
}

// readable returns a store.Scope's Readable for one request: workloads are named where the
// caller may list bills.
func (a *admission) readable(caller user.Info) func(context.Context, string) (*store.Namespace, error) {
	var everywhere *bool
	return func(ctx context.Context, name string) (*store.Namespace, error) {
		if everywhere == nil {
			allowed, err := a.mayList(ctx, caller, api.Bills, metav1.NamespaceAll)
			if err != nil {
				return nil, err
			}
			everywhere = &allowed
		}
		if *everywhere {
			return &store.Namespace{}, nil
		}
		if len(validation.IsDNS1123Label(name)) > 0 { // Such as OpenCost's __unmounted__.
			return nil, nil
		}
		allowed, err := a.mayList(ctx, caller, api.Bills, name)
		if err != nil {
			return nil, err
		}
		if !allowed {
			return nil, nil
		}
		namespace, err := a.namespaces.Get(ctx, name, metav1.GetOptions{})
		if err != nil {
			return nil, client.IgnoreNotFound(err)
		}
		return &store.Namespace{UID: string(namespace.UID), Created: namespace.CreationTimestamp.Time}, nil
	}
}

func (a *admission) mayList(ctx context.Context, caller user.Info, resource api.Resource, namespace string) (bool, error) {
	decision, _, err := a.authorizer.Authorize(ctx, authorizer.AttributesRecord{
		User: caller, Verb: "list", Namespace: namespace, ResourceRequest: true,
		APIGroup: api.Group, APIVersion: api.Version, Resource: string(resource),
	})
	if decision != authorizer.DecisionAllow && err != nil {
		return false, fmt.Errorf("cannot review the caller's access: %w", err)
	}
	return decision == authorizer.DecisionAllow, nil
}

func (a *admission) authorize(ctx context.Context, caller user.Info, resource api.Resource, namespace string) error {
	allowed, err := a.mayList(ctx, caller, resource, namespace)
	if err != nil {
		return err
	}
	if allowed {
		return nil
	}
	where := fmt.Sprintf("in the namespace %q", namespace)
	if namespace == metav1.NamespaceAll {
		where = "at the cluster scope"
	}
	return api.Errorf(http.StatusForbidden, "%s.%s is forbidden: User %q cannot list resource %q %s", resource, api.Group, caller.GetName(), resource, where)
}

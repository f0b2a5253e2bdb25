package billing

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"sync"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/provider-finops/provider-finops/internal/billing/api"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// reports returns the database with --database, and otherwise the billing API.
func (o *options) reports(ctx context.Context, subscriptions ...string) (api.Reports, error) {
	if o.database {
		db, err := o.store(ctx)
		if err != nil {
			return nil, err
		}
		return api.Database{Store: db, Scope: o.scope(), Account: o.account, Cluster: o.cluster, Now: o.now(), Warn: o.warn}, nil
	}
	return o.apiClient(subscriptions...)
}

// apiClient returns a client for the scope of -n and -A. Without them, it selects the
// namespaces that the given Subscriptions name, or else that of the kubeconfig's context.
func (o *options) apiClient(subscriptions ...string) (*api.Client, error) {
	config, err := o.apiConfig()
	if err != nil {
		return nil, err
	}
	if len(subscriptions) == 0 {
		subscriptions = []string{""}
	}
	var namespaces []string
	for _, subscription := range subscriptions {
		ref, _ := bill.ParseReference(subscription) // It is valid or empty.
		scope, err := o.objectScope(ref.Namespace)
		if err != nil {
			return nil, err
		}
		namespaces = append(namespaces, scope.Namespaces...)
	}
	slices.Sort(namespaces)
	remote, err := api.NewClient(config, slices.Compact(namespaces))
	if err != nil {
		return nil, err
	}
	remote.Warn = o.warn
	remote.Account = o.account
	return remote, nil
}

// apiHandler serves the GET requests under api.Prefix with the user's access:
// from the database with --database, and otherwise through the kubeconfig. It does not
// authenticate its callers. Requests without a namespace get the scope of -n and -A.
func (o *options) apiHandler(ctx context.Context) (http.Handler, error) {
	if o.database {
		db, err := o.store(ctx)
		if err != nil {
			return nil, err
		}
		return api.DefaultNamespaces(o.scope().Namespaces, &api.Handler{
			Store:   func(context.Context) (*store.Store, error) { return db, nil },
			Cluster: sync.OnceValues(o.cluster), Now: o.now,
		}), nil
	}
	config, err := o.apiConfig()
	if err != nil {
		return nil, err
	}
	remote, err := api.NewClient(config, nil)
	if err != nil {
		return nil, err
	}
	scope, err := o.objectScope("")
	if err != nil {
		return nil, err
	}
	return api.DefaultNamespaces(scope.Namespaces, remote.Proxy()), nil
}

// apiConfig loads the kubeconfig. Without one, client-go would try localhost:8080.
func (o *options) apiConfig() (*rest.Config, error) {
	config, err := o.kube.ToRESTConfig()
	if err != nil {
		return nil, fmt.Errorf("cannot load the kubeconfig: %w", err)
	}
	raw, _ := o.kube.ToRawKubeConfigLoader().RawConfig() // It has just been loaded.
	if len(raw.Clusters) == 0 && *o.kube.APIServer == "" && config.Host == clientcmd.ClusterDefaults.Server {
		return nil, bill.Invalidf("no cluster is configured: set KUBECONFIG, or add --database and set POSTGRES_CONNECTION_STRING")
	}
	return config, nil
}

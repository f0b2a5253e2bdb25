package finops

import (
	"fmt"

	"github.com/go-logr/logr"
	admissionv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing"
)

// cluster returns a client for the cluster that kubectl's flags select.
func (o *options) cluster() (client.Client, error) {
	log.SetLogger(logr.Discard()) // Without a logger, controller-runtime prints a stack trace.
	config, err := o.kube.ToRESTConfig()
	if err != nil {
		return nil, fmt.Errorf("cannot load the kubeconfig: %w", err)
	}
	config.QPS, config.WarningHandler = -1, rest.NoWarnings{}
	scheme, types := runtime.NewScheme(), runtime.NewSchemeBuilder(v1alpha1.AddToScheme, admissionv1.AddToScheme)
	if err := types.AddToScheme(scheme); err != nil {
		return nil, err
	}
	return client.New(config, client.Options{Scheme: scheme})
}

// objectScope returns the namespaces in which to list objects. If no flag decides, it is
// the given namespace or, if that is empty, the one of the kubeconfig's context.
func (o *options) objectScope(namespace string) (_ billing.Scope, err error) {
	if o.database || o.allNamespaces || o.namespaces != nil {
		return o.scope(), nil
	}
	if namespace == "" {
		namespace, _, err = o.kube.ToRawKubeConfigLoader().Namespace()
	}
	return billing.Scope{Namespaces: []string{namespace}}, err
}

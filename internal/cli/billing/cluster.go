package billing

import (
	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/cli/plugin"
)

// cluster returns a client for the cluster that kubectl's flags select.
func (o *options) cluster() (client.Client, error) {
	return plugin.Client(o.kube, v1alpha1.AddToScheme, admissionv1.AddToScheme, corev1.AddToScheme, rbacv1.AddToScheme)
}

// objectScope returns the namespaces in which to list objects. If no flag decides, it is
// the given namespace or, if that is empty, the one of the kubeconfig's context.
func (o *options) objectScope(namespace string) (_ store.Scope, err error) {
	if o.database || o.allNamespaces || o.namespaces != nil {
		return o.scope(), nil
	}
	if namespace == "" {
		namespace, _, err = o.kube.ToRawKubeConfigLoader().Namespace()
	}
	return store.Scope{Namespaces: []string{namespace}}, err
}

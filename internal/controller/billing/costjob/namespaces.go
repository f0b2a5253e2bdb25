package costjob

import (
	"context"
	"fmt"
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	corev1 "k8s.io/api/core/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

// allows reports whether the controller may write credentials into a namespace.
func (s Settings) allows(namespace string) bool {
	return len(s.SecretNamespaces) == 0 || slices.Contains(s.SecretNamespaces, namespace)
}

// reportNamespace sets or removes the condition NamespaceAllowed.
func (e *external) reportNamespace(j *v1alpha1.CostJob) {
	if e.settings.allows(j.Namespace) {
		apimeta.RemoveStatusCondition(&j.Status.Conditions, v1alpha1.TypeNamespaceAllowed)
		return
	}
	e.warn(j, v1alpha1.TypeNamespaceAllowed, v1alpha1.ReasonNamespaceNotAllowed,
		fmt.Errorf("the controller neither creates nor updates Secrets in namespace %q; %s", j.Namespace, allowNamespace))
}

const allowNamespace = "if it belongs to the platform, add it to --costjob-namespaces, or to tenantIsolation.costJobNamespaces in the chart"

// requireSecrets lets a CostJob outside the allowed namespaces run on the Secrets that exist.
// They are not even updated: a tenant in the namespace can forge their owner and labels.
func (e *external) requireSecrets(ctx context.Context, j *v1alpha1.CostJob) error {
	for _, s := range e.settings.secrets(j) {
		key := client.ObjectKeyFromObject(s)
		switch err := e.live.Get(ctx, key, &corev1.Secret{}); {
		case kerrors.IsNotFound(err):
			return &configError{reasonCredentialsWithheld, fmt.Sprintf("Secret %q does not exist, and its namespace is not allowed; %s", key, allowNamespace)}
		case err != nil:
			return errors.Wrapf(err, "cannot read Secret %q", key)
		}
	}
	return nil
}

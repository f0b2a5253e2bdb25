package doctor

import (
	"context"
	"slices"
	"strings"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

// crds uses discovery, which needs no RBAC permissions.
func (c *checker) crds(context.Context) Check {
	if c.ClusterErr != nil {
		return unreadable(c.ClusterErr)
	}
	var missing []string
	for _, kind := range []string{"CostJob", "FinOpsProvider", "Offering", "PriceBook", "Subscription"} {
		_, err := c.Cluster.RESTMapper().RESTMapping(v1alpha1.GroupVersion.WithKind(kind).GroupKind(), v1alpha1.Version)
		if meta.IsNoMatchError(err) {
			missing = append(missing, kind)
		} else if err != nil {
			return unreadable(err)
		}
	}
	if len(missing) > 0 {
		return newCheck(Fail, "Install the provider, or select its cluster with --context.", "the API server does not serve %s", strings.Join(missing, ", "))
	}
	return newCheck(OK, "", "the required kinds are served")
}

// webhooks creates a Subscription as a dry run, which tests the Service, the network
// path and the certificate at once.
func (c *checker) webhooks(ctx context.Context) Check {
	var configurations admissionv1.ValidatingWebhookConfigurationList
	if err := c.Cluster.List(ctx, &configurations); err != nil {
		return unreadable(err)
	}
	if !slices.ContainsFunc(configurations.Items, validatesSubscriptions) {
		return newCheck(Warn, "Install the ValidatingWebhookConfiguration, unless you disabled webhooks on purpose.",
			"no webhook is registered, so invalid objects are reported only in their status")
	}
	probe := &v1alpha1.Subscription{ObjectMeta: metav1.ObjectMeta{Namespace: metav1.NamespaceDefault, GenerateName: "doctor-"}}
	if len(c.Scope.Namespaces) > 0 {
		probe.Namespace = c.Scope.Namespaces[0]
	}
	probe.Spec.OfferingRef = v1alpha1.ObjectReference{Namespace: probe.Namespace, Name: "doctor"}
	switch err := c.Cluster.Create(ctx, probe, client.DryRunAll); {
	case err == nil:
		return newCheck(OK, "", "a dry run passed admission")
	case apierrors.IsInternalError(err) || apierrors.IsTimeout(err):
		return newCheck(Fail, "Check that the controller is ready, and that the webhook's caBundle matches its certificate.", "%v", err)
	default:
		return newCheck(Skipped, "Select a namespace in which you can create Subscriptions with -n.", "the dry run was rejected: %v", err)
	}
}

func validatesSubscriptions(c admissionv1.ValidatingWebhookConfiguration) bool {
	return slices.ContainsFunc(c.Webhooks, func(w admissionv1.ValidatingWebhook) bool { return w.Name == "vsubscription-v1alpha1.kb.io" })
}

package doctor

import (
	"context"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

const billingAPIService = "v1alpha1.billing." + v1alpha1.Group

// apiService also requests a report, because the APIService stays available without the
// database, and tenants cannot read it.
func (c *checker) apiService(ctx context.Context) Check {
	registration := c.apiRegistration(ctx)
	if registration.Status == Fail || c.RequestReport == nil {
		return registration
	}
	switch err := c.RequestReport(ctx); {
	case err == nil:
		return newCheck(OK, "", "the billing API returned a report")
	case apierrors.IsForbidden(err) || apierrors.IsNotFound(err):
		return registration
	case apierrors.IsTooManyRequests(err):
		return newCheck(Warn, "If it stays busy, add replicas or raise --api-max-queries.", "%v", err)
	default:
		return newCheck(Fail, "Read the logs of Deployment finops-operator-billing-api, and check its database settings.", "%v", err)
	}
}

func (c *checker) apiRegistration(ctx context.Context) Check {
	service := &unstructured.Unstructured{Object: map[string]any{"apiVersion": "apiregistration.k8s.io/v1", "kind": "APIService"}}
	if err := c.Cluster.Get(ctx, client.ObjectKey{Name: billingAPIService}, service); apierrors.IsNotFound(err) {
		return newCheck(Skipped, "", "no billing APIService is registered")
	} else if err != nil {
		return unreadable(err)
	}
	conditions, _, _ := unstructured.NestedSlice(service.Object, "status", "conditions")
	for _, item := range conditions {
		if condition, _ := item.(map[string]any); condition["type"] == "Available" && condition["status"] == "True" {
			return newCheck(OK, "", "APIService %s is available", billingAPIService)
		}
	}
	return newCheck(Fail, "Restore its server or delete the APIService. Until then, no namespace can finish deleting.", "APIService %s is unavailable", billingAPIService)
}

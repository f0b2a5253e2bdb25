package pricebook

import (
	"context"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
)

const (
	reasonConfigMapNotMounted = "ConfigMapNotMounted"

	// mountPollInterval is how soon a corrected Deployment is noticed. The controller
	// has no RBAC permission to watch Deployments.
	mountPollInterval = time.Minute
)

// reportMount sets a condition if the prices of b go to a ConfigMap that OpenCost
// does not read, and removes it otherwise.
func (e *external) reportMount(ctx context.Context, b *v1alpha1.PriceBook) {
	var problem string
	if e.next.pricing.document != nil {
		var err error
		problem, err = e.settings.OpenCost.MountProblem(ctx, e.live, ConfigMapName, documentKey)
		if client.IgnoreNotFound(err) != nil {
			return // Keep the last result. A failed read must not delay an election.
		}
	}
	if problem == "" {
		meta.RemoveStatusCondition(&b.Status.Conditions, objects.TypePricingMounted)
		return
	}
	b.Report(metav1.Condition{
		Type: objects.TypePricingMounted, Status: metav1.ConditionFalse, Reason: reasonConfigMapNotMounted,
		Message: problem + ", so OpenCost shows other prices; charges are not affected; install OpenCost with examples/opencost/values.yaml",
	})
}

// poll shortens the resync interval while the PricingMounted condition is False.
func poll(mg resource.Managed, common time.Duration) time.Duration {
	if mg.GetCondition(objects.TypePricingMounted).Status == corev1.ConditionFalse {
		return min(common, mountPollInterval)
	}
	return common
}

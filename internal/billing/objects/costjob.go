package objects

import (
	"time"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/billing/schedule"
)

// CollectsCharges reports whether a CostJob charges Subscriptions and removes the
// finalizer of deleted ones. A CostJob that is being deleted does not.
func CollectsCharges(j *v1alpha1.CostJob) bool {
	return j.Spec.Type == v1alpha1.CostJobTypeSubscriptionChargeCollection && j.DeletionTimestamp == nil
}

// CollectsIdle reports whether a CostJob stores the idle cost that Offerings can share.
func CollectsIdle(j *v1alpha1.CostJob) bool {
	return j.Spec.CollectIdle && QueriesOpenCost(j)
}

// CollectsMeters reports whether a CostJob collects CustomMeters. A CostJob that is being
// deleted does not.
func CollectsMeters(j *v1alpha1.CostJob) bool {
	return j.Spec.Type == v1alpha1.CostJobTypeCustomMeterCollection && j.DeletionTimestamp == nil
}

// QueriesOpenCost reports whether a CostJob collects allocations, as those of older
// releases without a type do.
func QueriesOpenCost(j *v1alpha1.CostJob) bool {
	return j.Spec.Type == "" || j.Spec.Type == v1alpha1.CostJobTypeResourceCostCollection
}

// Interval returns the time between runs. An unsupported interval runs daily.
func Interval(job *v1alpha1.CostJob) time.Duration {
	if _, supported := schedule.Of(job.Spec.Interval.Duration); !supported {
		return 24 * time.Hour
	}
	return job.Spec.Interval.Duration
}

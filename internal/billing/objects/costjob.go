package objects

import "github.com/provider-finops/provider-finops/apis/finops/v1alpha1"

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
	return j.Spec.Type != v1alpha1.CostJobTypeSubscriptionChargeCollection && j.Spec.Type != v1alpha1.CostJobTypeCustomMeterCollection
}

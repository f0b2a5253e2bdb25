package costjob

import (
	"github.com/prometheus/client_golang/prometheus"
	apimeta "k8s.io/apimachinery/pkg/api/meta"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/cloudcosts"
)

var (
	cloudConditions = []string{cloudcosts.TypeImported, cloudcosts.TypeBillable}

	cloudFaults = prometheus.NewDesc("finops_cloud_costs_faults",
		"1 for each reason why a CostJob's cloud bill is not imported or cannot be billed, such as ExchangeRateMissing.", []string{"namespace", "name", "reason"}, nil)
)

func collectCloudCosts(out chan<- prometheus.Metric, j *v1alpha1.CostJob) {
	for _, kind := range cloudConditions {
		if apimeta.IsStatusConditionFalse(j.Status.Conditions, kind) {
			out <- prometheus.MustNewConstMetric(cloudFaults, prometheus.GaugeValue, 1, j.Namespace, j.Name, apimeta.FindStatusCondition(j.Status.Conditions, kind).Reason)
		}
	}
}

// checkCloudCosts is like checkMonthClose.
func checkCloudCosts(j *v1alpha1.CostJob) error {
	if j.Spec.Type != v1alpha1.CostJobTypeCloudCostCollection {
		j.Status.CloudCosts = nil
		for _, kind := range cloudConditions {
			apimeta.RemoveStatusCondition(&j.Status.Conditions, kind)
		}
		return nil
	}
	if _, err := cloudcosts.Config(j); err != nil {
		return &configError{v1alpha1.ReasonInvalidSpec, err.Error()}
	}
	return nil
}

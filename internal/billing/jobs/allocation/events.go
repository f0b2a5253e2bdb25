package allocation

import (
	"context"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/execution"
)

// Reasons of the events that a run emits for its CostJob.
const (
	// ReasonPriceBookNotActive reports allocations priced with an inactive PriceBook. Move
	// the CostJob to the active PriceBook's namespace, or set PRICEBOOK_RESOLUTION=active.
	ReasonPriceBookNotActive = "PriceBookNotActive"

	// ReasonUsageMissing reports past hours for which OpenCost has no CPU or RAM usage.
	// Later runs fetch them again.
	ReasonUsageMissing = "UsageMissing"

	// ReasonRequestsMissing reports past hours for which OpenCost has lost the CPU or RAM
	// requests that Subscriptions pay for. Later runs fetch them again.
	ReasonRequestsMissing = "RequestsMissing"

	// ReasonHourIncomplete reports hours whose usage or requests did not arrive in time.
	ReasonHourIncomplete = "HourIncomplete"

	// ReasonGPUUsageMissing reports reserved GPUs without usage.
	ReasonGPUUsageMissing = "GPUUsageMissing"

	// ReasonGPUUsageDropped reports GPU usage of workloads with a GPU count of zero.
	ReasonGPUUsageDropped = "GPUUsageDropped"

	// ReasonUsageMismeasured reports allocations with memory but no CPU usage, or the reverse.
	ReasonUsageMismeasured = "UsageMismeasured"

	// ReasonAggregationTooCoarse reports an aggregation that merges pods.
	ReasonAggregationTooCoarse = "AggregationTooCoarse"

	// ReasonIdleCostMissing reports final hours whose idle cost could not be collected.
	ReasonIdleCostMissing = "IdleCostMissing"
)

// warn emits a warning event for the CostJob.
func (j *Job) warn(ctx context.Context, costJob *v1alpha1.CostJob, reason, message string) {
	events := execution.EventWriter{
		Client: j.Kube, Clock: j.Clock, Log: j.Log, Component: "finops-allocation-collector", Timeout: j.Settings.Timeouts.Kubernetes,
	}
	events.Emit(ctx, execution.CostJobReference(costJob), execution.Warning(reason, message))
}

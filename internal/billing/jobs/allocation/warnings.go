package allocation

import (
	"context"
	"fmt"
	"time"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
)

// warnings accumulates unbilled and possibly incomplete usage, so that a run emits one
// event per reason. Only changes to an hour's stored state count: a replay emits nothing.
type warnings struct {
	usage, requests lacking

	finalized []time.Time
	final     collection.Corrections // Of the finalized hours.
}

// lacking holds the hours that lack one kind of data.
type lacking struct {
	doubtful   []time.Time // They wait for late data.
	incomplete []time.Time // They were finalized without it.
}

// add notes how storing an hour changed its state. Doubt is why the hour's usage may be
// incomplete, and Corrections counts anomalies such as GPUs without usage.
func (w *warnings) add(before collection.Entry, after postgres.HourRecord) {
	if after.State == collection.Final {
		w.finalized = append(w.finalized, after.Hour)
		w.final.Add(after.Corrections)
	}
	hours := &w.usage
	if after.Doubt == collection.NoRequests {
		hours = &w.requests
	}
	switch {
	case after.Doubt == "" || after.Doubt == before.Doubt && after.State == before.State:
	case after.State == collection.Open:
		hours.doubtful = append(hours.doubtful, after.Hour)
	default:
		hours.incomplete = append(hours.incomplete, after.Hour)
	}
}

// emitWarnings reports on the hours that the run has committed.
func (r *run) emitWarnings(ctx context.Context) {
	warnf := func(reason, format string, args ...any) {
		message := fmt.Sprintf(format, args...)
		r.Log.Info(message, "reason", reason)
		r.warn(ctx, r.costJob, reason, message)
	}

	w := r.stats.warnings
	if len(w.usage.doubtful) > 0 {
		warnf(ReasonUsageMissing, "OpenCost reports no CPU or RAM usage for %s; check its metrics source. Late data is billed if it arrives within EMPTY_CONFIRM_AFTER (%s)",
			collection.DescribeHours(w.usage.doubtful), r.Settings.Limits.ConfirmAfter)
	}
	if len(w.usage.incomplete) > 0 {
		warnf(ReasonHourIncomplete, "OpenCost did not report CPU or RAM usage for %s in time; the final charges may be too low",
			collection.DescribeHours(w.usage.incomplete))
	}
	if len(w.requests.doubtful) > 0 {
		warnf(ReasonRequestsMissing, "OpenCost no longer reports CPU or RAM requests for %s; check kube-state-metrics. Late data is billed if it arrives within EMPTY_CONFIRM_AFTER (%s)",
			collection.DescribeHours(w.requests.doubtful), r.Settings.Limits.ConfirmAfter)
	}
	if len(w.requests.incomplete) > 0 {
		warnf(ReasonHourIncomplete, "OpenCost did not report CPU or RAM requests for %s in time; the final charges by Request or Max may be too low",
			collection.DescribeHours(w.requests.incomplete))
	}
	if w.final.IdleGPUs > 0 {
		warnf(ReasonGPUUsageMissing, "GPUs are reserved but report no usage, so the basis Usage bills nothing for them; unless they are idle, check the DCGM exporter. Allocations: %d, first %.200q",
			w.final.IdleGPUs, w.final.FirstIdleGPU)
	}
	if w.final.DroppedGPUs > 0 {
		warnf(ReasonGPUUsageDropped, "GPU usage is measured but not billed because gpuCount is 0; OpenCost may not count the requested resource, such as a MIG slice. Allocations: %d, first %.200q",
			w.final.DroppedGPUs, w.final.FirstDroppedGPU)
	}
	for kind, m := range collection.Mismeasurements {
		if rows := w.final.Mismeasured[kind]; rows > 0 {
			warnf(ReasonUsageMismeasured, "OpenCost reports %s. %s Allocations: %d, first %.200q", m.Problem, m.Remedy, rows, w.final.FirstMismeasured[kind])
		}
	}
	if len(w.finalized) > 0 && collection.MergesPods(r.scope.Aggregation) && r.Settings.DataSource != collection.SourceCollector {
		warnf(ReasonAggregationTooCoarse, "OPENCOST_AGGREGATE %q merges pods, so the CPU of short-lived pods is underbilled in %s; add pod",
			r.scope.Aggregation, collection.DescribeHours(w.finalized))
	}
}

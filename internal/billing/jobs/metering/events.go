package metering

import (
	"context"
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/internal/billing/jobs/execution"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/series"
)

// Reasons of the events that a run emits for its CostJob and for the CustomMeter.
const (
	// ReasonPriceBookNotActive reports hours priced with an inactive PriceBook.
	ReasonPriceBookNotActive = "PriceBookNotActive"

	// ReasonMeterFailed reports hours that could not be measured or priced. Later runs retry them.
	ReasonMeterFailed = "MeterFailed"

	// ReasonUsageMissing reports past hours in which the health query was empty. Later runs
	// measure them again.
	ReasonUsageMissing = "UsageMissing"

	// ReasonHourIncomplete reports final hours whose samples did not arrive in time.
	ReasonHourIncomplete = "HourIncomplete"

	// ReasonUsageUncounted reports counter values that were left out to avoid overbilling.
	ReasonUsageUncounted = "UsageUncounted"

	// ReasonDuplicateSeries reports counters that look like copies of each other.
	ReasonDuplicateSeries = "DuplicateSeries"
)

// An outcome accumulates what happened to a meter, so that a run emits one event per
// reason. Only changes to an hour's record count: a replay emits nothing.
type outcome struct {
	hours, rows int64

	failed  []time.Time
	failure error // The first.

	doubtful, incomplete, late, final []time.Time

	// Of the final hours.
	total             decimal.Decimal
	uncounted, copies series.Finding
}

func (o *outcome) fail(h time.Time, err error) {
	o.failed = append(o.failed, h)
	if o.failure == nil {
		o.failure = err
	}
}

func (o *outcome) add(before postgres.MeasuredHour, after *measuredHour) {
	o.hours++
	o.rows += after.Rows
	for _, r := range after.Rechecked {
		if r.Unbilled {
			o.late = append(o.late, r.Hour)
		}
	}
	if !after.Settled() {
		if after.Doubt != "" && before.Doubt == "" {
			o.doubtful = append(o.doubtful, after.Hour)
		}
		return
	}
	if after.Doubt != "" {
		o.incomplete = append(o.incomplete, after.Hour)
	}
	o.final = append(o.final, after.Hour)
	o.total = o.total.Add(after.summary.Total)
	o.uncounted.Add(after.summary.Uncounted)
	o.copies.Add(after.summary.Copies)
}

// report emits the events for the hours that the run has committed, and returns an error
// for those that failed.
func (m *meterRun) report(ctx context.Context) error {
	o := &m.outcome
	m.Log.Info("Collected a custom meter", "meter", m.ledger.Meter, "changed", o.hours, "rows", o.rows, "final", len(o.final), "failed", len(o.failed))
	warnf := func(reason, format string, args ...any) {
		m.event(ctx, execution.Warning(reason, fmt.Sprintf(format, args...)))
	}

	if len(o.doubtful) > 0 {
		warnf(ReasonUsageMissing, "the health query is empty for part of %s; check Prometheus and its targets. Late data is billed if it arrives within EMPTY_CONFIRM_AFTER (%s)",
			collection.DescribeHours(o.doubtful), m.Settings.Limits.ConfirmAfter)
	}
	if len(o.incomplete) > 0 {
		warnf(ReasonHourIncomplete, "the health query stayed empty for part of %s; the final charges may be too low", collection.DescribeHours(o.incomplete))
	}
	if len(o.late) > 0 {
		warnf(ReasonHourIncomplete, "samples for %s arrived too late to be billed; the final charges may be too low. Raise SETTLE_DELAY", collection.DescribeHours(o.late))
	}
	if o.uncounted.Series > 0 {
		e := execution.Warning(ReasonUsageUncounted, collection.DescribeHours(o.final)+": "+m.meter.DescribeUncounted(o.uncounted, m.unit))
		if o.uncounted.Amount.Mul(decimal.FromInt(100)).Cmp(o.total) < 0 {
			// Ordinary pod churn leaves less than 1% uncounted, which needs no warning.
			e = execution.Normal(e.Reason, e.Message)
		}
		m.event(ctx, e)
	}
	if o.copies.Series > 0 {
		warnf(ReasonDuplicateSeries, "%s: %s", collection.DescribeHours(o.final), m.meter.DescribeCopies(o.copies, m.unit))
	}
	if o.failure == nil {
		return nil
	}
	warnf(ReasonMeterFailed, "cannot collect %s: %v", collection.DescribeHours(o.failed), o.failure)
	return fmt.Errorf("meter %q: cannot collect %s: %w", m.ledger.Meter, collection.DescribeHours(o.failed), o.failure)
}

func (m *meterRun) reportMissed(ctx context.Context, hours []time.Time) {
	if len(hours) > 0 {
		m.event(ctx, execution.HoursGivenUp(hours))
	}
}

// event emits an event for the CostJob and the CustomMeter.
func (m *meterRun) event(ctx context.Context, e execution.Event) {
	e.Message = fmt.Sprintf("meter %q: %s", m.ledger.Meter, e.Message)
	m.emit(ctx, e)
	if m.object == nil {
		return
	}
	// Events of cluster-scoped objects belong in the namespace default.
	if err := m.events().CreateIn(ctx, metav1.NamespaceDefault, *m.object, e); err != nil {
		m.Log.Error(err, "cannot emit an event", "reason", e.Reason)
	}
}

func (r *run) emit(ctx context.Context, e execution.Event) {
	r.Log.Info(e.Message, "reason", e.Reason)
	r.events().Emit(ctx, execution.CostJobReference(r.CostJob), e)
}

func (r *run) events() execution.EventWriter {
	return execution.EventWriter{Client: r.Kube, Clock: r.Clock, Log: r.Log, Component: "finops-meter-collector", Timeout: r.Settings.Timeouts.Kubernetes}
}

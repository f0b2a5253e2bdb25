package metering

import (
	"cmp"
	"context"
	"fmt"
	"slices"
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

	// ReasonUsageMissing reports past hours in which the health query was empty or an exporter
	// was down. Later runs measure them again.
	ReasonUsageMissing = "UsageMissing"

	// ReasonHourIncomplete reports final hours whose samples did not arrive in time, or whose
	// hold has expired.
	ReasonHourIncomplete = "HourIncomplete"

	// ReasonUsageUncounted reports counter values that were left out to avoid overbilling.
	ReasonUsageUncounted = "UsageUncounted"

	// ReasonDuplicateSeries reports counters that look like copies of each other.
	ReasonDuplicateSeries = "DuplicateSeries"

	// ReasonUsageHeld reports namespaces whose hours stay provisional because of their series.
	ReasonUsageHeld = "UsageHeld"
)

// An outcome accumulates what happened to a meter, so that a run emits one event per
// reason. Only changes to an hour's record count: a replay emits nothing.
type outcome struct {
	hours, rows int64

	failed  []time.Time
	failure error // The first.

	doubtful, incomplete, late, final []time.Time
	withUncounted                     []time.Time // Final hours with uncounted usage, and held ones that have more now.

	// Doubts about namespaces: those that began to hold an hour, those that stay on record, and late samples.
	held, expired, lateUsage []postgres.MeterDoubt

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
		for _, d := range r.Doubts {
			o.lateUsage = append(o.lateUsage, postgres.MeterDoubt{Ruling: d, Hour: r.Hour})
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
	if after.summary.Uncounted.Series > 0 {
		o.withUncounted = append(o.withUncounted, after.Hour)
	}
	o.copies.Add(after.summary.Copies)
}

// addDoubts records how the doubts about the namespaces of an hour have changed.
func (o *outcome) addDoubts(h time.Time, before, after []series.Ruling) {
	known := map[doubtKey]bool{}
	for _, d := range before {
		known[keyOf(d.Doubt)] = true
	}
	for _, d := range after {
		switch {
		case d.AllNamespaces:
		case !d.Held:
			o.expired = append(o.expired, postgres.MeterDoubt{Ruling: d, Hour: h})
		case !d.Cause.Routine() && !known[keyOf(d.Doubt)]:
			o.held = append(o.held, postgres.MeterDoubt{Ruling: d, Hour: h})
		}
	}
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
		warnf(ReasonHourIncomplete, "samples for %s arrived too late to be billed%s; the final charges may be too low. Raise SETTLE_DELAY",
			collection.DescribeHours(ascending(o.late)), m.describeLate(o.lateUsage))
	}
	m.reportDoubts(ctx)
	if o.uncounted.Series > 0 {
		e := execution.Warning(ReasonUsageUncounted, collection.DescribeHours(ascending(o.withUncounted))+": "+m.meter.DescribeUncounted(o.uncounted, m.unit))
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
	slices.SortFunc(o.failed, time.Time.Compare)
	warnf(ReasonMeterFailed, "cannot collect %s: %v", collection.DescribeHours(o.failed), o.failure)
	return fmt.Errorf("meter %q: cannot collect %s: %w", m.ledger.Meter, collection.DescribeHours(o.failed), o.failure)
}

func ascending(hours ...[]time.Time) []time.Time {
	all := slices.Concat(hours...)
	slices.SortFunc(all, time.Time.Compare)
	return slices.CompactFunc(all, time.Time.Equal)
}

// describeLate names the namespace that has most of the late usage, if the amounts are known.
func (m *meterRun) describeLate(late []postgres.MeterDoubt) string {
	if len(late) == 0 {
		return ""
	}
	most := slices.MaxFunc(late, func(a, b postgres.MeterDoubt) int { return a.AtStake.Cmp(b.AtStake) })
	return fmt.Sprintf(", such as %s %s of namespace %.63q", m.meter.Quantity(most.AtStake), m.unit, most.Namespace)
}

// holdReasons has the reasons of the holds that are not reported as [ReasonUsageHeld].
var holdReasons = map[series.Cause]string{
	series.SuspectedCopy: ReasonDuplicateSeries, series.ExporterDown: ReasonUsageMissing, series.UntracedOutage: ReasonUsageMissing,
}

// reportDoubts emits one event per cause for the new holds, and one for the expired ones.
func (m *meterRun) reportDoubts(ctx context.Context) {
	for _, same := range execution.GroupDoubts(m.outcome.held, causeOf) {
		m.event(ctx, execution.Warning(cmp.Or(holdReasons[same[0].Cause], ReasonUsageHeld), fmt.Sprintf(
			"usage is held for up to EMPTY_CONFIRM_AFTER (%s) in %s", m.Settings.Limits.ConfirmAfter, execution.DescribeDoubts(same))))
	}
	for _, same := range execution.GroupDoubts(m.outcome.expired, causeOf) {
		m.event(ctx, execution.HoldsExpired(same))
	}
}

func causeOf(d *postgres.MeterDoubt) series.Cause { return d.Cause }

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

// addReview records a revised hour. summary is the measurement that it comes from.
func (o *outcome) addReview(before postgres.MeasuredHour, after *postgres.Revision, summary series.Summary) {
	o.hours++
	more := summary.Uncounted
	more.Amount = after.Uncounted.Sub(before.Uncounted)
	if more.Amount.Sign() > 0 {
		o.withUncounted = append(o.withUncounted, after.Hour)
		o.total = o.total.Add(summary.Total)
		o.uncounted.Add(more)
	}
}

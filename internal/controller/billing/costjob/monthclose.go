package costjob

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
	apimeta "k8s.io/apimachinery/pkg/api/meta"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/monthclose"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/core/billing/delivery"
)

var (
	closeDeadline = prometheus.NewDesc("finops_month_close_deadline_timestamp_seconds",
		"Time by which the next month should be closed: its end, the grace period and two intervals of the CostJob.", []string{"namespace", "name"}, nil)

	closeBlockers = prometheus.NewDesc("finops_month_close_blockers",
		"Blockers of the month that is due.", []string{"namespace", "name", "reason"}, nil)

	closeWarnings = prometheus.NewDesc("finops_month_close_warnings",
		"Warnings of the latest close.", []string{"namespace", "name", "period", "reason"}, nil)

	openDeliveries = prometheus.NewDesc("finops_month_close_deliveries",
		"Deliveries of statements and exports that are pending or failed.", []string{"namespace", "name", "state"}, nil)

	heldTotals = prometheus.NewDesc("finops_month_close_held_totals",
		"Totals of the month under review that wait for approval, also in its grace period.", []string{"namespace", "name"}, nil)

	failedDrafts = prometheus.NewDesc("finops_month_close_failed_drafts",
		"Addresses to which the drafts of the month under review could not be sent.", []string{"namespace", "name"}, nil)
)

// collectMonthClose reports the active CostJob of type MonthClose. The deadline needs no run, so
// it also reveals a CostJob whose pods never start.
func (c collector) collectMonthClose(out chan<- prometheus.Metric, jobs []v1alpha1.CostJob) {
	j := monthclose.Active(jobs)
	if j == nil {
		return
	}
	gauge := func(desc *prometheus.Desc, value float64, labels ...string) {
		out <- prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, value, append([]string{j.Namespace, j.Name}, labels...)...)
	}
	deadline := monthclose.Due(j, j.CreationTimestamp.Add(c.clockOffset)).Add(2 * objects.Interval(j))
	gauge(closeDeadline, float64(deadline.Unix()))
	s := j.Status.MonthClose
	if s == nil {
		return
	}
	for reason, n := range s.Blockers {
		gauge(closeBlockers, float64(n), reason)
	}
	for reason, n := range s.Warnings {
		gauge(closeWarnings, float64(n), string(s.LastClosed), reason)
	}
	gauge(openDeliveries, float64(s.PendingDeliveries), string(delivery.Pending))
	gauge(openDeliveries, float64(s.FailedDeliveries), string(delivery.Failed))
	if s.Review == nil {
		return
	}
	var held, failed float64
	if !s.Review.Approved {
		held = float64(s.Review.HeldTotals)
	}
	for _, d := range s.Review.Drafts {
		if d.Error != "" {
			failed++
		}
	}
	gauge(heldTotals, held)
	gauge(failedDrafts, failed)
}

// checkMonthClose repeats the webhook's validation. For other types, it removes what runs wrote
// before the type was changed.
func checkMonthClose(j *v1alpha1.CostJob) error {
	if j.Spec.Type != v1alpha1.CostJobTypeMonthClose {
		j.Status.MonthClose = nil
		for _, condition := range []string{v1alpha1.TypeMonthClosed, v1alpha1.TypeCloseWarnings, v1alpha1.TypeDelivered, v1alpha1.TypeDraftsSent} {
			apimeta.RemoveStatusCondition(&j.Status.Conditions, condition)
		}
		return nil
	}
	if err := monthclose.Validate(j.Spec.MonthClose); err != nil {
		return &configError{v1alpha1.ReasonInvalidSpec, err.Error()}
	}
	return nil
}

// minDeadlineSeconds returns the least activeDeadlineSeconds of a CostJob's type.
func minDeadlineSeconds(j *v1alpha1.CostJob) int64 {
	if j.Spec.Type != v1alpha1.CostJobTypeMonthClose {
		return 0
	}
	return int64(monthclose.MinDeadline / time.Second)
}

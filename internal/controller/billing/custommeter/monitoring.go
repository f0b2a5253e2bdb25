package custommeter

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/measure"
	"github.com/provider-finops/provider-finops/internal/clients/prometheus"
	"github.com/provider-finops/provider-finops/internal/core/billing/series"
)

var defectReasons = map[series.Defect]string{
	series.MetricMissing:      v1alpha1.ReasonMetricMissing,
	series.ExportedNamespace:  v1alpha1.ReasonExportedNamespace,
	series.ForeignSeries:      v1alpha1.ReasonForeignSeries,
	series.LongScrapeInterval: v1alpha1.ReasonLongScrapeInterval,
}

// diagnose returns the WellMonitored condition, or nil if the trial failed.
func diagnose(ctx context.Context, m *measure.Meter, t prometheus.Trial, now time.Time) *metav1.Condition {
	if slices.Contains([]prometheus.Finding{prometheus.Unreachable, prometheus.InvalidQuery, prometheus.NotSelector, prometheus.InvalidResult}, t.Finding) {
		return nil
	}
	problems, err := m.Problems(ctx, now, t.Series > t.WithoutClass)
	if err != nil {
		return &metav1.Condition{
			Type: v1alpha1.TypeWellMonitored, Status: metav1.ConditionUnknown, Reason: v1alpha1.ReasonPrometheusUnreachable,
			Message: shorten("cannot check the meter's metrics and exporters: " + err.Error()),
		}
	}
	var (
		reason   string
		messages []string
	)
	for _, p := range problems {
		reason = cmp.Or(reason, defectReasons[p.Defect])
		messages = append(messages, p.Message)
	}
	if t.Invalid != "" {
		reason = cmp.Or(reason, v1alpha1.ReasonInvalidSeries)
		messages = append(messages, t.Invalid)
	}
	if reason == "" {
		return &metav1.Condition{
			Type: v1alpha1.TypeWellMonitored, Status: metav1.ConditionTrue, Reason: v1alpha1.ReasonNoProblemFound,
			Message: "no problem was found with the meter's metrics and exporters",
		}
	}
	return &metav1.Condition{Type: v1alpha1.TypeWellMonitored, Status: metav1.ConditionFalse, Reason: reason, Message: shorten(strings.Join(messages, ". "))}
}

// reportMonitoring sets WellMonitored. Without a new result, it keeps the last one for this spec.
func reportMonitoring(m *v1alpha1.CustomMeter, c *metav1.Condition) {
	if c != nil {
		m.Report(*c)
		return
	}
	if last := meta.FindStatusCondition(m.Status.Conditions, v1alpha1.TypeWellMonitored); last != nil && last.ObservedGeneration != m.Generation {
		meta.RemoveStatusCondition(&m.Status.Conditions, v1alpha1.TypeWellMonitored)
	}
}

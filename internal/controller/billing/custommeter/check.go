package custommeter

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/measure"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/clients/prometheus"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

const (
	// trialTimeout leaves most of a reconcile's minute for the status and the mirror.
	trialTimeout = 20 * time.Second

	// maxMessage bounds a message that quotes Prometheus, in bytes.
	maxMessage = 2048

	messageReady = "Offerings can charge for the meter"
)

// check sets the Ready, Measuring and WellMonitored conditions.
func (e *external) check(ctx context.Context, m *v1alpha1.CustomMeter) error {
	older, err := e.countOlder(ctx, m)
	switch {
	case err != nil:
		return err
	case older >= meter.MaxCustom:
		m.Report(v1alpha1.NotReady(v1alpha1.ReasonTooManyMeters,
			fmt.Sprintf("a cluster can have %d CustomMeters, and that many are older than this one; delete one, or combine meters with classLabel", meter.MaxCustom)))
		return nil
	case m.Spec.Prometheus == nil:
		m.Report(v1alpha1.Ready(v1alpha1.ReasonValidationSucceeded, messageReady))
		return nil
	}

	jobs := &v1alpha1.CostJobList{}
	if err := e.cache.List(ctx, jobs); err != nil {
		return errors.Wrap(err, "cannot list CostJobs")
	}
	collected := slices.ContainsFunc(jobs.Items, func(j v1alpha1.CostJob) bool { return objects.CollectsMeters(&j) })
	trial, monitoring := e.try(ctx, m.Spec.Prometheus)
	m.Report(readiness(m, trial, collected), trial)
	reportMonitoring(m, monitoring)
	return nil
}

// readiness returns the Ready condition. Findings that can pass without an edit, such as
// an empty result, do not make a meter unready, and an outage keeps the last verdict on
// the same spec.
func readiness(m *v1alpha1.CustomMeter, trial metav1.Condition, collected bool) metav1.Condition {
	verdict := trial
	if last := meta.FindStatusCondition(m.Status.Conditions, v1alpha1.TypeReady); trial.Reason == v1alpha1.ReasonPrometheusUnreachable &&
		last != nil && last.ObservedGeneration == m.Generation &&
		!slices.Contains([]string{v1alpha1.ReasonTooManyMeters, v1alpha1.ReasonPrometheusNotConfigured, trial.Reason}, last.Reason) {
		verdict = *last
	}
	usable := []string{
		v1alpha1.ReasonQuerySucceeded, v1alpha1.ReasonEmptyResult, v1alpha1.ReasonHealthQueryEmpty,
		v1alpha1.ReasonValidationSucceeded, v1alpha1.ReasonNoMeterCollector,
	}
	switch {
	case !slices.Contains(usable, verdict.Reason):
		return v1alpha1.NotReady(verdict.Reason, verdict.Message)
	case !collected:
		return v1alpha1.NotReady(v1alpha1.ReasonNoMeterCollector, "nothing collects the meter; create a CostJob of type CustomMeterCollection")
	}
	return v1alpha1.Ready(v1alpha1.ReasonValidationSucceeded, messageReady)
}

// try evaluates the queries and returns the Measuring condition, and WellMonitored if it is
// known. Their messages have no counts, so that a resync writes nothing.
func (e *external) try(ctx context.Context, source *v1alpha1.PrometheusSource) (metav1.Condition, *metav1.Condition) {
	definition, err := objects.MeterDefinition(source)
	if err != nil {
		return failed(v1alpha1.ReasonInvalidQuery, err.Error()), nil
	}
	server, err := e.server()
	if err != nil {
		return failed(v1alpha1.ReasonPrometheusNotConfigured, err.Error()), nil
	}

	ctx, cancel := context.WithTimeout(ctx, trialTimeout)
	defer cancel()
	now := e.clock.Now()
	t := server.Try(ctx, definition, now)
	return measuring(t), diagnose(ctx, &measure.Meter{Definition: definition, Source: server, Timeout: trialTimeout}, t, now)
}

func failed(reason, message string) metav1.Condition {
	return metav1.Condition{Type: v1alpha1.TypeMeasuring, Status: metav1.ConditionFalse, Reason: reason, Message: shorten(message)}
}

func shorten(message string) string {
	if len(message) > maxMessage {
		return strings.ToValidUTF8(message[:maxMessage], "") + "…"
	}
	return message
}

func measuring(t prometheus.Trial) metav1.Condition {
	switch t.Finding {
	case prometheus.Unreachable:
		return failed(v1alpha1.ReasonPrometheusUnreachable, t.Message+"; check Prometheus, PROMETHEUS_URL and the credentials")
	case prometheus.InvalidQuery, prometheus.NotSelector:
		return failed(v1alpha1.ReasonInvalidQuery, t.Message)
	case prometheus.InvalidResult:
		return failed(v1alpha1.ReasonInvalidResult, t.Message)
	case prometheus.MissingNamespace, prometheus.MissingClass:
		return failed(v1alpha1.ReasonLabelMissing, t.Message)
	case prometheus.EmptyResult:
		return failed(v1alpha1.ReasonEmptyResult, t.Message)
	case prometheus.Unhealthy:
		return failed(v1alpha1.ReasonHealthQueryEmpty, t.Message)
	}
	return metav1.Condition{Type: v1alpha1.TypeMeasuring, Status: metav1.ConditionTrue, Reason: v1alpha1.ReasonQuerySucceeded, Message: "the query returns series"}
}

// server creates the client on first use, so that an unreadable CA file is a condition
// and does not stop billing.
func (c *connector) server() (*prometheus.Client, error) {
	if server := c.prometheus.Load(); server != nil {
		return server, nil
	}
	if c.settings.Prometheus.URL == "" {
		return nil, errors.New("set PROMETHEUS_URL on the controller, or prometheus.url in the chart")
	}
	server, err := prometheus.New(c.settings.Prometheus)
	if err != nil {
		return nil, err
	}
	c.prometheus.Store(server)
	return server, nil
}

// countOlder counts the meters that were created before m.
func (e *external) countOlder(ctx context.Context, m *v1alpha1.CustomMeter) (int, error) {
	list := &v1alpha1.CustomMeterList{}
	if err := e.cache.List(ctx, list, client.UnsafeDisableDeepCopy); err != nil {
		return 0, errors.Wrap(err, "cannot list CustomMeters")
	}
	n := 0
	for i := range list.Items {
		if other := &list.Items[i]; cmp.Or(other.CreationTimestamp.Compare(m.CreationTimestamp.Time), cmp.Compare(other.Name, m.Name)) < 0 {
			n++
		}
	}
	return n, nil
}

// recordEvents emits a warning for each reason that is new in a False condition.
func (e *external) recordEvents(before, after *v1alpha1.CustomMeter) {
	known := map[string]bool{}
	for _, c := range before.Status.Conditions {
		known[c.Reason] = true
	}
	for _, c := range after.Status.Conditions {
		if c.Status == metav1.ConditionFalse && !known[c.Reason] {
			known[c.Reason] = true
			e.record.Event(after, event.Warning(event.Reason(c.Reason), errors.New(c.Message)))
		}
	}
}

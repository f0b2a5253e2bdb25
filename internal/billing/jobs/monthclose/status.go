package monthclose

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/execution"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/delivery"
)

// ReasonMonthClosed is the event for a month whose deliveries are queued.
const ReasonMonthClosed = "MonthClosed"

// ReasonWaitingForCloudBill is the reason of MonthClosed=True while only the completeAfter of a
// cloud's bill keeps a month open.
const ReasonWaitingForCloudBill = "WaitingForCloudBill"

// maxListed is how many subjects of one reason, or failed deliveries, a message names.
const maxListed = 3

// reportClose writes the conditions of the close, and an event per reason that blocks it.
func (r *run) reportClose(ctx context.Context, p *progress) error {
	closed := metav1.Condition{
		Type: v1alpha1.TypeMonthClosed, Status: metav1.ConditionTrue, Reason: v1alpha1.ReasonNoMonthDue,
		Message: fmt.Sprintf("%s is due at %s", p.next, p.next.End().Add(grace(r.spec)).Format(time.RFC3339)),
	}
	blockers, lines := r.summarizeBlockers(p)
	switch {
	case p.err != nil:
		closed = falseCondition(v1alpha1.TypeMonthClosed, v1alpha1.ReasonCloseFailed, p.err.Error())
		r.emit(ctx, execution.Warning(v1alpha1.ReasonCloseFailed, p.err.Error()))
	case statements.WaitsForCloud(p.blockers):
		closed.Reason = ReasonWaitingForCloudBill
		closed.Message = fmt.Sprintf("%s waits: %s", p.next, strings.Join(lines, "\n"))
		blockers = nil
	case len(lines) > 0:
		intro := fmt.Sprintf("cannot close %s: ", p.next)
		closed = falseCondition(v1alpha1.TypeMonthClosed, v1alpha1.ReasonCloseBlocked, intro+strings.Join(lines, "\n")+
			"\nTo close it by hand with the settings of this CostJob: "+command(request(r.spec, p.next, r.Started)))
		for _, line := range lines {
			r.emit(ctx, execution.Warning(v1alpha1.ReasonCloseBlocked, intro+line))
		}
	}
	r.announceReview(ctx, p)
	warnings, lines, err := r.warnings(ctx, p.lastClosed)
	return cmp.Or(r.updateStatus(ctx, func(j *v1alpha1.CostJob, s *v1alpha1.MonthCloseStatus) {
		j.Report(closed)
		s.NextMonth = v1alpha1.Month(p.next.String())
		s.Blockers = blockers
		r.setReview(j, s, p)
		if !p.lastClosed.IsZero() {
			s.LastClosed = v1alpha1.Month(p.lastClosed.String())
		}
		if err != nil {
			return
		}
		s.Warnings = warnings
		if len(warnings) == 0 {
			meta.RemoveStatusCondition(&j.Status.Conditions, v1alpha1.TypeCloseWarnings)
			return
		}
		j.Report(metav1.Condition{
			Type: v1alpha1.TypeCloseWarnings, Status: metav1.ConditionTrue, Reason: v1alpha1.ReasonClosedWithWarnings,
			Message: p.lastClosed.String() + ": " + strings.Join(lines, "\n"),
		})
	}), err)
}

// summarizeBlockers is like summarize, but describes each held total in a line of its own.
func (r *run) summarizeBlockers(p *progress) (counts map[string]int32, lines []string) {
	counts, _ = summarize(p.blockers)
	_, lines = summarize(slices.DeleteFunc(slices.Clone(p.blockers), func(b bill.Blocker) bool { return b.Reason == statements.ReasonNeedsReview }))
	if counts[statements.ReasonNeedsReview] > 0 {
		lines = append(lines, r.describeHold(p.hold, maxHeldInMessage)...)
	}
	return counts, lines
}

// warnings summarizes the warnings that are stored with a month's close. They include the blockers
// that a user overrode.
func (r *run) warnings(ctx context.Context, month bill.Month) (counts map[string]int32, lines []string, err error) {
	err = r.billing.Read(ctx, store.Scope{}, func(snap *store.Snapshot) error {
		stored, err := statements.Warnings(ctx, snap, month)
		counts, lines = summarize(stored)
		return err
	})
	return counts, lines, err
}

// announce emits the events of months that were closed.
func (r *run) announce(ctx context.Context, months []bill.Month) error {
	for _, month := range months {
		r.emit(ctx, execution.Normal(ReasonMonthClosed, month.String()+" is closed"))
		_, lines, err := r.warnings(ctx, month)
		if err != nil {
			return err
		}
		for _, line := range lines {
			r.emit(ctx, execution.Warning(v1alpha1.ReasonClosedWithWarnings, month.String()+": "+line))
		}
	}
	return nil
}

// summarize counts findings by reason, and describes each reason in one line.
func summarize(findings []bill.Blocker) (counts map[string]int32, lines []string) {
	if len(findings) == 0 {
		return nil, nil
	}
	counts = map[string]int32{}
	var first []bill.Blocker
	for _, b := range findings {
		counts[b.Reason]++
		switch {
		case counts[b.Reason] == 1:
			first = append(first, b)
		case counts[b.Reason] <= maxListed:
			first[slices.IndexFunc(first, func(f bill.Blocker) bool { return f.Reason == b.Reason })].Subject += ", " + b.Subject
		}
	}
	for _, b := range first {
		if more := counts[b.Reason] - maxListed; more > 0 {
			b.Subject += fmt.Sprintf(" and %d more", more)
		}
		lines = append(lines, fmt.Sprintf("%s (%s): %s", b.Reason, b.Subject, b.Message))
	}
	return counts, lines
}

func (r *run) reportDuplicate(ctx context.Context, problem error) error {
	r.emit(ctx, execution.Warning(v1alpha1.ReasonDuplicateCostJob, problem.Error()))
	return r.updateStatus(ctx, func(j *v1alpha1.CostJob, _ *v1alpha1.MonthCloseStatus) {
		j.Report(falseCondition(v1alpha1.TypeMonthClosed, v1alpha1.ReasonDuplicateCostJob, problem.Error()))
	})
}

func failedOf(open []delivery.Delivery) []delivery.Delivery {
	return slices.DeleteFunc(slices.Clone(open), func(d delivery.Delivery) bool { return d.State != delivery.Failed })
}

func (r *run) reportDeliveries(ctx context.Context, open []delivery.Delivery) error {
	failed := failedOf(open)
	return r.updateStatus(ctx, func(j *v1alpha1.CostJob, s *v1alpha1.MonthCloseStatus) {
		s.FailedDeliveries = int32(len(failed))              //nolint:gosec // They fit in memory.
		s.PendingDeliveries = int32(len(open) - len(failed)) //nolint:gosec // They fit in memory.
		switch {
		case len(failed) > 0:
			j.Report(falseCondition(v1alpha1.TypeDelivered, v1alpha1.ReasonDeliveryFailed, describeFailures(failed)))
		case len(open) > 0:
			j.Report(falseCondition(v1alpha1.TypeDelivered, v1alpha1.ReasonDeliveryPending, describePending(len(open))))
		case r.spec.Delivery.Mail == nil && r.spec.Delivery.S3 == nil:
			meta.RemoveStatusCondition(&j.Status.Conditions, v1alpha1.TypeDelivered)
		default:
			j.Report(metav1.Condition{Type: v1alpha1.TypeDelivered, Status: metav1.ConditionTrue, Reason: v1alpha1.ReasonAllDelivered, Message: "no delivery is pending"})
		}
	})
}

// warnOfFailures emits the events for the deliveries that a run leaves open.
func (r *run) warnOfFailures(ctx context.Context, open []delivery.Delivery) {
	failed := failedOf(open)
	if len(failed) > 0 {
		r.emit(ctx, execution.Warning(v1alpha1.ReasonDeliveryFailed, describeFailures(failed)))
	}
	if pending := len(open) - len(failed); pending > 0 {
		r.emit(ctx, execution.Warning(v1alpha1.ReasonDeliveryPending, describePending(pending)))
	}
}

const listHint = `"kubectl finops deliveries --database --undelivered" lists them`

func describePending(n int) string { return fmt.Sprintf("pending deliveries: %d; %s", n, listHint) }

func describeFailures(failed []delivery.Delivery) string {
	var text strings.Builder
	fmt.Fprintf(&text, "failed deliveries: %d; %s", len(failed), listHint)
	for _, d := range failed[:min(len(failed), maxListed)] {
		fmt.Fprintf(&text, "\n%s to %s: %s", cmp.Or(d.Number, "the export of "+d.Period.String()), cmp.Or(d.Destination, string(d.Channel)), d.Error)
	}
	return text.String()
}

func falseCondition(kind, reason, message string) metav1.Condition {
	return metav1.Condition{Type: kind, Status: metav1.ConditionFalse, Reason: reason, Message: message}
}

// updateStatus applies change to the current CostJob, and writes the status if it differs.
func (r *run) updateStatus(ctx context.Context, change func(*v1alpha1.CostJob, *v1alpha1.MonthCloseStatus)) error {
	return execution.UpdateStatus(ctx, r.Kube, r.CostJob, r.Settings.StatusUpdate, func(j *v1alpha1.CostJob) {
		j.Status.MonthClose = cmp.Or(j.Status.MonthClose, &v1alpha1.MonthCloseStatus{})
		change(j, j.Status.MonthClose)
	})
}

func (r *run) emit(ctx context.Context, e execution.Event) {
	r.Log.Info(e.Message, "reason", e.Reason)
	execution.EventWriter{Client: r.Kube, Clock: r.Clock, Log: r.Log, Component: "finops-month-close", Timeout: r.Settings.Kubernetes}.
		Emit(ctx, execution.CostJobReference(r.CostJob), e)
}

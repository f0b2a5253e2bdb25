package monthclose

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/deliveries"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/execution"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/clients/endpoint"
	"github.com/provider-finops/provider-finops/internal/clients/smtp"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/delivery"
)

// draftingTime limits the transfers of drafts in one run. It is part of the margin in MinDeadline.
const draftingTime = 20 * time.Minute

var errDraftUnconfirmed = fmt.Errorf("not retried, because %d copies were sent without a confirmation and may have arrived: "+
	"check the mail server and spec.monthClose.delivery.timeout, and get the drafts with kubectl finops close --dry-run -o pdf", delivery.MaxUnconfirmed)

// reviewers returns the only addresses that drafts go to.
func (r *run) reviewers() []string {
	if r.spec.Review == nil {
		return nil
	}
	return delivery.Distinct(texts(r.spec.Review.To))
}

// A draftMailing sends the drafts of one month. Its progress is in the CostJob's status, because
// the table of deliveries is for closed months.
type draftMailing struct {
	*run

	month bill.Month

	// Those of the current reviewers, and the finished ones of former reviewers, who may return.
	current, former []v1alpha1.DraftDelivery
}

func (r *run) newDraftMailing(month bill.Month) *draftMailing {
	m := &draftMailing{run: r, month: month}
	stored := slices.Clone(r.storedReview(month).Drafts)
	for _, to := range r.reviewers() {
		i := slices.IndexFunc(stored, func(d v1alpha1.DraftDelivery) bool { return delivery.SameAddress(d.To, to) })
		if i < 0 {
			m.current = append(m.current, v1alpha1.DraftDelivery{To: to})
			continue
		}
		m.current = append(m.current, stored[i])
		stored = slices.Delete(stored, i, i+1)
	}
	m.former = slices.DeleteFunc(stored, func(d v1alpha1.DraftDelivery) bool { return !d.Done() })
	return m
}

func (m *draftMailing) done() bool {
	return !slices.ContainsFunc(m.current, func(d v1alpha1.DraftDelivery) bool { return !d.Done() })
}

// mailDrafts sends the drafts of the month under review to the reviewers who do not have them yet.
func (r *run) mailDrafts(ctx context.Context, p *progress) error {
	if p.review == nil || len(r.reviewers()) == 0 {
		return nil
	}
	m := r.newDraftMailing(p.next)
	if m.done() {
		return m.save(ctx, m.condition())
	}
	if reason := r.awaited(p); reason != "" {
		return m.save(ctx, falseCondition(v1alpha1.TypeDraftsSent, v1alpha1.ReasonDraftsPending, reason))
	}
	letters, err := r.draftLetters(ctx, p.next)
	if err != nil {
		m.failOpen(err)
		return errors.Join(err, m.report(ctx))
	}
	if len(letters.parts) == 0 {
		return m.save(ctx, falseCondition(v1alpha1.TypeDraftsSent, v1alpha1.ReasonDraftsPending, p.next.String()+" has nothing to bill so far"))
	}
	err = m.send(ctx, letters)
	return errors.Join(err, m.report(ctx))
}

// awaited returns why the drafts wait for a later run, or "". The last hours of a month, which
// have its monthly fees, become final after its end. The reviewers keep half of the grace period.
func (r *run) awaited(p *progress) string {
	latest := p.next.End().Add(grace(r.spec) / 2)
	if r.Started.Add(objects.Interval(r.CostJob)).After(latest) {
		return ""
	}
	for _, b := range p.review.blockers {
		if b.Reason == statements.ReasonChargesNotFinal || b.Reason == statements.ReasonHoursMissing {
			return fmt.Sprintf("the drafts of %s wait for complete charges (%s), at most until %s", p.next, b.Reason, latest.Format(time.RFC3339))
		}
	}
	return ""
}

// send renders one part at a time, which bounds the memory. It records failed transfers in the
// deliveries, and returns an error only if the status cannot be written.
func (m *draftMailing) send(ctx context.Context, letters draftLetters) error {
	sender, err := m.sender()
	if err != nil {
		m.failOpen(err)
		return nil
	}
	m.restart(letters)
	transfers, cancel := context.WithTimeout(ctx, draftingTime)
	defer cancel()
	for part := range letters.parts {
		waiting := m.waitingFor(part)
		if len(waiting) == 0 {
			continue
		}
		message, err := letters.message(part)
		if err != nil {
			m.failOpen(err)
			return nil
		}
		for _, d := range waiting {
			// Count the copy first: a crash must not lead to unlimited copies.
			d.Unconfirmed++
			if err := m.save(ctx, m.condition()); err != nil {
				d.Unconfirmed--
				return err
			}
			err := m.transfer(transfers, sender, message, d)
			if _, unreachable := errors.AsType[*endpoint.UnreachableError](err); unreachable {
				m.failOpen(err) // More wrong logins could lock the account.
				return nil
			}
		}
	}
	return nil
}

// restart prepares the open deliveries for this run. One that was interrupted starts again if the
// statements are now divided differently, because it could otherwise miss some.
func (m *draftMailing) restart(letters draftLetters) {
	for i := range m.current {
		d := &m.current[i]
		if d.Done() {
			continue
		}
		if d.Unconfirmed >= delivery.MaxUnconfirmed {
			d.Error = errDraftUnconfirmed.Error()
		}
		if d.Division != letters.division {
			d.Division = letters.division
			d.Sent = 0
		}
		d.Messages = int32(len(letters.parts)) //nolint:gosec // They fit in memory.
	}
}

// waitingFor returns the deliveries whose next message is part. After a failure, no later part is.
func (m *draftMailing) waitingFor(part int) (waiting []*v1alpha1.DraftDelivery) {
	for i := range m.current {
		if d := &m.current[i]; !d.Done() && d.Unconfirmed < delivery.MaxUnconfirmed && int(d.Sent) == part {
			waiting = append(waiting, d)
		}
	}
	return waiting
}

// transfer sends the next message of d, and notes the outcome in it.
func (m *draftMailing) transfer(ctx context.Context, sender *smtp.Sender, message smtp.Message, d *v1alpha1.DraftDelivery) error {
	message.To = d.To
	message.ID = delivery.DraftMessageID(m.billing.ClusterID, m.month, fmt.Sprint(d.Division, "/", d.Sent), d.To, message.From)
	send, err := sender.Prepare(message)
	if err == nil {
		err = send(ctx)
	}
	if err == nil {
		d.Sent++
		d.Unconfirmed = 0
		d.Error = ""
		return nil
	}
	if stageOf(err) != delivery.Unconfirmed {
		d.Unconfirmed--
	}
	d.Error = deliveries.Printable(err.Error())
	return err
}

func (m *draftMailing) failOpen(err error) {
	for i := range m.current {
		if d := &m.current[i]; !d.Done() {
			d.Error = deliveries.Printable(err.Error())
		}
	}
}

func (m *draftMailing) condition() metav1.Condition {
	if m.done() {
		return metav1.Condition{
			Type: v1alpha1.TypeDraftsSent, Status: metav1.ConditionTrue, Reason: v1alpha1.ReasonDraftsSent,
			Message: fmt.Sprintf("the drafts of %s were sent", m.month),
		}
	}
	var failures []string
	for _, d := range m.current {
		if d.Error != "" {
			failures = append(failures, d.To+": "+d.Error)
		}
	}
	if len(failures) == 0 {
		return falseCondition(v1alpha1.TypeDraftsSent, v1alpha1.ReasonDraftsPending, fmt.Sprintf("the drafts of %s are being sent", m.month))
	}
	return falseCondition(v1alpha1.TypeDraftsSent, v1alpha1.ReasonDraftsFailed, fmt.Sprintf("cannot send the drafts of %s to %s", m.month, strings.Join(failures, "\n")))
}

// report stores the outcome even during shutdown, because the next run repeats what is not stored.
func (m *draftMailing) report(ctx context.Context) error {
	if ctx.Err() != nil {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), recordTimeout)
		defer cancel()
		return m.save(ctx, m.condition())
	}
	c := m.condition()
	err := m.save(ctx, c)
	if c.Status == metav1.ConditionTrue {
		m.emit(ctx, execution.Normal(c.Reason, c.Message))
		return err
	}
	m.emit(ctx, execution.Warning(c.Reason, c.Message))
	return err
}

func (m *draftMailing) save(ctx context.Context, c metav1.Condition) error {
	return m.updateStatus(ctx, func(j *v1alpha1.CostJob, s *v1alpha1.MonthCloseStatus) {
		if s.Review == nil || monthOf(s.Review.Month) != m.month {
			s.Review = &v1alpha1.ReviewStatus{Month: v1alpha1.Month(m.month.String())}
		}
		s.Review.Drafts = slices.Concat(m.current, m.former)
		j.Report(c)
	})
}

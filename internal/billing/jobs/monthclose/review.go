package monthclose

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/execution"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// How many held totals a message describes, and how many the status lists, as in the CRD.
const (
	maxHeldInMessage = 10
	maxHeldInStatus  = 100
)

// A review is the state of a month that has ended and is still open.
type review struct {
	hold     statements.Hold
	blockers []bill.Blocker
}

// checkInGrace finds the holds of a month in its grace period, so that they can be approved
// before it is due.
func (r *run) checkInGrace(ctx context.Context, p *progress) error {
	if r.spec.Review == nil || r.Started.Before(p.next.End()) {
		return nil
	}
	q, err := r.request(ctx, p.next)
	if err != nil {
		return err
	}
	q.DryRun = true
	result, err := statements.Close(ctx, r.billing, q)
	if refusal, ok := errors.AsType[*bill.RefusalError](err); ok {
		p.review = &review{hold: result.Hold, blockers: refusal.Blockers}
		return nil
	}
	if err != nil {
		return fmt.Errorf("cannot check %s: %w", p.next, err)
	}
	return nil
}

// storedReview returns the status of a month's review at the start of the run, which may be empty.
func (r *run) storedReview(month bill.Month) v1alpha1.ReviewStatus {
	s := r.CostJob.Status.MonthClose
	if s == nil || s.Review == nil || monthOf(s.Review.Month) != month {
		return v1alpha1.ReviewStatus{}
	}
	return *s.Review
}

// setReview writes the holds to the status, and removes the review of a month that is closed.
func (r *run) setReview(j *v1alpha1.CostJob, s *v1alpha1.MonthCloseStatus, p *progress) {
	if s.Review != nil && (r.spec.Review == nil || monthOf(s.Review.Month) != p.next) {
		s.Review = nil
		meta.RemoveStatusCondition(&j.Status.Conditions, v1alpha1.TypeDraftsSent)
	}
	if len(r.reviewers()) == 0 {
		meta.RemoveStatusCondition(&j.Status.Conditions, v1alpha1.TypeDraftsSent)
		if s.Review != nil {
			s.Review.Drafts = slices.DeleteFunc(s.Review.Drafts, func(d v1alpha1.DraftDelivery) bool { return !d.Done() })
		}
	}
	if !p.withoutDrafts.IsZero() {
		j.Report(falseCondition(v1alpha1.TypeDraftsSent, v1alpha1.ReasonClosedWithoutDrafts, describeWithoutDrafts(p.withoutDrafts)))
	}
	if p.review == nil {
		return
	}
	hold := p.review.hold
	s.Review = cmp.Or(s.Review, &v1alpha1.ReviewStatus{Month: v1alpha1.Month(p.next.String())})
	s.Review.Approval = hold.Approval
	s.Review.Approved = hold.Approved
	s.Review.HeldTotals = int32(len(hold.Changes)) //nolint:gosec // They fit in memory.
	s.Review.Held = nil
	for _, c := range hold.Changes[:min(len(hold.Changes), maxHeldInStatus)] {
		s.Review.Held = append(s.Review.Held, v1alpha1.HeldTotal{
			Account: c.AccountName, Namespace: c.Namespace, Currency: c.Currency,
			Total: c.Format(c.After), PreviousTotal: c.Format(c.Before), LargestChanges: c.Sources(),
		})
	}
}

// announceReview emits the events for holds that are new, and for a close without drafts.
func (r *run) announceReview(ctx context.Context, p *progress) {
	if !p.withoutDrafts.IsZero() {
		r.emit(ctx, execution.Warning(v1alpha1.ReasonClosedWithoutDrafts, describeWithoutDrafts(p.withoutDrafts)))
	}
	if p.review == nil {
		return
	}
	hold := p.review.hold
	if len(hold.Changes) == 0 || hold.Approved || hold.Approval == r.storedReview(p.next).Approval {
		return
	}
	r.emit(ctx, execution.Warning(statements.ReasonNeedsReview,
		fmt.Sprintf("%s has totals that need approval: %d; status.monthClose.review lists them. %s", p.next, len(hold.Changes), r.approvalAdvice(hold))))
}

func describeWithoutDrafts(month bill.Month) string {
	return fmt.Sprintf("%s was closed before its drafts had reached every address in spec.monthClose.review.to", month)
}

// describeHold returns a line for each of the first limit totals that need approval, and one that
// says how to approve them.
func (r *run) describeHold(hold statements.Hold, limit int) (lines []string) {
	if len(hold.Changes) == 0 || hold.Approved {
		return nil
	}
	for _, c := range hold.Changes[:min(len(hold.Changes), limit)] {
		lines = append(lines, fmt.Sprintf("%s (%s): %s", statements.ReasonNeedsReview, cmp.Or(c.AccountName, c.Namespace), c.Describe()))
	}
	if more := len(hold.Changes) - limit; more > 0 {
		lines = append(lines, fmt.Sprintf("%s: %d smaller changes are held too.", statements.ReasonNeedsReview, more))
	}
	return append(lines, r.approvalAdvice(hold))
}

func (r *run) approvalAdvice(hold statements.Hold) string {
	advice := fmt.Sprintf("To approve the held totals: kubectl annotate costjob %s -n %s --overwrite %s=%s",
		r.CostJob.Name, r.CostJob.Namespace, v1alpha1.AnnotationApproveClose, hold.Approval)
	month := hold.Approval[:len("2027-01")]
	if strings.HasPrefix(r.CostJob.Annotations[v1alpha1.AnnotationApproveClose], month) {
		return "The current approval is not that of these totals. " + advice
	}
	return advice
}

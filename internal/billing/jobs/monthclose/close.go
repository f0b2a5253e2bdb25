package monthclose

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/audit"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// ReasonCloseMissing blocks a month that the CostJob has seen closed, but the database has not,
// or one that its predecessor may have closed. Closing it again would reuse the numbers of
// statements that may have been sent.
const ReasonCloseMissing = "CloseMissing"

// progress records which months are closed, and why the next one is not.
type progress struct {
	lastClosed bill.Month // Zero if none is.
	next       bill.Month
	replaced   bool           // Another CostJob ran before this one.
	blockers   []bill.Blocker // What blocks the close of next.
	err        error          // The error from closing next.

	hold          statements.Hold // From the last attempt to close.
	review        *review         // Of next; nil unless it has ended and the spec asks for a review.
	withoutDrafts bill.Month      // The last month that this run closed before its drafts were sent.
}

func (r *run) start(ctx context.Context) (*progress, error) {
	p := &progress{}
	err := r.billing.Read(ctx, store.Scope{}, func(snap *store.Snapshot) (err error) {
		p.lastClosed, err = snap.LastClosed(ctx)
		return err
	})
	if err != nil {
		return nil, err
	}
	if p.next, p.replaced, err = r.queue.Start(ctx, string(r.CostJob.UID), monthOf(r.spec.FirstMonth), p.lastClosed, r.Started); err != nil {
		return nil, err
	}
	if p.lastClosed >= p.next {
		p.next = p.lastClosed.Next()
	}
	return p, nil
}

// closeDue closes months in order, until one is not due or has blockers.
func (r *run) closeDue(ctx context.Context, p *progress) error {
	if s := r.CostJob.Status.MonthClose; s != nil && monthOf(s.LastClosed) > p.lastClosed {
		p.lastClosed = monthOf(s.LastClosed)
		p.blockers = []bill.Blocker{{
			Reason: ReasonCloseMissing, Subject: string(s.LastClosed),
			Message: "This month was closed, but is open in the database. Restore a newer backup, or close it with kubectl finops close, which issues its statements again.",
		}}
		return nil
	}
	for ; !r.Started.Before(p.next.End().Add(grace(r.spec))); p.next = p.next.Next() {
		err := r.closeNext(ctx, p)
		if refusal, ok := errors.AsType[*bill.RefusalError](err); ok {
			r.block(p, refusal.Blockers)
			return nil
		}
		if err != nil {
			return fmt.Errorf("cannot close %s: %w", p.next, err)
		}
	}
	return r.checkInGrace(ctx, p)
}

func (r *run) block(p *progress, blockers []bill.Blocker) {
	p.blockers = unattended(blockers)
	// A month with CloseMissing may have been issued, so it gets no drafts.
	if r.spec.Review != nil && blockers[0].Reason != ReasonCloseMissing {
		p.review = &review{hold: p.hold, blockers: blockers}
	}
}

// request returns the complete request for the close of a month.
func (r *run) request(ctx context.Context, month bill.Month) (statements.CloseRequest, error) {
	q := request(r.spec, month, r.Started)
	q.Approval = strings.TrimSpace(r.CostJob.Annotations[v1alpha1.AnnotationApproveClose])
	s := audit.Settings{Database: r.Settings.Database, ClusterID: r.billing.ClusterID, Aggregation: r.billing.Aggregation}
	var err error
	if q.HoldAbove, err = threshold(r.spec); err != nil {
		return q, err
	}
	if _, s.OtherLedgers, err = postgres.Locate(ctx, s.Database); err != nil {
		return q, err
	}
	q.Duplicates, err = audit.DuplicateLedgers(ctx, s, audit.Request{From: month.Start(), To: month.End()})
	return q, err
}

func (r *run) closeNext(ctx context.Context, p *progress) error {
	q, err := r.request(ctx, p.next)
	if err != nil {
		return err
	}
	// A close covers all earlier months. A new installation leaves them open for a backfill or a
	// restore until there is something to bill.
	if p.lastClosed.IsZero() {
		dryRun := q
		dryRun.DryRun = true
		preview, err := statements.Close(ctx, r.billing, dryRun)
		p.hold = preview.Hold
		if err != nil {
			return err
		}
		if len(preview.Statements) == 0 {
			return nil
		}
	}
	// A restore of the cluster creates the CostJob again, possibly without its status.
	if p.replaced && !r.CostJob.CreationTimestamp.Time.Before(q.Month.End().Add(q.Grace)) {
		return bill.Refuse(bill.Blocker{
			Reason: ReasonCloseMissing, Subject: q.Month.String(),
			Message: "This month was due before this CostJob replaced another, which may have closed it. " +
				"If the database was restored, restore a newer backup. To go on with this database, close the month with kubectl finops close.",
		})
	}
	closed, err := statements.Close(ctx, r.billing, q)
	p.hold = closed.Hold
	if err != nil {
		return err
	}
	if closed.Created && len(closed.Statements) > 0 && !r.newDraftMailing(q.Month).done() {
		p.withoutDrafts = q.Month
	}
	p.lastClosed = q.Month
	r.Log.Info("The month is closed", "month", closed.Period, "statements", len(closed.Statements), "byThisRun", closed.Created)
	return nil
}

var allowHint = regexp.MustCompile(`To close anyway, add (--allow \w+)\.$`)

// unattended adapts the advice of blockers, which is written for the close command.
func unattended(blockers []bill.Blocker) []bill.Blocker {
	for i := range blockers {
		b := &blockers[i]
		b.Message = allowHint.ReplaceAllString(b.Message, "To close anyway, run kubectl finops close with $1.")
		switch b.Reason {
		case statements.ReasonEarlierMonthOpen:
			b.Message = "This month precedes the CostJob's first month and has something to bill. Close it with kubectl finops close, or set spec.monthClose.firstMonth to close and deliver it."
		case statements.ReasonMixedCurrencies:
			b.Message += " If this is intended, list it in spec.monthClose.mixedCurrencies."
		case statements.ReasonCurrencyUnknown:
			b.Message += " That is a flag of kubectl finops close."
		}
	}
	return blockers
}

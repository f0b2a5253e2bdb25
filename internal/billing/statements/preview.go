package statements

import (
	"context"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// A Preview is what Close would issue if nothing blocked it.
type Preview struct {
	Closed     bool                  // The month is closed, so the other fields are empty.
	Statements []statement.Statement // Without numbers.
	Hold       Hold

	Blockers, Warnings []bill.Blocker
}

// ReadPreview is like a dry run of Close, but also returns the statements of a month with blockers.
func ReadPreview(ctx context.Context, db *store.Store, q CloseRequest) (Preview, error) {
	if err := q.Validate(); err != nil {
		return Preview{}, err
	}
	var p Preview
	err := db.Read(ctx, store.Scope{}, func(snap *store.Snapshot) error {
		history, err := snap.Closes(ctx)
		if err != nil {
			return err
		}
		if history.Closed(q.Month) {
			p.Closed = true
			return nil
		}
		d, err := newDraft(ctx, snap, history, q)
		if err != nil {
			return err
		}
		if err := d.complete(ctx, snap); err != nil {
			return err
		}
		if err := d.markExamples(ctx, snap); err != nil {
			return err
		}
		p = Preview{Statements: d.statements, Hold: d.hold, Blockers: d.blockers, Warnings: d.warnings}
		return nil
	})
	return p, err
}

// Drafts returns the statements that [List] would return for f.Month and f.Account if that month
// were closed now, without numbers. A closed month has none, and one that has not ended is refused
// without f.Provisional. Blockers are not checked, because they concern the whole cluster.
func Drafts(ctx context.Context, snap *store.Snapshot, f Filter, now time.Time) ([]statement.Statement, error) {
	if now.Before(f.Month.Start()) || now.Before(f.Month.End()) && !f.Provisional {
		return nil, bill.Refuse(bill.Blocker{Reason: ReasonMonthNotOver, Subject: f.Month.String(), Message: "A month has drafts once it has ended."})
	}
	var accountUID string
	if f.Account != "" {
		account, err := snap.Account(ctx, f.Account)
		if err != nil {
			return nil, err
		}
		accountUID = account.UID
	}
	history, err := snap.Closes(ctx)
	if err != nil {
		return nil, err
	}
	if history.Closed(f.Month) {
		return []statement.Statement{}, nil
	}
	cluster := snap.Cluster() // Idle shares and pooled terms depend on other namespaces.
	d, err := newUncheckedDraft(ctx, cluster, history, CloseRequest{Month: f.Month, Now: now, provisional: f.Provisional})
	if err != nil {
		return nil, err
	}
	d.statements = slices.DeleteFunc(d.statements, func(s statement.Statement) bool {
		return accountUID != "" && s.AccountUID != accountUID || !inScope(snap, &s)
	})
	if err := d.markExamples(ctx, cluster); err != nil {
		return nil, err
	}
	if f.WithoutLines {
		for i := range d.statements {
			d.statements[i].Lines = nil
		}
		return d.statements, nil
	}
	if err := d.addDetails(ctx, cluster); err != nil {
		return nil, err
	}
	return d.statements, nil
}

// inScope applies the conditions of statements.sql to a draft. Change both together.
func inScope(snap *store.Snapshot, s *statement.Statement) bool {
	if snap.Scope.All() {
		return true
	}
	return s.AccountUID == "" && snap.Scope.Contains(s.Namespace) &&
		!slices.ContainsFunc(s.Lines, func(l statement.Line) bool { return !snap.Owns(l.UID) })
}

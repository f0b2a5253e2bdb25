package api

import (
	"context"
	"io"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/internal/billing/explain"
	"github.com/provider-finops/provider-finops/internal/billing/export"
	"github.com/provider-finops/provider-finops/internal/billing/inspect"
	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// A Database computes Reports, each in one read-only transaction.
type Database struct {
	Store   *store.Store
	Scope   store.Scope
	Account string                        // If set, bills, statements and exports are those of this BillingAccount.
	Cluster func() (client.Client, error) // Only Impact needs it.
	Now     time.Time
	Warn    func(warning string) // May be nil. It is called before any output.
}

func read[T any](ctx context.Context, d Database, query func(*store.Snapshot) (T, error)) (result T, err error) {
	err = d.Store.Read(ctx, d.Scope, func(s *store.Snapshot) (err error) {
		result, err = query(s)
		return err
	})
	return result, err
}

// accountsOmitted is the warning for a Scope with NoAccounts. The page recognizes it by its
// first words, and must do so across releases, so keep them.
const accountsOmitted = "BillingAccounts are left out: their statements, pooled monthly terms, discounts, shortfalls and prepaid credits " +
	"need the permission to get all billingaccounts.finops.stakater.com"

// readSums is read for the reports in which a wrong namespace would read as zero, and which
// can have the amounts of accounts.
func readSums[T any](ctx context.Context, d Database, query func(*store.Snapshot) (T, error)) (T, error) {
	return read(ctx, d, func(s *store.Snapshot) (result T, _ error) {
		if err := s.CheckNamespaces(ctx, d.Warn); err != nil {
			return result, err
		}
		if !s.Scope.NoAccounts || !s.Scope.All() {
			return query(s)
		}
		limited, err := s.WithoutAccounts(ctx)
		if err != nil {
			return result, err
		}
		if !limited.Scope.All() && d.Warn != nil {
			d.Warn(accountsOmitted)
		}
		return query(limited)
	})
}

// examplePrices is the warning about charges at example rates. The page recognizes it by its first words.
const examplePrices = "Example prices apply to usage in this period; the month does not close until it is re-rated with yours"

func (d Database) warnOfExamples(ctx context.Context, s *store.Snapshot, p bill.Period) error {
	if d.Warn == nil {
		return nil
	}
	shown, err := s.ShowsExamplePrices(ctx, p)
	if shown {
		d.Warn(examplePrices)
	}
	return err
}

// readBill is readSums for a report on the charges of a period.
func readBill[T any](ctx context.Context, d Database, q report.Query, query func(context.Context, *store.Snapshot, report.Query) (T, error)) (T, error) {
	q.Account = d.Account
	return readSums(ctx, d, func(s *store.Snapshot) (T, error) {
		result, err := query(ctx, s, q)
		if err != nil {
			return result, err
		}
		return result, d.warnOfExamples(ctx, s, q.Period)
	})
}

// Bill returns a bill as a tree.
func (d Database) Bill(ctx context.Context, q report.Query) (report.Bill, error) {
	return readBill(ctx, d, q, report.ReadBill)
}

// Groups returns a bill grouped by q.By.
func (d Database) Groups(ctx context.Context, q report.Query) (Groups, error) {
	b, err := readBill(ctx, d, q, report.ReadGroupedBill)
	if err != nil {
		return Groups{}, err
	}
	return Groups{Summary: b.Summary, Items: b.Items.Groups(), Name: b.Items.Name}, nil
}

// Diff compares two periods.
func (d Database) Diff(ctx context.Context, c report.Comparison) (bill.Diff, error) {
	return readSums(ctx, d, func(s *store.Snapshot) (bill.Diff, error) {
		return c.Diff(func(q report.Query) (report.GroupedBill, error) {
			q.Account = d.Account
			return report.ReadGroupedBill(ctx, s, q)
		})
	})
}

// Explain shows how a Subscription's charges were computed.
func (d Database) Explain(ctx context.Context, q explain.Request) (explain.Report, error) {
	return read(ctx, d, func(s *store.Snapshot) (explain.Report, error) { return explain.Build(ctx, s, q) })
}

// ExplainAccount shows how a month of d.Account is settled.
func (d Database) ExplainAccount(ctx context.Context, month bill.Month) (explain.Account, error) {
	return read(ctx, d, func(s *store.Snapshot) (explain.Account, error) {
		return explain.BuildAccount(ctx, s, d.Account, month, d.Now)
	})
}

// Statements lists the issued statements.
func (d Database) Statements(ctx context.Context, f statements.Filter) (StatementList, error) {
	return d.listStatements(ctx, f, statements.List)
}

// Drafts lists the statements that closing f.Month would issue now.
func (d Database) Drafts(ctx context.Context, f statements.Filter) (StatementList, error) {
	return d.listStatements(ctx, f, func(ctx context.Context, s *store.Snapshot, f statements.Filter) ([]statement.Statement, error) {
		if err := d.warnOfExamples(ctx, s, f.Month.Period()); err != nil {
			return nil, err
		}
		return statements.Drafts(ctx, s, f, d.Now)
	})
}

func (d Database) listStatements(ctx context.Context, f statements.Filter,
	find func(context.Context, *store.Snapshot, statements.Filter) ([]statement.Statement, error),
) (StatementList, error) {
	f.Account = d.Account
	return readSums(ctx, d, func(s *store.Snapshot) (list StatementList, err error) {
		last, err := s.LastClosed(ctx)
		if err != nil {
			return list, err
		}
		list.LastClosed = statement.Optional(last.String())
		list.Statements, err = find(ctx, s, f)
		return list, err
	})
}

// Impact previews the deletion of Subscriptions.
func (d Database) Impact(ctx context.Context, subscriptions []string) (inspect.Impact, error) {
	cluster, err := d.Cluster()
	if err != nil {
		return inspect.Impact{}, err
	}
	return read(ctx, d, func(s *store.Snapshot) (inspect.Impact, error) {
		return inspect.PreviewDeletion(ctx, cluster, s, d.Now, subscriptions)
	})
}

// Export writes a month in the FOCUS format.
func (d Database) Export(ctx context.Context, q export.Request, w io.Writer) (int, error) {
	q.Account = d.Account
	return readSums(ctx, d, func(s *store.Snapshot) (int, error) { return export.Write(ctx, s, q, w) })
}

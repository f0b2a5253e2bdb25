package api

import (
	"context"
	"io"
	"iter"

	"github.com/provider-finops/provider-finops/internal/billing/explain"
	"github.com/provider-finops/provider-finops/internal/billing/export"
	"github.com/provider-finops/provider-finops/internal/billing/inspect"
	"github.com/provider-finops/provider-finops/internal/billing/margin"
	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// Reports returns the billing reports of one scope or BillingAccount. A Database computes them, and a
// Client requests them. Both return a *bill.InputError for an invalid request and a
// *bill.RefusalError for one that a billing rule refuses.
type Reports interface {
	Bill(ctx context.Context, q report.Query) (report.Bill, error)
	Groups(ctx context.Context, q report.Query) (Groups, error)
	Diff(ctx context.Context, c report.Comparison) (bill.Diff, error)
	Explain(ctx context.Context, q explain.Request) (explain.Report, error)
	ExplainAccount(ctx context.Context, month bill.Month) (explain.Account, error)
	Statements(ctx context.Context, f statements.Filter) (StatementList, error)
	Drafts(ctx context.Context, f statements.Filter) (StatementList, error)
	Impact(ctx context.Context, subscriptions []string) (inspect.Impact, error)
	Margin(ctx context.Context, q margin.Query) (margin.Report, error)
	// Export returns the number of rows, or UnknownRows. After an error, the output is incomplete.
	Export(ctx context.Context, q export.Request, w io.Writer) (int, error)
}

// UnknownRows is the row count of an export that was only downloaded.
const UnknownRows = -1

// Groups is a bill that is grouped by keys.
type Groups struct {
	report.Summary

	Items iter.Seq[bill.Group]
	Name  func(uid string) string // NAMESPACE/NAME for a value of the key "subscription".
}

// A StatementList holds statements, the invoices of closed months.
type StatementList struct {
	Statements []statement.Statement `json:"statements"`
	LastClosed statement.Optional    `json:"lastClosed"` // The latest closed month, such as 2027-01.
}

// These response bodies add the fields that the plugin's tables and warnings and the page
// need, but that the plugin's JSON output omits.
type (
	diffBody struct {
		bill.Diff
		meterDescriptions

		Names map[string]string `json:"names"`
	}
	explanationBody struct {
		explain.Report
		meterDescriptions

		Holders int `json:"holders"`
	}
	accountBody struct {
		explain.Account
		meterDescriptions
	}
	statementsBody struct {
		StatementList
		meterDescriptions
	}
	impactBody struct {
		inspect.Impact

		Total       bill.Sums `json:"total"`
		OrphanNames []string  `json:"orphanNames"`
		Warnings    []string  `json:"warnings"`
	}
)

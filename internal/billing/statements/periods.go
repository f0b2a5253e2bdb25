package statements

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// A closing records that a month was closed, that is, invoiced. It is a row of
// billing_periods.
type closing struct {
	Period          time.Time
	Issuer          string
	IssuerDetails   statement.IssuerDetails
	NumberPrefix    string
	AssumedCurrency string
	Statements      int64
	FormatVersion   int
}

// closings are the closes of a cluster, oldest first.
type closings []closing

func readClosings(ctx context.Context, snap *report.Snapshot) (closings, error) {
	return query[closing](ctx, snap, "the closed months", `
		SELECT period, issuer, coalesce(assumed_currency, '') AS assumed_currency, statement_count AS statements, format_version,
		       coalesce(issuer_details, '{}') AS issuer_details, coalesce(number_prefix, '') AS number_prefix
		  FROM billing_periods WHERE cluster_id = @cluster_id ORDER BY period`, nil)
}

// last returns the latest closed month, or the zero Period.
func (c closings) last() bill.Period {
	if len(c) == 0 {
		return bill.Period{}
	}
	return bill.MonthOf(c[len(c)-1].Period)
}

func (c closings) closed(month bill.Period) bool { return month.From.Before(c.last().To) }

// billingMonth returns month if it is open, or else the first open month.
func (c closings) billingMonth(month bill.Period) bill.Period {
	if c.closed(month) {
		return bill.MonthOf(c.last().To)
	}
	return month
}

func (c closings) issuer(clusterID string) string {
	if len(c) == 0 {
		return clusterID
	}
	return c[len(c)-1].Issuer
}

// issued returns the number of statements so far.
func (c closings) issued() (count int64) {
	for _, each := range c {
		count += each.Statements
	}
	return count
}

// LastClosed returns the latest closed month, or the zero Period. All earlier months
// are closed too.
func LastClosed(ctx context.Context, snap *report.Snapshot) (bill.Period, error) {
	history, err := readClosings(ctx, snap)
	return history.last(), err
}

// Issuer returns the default issuer: that of the previous close, or else the cluster id.
func Issuer(ctx context.Context, snap *report.Snapshot) (string, error) {
	history, err := readClosings(ctx, snap)
	return history.issuer(snap.ClusterID), err
}

// earlierOpenMonths returns the starts of the months that must be closed before month.
func earlierOpenMonths(ctx context.Context, snap *report.Snapshot, history closings, month bill.Period) ([]time.Time, error) {
	return query[time.Time](ctx, snap, "the open months", sqlFile("open_months"), pgx.NamedArgs{"from": history.last().To, "to": month.From})
}

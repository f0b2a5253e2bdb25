package store

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// A Close records that a month was closed, that is, invoiced. It also closes all earlier
// months. It is a row of billing_periods.
type Close struct {
	Period          bill.Month
	Issuer          string
	IssuerDetails   statement.IssuerDetails
	NumberPrefix    string
	AssumedCurrency string
	Statements      int64
	FormatVersion   int
}

// Closes are those of a cluster, oldest first.
type Closes []Close

// Closes returns all closes of the cluster, whatever the scope.
func (s *Snapshot) Closes(ctx context.Context) (Closes, error) {
	return postgres.All[Close](ctx, s.Tx, s.Query("the closed months", sqlFile("closes"), nil))
}

// Last returns the latest closed month, or the zero value.
func (c Closes) Last() bill.Month {
	if len(c) == 0 {
		return 0
	}
	return c[len(c)-1].Period
}

// FirstOpen returns the month after the last close, or the zero Month if none is closed.
func (c Closes) FirstOpen() bill.Month {
	if len(c) == 0 {
		return 0
	}
	return c.Last().Next()
}

// Closed reports whether a month is closed.
func (c Closes) Closed(month bill.Month) bool { return month <= c.Last() }

// Covering returns the close that closed a month, or the zero value if the month is open.
func (c Closes) Covering(month bill.Month) Close {
	for _, each := range c {
		if each.Period >= month {
			return each
		}
	}
	return Close{}
}

// BillingMonth returns the month that bills a new adjustment of a month: that month if it is
// open, or else the first open one.
func (c Closes) BillingMonth(month bill.Month) bill.Month {
	if c.Closed(month) {
		return c.FirstOpen()
	}
	return month
}

// Issuer returns the default issuer: that of the last close, or else the cluster id.
func (c Closes) Issuer(clusterID string) string {
	if len(c) == 0 {
		return clusterID
	}
	return c[len(c)-1].Issuer
}

// Issued returns the number of statements.
func (c Closes) Issued() (count int64) {
	for _, each := range c {
		count += each.Statements
	}
	return count
}

// LastClosed returns the latest closed month, or the zero value.
func (s *Snapshot) LastClosed(ctx context.Context) (bill.Month, error) {
	closes, err := s.Closes(ctx)
	if err != nil {
		return 0, err
	}
	return closes.Last(), nil
}

// Closed reports whether all months of a period are closed.
func (s *Snapshot) Closed(ctx context.Context, p bill.Period) (bool, error) {
	closes, err := s.Closes(ctx)
	if err != nil {
		return false, err
	}
	return !p.To.After(closes.Last().End()), nil
}

// Cutoffs returns the last hour of each Subscription that the closes through a month billed.
func (s *Snapshot) Cutoffs(ctx context.Context, month bill.Month) (map[string]time.Time, error) {
	const sql = "SELECT subscription_uid::text AS uid, max(last_hour) AS last_hour FROM billing_cutoffs WHERE cluster_id = @cluster_id AND period <= @period GROUP BY 1"
	last := map[string]time.Time{}
	err := postgres.Each(ctx, s.Tx, s.Query("the cut-offs", sql, pgx.NamedArgs{"period": month.Start()}), func(c *postgres.Cutoff) error {
		last[c.UID] = c.LastHour
		return nil
	})
	return last, err
}

// LateHours returns, for each Subscription in scope, the hours before a time in which it
// has charges that are on no statement yet.
func (s *Snapshot) LateHours(ctx context.Context, before time.Time) ([]postgres.Cutoff, error) {
	return postgres.All[postgres.Cutoff](ctx, s.Tx, s.Query("the cut-offs", sqlFile("late_hours"), pgx.NamedArgs{"before": before}))
}

package report

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// A MonthTotal is the sum of one Subscription's charges and adjustments in one currency.
type MonthTotal struct {
	UID      string
	Currency string
	Micros   *int64 // Nil if the sum exceeds 64 bits.
}

// MonthTotals returns the totals of a month, including zero ones, for the given
// Subscriptions and for all that have an adjustment in it. It runs one statement.
func MonthTotals(ctx context.Context, db postgres.DB, clusterID string, month bill.Month, uids []string) ([]MonthTotal, error) {
	return postgres.All[MonthTotal](ctx, db, postgres.NewQuery("add up the totals of "+month.String(), sqlFile("month_totals"),
		pgx.StrictNamedArgs{"cluster_id": clusterID, "from": month.Start(), "to": month.End(), "uids": uids}))
}

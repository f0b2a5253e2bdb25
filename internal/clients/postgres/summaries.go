package postgres

import (
	"context"
	"iter"
	"math/big"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// A SummaryQuery selects the charges to sum. Hour and Day must be within Month.
type SummaryQuery struct {
	ClusterID string

	// SubscriptionUID selects one Subscription; empty selects all.
	SubscriptionUID string

	Hour, Day, Month Hours
}

// A Summary holds the charge totals of one Subscription and source. They are in
// millionths of the currency unit and may exceed int64.
type Summary struct {
	UID              string
	Source           meter.Name
	Hour, Day, Month *big.Int

	// The alphabetically first and last currency codes of the month's rows, or
	// empty if no row has a currency.
	FirstCurrency, LastCurrency string
	SomeWithoutCurrency         bool
}

// Summaries streams the totals of the Subscriptions that have charges in the month,
// ordered by UID and source. It runs one statement.
func Summaries(ctx context.Context, db DB, q SummaryQuery) iter.Seq2[Summary, error] {
	return Stream[Summary](ctx, db, NewQuery("sum the charges", sqlFile("summaries"), pgx.StrictNamedArgs{
		"cluster_id": q.ClusterID, "uid": q.SubscriptionUID,
		"hour_start": q.Hour.First, "hour_end": q.Hour.End,
		"day_start": q.Day.First, "day_end": q.Day.End,
		"month_start": q.Month.First, "month_end": q.Month.End,
	}))
}

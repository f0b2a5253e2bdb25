package postgres

import (
	"context"
	"iter"
	"math/big"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// A SummaryQuery selects the charges to sum.
type SummaryQuery struct {
	ClusterID string

	// SubscriptionUID selects one Subscription; empty selects all.
	SubscriptionUID string

	// Hour is the start of the hour. Its UTC day and month are summed too.
	Hour time.Time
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
		"hour": q.Hour, "day": q.Hour.UTC().Day(), "month": bill.MonthOf(q.Hour).Start(),
	}))
}

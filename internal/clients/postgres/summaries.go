package postgres

import (
	"context"
	_ "embed"
	"fmt"
	"iter"
	"math/big"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"
)

//go:embed sql/summaries.sql
var summariesSQL string

// A SummaryQuery selects the charges to sum. Hour and Day must be within Month.
type SummaryQuery struct {
	ClusterID string

	// SubscriptionUID selects one Subscription; empty selects all.
	SubscriptionUID string

	Hour, Day, Month Hours
}

// A Summary holds the charge totals of one Subscription and source, which is the fee or
// a usage meter. They are in millionths of the currency unit and may exceed int64.
type Summary struct {
	UID              string
	Source           string
	Hour, Day, Month *big.Int

	// The alphabetically first and last currency codes of the month's rows, or
	// empty if no row has a currency.
	FirstCurrency, LastCurrency string
	SomeWithoutCurrency         bool
}

type summaryRow struct {
	UID                 string `db:"uid"`
	Source              string
	Hour, Day, Month    pgtype.Numeric
	FirstCurrency       string
	LastCurrency        string
	SomeWithoutCurrency bool
}

// Summaries streams the totals of the Subscriptions that have charges in the month,
// ordered by UID and source. It runs one statement.
func Summaries(ctx context.Context, db DB, q SummaryQuery) iter.Seq2[Summary, error] {
	return func(yield func(Summary, error) bool) {
		rows, err := db.Query(ctx, summariesSQL, pgx.StrictNamedArgs{
			"cluster_id": q.ClusterID, "uid": q.SubscriptionUID,
			"hour_start": q.Hour.First, "hour_end": q.Hour.End,
			"day_start": q.Day.First, "day_end": q.Day.End,
			"month_start": q.Month.First, "month_end": q.Month.End,
		})
		if err != nil {
			yield(Summary{}, fmt.Errorf("cannot sum the charges: %w", err))
			return
		}
		defer rows.Close()

		for rows.Next() {
			row, err := pgx.RowToStructByName[summaryRow](rows)
			if err != nil {
				yield(Summary{}, fmt.Errorf("cannot sum the charges: %w", err))
				return
			}
			if !yield(row.summary(), nil) {
				return
			}
		}
		if err := rows.Err(); err != nil {
			yield(Summary{}, fmt.Errorf("cannot sum the charges: %w", err))
		}
	}
}

func (r summaryRow) summary() Summary {
	return Summary{
		UID:                 r.UID,
		Source:              r.Source,
		Hour:                numericToRat(r.Hour).Num(), // Always an integer.
		Day:                 numericToRat(r.Day).Num(),
		Month:               numericToRat(r.Month).Num(),
		FirstCurrency:       r.FirstCurrency,
		LastCurrency:        r.LastCurrency,
		SomeWithoutCurrency: r.SomeWithoutCurrency,
	}
}

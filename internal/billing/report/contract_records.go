package report

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
)

// A recordIndex locates the contract records of the months from a time on. A record has every
// Subscription, so searching the closes again for each month of a trend would be slow.
type recordIndex struct {
	from    time.Time
	byMonth map[int64]recordLocation // By the Unix time of its start.
}

// A recordLocation is a row of contract_records.sql.
type recordLocation struct {
	Month, Period time.Time
	Index         int
}

// readRecord returns how the newest close that settled a closed month applied its contracts, or nil.
func (c *Contracts) readRecord(ctx context.Context, month bill.Month) (*contract.Record, error) {
	s := c.snapshot
	what := "the contracts of " + month.String()
	if c.records.byMonth == nil || month.Start().Before(c.records.from) {
		index := recordIndex{from: month.Start(), byMonth: map[int64]recordLocation{}}
		q := s.Query(what, sqlFile("contract_records"), pgx.NamedArgs{"from": month.Start(), "through": c.closes.Last().Start()})
		if err := postgres.Each(ctx, s.Tx, q, func(l *recordLocation) error {
			index.byMonth[l.Month.Unix()] = *l
			return nil
		}); err != nil {
			return nil, err
		}
		c.records = index
	}
	l, recorded := c.records.byMonth[month.Start().Unix()]
	if !recorded {
		return nil, nil //nolint:nilnil // Having no record is not an error.
	}
	const sql = "SELECT contracts -> @index::int FROM billing_periods WHERE cluster_id = @cluster_id AND period = @period"
	return postgres.One[*contract.Record](ctx, s.Tx, s.Query(what, sql, pgx.NamedArgs{"period": l.Period, "index": l.Index}))
}

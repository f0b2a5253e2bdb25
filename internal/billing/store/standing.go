package store

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
)

// Standing returns what an edit of the account with a uid is checked against. An empty uid is
// that of a new account.
func (s *Snapshot) Standing(ctx context.Context, uid string, now time.Time) (standing contract.Standing, err error) {
	if standing.Ended, err = s.EndedMonths(ctx, now); err != nil {
		return standing, err
	}
	if uid == "" {
		return standing, nil
	}
	histories, err := s.accountHistories(ctx, uid)
	if err != nil {
		return standing, err
	}
	if len(histories) == 0 {
		return standing, nil
	}
	standing.History = histories[0]
	standing.Drawn, err = s.Drawn(ctx, 0)
	return standing, err
}

// EndedMonths returns the months that are over and not closed. In a cluster that has closed
// none, it returns only the last, and only if a Subscription was activated by its end.
func (s *Snapshot) EndedMonths(ctx context.Context, now time.Time) (ended []bill.Month, _ error) {
	closes, err := s.Closes(ctx)
	if err != nil {
		return nil, err
	}
	current := bill.MonthOf(now)
	if len(closes) > 0 {
		for month := closes.FirstOpen(); month < current; month = month.Next() {
			ended = append(ended, month)
		}
		return ended, nil
	}
	const sql = "SELECT EXISTS (SELECT FROM subscriptions WHERE cluster_id = @cluster_id AND activated_at < @before)"
	billed, err := postgres.One[bool](ctx, s.Tx, s.Query("the Subscriptions", sql, pgx.NamedArgs{"before": current.Start()}))
	if err != nil {
		return nil, err
	}
	if !billed {
		return nil, nil
	}
	return []bill.Month{current.Previous()}, nil
}

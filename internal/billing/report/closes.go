package report

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

type closedMonth struct {
	Period          time.Time
	FormatVersion   int
	AssumedCurrency string
}

// closes are oldest first.
type closes []closedMonth

func (s *Snapshot) closes(ctx context.Context) (closes, error) {
	const sql = "SELECT period, format_version, coalesce(assumed_currency, '') AS assumed_currency FROM billing_periods WHERE cluster_id = @cluster_id ORDER BY period"
	return postgres.All[closedMonth](ctx, s.Tx, s.Query("the closed months", sql, nil))
}

// covering returns the close that covers a month, or the zero value if it is open.
func (c closes) covering(month bill.Period) closedMonth {
	if i := slices.IndexFunc(c, func(m closedMonth) bool { return !m.Period.Before(month.From) }); i >= 0 {
		return c[i]
	}
	return closedMonth{}
}

// firstOpen returns the start of the month after the last close, or the zero time.
func (c closes) firstOpen() time.Time {
	if len(c) == 0 {
		return time.Time{}
	}
	return bill.MonthOf(c[len(c)-1].Period).To
}

// Cutoffs returns the last hour of each Subscription that the closes through a month billed.
func (s *Snapshot) Cutoffs(ctx context.Context, month bill.Period) (map[string]time.Time, error) {
	const sql = "SELECT subscription_uid::text AS uid, max(last_hour) AS last_hour FROM billing_cutoffs WHERE cluster_id = @cluster_id AND period <= @period GROUP BY 1"
	last := map[string]time.Time{}
	return last, postgres.Each(ctx, s.Tx, s.Query("the cut-offs", sql, pgx.NamedArgs{"period": month.From}), func(c *postgres.Cutoff) error {
		last[c.UID] = c.LastHour
		return nil
	})
}

// changedMonths returns the closed months whose idle shares or, with contracts, any of whose
// amounts may have changed since the last close, oldest first. Retention has deleted the
// charges of those in dropped.
func (s *Snapshot) changedMonths(ctx context.Context, all closes, contracts bool) (changed, dropped []bill.Period, err error) {
	if len(all) == 0 {
		return nil, nil, nil
	}
	// Any Subscription's late charges change the shares of the others.
	cluster := s.Cluster()
	last := bill.MonthOf(all[len(all)-1].Period)
	starts, err := postgres.All[time.Time](ctx, cluster.Tx, cluster.Query("the changed months", sqlFile("changed_months"),
		pgx.NamedArgs{"last": last.From, "contracts": contracts}))
	if err != nil {
		return nil, nil, err
	}
	late, err := cluster.LateHours(ctx, last.To)
	if err != nil {
		return nil, nil, err
	}
	for _, hours := range late {
		for month := bill.MonthOf(hours.FirstHour); !month.From.After(hours.LastHour); month = bill.MonthOf(month.To) {
			starts = append(starts, month.From)
		}
	}
	slices.SortFunc(starts, time.Time.Compare)
	for _, start := range slices.CompactFunc(starts, time.Time.Equal) {
		err := s.RequireBilled(ctx, bill.MonthOf(start))
		switch _, refused := errors.AsType[*bill.RefusalError](err); {
		case refused:
			dropped = append(dropped, bill.MonthOf(start))
		case err != nil:
			return nil, nil, err
		default:
			changed = append(changed, bill.MonthOf(start))
		}
	}
	return changed, dropped, nil
}

// LateHours returns, for each Subscription in scope, the hours before a time in which it
// has charges that are on no statement yet.
func (s *Snapshot) LateHours(ctx context.Context, before time.Time) ([]postgres.Cutoff, error) {
	return postgres.All[postgres.Cutoff](ctx, s.Tx, s.Query("the cut-offs", sqlFile("late_hours"), pgx.NamedArgs{"before": before}))
}

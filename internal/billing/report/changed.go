package report

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// changedMonths returns the closed months whose idle shares or, with contracts, any of whose
// amounts may have changed since the last close, oldest first. Retention has deleted the
// charges of those in dropped.
func changedMonths(ctx context.Context, s *store.Snapshot, all store.Closes, contracts bool) (changed, dropped []bill.Month, err error) {
	if len(all) == 0 {
		return nil, nil, nil
	}
	// Any Subscription's late charges change the shares of the others.
	cluster := s.Cluster()
	last := bill.MonthOf(all[len(all)-1].Period.Start())
	starts, err := postgres.All[time.Time](ctx, cluster.Tx, cluster.Query("the changed months", sqlFile("changed_months"),
		pgx.NamedArgs{"last": last.Start(), "contracts": contracts}))
	if err != nil {
		return nil, nil, err
	}
	late, err := cluster.LateHours(ctx, last.End())
	if err != nil {
		return nil, nil, err
	}
	for _, hours := range late {
		for month := bill.MonthOf(hours.FirstHour); !month.Start().After(hours.LastHour); month = month.Next() {
			starts = append(starts, month.Start())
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

package statements

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// earlierOpenMonths returns the starts of the months that must be closed before month.
func earlierOpenMonths(ctx context.Context, snap *store.Snapshot, history store.Closes, month bill.Month) ([]time.Time, error) {
	return query[time.Time](ctx, snap, "the open months", sqlFile("open_months"), pgx.NamedArgs{"from": history.Last().End(), "to": month.Start()})
}

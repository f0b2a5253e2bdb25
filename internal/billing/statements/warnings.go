package statements

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// Warnings returns the [CloseResult.Warnings] that were stored with the close of a month, and
// none if the month has no close of its own.
func Warnings(ctx context.Context, snap *store.Snapshot, month bill.Month) ([]bill.Blocker, error) {
	return query[bill.Blocker](ctx, snap, "the warnings of the close", sqlFile("close_warnings"), pgx.NamedArgs{"period": month.Start()})
}

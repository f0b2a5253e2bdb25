package postgres

import (
	"context"
	"math/big"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/rerating"
)

// A Rerating is the request behind the adjustments of a re-rating.
type Rerating struct {
	ID, Reason, PricesJSON string
	Month                  bill.Month
	Hours                  bill.Period
	RootUID                string   // Empty for all Subscriptions.
	Namespaces             []string // Not nil.
	Meters                 []string // Nil for all that the prices name.

	Covered    map[string]rerating.Coverage
	Quantities []ReratedQuantity
}

// A ReratedQuantity is the stored form of a settlement.Change.
type ReratedQuantity struct {
	IdleCharge

	UID              string
	Billed, Unbilled *big.Int
}

// AddRerating stores a re-rating after the month's earlier ones.
func AddRerating(ctx context.Context, tx pgx.Tx, clusterID string, r Rerating, now time.Time) error {
	earlier, err := One[int64](ctx, tx, NewQuery("count the re-ratings", "SELECT count(*) FROM reratings WHERE cluster_id = $1 AND period = $2", clusterID, r.Month.Start()))
	if err != nil {
		return err
	}
	err = insert(ctx, tx, "reratings", "cluster_id id period subscription_uid namespaces reason prices created_at position meters first_hour end_hour covered has_quantities",
		[]any{
			clusterID, r.ID, r.Month.Start(), binaryUID(r.RootUID), r.Namespaces, r.Reason, r.PricesJSON, now.Truncate(time.Second),
			earlier + 1, r.Meters, r.Hours.From, r.Hours.To, r.Covered, len(r.Quantities) > 0,
		})
	if err != nil {
		return err
	}
	if len(r.Quantities) == 0 { // Skip the copy, so that most re-ratings need no privilege on its table.
		return nil
	}
	scaled := func(n *big.Int) pgtype.Numeric {
		return pgtype.Numeric{Int: n, Exp: -charge.QuantityDigits, Valid: true}
	}
	rows := make([][]any, len(r.Quantities))
	for i, q := range r.Quantities {
		rows[i] = []any{
			clusterID, r.ID, binaryUID(q.UID), q.VersionID, q.OfferingVersionID,
			pgtype.Int8{Int64: q.BookID, Valid: q.BookID != 0},
			q.Start, string(q.Meter), scaled(q.Quantity), scaled(q.Billed), scaled(q.Unbilled),
		}
	}
	return insert(ctx, tx, "rerated_quantities",
		"cluster_id rerating_id subscription_uid subscription_version_id offering_version_id pricebook_id hour meter quantity billed unbilled", rows...)
}

// ReratedQuantities returns the Quantities of a stored re-rating.
func ReratedQuantities(ctx context.Context, db DB, clusterID, id string) ([]ReratedQuantity, error) {
	return All[ReratedQuantity](ctx, db, NewQuery("read the re-rated quantities", sqlFile("rerated_quantities"), pgx.StrictNamedArgs{"cluster_id": clusterID, "id": id}))
}

package postgres

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"
)

// AccountsNamed returns the newest version of each BillingAccount that has had a name, oldest first.
func AccountsNamed(ctx context.Context, db DB, clusterID, name string) ([]ObjectVersion, error) {
	return All[ObjectVersion](ctx, db, NewQuery("read the billing accounts of a name", sqlFile("accounts_named"),
		pgx.StrictNamedArgs{"cluster_id": clusterID, "name": name}))
}

// ClaimAccountName records that uid is the only existing BillingAccount of a name. It reopens
// that account if it was deleted, and marks the others as deleted.
func ClaimAccountName(ctx context.Context, db DB, clusterID string, at time.Time, name, uid string) error {
	return exec(ctx, db, NewQuery("record the billing account of a name", sqlFile("claim_account_name"),
		pgx.StrictNamedArgs{"cluster_id": clusterID, "name": name, "uid": uid, "at": at}))
}

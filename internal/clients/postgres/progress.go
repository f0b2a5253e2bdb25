package postgres

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"
)

// ChargeProgress is how far billing has advanced for one Subscription. A charge run is
// one execution of the job that computes hourly charges. It finalizes past hours, after
// which their charges never change.
type ChargeProgress struct {
	// RunHour is the hour in progress of the cluster's latest charge run, which
	// may still be running. It is nil before the first run.
	RunHour *time.Time

	// FinalBefore is the end of the Subscription's last final hour, or nil.
	FinalBefore *time.Time

	// Running is true while a run holds the ChargeRunLock.
	Running bool
}

// ChargeRunLock identifies the lock that serializes the charge runs of a cluster.
func ChargeRunLock(clusterID string) LockKey {
	return LockKey{Work: "charge-collection", Scope: clusterID}
}

// RecordChargeRun records that a run may finalize the hours before hour. A
// repeated or older hour writes nothing.
func RecordChargeRun(ctx context.Context, db DB, clusterID string, hour, now time.Time) error {
	return exec(ctx, db, NewQuery("record the hour of the charge run", sqlFile("record_charge_run"), pgx.StrictNamedArgs{"cluster_id": clusterID, "hour": hour, "now": now}))
}

// ReadChargeProgress returns one entry for each object uid, in the same order.
func ReadChargeProgress(ctx context.Context, db DB, clusterID string, uids []string) ([]ChargeProgress, error) {
	work, scope := ChargeRunLock(clusterID).advisoryKeys()
	args := pgx.StrictNamedArgs{"cluster_id": clusterID, "uids": uids, "work": work, "scope": scope}
	return All[ChargeProgress](ctx, db, NewQuery("read the charge progress", sqlFile("charge_progress"), args))
}

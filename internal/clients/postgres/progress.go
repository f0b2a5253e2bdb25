package postgres

import (
	"context"
	_ "embed"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
)

var (
	//go:embed sql/record_charge_run.sql
	recordChargeRunSQL string

	//go:embed sql/charge_progress.sql
	chargeProgressSQL string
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
}

// RecordChargeRun records that a run may finalize the hours before hour. A
// repeated or older hour writes nothing.
func RecordChargeRun(ctx context.Context, db DB, clusterID string, hour, now time.Time) error {
	if _, err := db.Exec(ctx, recordChargeRunSQL, pgx.StrictNamedArgs{"cluster_id": clusterID, "hour": hour, "now": now}); err != nil {
		return fmt.Errorf("cannot record the hour of the charge run: %w", err)
	}
	return nil
}

// ReadChargeProgress returns one entry for each object uid, in the same order.
func ReadChargeProgress(ctx context.Context, db DB, clusterID string, uids []string) ([]ChargeProgress, error) {
	rows, err := db.Query(ctx, chargeProgressSQL, pgx.StrictNamedArgs{"cluster_id": clusterID, "uids": uids})
	if err != nil {
		return nil, fmt.Errorf("cannot read the charge progress: %w", err)
	}
	progress, err := pgx.CollectRows(rows, pgx.RowToStructByName[ChargeProgress])
	if err != nil {
		return nil, fmt.Errorf("cannot read the charge progress: %w", err)
	}
	return progress, nil
}

package postgres

import (
	"context"
	_ "embed"
	"encoding/json"
	"fmt"
	"iter"
	"math/big"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"
)

var (
	//go:embed sql/create_staged_charges.sql
	createStagedChargesSQL string

	//go:embed sql/create_staged_windows.sql
	createStagedWindowsSQL string

	//go:embed sql/merge_charges.sql
	mergeChargesSQL string

	//go:embed sql/delete_vanished_charges.sql
	deleteVanishedChargesSQL string

	//go:embed sql/has_charges.sql
	hasChargesSQL string
)

// disableNestedLoopsLocalSQL limits disableNestedLoopsSQL to one transaction.
const disableNestedLoopsLocalSQL = "SET LOCAL enable_nestloop = off"

// A Charge is the amount billed to a Subscription for one hour and one source, which is
// the fee or a usage meter. It is provisional, and may change, until Finalized is set.
type Charge struct {
	SubscriptionUID string
	WindowStart     time.Time
	Source          string
	AmountMicros    int64

	// The quantity is Coefficient / 10^Digits.
	QuantityCoefficient *big.Int
	QuantityDigits      int32

	UnitPriceMicros       *int64
	Currency              string // Empty if there is none.
	Finalized             bool
	OfferingVersionID     int64
	SubscriptionVersionID int64
	PricebookID           int64           // Zero if there is none.
	Details               json.RawMessage // Nil if there are none.
}

// A ChargedWindow marks the hours of a Subscription that a batch recomputes, from
// First to the end of the batch. Provisional rows in these hours are deleted
// unless the batch contains them.
type ChargedWindow struct {
	SubscriptionUID  string
	First            time.Time
	FinalizedThrough time.Time // The new watermark (latest final hour), or zero to leave it unchanged.
}

// Hours is the half-open range [First, End).
type Hours struct {
	First, End time.Time
}

// PrepareCharges creates the session's staging tables and disables JIT. It is
// idempotent.
func PrepareCharges(ctx context.Context, db DB) error {
	if _, err := db.Exec(ctx, createStagedChargesSQL+createStagedWindowsSQL+disableJITSQL); err != nil {
		return fmt.Errorf("cannot create the staging tables for charges: %w", err)
	}
	return nil
}

// HasCharges reports whether a cluster has any charge within hours. If not, the
// caller can skip staging and use [AddCharges].
func HasCharges(ctx context.Context, db DB, clusterID string, hours Hours) (bool, error) {
	has, err := exists(ctx, db, hasChargesSQL, pgx.StrictNamedArgs{
		"cluster_id": clusterID, "first_window": hours.First, "end_window": hours.End,
	})
	if err != nil {
		return false, fmt.Errorf("cannot check for existing charges: %w", err)
	}
	return has, nil
}

// AddCharges copies charges directly into subscription_charges and returns their
// number. It fails if one already exists.
func AddCharges(ctx context.Context, db DB, clusterID string, now time.Time, charges iter.Seq2[Charge, error]) (int64, error) {
	columns := slices.Concat(stagedColumns, []string{"cluster_id", "window_end", "created_at", "updated_at"})
	var r chargeRow
	at := &pgtype.Timestamptz{Time: now, Valid: true}
	rows := r.each(charges, &pgtype.Text{String: clusterID, Valid: true}, &r.windowEnd, at, at)
	written, err := copyRows(ctx, db, "subscription_charges", columns, rows)
	if err != nil {
		return 0, fmt.Errorf("cannot add charges: %w", err)
	}
	return written, nil
}

// StageCharges copies charges into a staging table that is emptied on commit, and
// returns their number. If the sequence yields an error, nothing is staged.
func StageCharges(ctx context.Context, db DB, charges iter.Seq2[Charge, error]) (int64, error) {
	staged, err := copyRows(ctx, db, "staged_charges", stagedColumns, new(chargeRow).each(charges))
	if err != nil {
		return 0, fmt.Errorf("cannot stage charges: %w", err)
	}
	if _, err := db.Exec(ctx, "ANALYZE staged_charges"); err != nil {
		return 0, fmt.Errorf("cannot analyze the staged charges: %w", err)
	}
	return staged, nil
}

// DisableNestedLoops discourages nested loop joins until the transaction ends. Use
// it for large batches, whose row counts the planner may underestimate.
func DisableNestedLoops(ctx context.Context, db DB) error {
	if _, err := db.Exec(ctx, disableNestedLoopsLocalSQL); err != nil {
		return fmt.Errorf("cannot disable nested loop joins: %w", err)
	}
	return nil
}

// StageWindows stages the input of [DeleteVanishedCharges] and [AdvanceWatermarks].
func StageWindows(ctx context.Context, db DB, windows iter.Seq[ChargedWindow]) error {
	rows := func(yield func([]any, error) bool) {
		for w := range windows {
			var uid pgtype.UUID
			if err := uid.Scan(w.SubscriptionUID); err != nil {
				yield(nil, fmt.Errorf("cannot store a watermark of subscription uid %q: %w", w.SubscriptionUID, err))
				return
			}
			var through *time.Time
			if !w.FinalizedThrough.IsZero() {
				through = &w.FinalizedThrough
			}
			if !yield([]any{uid, w.First, through}, nil) {
				return
			}
		}
	}
	columns := []string{"subscription_uid", "first_window", "finalized_through"}
	if _, err := copyRows(ctx, db, "staged_windows", columns, rows); err != nil {
		return fmt.Errorf("cannot stage charged windows: %w", err)
	}
	return nil
}

// DeleteVanishedCharges deletes the provisional charges that are in a staged window
// but were not staged themselves. It returns the number of rows deleted.
func DeleteVanishedCharges(ctx context.Context, db DB, clusterID string, hours Hours) (int64, error) {
	tag, err := db.Exec(ctx, deleteVanishedChargesSQL, pgx.StrictNamedArgs{
		"cluster_id": clusterID, "first_window": hours.First, "end_window": hours.End,
	})
	if err != nil {
		return 0, fmt.Errorf("cannot delete vanished charges: %w", err)
	}
	return tag.RowsAffected(), nil
}

// MergeCharges upserts the staged charges, which must all be within hours. It skips
// final and unchanged rows and returns the number of rows written.
func MergeCharges(ctx context.Context, db DB, clusterID string, hours Hours, now time.Time) (int64, error) {
	tag, err := db.Exec(ctx, mergeChargesSQL, pgx.StrictNamedArgs{
		"cluster_id": clusterID, "first_window": hours.First, "end_window": hours.End, "now": now,
	})
	if err != nil {
		return 0, fmt.Errorf("cannot merge charges: %w", err)
	}
	return tag.RowsAffected(), nil
}

package postgres

import (
	"context"
	"fmt"
	"iter"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
)

// disableNestedLoopsLocalSQL limits disableNestedLoopsSQL to one transaction.
const disableNestedLoopsLocalSQL = "SET LOCAL enable_nestloop = off"

// A Charge is a row of subscription_charges: a computed row, its Subscription and the
// stored versions that it was computed from.
type Charge struct {
	charge.Row

	UID                                      string
	SubscriptionVersionID, OfferingVersionID int64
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
	return exec(ctx, db, NewQuery("create the staging tables for charges", sqlFile("create_staged_charges")+sqlFile("create_staged_windows")+disableJITSQL))
}

// HasCharges reports whether a cluster has any charge within hours. If not, the
// caller can skip staging and use [AddCharges].
func HasCharges(ctx context.Context, db DB, clusterID string, hours Hours) (bool, error) {
	return One[bool](ctx, db, NewQuery("check for existing charges", sqlFile("has_charges"), pgx.StrictNamedArgs{
		"cluster_id": clusterID, "first_window": hours.First, "end_window": hours.End,
	}))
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
	return exec(ctx, db, NewQuery("disable nested loop joins", disableNestedLoopsLocalSQL))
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
	tag, err := db.Exec(ctx, sqlFile("delete_vanished_charges"), pgx.StrictNamedArgs{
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
	tag, err := db.Exec(ctx, sqlFile("merge_charges"), pgx.StrictNamedArgs{
		"cluster_id": clusterID, "first_window": hours.First, "end_window": hours.End, "now": now,
	})
	if err != nil {
		return 0, fmt.Errorf("cannot merge charges: %w", err)
	}
	return tag.RowsAffected(), nil
}

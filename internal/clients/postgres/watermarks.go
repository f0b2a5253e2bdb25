package postgres

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"
)

// Watermarks returns, by uid, the watermark of each Subscription that has one: the hour
// through which its charges are final and can no longer change.
func Watermarks(ctx context.Context, db DB, clusterID string, uids []string) (map[string]time.Time, error) {
	type row struct {
		UID              string
		FinalizedThrough time.Time
	}
	watermarks := make(map[string]time.Time, len(uids))
	q := NewQuery("read the watermarks", sqlFile("watermarks"), pgx.StrictNamedArgs{"cluster_id": clusterID, "uids": uids})
	return watermarks, Each(ctx, db, q, func(r *row) error {
		watermarks[r.UID] = r.FinalizedThrough
		return nil
	})
}

// AdvanceWatermarks raises the watermarks to the FinalizedThrough times passed to
// [StageWindows]. Call it in the transaction that writes the charges.
func AdvanceWatermarks(ctx context.Context, db DB, clusterID string, now time.Time) error {
	return exec(ctx, db, NewQuery("advance the watermarks", sqlFile("advance_watermarks"), pgx.StrictNamedArgs{"cluster_id": clusterID, "now": now}))
}

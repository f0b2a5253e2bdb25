package postgres

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

// An UnsettledRecord is the database's record of a Subscription that was activated and
// is not released yet. The billing job releases a deleted Subscription: it writes the
// last charges (settles it) and removes the finalizer. It also compares these records
// with the cluster, to find objects that disappeared without a release. An object that
// is restored from a backup has a new uid, but continues the same record.
type UnsettledRecord struct {
	Missing  bool  // An earlier run did not find its object.
	Restores int32 // How many restored objects have continued it.
}

// UnsettledRecords returns the unsettled Subscriptions of a cluster by uid. It
// does not read the records of released ones.
func UnsettledRecords(ctx context.Context, db DB, clusterID string) (map[string]UnsettledRecord, error) {
	type row struct {
		UnsettledRecord

		UID string
	}
	records := map[string]UnsettledRecord{}
	q := NewQuery("read the unsettled subscriptions", sqlFile("unsettled_records"), pgx.StrictNamedArgs{"cluster_id": clusterID})
	return records, Each(ctx, db, q, func(r *row) error {
		records[r.UID] = r.UnsettledRecord
		return nil
	})
}

// A MissingRecord describes a Subscription whose object disappeared before its release.
// It has what is needed to settle it, that is, to write its last charges.
type MissingRecord struct {
	UID               string
	ObjectUID         string // Differs from UID after a restore.
	Namespace         string
	Name              string
	OfferingNamespace string
	OfferingName      string
	ActivatedAt       time.Time
	DeactivatedAt     *time.Time
	UsageSources      []byte // JSON.
	Restores          int32

	// Released is true if nothing is left to settle: the record is listed only because
	// a change to the Subscription was stored concurrently with its release.
	Released bool

	// MissingSince is nil until [MarkMissing] is called, and again after a restore.
	MissingSince *time.Time

	// LastSeenAt is the latest time at which the object is known to have existed.
	// It is never inside an hour whose charges are final, and is meaningless once
	// DeactivatedAt is set.
	LastSeenAt time.Time

	// SuccessorUID, if set, is a restored copy that is billed as a separate
	// record from SuccessorActivatedAt.
	SuccessorUID         string
	SuccessorActivatedAt *time.Time
}

// MissingRecords returns those of the given Subscriptions that are unsettled,
// ordered by uid.
func MissingRecords(ctx context.Context, db DB, clusterID string, uids []string) ([]MissingRecord, error) {
	if len(uids) == 0 {
		return nil, nil
	}
	return All[MissingRecord](ctx, db, NewQuery("read the missing subscriptions", sqlFile("missing_records"), pgx.StrictNamedArgs{"cluster_id": clusterID, "uids": uids}))
}

// MarkMissing records that Subscriptions have no object. It replaces an earlier mark.
func MarkMissing(ctx context.Context, db DB, clusterID string, now time.Time, uids []string) error {
	return markRecords(ctx, db, "missing", sqlFile("mark_missing"), uids, pgx.StrictNamedArgs{"cluster_id": clusterID, "now": now})
}

// UnmarkMissing records that Subscriptions have an object again.
func UnmarkMissing(ctx context.Context, db DB, clusterID string, uids []string) error {
	return markRecords(ctx, db, "present", sqlFile("unmark_missing"), uids, pgx.StrictNamedArgs{"cluster_id": clusterID})
}

// MarkSeen records that Subscriptions existed at the given time. It accepts the
// uids of records and of restored objects.
func MarkSeen(ctx context.Context, db DB, clusterID string, now time.Time, uids []string) error {
	return markRecords(ctx, db, "seen", sqlFile("mark_seen"), uids, pgx.StrictNamedArgs{"cluster_id": clusterID, "now": now})
}

// MarkSuperseded records the successors of missing Subscriptions, by uid, and
// deletes the provisional charges of those Subscriptions.
func MarkSuperseded(ctx context.Context, db DB, clusterID string, successorOf map[string]string) error {
	uids := make([]string, 0, len(successorOf))
	successors := make([]string, 0, len(successorOf))
	for uid, successor := range successorOf {
		uids = append(uids, uid)
		successors = append(successors, successor)
	}
	return markRecords(ctx, db, "superseded", sqlFile("mark_superseded"), uids, pgx.StrictNamedArgs{"cluster_id": clusterID, "successors": successors})
}

func markRecords(ctx context.Context, db DB, state, sql string, uids []string, args pgx.StrictNamedArgs) error {
	if len(uids) == 0 {
		return nil
	}
	args["uids"] = uids
	return exec(ctx, db, NewQuery(fmt.Sprintf("mark %d subscriptions as %s", len(uids), state), sql, args))
}

// DeactivateMissing deactivates each record at its LastSeenAt and returns the uids it
// changed. It holds the lock of [AdoptSubscriptions] and skips the records that were
// deactivated, or linked to a restored object, since they were read.
func DeactivateMissing(ctx context.Context, pool *pgxpool.Pool, clusterID string, now time.Time, records []MissingRecord) ([]string, error) {
	if len(records) == 0 {
		return nil, nil
	}
	uids := make([]string, len(records))
	times := make([]time.Time, len(records))
	restores := make([]int32, len(records))
	for i := range records {
		uids[i] = records[i].UID
		times[i] = records[i].LastSeenAt
		restores[i] = records[i].Restores
	}
	var deactivated []string
	// The INSERT needs a snapshot taken after the lock, whatever the server's default.
	err := pgx.BeginTxFunc(ctx, pool, pgx.TxOptions{IsoLevel: pgx.ReadCommitted}, func(tx pgx.Tx) (err error) {
		if err := LockRestores(ctx, tx, clusterID); err != nil {
			return err
		}
		deactivated, err = All[string](ctx, tx, NewQuery("", sqlFile("deactivate_missing"), pgx.StrictNamedArgs{
			"cluster_id": clusterID, "now": now, "uids": uids, "times": times, "restores": restores,
		}))
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("cannot deactivate %d missing subscriptions: %w", len(records), err)
	}
	return deactivated, nil
}

// MissingCounts counts the Subscriptions that disappeared before their release.
type MissingCounts struct {
	Vanished int64 // Without a deactivation, in the grace period.
	Settling int64 // Deactivated, with charges left to finalize.
	Settled  int64
}

// CountMissing returns the counts of a cluster.
func CountMissing(ctx context.Context, db DB, clusterID string) (MissingCounts, error) {
	return One[MissingCounts](ctx, db, NewQuery("count the missing subscriptions", sqlFile("count_missing"), pgx.StrictNamedArgs{"cluster_id": clusterID}))
}

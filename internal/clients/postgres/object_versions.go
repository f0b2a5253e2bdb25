package postgres

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
)

// A VersionTable holds the versions of one cluster-scoped kind.
type VersionTable string

// The version tables.
const (
	CustomMeters     VersionTable = "custom_meters"
	BillingAccounts  VersionTable = "billing_accounts"
	SubscriptionSets VersionTable = "subscription_sets"
	SharedCosts      VersionTable = "shared_costs"
)

func (t VersionTable) query(verb, sql string, args pgx.StrictNamedArgs) Query {
	return NewQuery(fmt.Sprintf("%s %s", verb, t), strings.ReplaceAll(sql, "version_table", string(t)), args)
}

// A ClusterObject is a cluster-scoped object as it is stored.
type ClusterObject struct {
	UID, Name  string
	Generation int64
	CreatedAt  time.Time // In business time.
	Spec       json.RawMessage
}

// An ObjectVersion is a row of a [VersionTable].
type ObjectVersion struct {
	ClusterObject

	ID        int64
	ValidFrom time.Time
	DeletedAt time.Time // Zero unless the object is gone.
}

// Store appends a version unless the newest one has the same spec, and returns the id of
// the newest. With onlyNewer it also keeps one of a higher generation, for callers whose
// copy of the object can be older than the controller's.
func (t VersionTable) Store(ctx context.Context, db DB, clusterID string, at time.Time, o ClusterObject, onlyNewer bool) (int64, error) {
	return One[int64](ctx, db, t.query("store a version in", sqlFile("store_object"), pgx.StrictNamedArgs{
		"cluster_id": clusterID, "uid": o.UID, "name": o.Name, "generation": o.Generation, "created_at": o.CreatedAt, "spec": o.Spec,
		"valid_from": at, "only_newer": onlyNewer,
	}))
}

// Append adds a version that is not deleted, whatever the newest one is.
func (t VersionTable) Append(ctx context.Context, db DB, clusterID string, at time.Time, o ClusterObject) error {
	const sql = `INSERT INTO version_table (cluster_id, uid, name, generation, spec, created_at, valid_from)
		VALUES (@cluster_id, @uid::text::uuid, @name, @generation, @spec::jsonb, @created_at, @valid_from)`
	return exec(ctx, db, t.query("append a version to", sql, pgx.StrictNamedArgs{
		"cluster_id": clusterID, "uid": o.UID, "name": o.Name, "generation": o.Generation, "created_at": o.CreatedAt, "spec": o.Spec, "valid_from": at,
	}))
}

// MarkDeleted records that an object is gone. An earlier time is kept.
func (t VersionTable) MarkDeleted(ctx context.Context, db DB, clusterID string, at time.Time, uid string) error {
	return exec(ctx, db, t.query("record a deletion in", sqlFile("mark_object_deleted"), pgx.StrictNamedArgs{"cluster_id": clusterID, "uid": uid, "deleted_at": at}))
}

// Latest returns the newest version of each object, including deleted ones, oldest first.
func (t VersionTable) Latest(ctx context.Context, db DB, clusterID string) ([]ObjectVersion, error) {
	return All[ObjectVersion](ctx, db, t.query("read", sqlFile("latest_objects"), pgx.StrictNamedArgs{"cluster_id": clusterID}))
}

// History returns the versions of the object with a uid or, with "", of all objects, oldest first.
func (t VersionTable) History(ctx context.Context, db DB, clusterID, uid string) ([]ObjectVersion, error) {
	return All[ObjectVersion](ctx, db, t.query("read", sqlFile("object_history"), pgx.StrictNamedArgs{"cluster_id": clusterID, "uid": uid}))
}

// KindsInUse says which optional kinds a cluster has or had.
type KindsInUse struct{ Meters, Accounts, SharedCosts, CloudCosts bool }

// ReadKindsInUse runs one statement, after which callers can skip the work for unused kinds.
func ReadKindsInUse(ctx context.Context, db DB, clusterID string) (KindsInUse, error) {
	return One[KindsInUse](ctx, db, NewQuery("find the kinds in use", sqlFile("kinds_in_use"), pgx.StrictNamedArgs{"cluster_id": clusterID}))
}

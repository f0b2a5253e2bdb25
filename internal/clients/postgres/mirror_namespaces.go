package postgres

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"
)

// A Namespace is a Kubernetes namespace. Its uid tells it from earlier ones of the
// same name, which may have belonged to another tenant.
type Namespace struct {
	Name      string
	UID       string
	CreatedAt time.Time
}

// BackfillNamespaces records the namespace uid of Subscriptions that have none, if
// they were first recorded between the namespace's creation and listedAt, a time
// just before the namespaces were listed.
func BackfillNamespaces(ctx context.Context, db DB, clusterID string, listedAt time.Time, live []Namespace) error {
	names := make([]string, len(live))
	uids := make([]string, len(live))
	created := make([]time.Time, len(live))
	for i, n := range live {
		names[i] = n.Name
		uids[i] = n.UID
		created[i] = n.CreatedAt
	}
	return exec(ctx, db, NewQuery("record the namespace uids of earlier Subscriptions", sqlFile("backfill_namespaces"), pgx.StrictNamedArgs{
		"cluster_id": clusterID, "listed_at": listedAt, "names": names, "uids": uids, "created": created,
	}))
}

// NamespacesJoined reports whether two Subscriptions are in different namespaces that a
// restore has joined into one account.
func NamespacesJoined(ctx context.Context, db DB, clusterID, uid, otherUID string) (bool, error) {
	return One[bool](ctx, db, NewQuery("compare the accounts of two Subscriptions", sqlFile("namespaces_joined"), pgx.StrictNamedArgs{
		"cluster_id": clusterID, "uids": []string{uid, otherUID},
	}))
}

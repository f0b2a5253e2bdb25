package report

import (
	"cmp"
	"context"

	"github.com/jackc/pgx/v5"
)

// Restores maps the uid of each Subscription that was restored from a backup to the
// original uid, under which it is billed.
type Restores map[string]string

// Original returns the uid under which an object is billed.
func (r Restores) Original(uid string) string { return cmp.Or(r[uid], uid) }

// Restores returns the restores of the whole cluster, whatever the scope.
func (s *Snapshot) Restores(ctx context.Context) (Restores, error) {
	rows, err := collect(ctx, s, "the restored Subscriptions",
		"SELECT uid::text, original_uid::text FROM subscription_restores WHERE cluster_id = @cluster_id",
		s.Args(), pgx.RowToStructByPos[struct{ UID, Original string }])
	restores := make(Restores, len(rows))
	for _, row := range rows {
		restores[row.UID] = row.Original
	}
	return restores, err
}

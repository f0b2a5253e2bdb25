package store

import (
	"cmp"
	"context"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
)

// Restores maps the uid of each Subscription that was restored from a backup to the
// original uid, under which it is billed.
type Restores map[string]string

// Original returns the uid under which an object is billed.
func (r Restores) Original(uid string) string { return cmp.Or(r[uid], uid) }

// Restores returns the restores of the whole cluster, whatever the scope.
func (s *Snapshot) Restores(ctx context.Context) (Restores, error) {
	rows, err := postgres.All[struct{ UID, OriginalUID string }](ctx, s.Tx, s.Query("the restored Subscriptions",
		"SELECT uid::text, original_uid::text FROM subscription_restores WHERE cluster_id = @cluster_id", nil))
	if err != nil {
		return nil, err
	}
	restores := make(Restores, len(rows))
	for _, row := range rows {
		restores[row.UID] = row.OriginalUID
	}
	return restores, nil
}

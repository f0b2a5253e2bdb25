package postgres

import (
	"context"
	"encoding/json"
	"errors"

	"github.com/jackc/pgx/v5"
)

// SubscriptionSpecAt returns the newest spec of a Subscription up to the given generation
// from the mirror. It returns nil if there is none.
func SubscriptionSpecAt(ctx context.Context, db DB, clusterID, uid string, generation int64) (json.RawMessage, error) {
	spec, err := One[json.RawMessage](ctx, db, NewQuery("read the mirrored spec of subscription "+uid, sqlFile("subscription_spec_at"),
		pgx.StrictNamedArgs{"cluster_id": clusterID, "uid": uid, "generation": generation}))
	if errors.Is(err, pgx.ErrNoRows) {
		return nil, nil
	}
	return spec, err
}

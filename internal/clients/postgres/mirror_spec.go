package postgres

import (
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"
)

//go:embed sql/subscription_spec_at.sql
var subscriptionSpecAtSQL string

// SubscriptionSpecAt returns the newest spec of a Subscription up to the given
// generation from the mirror, the database's versioned copy of the objects. It returns
// nil if there is none.
func SubscriptionSpecAt(ctx context.Context, db DB, clusterID, uid string, generation int64) (json.RawMessage, error) {
	rows, err := db.Query(ctx, subscriptionSpecAtSQL, pgx.StrictNamedArgs{"cluster_id": clusterID, "uid": uid, "generation": generation})
	if err != nil {
		return nil, fmt.Errorf("cannot read the mirrored spec of subscription %s: %w", uid, err)
	}
	spec, err := pgx.CollectOneRow(rows, pgx.RowTo[json.RawMessage])
	if err != nil && !errors.Is(err, pgx.ErrNoRows) {
		return nil, fmt.Errorf("cannot read the mirrored spec of subscription %s: %w", uid, err)
	}
	return spec, nil
}

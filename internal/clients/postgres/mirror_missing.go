package postgres

import (
	"context"
	"encoding/json"
	"fmt"
	"iter"
	"time"

	"github.com/jackc/pgx/v5"
)

// AddMissingSubscriptions updates the mirror. It adds a version for each Subscription
// that has none, or whose active period or usage sources differ from its latest version.
// It calls each with the latest version ID of every Subscription, ordered by UID.
//
// It serves callers that lack some hashed fields, such as namespace labels, and
// copies those from the previous version. The input is streamed to limit memory.
// db must be a transaction.
func AddMissingSubscriptions(
	ctx context.Context, db DB, clusterID string, at time.Time, subscriptions iter.Seq2[Subscription, error], each func(uid string, id int64),
) error {
	if _, err := db.Exec(ctx, sqlFile("stage_subscriptions")); err != nil {
		return fmt.Errorf("cannot create the staging table for subscriptions: %w", err)
	}
	if _, err := copyRows(ctx, db, "staged_subscriptions", []string{"object"}, documents(subscriptions)); err != nil {
		return fmt.Errorf("cannot stage subscriptions: %w", err)
	}
	q := NewQuery("mirror subscriptions", sqlFile("add_missing_subscriptions"), pgx.StrictNamedArgs{"cluster_id": clusterID, "valid_from": at})
	return Each(ctx, db, q, func(v *Version) error {
		each(v.UID, v.ID)
		return nil
	})
}

func documents(subscriptions iter.Seq2[Subscription, error]) iter.Seq2[[]any, error] {
	return func(yield func([]any, error) bool) {
		for s, err := range subscriptions {
			if err != nil {
				yield(nil, err)
				return
			}
			document, err := s.document()
			if !yield([]any{document}, err) || err != nil {
				return
			}
		}
	}
}

func (s Subscription) document() ([]byte, error) {
	row, err := s.row()
	if err != nil {
		return nil, err
	}
	document, err := json.Marshal(row)
	if err != nil {
		return nil, fmt.Errorf("cannot encode subscription \"%s/%s\" for the mirror: %w", s.Namespace, s.Name, err)
	}
	document, err = replaceNULsInJSON(document)
	if err != nil {
		return nil, fmt.Errorf("cannot encode subscription \"%s/%s\" for the mirror: %w", s.Namespace, s.Name, err)
	}
	return document, nil
}

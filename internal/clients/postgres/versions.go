package postgres

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
)

// A RecordedSubscription holds the billing inputs of a Subscription's latest
// version. OfferingUID is empty if it is not bound to an Offering.
type RecordedSubscription struct {
	UID           string
	ID            int64
	OfferingUID   string
	ActivatedAt   *time.Time
	DeactivatedAt *time.Time
	Released      bool            // Its charges are final and its finalizer may be removed.
	UsageSources  json.RawMessage // spec.usageSources.
	Quantities    json.RawMessage // spec.quantities, as last recorded by a release that knows them, or nil.
}

// NewestSubscriptions calls each with the latest version of every stored UID,
// including deleted ones, in UID order. Rows are streamed to limit memory.
func NewestSubscriptions(ctx context.Context, db DB, clusterID string, uids []string, each func(RecordedSubscription)) error {
	q := NewQuery(fmt.Sprintf("read the versions of %d subscriptions", len(uids)), sqlFile("newest_subscriptions"), pgx.StrictNamedArgs{"cluster_id": clusterID, "uids": uids})
	return Each(ctx, db, q, func(newest *RecordedSubscription) error {
		each(*newest)
		return nil
	})
}

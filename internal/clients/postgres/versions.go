package postgres

import (
	"context"
	_ "embed"
	"encoding/json"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
)

var (
	//go:embed sql/newest_subscriptions.sql
	newestSubscriptionsSQL string

	//go:embed sql/recorded_pricebooks.sql
	recordedPriceBooksSQL string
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
}

// NewestSubscriptions calls each with the latest version of every stored UID,
// including deleted ones, in UID order. Rows are streamed to limit memory.
func NewestSubscriptions(ctx context.Context, db DB, clusterID string, uids []string, each func(RecordedSubscription)) error {
	rows, err := db.Query(ctx, newestSubscriptionsSQL, pgx.StrictNamedArgs{"cluster_id": clusterID, "uids": uids})
	if err != nil {
		return fmt.Errorf("cannot read the versions of %d subscriptions: %w", len(uids), err)
	}
	var newest RecordedSubscription
	_, err = pgx.ForEachRow(rows, []any{
		&newest.UID, &newest.ID, &newest.OfferingUID, &newest.ActivatedAt, &newest.DeactivatedAt, &newest.Released, &newest.UsageSources,
	}, func() error {
		each(newest)
		newest = RecordedSubscription{} // The callback may retain UsageSources, so do not reuse it.
		return nil
	})
	if err != nil {
		return fmt.Errorf("cannot read the versions of %d subscriptions: %w", len(uids), err)
	}
	return nil
}

// A RecordedPriceBook holds the rates, in micros, that were active when usage was
// collected. Unset rates are nil.
type RecordedPriceBook struct {
	ID               int64
	Currency         string
	CPUHourMicros    *int64 `db:"cpu_hour_micros"`
	GPUHourMicros    *int64 `db:"gpu_hour_micros"`
	RAMGbHourMicros  *int64 `db:"ram_gb_hour_micros"`
	PVGbHourMicros   *int64 `db:"pv_gb_hour_micros"`
	NetworkGiBMicros *int64 `db:"network_gib_micros"`
}

// RecordedPriceBooks returns all of a cluster's PriceBook versions, oldest first.
func RecordedPriceBooks(ctx context.Context, db DB, clusterID string) ([]RecordedPriceBook, error) {
	rows, err := db.Query(ctx, recordedPriceBooksSQL, pgx.StrictNamedArgs{"cluster_id": clusterID})
	if err != nil {
		return nil, fmt.Errorf("cannot read the recorded price books: %w", err)
	}
	books, err := pgx.CollectRows(rows, pgx.RowToStructByName[RecordedPriceBook])
	if err != nil {
		return nil, fmt.Errorf("cannot read the recorded price books: %w", err)
	}
	return books, nil
}

package postgres

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
)

// A PriceBook holds the stored fields of a PriceBook object.
type PriceBook struct {
	pricing.Prices

	Namespace  string
	Name       string
	UID        string
	Generation int64
}

// A PriceBookRow identifies a stored PriceBook version. ID is always positive.
type PriceBookRow struct {
	ID       int64
	Currency string
}

// hash covers only the fields that affect prices: the currency and the rates.
func (b PriceBook) hash() string {
	var s strings.Builder
	s.WriteString("currency=" + b.Currency)
	for _, f := range pricing.Fields() {
		if micros, set := b.Rates[f]; set {
			fmt.Fprintf(&s, " %s=%d", f, micros) // An unset rate must hash differently from zero.
		}
	}
	for _, r := range b.Custom {
		fmt.Fprintf(&s, " %q=%s/%t", r.Meter.WithClass(r.Class), r.Price, r.PerMonth)
	}
	sum := sha256.Sum256([]byte(s.String()))
	return hex.EncodeToString(sum[:])
}

// StorePriceBook finds or inserts the version with b's currency and rates, and
// records it as the PriceBook's current version.
func StorePriceBook(ctx context.Context, db DB, clusterID string, b PriceBook, at time.Time) (PriceBookRow, error) {
	row, err := b.store(ctx, db, clusterID, at)
	if err == nil {
		_, err = db.Exec(ctx, sqlFile("keep_current_pricebook"), pgx.StrictNamedArgs{
			"cluster_id": clusterID, "uid": b.UID, "pricebook_id": row.ID, "since": at,
		})
	}
	if err != nil {
		return PriceBookRow{}, fmt.Errorf("cannot store price book \"%s/%s\": %w", b.Namespace, b.Name, err)
	}
	return row, nil
}

func (b PriceBook) store(ctx context.Context, db DB, clusterID string, at time.Time) (PriceBookRow, error) {
	args := pgx.StrictNamedArgs{"cluster_id": clusterID, "uid": b.UID, "content_hash": b.hash()}
	id, err := One[int64](ctx, db, NewQuery("", sqlFile("find_pricebook"), args))
	if errors.Is(err, pgx.ErrNoRows) {
		args["namespace"], args["name"], args["generation"], args["currency"], args["first_seen_at"] = b.Namespace, b.Name, b.Generation, b.Currency, at
		args["custom_rates"] = b.Custom
		for _, f := range pricing.Fields() {
			micros, set := b.Rates[f]
			args[string(f)] = pgtype.Int8{Int64: int64(micros), Valid: set}
		}
		id, err = One[int64](ctx, db, NewQuery("", sqlFile("add_pricebook"), args))
	}
	return PriceBookRow{ID: id, Currency: b.Currency}, err
}

// LastPriceBook returns the last valid version of a PriceBook, or false if none was
// stored. It need not have the highest ID: reverted rates reuse their earlier row.
func LastPriceBook(ctx context.Context, db DB, clusterID, uid string) (PriceBookRow, bool, error) {
	row, err := One[PriceBookRow](ctx, db, NewQuery(fmt.Sprintf("read the last row of price book %q", uid), sqlFile("last_pricebook"),
		pgx.StrictNamedArgs{"cluster_id": clusterID, "uid": uid}))
	if errors.Is(err, pgx.ErrNoRows) {
		return row, false, nil
	}
	return row, err == nil, err
}

// RecordedPriceBooks returns all of a cluster's PriceBook versions.
func RecordedPriceBooks(ctx context.Context, db DB, clusterID string) (charge.PriceBooks, error) {
	books := charge.PriceBooks{}
	q := NewQuery("read the recorded price books", sqlFile("recorded_pricebooks"), pgx.StrictNamedArgs{"cluster_id": clusterID})
	return books, Each(ctx, db, q, func(b *charge.PriceBook) error {
		books[b.ID] = *b
		return nil
	})
}

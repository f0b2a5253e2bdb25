package postgres

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"slices"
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
	Example    bool
}

// A PriceBookRow identifies a stored PriceBook version. ID is always positive.
type PriceBookRow struct {
	ID       int64  `json:"id"`
	Currency string `json:"currency"`
}

// A DatedRow is the version of a PriceBook that is in effect from an hour on.
type DatedRow struct {
	PriceBookRow

	From time.Time `json:"from,omitzero"` // Zero for the first.
}

// A PriceBookSchedule lists the versions of a PriceBook in order of time.
type PriceBookSchedule []DatedRow

// At returns the version in effect at a time, or nil if the schedule is empty.
func (s PriceBookSchedule) At(t time.Time) *PriceBookRow {
	for _, row := range slices.Backward(s) {
		if !row.From.After(t) {
			return &row.PriceBookRow
		}
	}
	return nil
}

// hash covers only the fields that affect billing: the currency, the rates and whether they are examples.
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
	if b.Example {
		s.WriteString(" example")
	}
	sum := sha256.Sum256([]byte(s.String()))
	return hex.EncodeToString(sum[:])
}

// StorePriceBook is [StoreSchedule] for a PriceBook without scheduled changes.
func StorePriceBook(ctx context.Context, db DB, clusterID string, b PriceBook, at time.Time) (PriceBookRow, error) {
	schedule, err := StoreSchedule(ctx, db, clusterID, b, []pricing.Dated{{Prices: b.Prices}}, at)
	if err != nil {
		return PriceBookRow{}, err
	}
	return schedule[0].PriceBookRow, nil
}

// StoreSchedule finds or inserts a version of b for each entry of a
// [pricing.PriceBook.Timeline], and records them as the PriceBook's current content.
func StoreSchedule(ctx context.Context, db DB, clusterID string, b PriceBook, timeline []pricing.Dated, at time.Time) (PriceBookSchedule, error) {
	schedule := make(PriceBookSchedule, len(timeline))
	what := fmt.Sprintf("store price book \"%s/%s\"", b.Namespace, b.Name)
	for i, dated := range timeline {
		b.Prices = dated.Prices
		row, err := b.store(ctx, db, clusterID, at)
		if err != nil {
			return nil, fmt.Errorf("cannot %s: %w", what, err)
		}
		schedule[i] = DatedRow{PriceBookRow: row, From: dated.From}
	}
	args := pgx.StrictNamedArgs{"cluster_id": clusterID, "uid": b.UID, "pricebook_id": schedule.At(at).ID, "since": at, "schedule": nil}
	if len(schedule) > 1 {
		args["schedule"] = schedule
	}
	return schedule, exec(ctx, db, NewQuery(what, sqlFile("keep_current_pricebook"), args))
}

func (b PriceBook) store(ctx context.Context, db DB, clusterID string, at time.Time) (PriceBookRow, error) {
	args := pgx.StrictNamedArgs{"cluster_id": clusterID, "uid": b.UID, "content_hash": b.hash()}
	find := NewQuery("", sqlFile("find_pricebook"), maps.Clone(args))
	id, err := One[int64](ctx, db, find)
	if errors.Is(err, pgx.ErrNoRows) {
		args["namespace"] = b.Namespace
		args["name"] = b.Name
		args["generation"] = b.Generation
		args["currency"] = b.Currency
		args["first_seen_at"] = at
		args["example"] = b.Example
		args["custom_rates"] = b.Custom
		for _, f := range pricing.Fields() {
			micros, set := b.Rates[f]
			args[string(f)] = pgtype.Int8{Int64: int64(micros), Valid: set}
		}
		id, err = One[int64](ctx, db, NewQuery("", sqlFile("add_pricebook"), args))
	}
	if errors.Is(err, pgx.ErrNoRows) { // Another collector inserted it first.
		id, err = One[int64](ctx, db, find)
	}
	if err != nil {
		return PriceBookRow{}, err
	}
	return PriceBookRow{ID: id, Currency: b.Currency}, nil
}

// LastPriceBook returns the last valid content of a PriceBook, or nil if none was
// stored. It need not have the highest ID: reverted rates reuse their earlier row.
func LastPriceBook(ctx context.Context, db DB, clusterID, uid string) (PriceBookSchedule, error) {
	last, err := One[struct{ Schedule PriceBookSchedule }](ctx, db, NewQuery(fmt.Sprintf("read the last row of price book %q", uid), sqlFile("last_pricebook"),
		pgx.StrictNamedArgs{"cluster_id": clusterID, "uid": uid}))
	if errors.Is(err, pgx.ErrNoRows) {
		return nil, nil
	}
	return last.Schedule, err
}

// RepriceProvisional gives provisional allocations the scheduled rates of their hour, if
// their PriceBook has a schedule. They may be finalized without being fetched again.
func RepriceProvisional(ctx context.Context, db DB, clusterID string) error {
	return exec(ctx, db, NewQuery("apply scheduled rates to provisional allocations", sqlFile("reprice_provisional"), pgx.StrictNamedArgs{"cluster_id": clusterID}))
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

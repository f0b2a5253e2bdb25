package postgres

import (
	"encoding/json"
	"fmt"
	"iter"
	"time"

	"github.com/jackc/pgx/v5/pgtype"

	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// stagedColumns are the columns that [chargeRow.each] yields for every charge.
var stagedColumns = []string{
	"details", "exact_unit_price_micros", "subscription_uid", "window_start", "charge_source", "amount_micros", "quantity", "unit_price_micros", "currency",
	"finalized", "offering_version_id", "subscription_version_id", "pricebook_id",
}

// A chargeRow holds the column values of one charge during a COPY, which encodes a row
// before it reads the next. Reusing it avoids an allocation per value.
type chargeRow struct {
	uidText string // The source of uid. Consecutive charges mostly share it.

	uid                                      pgtype.UUID
	windowStart, windowEnd                   pgtype.Timestamptz
	source, currency                         pgtype.Text
	amount, unitPrice                        pgtype.Int8
	offering, subscriptionVersion, priceBook pgtype.Int8
	quantity                                 pgtype.Numeric
	finalized                                pgtype.Bool
}

// each yields the values of stagedColumns for each charge, followed by extra. A row is
// valid until the next one.
func (r *chargeRow) each(charges iter.Seq2[Charge, error], extra ...any) iter.Seq2[[]any, error] {
	return func(yield func([]any, error) bool) {
		values := append([]any{
			nil, nil, &r.uid, &r.windowStart, &r.source, &r.amount, &r.quantity, &r.unitPrice, &r.currency,
			&r.finalized, &r.offering, &r.subscriptionVersion, &r.priceBook,
		}, extra...)
		for c, err := range charges {
			if err != nil {
				yield(nil, err)
				return
			}
			if err := r.set(&c); err != nil {
				yield(nil, err)
				return
			}
			values[0] = nil
			if !c.Details.IsZero() {
				if values[0], err = json.Marshal(c.Details); err != nil {
					yield(nil, err)
					return
				}
			}
			values[1] = nil
			if c.ExactPrice != nil {
				values[1] = truncatedNumeric(c.ExactPrice)
			}
			if !yield(values, nil) {
				return
			}
		}
	}
}

func (r *chargeRow) set(c *Charge) error {
	if !r.uid.Valid || c.UID != r.uidText {
		if err := r.uid.Scan(c.UID); err != nil {
			return fmt.Errorf("cannot store a charge of subscription uid %q: %w", c.UID, err)
		}
		r.uidText = c.UID
	}
	r.windowStart = pgtype.Timestamptz{Time: c.Window, Valid: true}
	r.windowEnd = pgtype.Timestamptz{Time: c.Window.Add(time.Hour), Valid: true}
	r.source = pgtype.Text{String: string(c.Source), Valid: true}
	r.currency = pgtype.Text{String: c.Currency, Valid: c.Currency != ""}
	r.amount = pgtype.Int8{Int64: int64(c.Amount), Valid: true}
	r.unitPrice = pgtype.Int8{}
	if c.UnitPrice != nil {
		r.unitPrice = pgtype.Int8{Int64: int64(*c.UnitPrice), Valid: true}
	}
	r.offering = pgtype.Int8{Int64: c.OfferingVersionID, Valid: true}
	r.subscriptionVersion = pgtype.Int8{Int64: c.SubscriptionVersionID, Valid: true}
	r.priceBook = pgtype.Int8{Int64: c.BookID, Valid: c.BookID != 0}
	switch {
	case c.Quantity == nil:
		r.quantity = pgtype.Numeric{}
	case c.Source == meter.Subscription && c.Quantity.IsInt(): // A number of fee periods has no decimals.
		r.quantity = pgtype.Numeric{Int: c.Quantity.Num(), Valid: true}
	default:
		r.quantity = truncatedNumeric(c.Quantity)
	}
	r.finalized = pgtype.Bool{Bool: c.Finalized, Valid: true}
	return nil
}

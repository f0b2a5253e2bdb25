package statements

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing"
	"github.com/provider-finops/provider-finops/internal/finops/bill"
	"github.com/provider-finops/provider-finops/internal/finops/statement"
)

// A ReverseRequest undoes an earlier booking.
type ReverseRequest struct {
	Booking

	Reverses string // The id of that booking.
}

// Validate returns a *bill.InputError for each invalid field.
func (q ReverseRequest) Validate() error {
	return errors.Join(q.Booking.Validate(), statement.CheckID("--reverse", q.Reverses))
}

// Reverse negates all rows of an id, keeping their kind and period. Its errors are
// those of Adjust.
func Reverse(ctx context.Context, store *billing.Store, q ReverseRequest) (BookingResult, error) {
	if err := q.Validate(); err != nil {
		return BookingResult{}, err
	}
	return q.book(ctx, store, q)
}

func (q ReverseRequest) repeats(_ context.Context, _ *billing.Snapshot, stored []Adjustment) (bool, error) {
	return string(stored[0].Reverses) == q.Reverses, nil
}

func (q ReverseRequest) prepare(ctx context.Context, snap *billing.Snapshot) ([]Adjustment, error) {
	rows, err := readAdjustments(ctx, snap, "@id IN (a.id, a.reverses)", pgx.NamedArgs{"id": q.Reverses})
	if err != nil {
		return nil, err
	}
	if len(rows) == 0 {
		return nil, fmt.Errorf("adjustment %q %w", q.Reverses, billing.ErrNotFound)
	}
	for i, a := range rows {
		if a.ID != q.Reverses {
			return nil, bill.Refuse(bill.Blocker{Reason: ReasonAlreadyReversed, Subject: q.Reverses, Message: "Adjustment " + a.ID + " has already reversed it."})
		}
		rows[i] = Adjustment{Kind: a.Kind, UID: a.UID, Meter: a.Meter, Period: a.Period, Currency: a.Currency, Amount: -a.Amount, Reverses: statement.Optional(a.ID)}
	}
	return rows, nil
}

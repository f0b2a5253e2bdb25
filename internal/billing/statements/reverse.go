package statements

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/idle"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/settlement"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// A ReverseRequest undoes an earlier adjustment, such as a credit, by booking the
// opposite amount.
type ReverseRequest struct {
	Booking

	Reverses string // The id of that booking.
}

// Validate returns a *bill.InputError for each invalid field.
func (q ReverseRequest) Validate() error {
	if _, isIdle := idle.MonthOf(q.Reverses); isIdle {
		return q.Booking.Validate()
	}
	return errors.Join(q.Booking.Validate(), statement.CheckID("--reverse", q.Reverses))
}

// Reverse negates all rows of an id, keeping their kind and period. Its errors are
// those of Adjust.
func Reverse(ctx context.Context, db *store.Store, q ReverseRequest) (BookingResult, error) {
	if err := q.Validate(); err != nil {
		return BookingResult{}, err
	}
	return q.book(ctx, db, q)
}

func (q ReverseRequest) repeats(_ context.Context, _ *store.Snapshot, stored []statement.Adjustment) (bool, error) {
	return string(stored[0].Reverses) == q.Reverses, nil
}

func (q ReverseRequest) prepare(ctx context.Context, snap *store.Snapshot) ([]statement.Adjustment, error) {
	rows, err := readAdjustments(ctx, snap, "@id IN (a.id, a.reverses)", pgx.NamedArgs{"id": q.Reverses})
	if err != nil {
		return nil, err
	}
	for i, a := range rows {
		if a.ID != q.Reverses {
			return nil, bill.Refuse(bill.Blocker{Reason: ReasonAlreadyReversed, Subject: q.Reverses, Message: "Adjustment " + a.ID + " has already reversed it."})
		}
		a.Amount = -a.Amount
		a.Quantity = decimal.Decimal{}.Sub(a.Quantity)
		a.Reverses = statement.Optional(a.ID)
		a.CreatedAt = nil
		a.DatabaseRole = ""
		rows[i] = a
	}
	// Prepaid credit is not reversed, because it may have been spent since.
	isPrepaid := func(a statement.Adjustment) bool { return a.Kind == bill.KindPrepaid }
	hadPrepaid := slices.ContainsFunc(rows, isPrepaid)
	rows = slices.DeleteFunc(rows, isPrepaid)
	if month, isIdle := idle.MonthOf(q.Reverses); isIdle {
		if rows, err = q.waiveIdle(ctx, snap, month); err != nil {
			return nil, err
		}
	}
	if len(rows) == 0 {
		return nil, fmt.Errorf("adjustment %q %w", q.Reverses, store.ErrNotFound)
	}
	if err := q.requireLatestQuantities(ctx, snap, rows[0].Period); err != nil {
		return nil, err
	}
	if err := q.warnOfSettlement(ctx, snap.Cluster(), rows, hadPrepaid); err != nil {
		return nil, err
	}
	// A price correction (re-rating) stores only the difference from earlier ones, so
	// reversing an earlier one makes it wrong.
	later, err := query[string](ctx, snap, "the later re-ratings", sqlFile("later_reratings"), pgx.NamedArgs{"id": q.Reverses})
	if err != nil {
		return nil, err
	}
	for _, id := range later {
		q.warn(fmt.Sprintf(
			"re-rating %s was computed on top of %s, so the total will match neither; reverse it too, or run rerate with the intended prices", id, q.Reverses))
	}
	return rows, nil
}

// warnOfSettlement says what the next close does about the reversal's month, or cannot do because
// retention has dropped its charges.
func (q ReverseRequest) warnOfSettlement(ctx context.Context, snap *store.Snapshot, rows []statement.Adjustment, hadPrepaid bool) error {
	dropped, err := isDropped(ctx, snap, rows[0].Period)
	if err != nil {
		return err
	}
	if !dropped {
		if hadPrepaid {
			q.warn("the next close settles the prepaid credits of the month again")
		}
		return nil
	}
	if err := q.warnOfDroppedContracts(ctx, snap, rows); err != nil {
		return err
	}
	return q.warnOfWaivedIdle(ctx, snap, rows)
}

// warnOfWaivedIdle warns if rows change idle shares that were waived. The waiver has already
// negated what they reverse, and without the month's charges no close takes them back.
func (q ReverseRequest) warnOfWaivedIdle(ctx context.Context, snap *store.Snapshot, rows []statement.Adjustment) error {
	reversals, err := snap.Reversals(ctx)
	if err != nil {
		return err
	}
	month := rows[0].Period
	if !reversals.Voids(idle.ID(month)) {
		return nil
	}
	for id := idle.ID(month); id != ""; id = reversals[id] {
		if id == q.Reverses { // The waiver itself is being undone.
			return nil
		}
	}
	for i := range rows {
		if a := &rows[i]; a.Kind == bill.KindIdle {
			q.warn(fmt.Sprintf("the idle shares of %s were waived, but this books %s %s of them for %s/%s, which no close takes back "+
				"because retention has dropped the month; offset it with adjust", month, a.Amount.Decimal(), a.Currency, a.Namespace, a.Name))
		}
	}
	return nil
}

// requireLatestQuantities refuses to reverse a re-rating whose changed quantities a later one
// has taken over, because idle cost would still be divided by them.
func (q ReverseRequest) requireLatestQuantities(ctx context.Context, snap *store.Snapshot, month bill.Month) error {
	all, err := snap.Reratings(ctx, month)
	if err != nil {
		return err
	}
	i := slices.IndexFunc(all, func(r store.Rerating) bool { return r.ID == q.Reverses && r.HasQuantities })
	if i < 0 {
		return nil
	}
	for _, later := range slices.Backward(all[i+1:]) {
		if later.HasQuantities && slices.ContainsFunc(meter.Requestable(), func(m meter.Name) bool { return later.Reprices(m) && all[i].Reprices(m) }) {
			return bill.Refuse(bill.Blocker{
				Reason: ReasonReratedSince, Subject: q.Reverses,
				Message: "Re-rating " + later.ID + " builds on the quantities that it changed. Reverse that one first.",
			})
		}
	}
	return nil
}

// waiveIdle negates all idle shares of a month, including what re-ratings and later closes
// have added to them.
func (q ReverseRequest) waiveIdle(ctx context.Context, snap *store.Snapshot, month bill.Month) ([]statement.Adjustment, error) {
	booked, err := readAdjustments(ctx, snap, "a.kind = 'idle' AND a.period = @from", pgx.NamedArgs{"from": month.Start()})
	if err != nil {
		return nil, err
	}
	lines, err := settlement.Difference(nil, adjustmentLines(booked))
	if err != nil {
		return nil, err
	}
	rows := make([]statement.Adjustment, len(lines))
	for i, l := range lines {
		rows[i] = adjustmentOf(l)
		rows[i].Reverses = statement.Optional(q.Reverses)
	}
	return rows, nil
}

package statements

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// An AdjustRequest is a credit or correction for one Subscription.
type AdjustRequest struct {
	Booking

	Subscription string // A uid or NAMESPACE/NAME.
	Month        bill.Period
	Kind         statement.Kind
	Amount       bill.Micros // From statement.ParseAmount.
	Currency     string
	Meter        string // Optional.
}

// Validate returns a *bill.InputError for each invalid field.
func (q AdjustRequest) Validate() error {
	_, err := bill.ParseReference(q.Subscription)
	errs := []error{q.Booking.Validate(), err, q.checkMonth(q.Month), statement.CheckCurrency("--currency", q.Currency)}
	if q.Kind != statement.Credit && q.Kind != statement.Correction {
		errs = append(errs, bill.Invalidf("invalid --kind %q: use credit or correction, such as --kind credit", q.Kind))
	}
	if q.Kind == statement.Credit && q.Amount > 0 {
		errs = append(errs, bill.Invalidf("invalid --amount: a credit is negative, such as --amount=-1.50; to bill more, use --kind correction"))
	}
	if q.Meter != "" && !meter.Known(meter.Name(q.Meter)) {
		errs = append(errs, bill.Invalidf("invalid --meter %q: use one of %v, such as --meter %s", q.Meter, meter.Sources(), meter.Example))
	}
	return errors.Join(errs...)
}

// Adjust books a credit or correction. Besides database errors, it returns a
// *bill.InputError, a *bill.RefusalError or report.ErrNotFound.
func Adjust(ctx context.Context, store *report.Store, q AdjustRequest) (BookingResult, error) {
	if err := q.Validate(); err != nil {
		return BookingResult{}, err
	}
	op := &adjusting{AdjustRequest: q}
	result, err := q.book(ctx, store, op)
	result.Warnings = op.warnings
	return result, err
}

// adjusting is the operation of an AdjustRequest.
type adjusting struct {
	AdjustRequest

	warnings []string
}

func (q *adjusting) repeats(ctx context.Context, snap *report.Snapshot, stored []statement.Adjustment) (bool, error) {
	a := stored[0]
	same, err := refersTo(ctx, snap, q.Subscription, a.UID)
	return same && a.Reverses == "" && a.Kind == q.Kind && a.Period == q.Month.String() &&
		a.Amount == q.Amount && a.Currency == q.Currency && string(a.Meter) == q.Meter, err
}

func (q *adjusting) prepare(ctx context.Context, snap *report.Snapshot) ([]statement.Adjustment, error) {
	match, err := resolveUnique(ctx, snap, q.Subscription)
	if err != nil {
		return nil, err
	}
	currencies, err := query[string](ctx, snap, "the currencies", sqlFile("currencies"), pgx.NamedArgs{"uid": match.UID, "namespace": match.Namespace})
	if err != nil {
		return nil, err
	}
	if !slices.Contains(currencies, q.Currency) {
		message := fmt.Sprintf("The Subscription was never billed in %s. Its currencies: %s.", q.Currency, cmp.Or(strings.Join(currencies, ", "), "none yet"))
		if slices.Contains(currencies, bill.UnknownCurrency) {
			message += " To adjust fees in XXX (no currency), first close their month with --assume-currency."
		}
		return nil, bill.Refuse(bill.Blocker{Reason: ReasonCurrencyMismatch, Subject: q.Subscription, Message: message})
	}
	if err := q.checkActivation(ctx, snap, match.UID); err != nil {
		return nil, err
	}
	return []statement.Adjustment{{Kind: q.Kind, UID: match.UID, Meter: statement.Optional(q.Meter), Period: q.Month.String(), Currency: q.Currency, Amount: q.Amount}}, nil
}

// checkActivation warns of a month before the activation, which is usually a mistyped year.
func (q *adjusting) checkActivation(ctx context.Context, snap *report.Snapshot, uid string) error {
	const sql = "SELECT min(activated_at) FROM subscriptions WHERE cluster_id = @cluster_id AND uid = @uid HAVING min(activated_at) >= @to"
	later, err := query[time.Time](ctx, snap, "the activation", sql, pgx.NamedArgs{"uid": uid, "to": q.Month.To})
	if len(later) > 0 {
		q.warnings = []string{fmt.Sprintf("--period %s is before %s was activated, in %s", q.Month, q.Subscription, bill.MonthOf(later[0]))}
	}
	return err
}

// resolveUnique refuses a name that several Subscriptions have had.
func resolveUnique(ctx context.Context, snap *report.Snapshot, subscription string) (report.Match, error) {
	match, err := snap.Resolve(ctx, subscription)
	if err != nil || match.Holders == 1 {
		return match, err
	}
	return match, bill.Refuse(bill.Blocker{Reason: ReasonAmbiguousName, Subject: subscription, Message: fmt.Sprintf(
		"%d Subscriptions have had this name. Give the uid instead: the newest is %s, and bill -o json shows the others.", match.Holders, match.UID)})
}

// refersTo reports whether a reference can mean the Subscription with the given uid. A
// name matches every Subscription that has had it, so that a retry succeeds after the
// name was reused.
func refersTo(ctx context.Context, snap *report.Snapshot, subscription, uid string) (bool, error) {
	match, err := snap.Resolve(ctx, subscription)
	if err != nil || match.Holders == 1 {
		return match.UID == uid, err
	}
	holder, err := snap.Resolve(ctx, uid)
	return holder.Namespace == match.Namespace && holder.Name == match.Name, err
}

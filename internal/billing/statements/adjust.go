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

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// An AdjustRequest is a credit or correction for one Subscription, or a fee or credit for a
// BillingAccount as a whole.
type AdjustRequest struct {
	Booking

	Subscription string // A uid or NAMESPACE/NAME.
	Account      string // The name of a BillingAccount, instead of Subscription.
	Month        bill.Month
	Kind         bill.Kind
	Amount       bill.Micros // From statement.ParseAmount.
	Currency     string      // Empty selects the only one that the payer was billed in.
	Meter        string      // Optional. A custom meter can have a class, as in storage/ssd.
	Allow        []string    // Reasons from Confirmable.
}

// Confirmable lists the reasons for refusing an AdjustRequest that --allow turns into warnings.
var Confirmable = []string{ReasonBeforeActivation, ReasonLargeAmount}

// Validate returns a *bill.InputError for each invalid field.
func (q AdjustRequest) Validate() error {
	errs := []error{q.Booking.Validate(), q.checkPayer(), q.checkMonth(q.Month), q.checkKind()}
	if q.Currency != "" {
		errs = append(errs, statement.CheckCurrency("--currency", q.Currency))
	}
	for _, reason := range q.Allow {
		if !slices.Contains(Confirmable, reason) {
			errs = append(errs, bill.Invalidf("invalid --allow %q: use %s", reason, strings.Join(Confirmable, " or ")))
		}
	}
	if q.Meter != "" && !meter.Name(q.Meter).Valid() {
		errs = append(errs, q.invalidMeter(nil))
	}
	return errors.Join(errs...)
}

func (q AdjustRequest) checkPayer() error {
	if q.Account == "" {
		_, err := bill.ParseReference(q.Subscription)
		return err
	}
	if q.Subscription != "" || q.Meter != "" || !q.Scope.All() {
		return bill.Invalidf("--account books for the account as a whole: leave out -n, --subscription and --meter")
	}
	return nil
}

func (q AdjustRequest) checkKind() error {
	more := bill.KindCorrection
	if q.Account != "" {
		more = bill.KindFee
	}
	switch {
	case q.Kind == bill.KindFee && q.Account == "":
		return bill.Invalidf("invalid --kind fee: a fee belongs to a BillingAccount, so use --account NAME; to bill a Subscription more, use --kind correction")
	case q.Kind != bill.KindCredit && q.Kind != more && q.Account != "":
		return bill.Invalidf("invalid --kind %q: with --account, use fee or credit, such as --kind fee", q.Kind)
	case q.Kind != bill.KindCredit && q.Kind != more:
		return bill.Invalidf("invalid --kind %q: use credit or correction, such as --kind credit", q.Kind)
	case q.Kind == bill.KindCredit && q.Amount > 0:
		return bill.Invalidf("invalid --amount: a credit is negative, such as --amount=-1.50; to bill more, use --kind %s", more)
	case q.Kind == bill.KindFee && q.Amount < 0:
		return bill.Invalidf("invalid --amount: a fee is positive, such as --amount=500; to refund, use --kind credit")
	}
	return nil
}

func (q AdjustRequest) invalidMeter(custom meter.Catalog) error {
	return bill.Invalidf("invalid --meter %q: use one of %v, such as --meter %s", q.Meter, custom.Names(), meter.Example)
}

// checkMeter accepts any class of a custom meter, because an unrated one has no charges.
func (q AdjustRequest) checkMeter(ctx context.Context, snap *store.Snapshot) error {
	if !meter.Name(q.Meter).Custom() {
		return nil
	}
	custom, err := snap.CustomMeters(ctx)
	if err != nil {
		return err
	}
	if custom.Known(meter.Name(q.Meter)) {
		return nil
	}
	return q.invalidMeter(custom)
}

// Adjust books a credit, a correction or a fee. Besides database errors, it returns a
// *bill.InputError, a *bill.RefusalError or store.ErrNotFound.
func Adjust(ctx context.Context, db *store.Store, q AdjustRequest) (BookingResult, error) {
	if err := q.Validate(); err != nil {
		return BookingResult{}, err
	}
	if q.Account != "" {
		return q.book(ctx, db, accountAdjustment{q})
	}
	return q.book(ctx, db, q)
}

func (q AdjustRequest) repeats(ctx context.Context, snap *store.Snapshot, stored []statement.Adjustment) (bool, error) {
	a := stored[0]
	if a.UID == "" {
		return false, nil
	}
	same, err := refersTo(ctx, snap, q.Subscription, a.UID)
	if err != nil {
		return false, err
	}
	return same && q.books(&a), nil
}

// books reports whether a stored row has the request's values, whoever pays it.
func (q AdjustRequest) books(a *statement.Adjustment) bool {
	return a.Reverses == "" && a.Kind == q.Kind && a.Period == q.Month &&
		a.Amount == q.Amount && a.Currency == cmp.Or(q.Currency, a.Currency) && string(a.Source()) == q.Meter
}

// confirm refuses the request for the doubts that Allow does not name, and warns of the others.
func (q AdjustRequest) confirm(doubts []bill.Blocker) error {
	var blockers []bill.Blocker
	for _, d := range doubts {
		if slices.Contains(q.Allow, d.Reason) {
			q.warn(fmt.Sprintf("%s (%s): %s", d.Reason, d.Subject, d.Message))
			continue
		}
		d.Message += " To book it anyway, add --allow " + d.Reason + "."
		blockers = append(blockers, d)
	}
	return bill.Refuse(blockers...)
}

func (q AdjustRequest) prepare(ctx context.Context, snap *store.Snapshot) ([]statement.Adjustment, error) {
	if err := q.checkMeter(ctx, snap); err != nil {
		return nil, err
	}
	match, err := resolveUnique(ctx, snap, q.Subscription)
	if err != nil {
		return nil, err
	}
	currency, err := q.currency(ctx, snap, match)
	if err != nil {
		return nil, err
	}
	doubts, err := q.doubts(ctx, snap, match, currency)
	if err != nil {
		return nil, err
	}
	if err := q.confirm(doubts); err != nil {
		return nil, err
	}
	a := statement.Adjustment{Kind: q.Kind, UID: match.UID, Meter: statement.Optional(q.Meter), Period: q.Month, Currency: currency, Amount: q.Amount}
	rows := []statement.Adjustment{a}
	if q.Kind == bill.KindCredit {
		return rows, q.warnOfPrepaid(ctx, snap, a)
	}
	return rows, q.warnOfDroppedContracts(ctx, snap, rows)
}

// currency returns the currency to book in, which the Subscription must have been billed in.
func (q AdjustRequest) currency(ctx context.Context, snap *store.Snapshot, match store.Match) (string, error) {
	billed, err := query[string](ctx, snap, "the currencies", sqlFile("currencies"), pgx.NamedArgs{"uid": match.UID, "namespace": match.Namespace})
	if err != nil {
		return "", err
	}
	switch {
	case slices.Contains(billed, q.Currency):
		return q.Currency, nil
	case q.Currency == "" && len(billed) == 1 && billed[0] != bill.UnknownCurrency:
		return billed[0], nil
	}
	message := "The Subscription was never billed in " + q.Currency + "."
	if q.Currency == "" {
		message = "--currency is required unless the Subscription was billed in exactly one."
	}
	message += " Its currencies: " + cmp.Or(strings.Join(billed, ", "), "none yet") + "."
	if slices.Contains(billed, bill.UnknownCurrency) {
		message += " To adjust fees in XXX (no currency), first close their month with --assume-currency."
	}
	return "", bill.Refuse(bill.Blocker{Reason: ReasonCurrencyMismatch, Subject: q.Subscription, Message: message})
}

// doubts returns the signs of a mistyped month or amount.
func (q AdjustRequest) doubts(ctx context.Context, snap *store.Snapshot, match store.Match, currency string) (found []bill.Blocker, _ error) {
	const sql = "SELECT min(activated_at) FROM subscriptions WHERE cluster_id = @cluster_id AND uid = @uid HAVING min(activated_at) >= @to"
	args := pgx.NamedArgs{"uid": match.UID, "namespace": match.Namespace, "currency": currency, "to": q.Month.End()}
	later, err := query[time.Time](ctx, snap, "the activation", sql, args)
	if err != nil {
		return nil, err
	}
	if len(later) > 0 {
		found = append(found, bill.Blocker{Reason: ReasonBeforeActivation, Subject: q.Subscription, Message: fmt.Sprintf(
			"--period %s is before the Subscription was activated, in %s.", q.Month, bill.MonthOf(later[0]))})
	}
	largest, err := query[bill.Micros](ctx, snap, "the monthly charges", sqlFile("largest_month"), args)
	if err != nil {
		return nil, err
	}
	if statement.Disproportionate(q.Amount, largest[0]) {
		found = append(found, bill.Blocker{Reason: ReasonLargeAmount, Subject: q.Subscription, Message: fmt.Sprintf(
			"%s %s is more than ten times the most that the Subscription was charged in a month, %s %[2]s. --amount is in currency units, not micros.",
			q.Amount.Decimal(), currency, largest[0].Decimal())})
	}
	return found, nil
}

// resolveUnique refuses a name that several Subscriptions have had.
func resolveUnique(ctx context.Context, snap *store.Snapshot, subscription string) (store.Match, error) {
	match, err := snap.Resolve(ctx, subscription)
	if err != nil {
		return store.Match{}, err
	}
	if match.Holders == 1 {
		return match, nil
	}
	return match, bill.Refuse(bill.Blocker{Reason: ReasonAmbiguousName, Subject: subscription, Message: fmt.Sprintf(
		"%d Subscriptions have had this name. Give the uid instead: the newest is %s, and bill -o json shows the others.", match.Holders, match.UID)})
}

// refersTo reports whether a reference can mean the Subscription with the given uid. A
// name matches every Subscription that has had it, so that a retry succeeds after the
// name was reused.
func refersTo(ctx context.Context, snap *store.Snapshot, subscription, uid string) (bool, error) {
	match, err := snap.Resolve(ctx, subscription)
	if err != nil {
		return false, err
	}
	if match.Holders == 1 {
		return match.UID == uid, nil
	}
	holder, err := snap.Resolve(ctx, uid)
	if err != nil {
		return false, err
	}
	return holder.Namespace == match.Namespace && holder.Name == match.Name, nil
}

package statements

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/month"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/billing/whatif"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/settlement"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// A RerateRequest reprices the final charges of a month.
type RerateRequest struct {
	Booking

	Month        bill.Month
	Hours        bill.Period // Within Month. The zero value selects all of it.
	Meters       []string    // Empty selects all that Prices name.
	Prices       whatif.Prices
	Subscription string       // The root of a subtree. Empty selects all.
	MaxAmount    money.Micros // The largest magnitude of one adjustment.
}

// Validate returns a *bill.InputError for each invalid field.
func (q RerateRequest) Validate() error {
	var badReference error
	if q.Subscription != "" {
		_, badReference = bill.ParseReference(q.Subscription)
	}
	errs := []error{q.Booking.Validate(), q.checkMonth(q.Month), badReference}
	if h := q.Hours; h != (bill.Period{}) && (h.From.Before(q.Month.Start()) || h.To.After(q.Month.End()) || !h.From.Before(h.To)) {
		errs = append(errs, bill.Invalidf("--from and --to must select hours of %s, and --to is exclusive: such as --from %[1]s-10 --to %[1]s-20T12", q.Month))
	}
	if q.Prices.Example {
		errs = append(errs, bill.Invalidf("the PriceBook has spec.example: enter your prices and remove that field"))
	}
	for _, m := range q.Meters {
		switch name := meter.Name(m); {
		case !name.Valid():
			errs = append(errs, bill.Invalidf("invalid --meter %q: use any of %v, a CustomMeter or METER/CLASS, such as --meter %s", m, meter.Sources(), meter.Example))
		case !q.Prices.Names(name):
			errs = append(errs, bill.Invalidf("invalid --meter %s: the file has neither a rate for it nor an Offering; add one, or leave out the meter", m))
		}
	}
	return errors.Join(errs...)
}

// Rerate corrects a month's prices. Final charges are immutable, so it stores signed
// adjustments instead: per Subscription, meter and currency, the amount at the new prices
// minus the charges and what earlier Rerate calls added. For example, repricing a charge
// of 10 to 8 and then to 9 stores -2 and then +1. It changes only the selected meters and
// hours for which the prices have a value. For a closed month it also books the change of
// the idle shares and of what contracts add. Other prices that change no amount get one row of zero,
// because later re-ratings and late charges depend on them. Its errors are those of Adjust and whatif.Correct.
func Rerate(ctx context.Context, db *store.Store, q RerateRequest) (BookingResult, error) {
	if err := q.Validate(); err != nil {
		return BookingResult{}, err
	}
	prices, err := json.Marshal(q.Prices)
	if err != nil {
		return BookingResult{}, fmt.Errorf("cannot encode the prices: %w", err)
	}
	r := &rerating{RerateRequest: q, pricesJSON: string(prices), namespaces: append([]string{}, q.Scope.Namespaces...)}
	if r.Hours == (bill.Period{}) {
		r.Hours = q.Month.Period()
	}
	r.Meters = slices.Compact(slices.Sorted(slices.Values(q.Meters)))
	result, err := q.book(ctx, db, r)
	result.IdleChange = r.idleChange
	result.ContractChange = r.contractChange
	return result, err
}

// A rerating is the operation of one Rerate call.
type rerating struct {
	RerateRequest

	pricesJSON string
	namespaces []string // Never nil, which would be stored as NULL.

	idleChange, contractChange bill.Sums

	deferred bool // It changes only amounts that are not booked yet, and is not stored.

	otherTermsUID string // One of the Subscriptions that get other monthly terms or another share, or empty.
}

// repeats reports whether the request is a retry of the one stored under its id.
func (r *rerating) repeats(ctx context.Context, snap *store.Snapshot, _ []statement.Adjustment) (bool, error) {
	roots, err := query[string](ctx, snap, "the re-rating", sqlFile("same_rerating"), pgx.NamedArgs{
		"id": r.ID, "period": r.Month.Start(), "end": r.Month.End(), "from": r.Hours.From, "to": r.Hours.To,
		"selected": r.namespaces, "meters": r.Meters, "prices": r.pricesJSON,
	})
	if err != nil {
		return false, err
	}
	if len(roots) == 0 {
		return false, nil
	}
	if r.Subscription == "" || roots[0] == "" {
		return r.Subscription == roots[0], nil
	}
	return refersTo(ctx, snap, r.Subscription, roots[0])
}

func (r *rerating) prepare(ctx context.Context, snap *store.Snapshot) (rows []statement.Adjustment, err error) {
	var root store.Match
	if r.Subscription != "" {
		if root, err = resolveUnique(ctx, snap, r.Subscription); err != nil {
			return nil, err
		}
	}
	correction := whatif.Correction{ID: r.ID, Month: r.Month, Hours: r.Hours, Prices: r.Prices, Subscription: r.Subscription}
	for _, m := range r.Meters {
		correction.Meters = append(correction.Meters, meter.Name(m))
	}
	corrected, err := whatif.Correct(ctx, snap, correction)
	if err != nil {
		return nil, err
	}
	r.warn(corrected.Warnings...)
	if err := r.warnIfIncomplete(ctx, snap); err != nil {
		return nil, err
	}
	lines, err := r.differences(ctx, snap, corrected)
	if err != nil {
		return nil, err
	}
	if rows, err = r.settle(ctx, snap, lines, corrected); err != nil {
		return nil, err
	}
	if err := r.check(rows); err != nil {
		return nil, err
	}
	latentUID := cmp.Or(corrected.LatentUID, r.otherTermsUID)
	if len(rows) == 0 && !r.deferred && latentUID != "" {
		// The row gives the re-rating an id that can be repeated and reversed.
		rows = append(rows, statement.Adjustment{Kind: bill.KindRerate, UID: latentUID, Period: r.Month, Currency: bill.UnknownCurrency})
	}
	if len(rows) == 0 || r.DryRun {
		return rows, nil
	}
	return rows, postgres.AddRerating(ctx, snap.Tx, snap.ClusterID, postgres.Rerating{
		ID: r.ID, Reason: r.Reason, PricesJSON: r.pricesJSON, Month: r.Month, Hours: r.Hours, RootUID: root.UID, Namespaces: r.namespaces,
		Meters: r.Meters, Covered: corrected.Covered, Quantities: corrected.Quantities,
	}, r.Now)
}

// settle returns the rows for the lines and, for a closed month, for the change of its idle
// shares and contracts. Those of an open month are not booked yet, so the close will take the
// re-rating into account.
func (r *rerating) settle(ctx context.Context, snap *store.Snapshot, lines []settlement.Line, corrected whatif.Corrected) (rows []statement.Adjustment, err error) {
	options, err := r.Prices.LoaderOptions()
	if err != nil {
		return nil, err
	}
	loader, err := month.NewLoader(ctx, snap.Cluster(), options)
	if err != nil {
		return nil, err
	}
	terms, err := loader.ContractChange(ctx, r.Month, month.Proposal{Layer: corrected.Layer, Lines: slices.Concat(lines, corrected.Idle)})
	if err != nil {
		return nil, err
	}
	if r.otherTermsUID, err = loader.FirstWithOtherTerms(ctx, r.Month, corrected.Layer); err != nil {
		return nil, err
	}
	if i := slices.IndexFunc(terms, isShare); i >= 0 {
		r.otherTermsUID = cmp.Or(r.otherTermsUID, terms[i].UID)
	}
	switch {
	case loader.Closes().Closed(r.Month):
		lines = slices.Concat(lines, corrected.Idle, terms)
	case len(lines) == 0 && len(corrected.Idle) > 0:
		r.deferred = true
		r.warn(fmt.Sprintf("these prices change only idle shares, which are not booked yet; run this again when %s is closed", r.Month))
	case len(lines) == 0 && len(terms) > 0 && !slices.ContainsFunc(terms, isShare): // A close fixes the pools.
		r.deferred = true
		r.warn(fmt.Sprintf("these prices change only monthly terms, which are not booked yet; run this again when %s is closed", r.Month))
	default:
		if r.idleChange, err = sumLines(corrected.Idle); err != nil {
			return nil, err
		}
		if r.contractChange, err = sumLines(terms); err != nil {
			return nil, err
		}
	}
	for _, l := range lines {
		rows = append(rows, contractAdjustment(loader, l))
	}
	return rows, nil
}

func isShare(l settlement.Line) bool { return l.Kind == bill.KindShared }

func sumLines(lines []settlement.Line) (sums bill.Sums, _ error) {
	for _, l := range lines {
		if err := sums.Add(l.Currency, bill.Micros(l.Amount)); err != nil {
			return nil, err
		}
	}
	return sums, nil
}

// warnIfIncomplete warns if more of the selected hours will become final at the old prices.
func (r *rerating) warnIfIncomplete(ctx context.Context, snap *store.Snapshot) error {
	uids, err := snap.UIDs(ctx, r.Subscription)
	if err != nil {
		return err
	}
	provisional, err := query[bool](ctx, snap, "the provisional charges", `
		SELECT true FROM subscription_charges
		 WHERE cluster_id = @cluster_id AND window_start >= @from AND window_start < @to AND NOT finalized
		   AND (@uids::uuid[] IS NULL OR subscription_uid = ANY (@uids)) LIMIT 1`,
		pgx.NamedArgs{"from": r.Hours.From, "to": r.Hours.To, "uids": uids})
	if err != nil {
		return err
	}
	if len(provisional) > 0 || r.Now.Before(r.Hours.To) {
		r.warn(fmt.Sprintf("only final hours are re-rated; repeat this with a new --id when all of %s is final", r.Hours))
	}
	return nil
}

// differences returns what remains to be booked for the covered meters after the earlier
// re-ratings and their reversals.
func (r *rerating) differences(ctx context.Context, snap *store.Snapshot, corrected whatif.Corrected) ([]settlement.Line, error) {
	earlier, err := readAdjustments(ctx, snap, "a.kind = 'rerate' AND a.period = @from", pgx.NamedArgs{"from": r.Month.Start()})
	if err != nil {
		return nil, err
	}
	booked := slices.DeleteFunc(adjustmentLines(earlier), func(l settlement.Line) bool {
		return !slices.Contains(corrected.Covered[l.UID].Meters, l.Meter)
	})
	return settlement.Difference(corrected.Differences, booked)
}

// check rejects amounts without a currency or above the limit.
func (r *rerating) check(rows []statement.Adjustment) error {
	var blockers []bill.Blocker
	for _, a := range rows {
		if !statement.Within(a.Amount, r.MaxAmount) {
			return bill.Invalidf("these prices change %s of Subscription %s by %s %s, more than %s (MAX_CHARGE_MICROS): check them with what-if",
				a.Meter, a.UID, a.Amount.Decimal(), a.Currency, bill.Micros(r.MaxAmount).Decimal())
		}
		if a.Currency == bill.UnknownCurrency {
			blockers = append(blockers, bill.Blocker{
				Reason: ReasonCurrencyUnknown, Subject: a.UID,
				Message: "Its fees were charged while no PriceBook was active. First close the month with --assume-currency.",
			})
		}
	}
	slices.SortFunc(blockers, func(a, b bill.Blocker) int { return cmp.Compare(a.Subject, b.Subject) })
	return bill.Refuse(blockers...)
}

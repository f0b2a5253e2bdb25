package statements

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/billing/whatif"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// A RerateRequest reprices the final charges of a month.
type RerateRequest struct {
	Booking

	Month        bill.Period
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
	return errors.Join(q.Booking.Validate(), q.checkMonth(q.Month), badReference)
}

// Rerate corrects a month's prices. Final charges are immutable, so it stores signed
// adjustments instead: per Subscription, meter and currency, the amount at the new prices
// minus the charges and what earlier Rerate calls added. For example, repricing a charge
// of 10 to 8 and then to 9 stores -2 and then +1. It also stores the prices. Its errors
// are those of Adjust.
func Rerate(ctx context.Context, store *report.Store, q RerateRequest) (BookingResult, error) {
	if err := q.Validate(); err != nil {
		return BookingResult{}, err
	}
	prices, err := json.Marshal(q.Prices)
	if err != nil {
		return BookingResult{}, fmt.Errorf("cannot encode the prices: %w", err)
	}
	r := &rerating{RerateRequest: q, pricesJSON: string(prices), namespaces: append([]string{}, q.Scope.Namespaces...)}
	return q.book(ctx, store, r)
}

// A rerating is the operation of one Rerate call.
type rerating struct {
	RerateRequest

	pricesJSON string
	namespaces []string // Never nil, which would be stored as NULL.
}

// repeats reports whether the request is a retry of the one stored under its id.
func (r *rerating) repeats(ctx context.Context, snap *report.Snapshot, _ []statement.Adjustment) (bool, error) {
	roots, err := query[string](ctx, snap, "the re-rating", `
		SELECT coalesce(subscription_uid::text, '') FROM reratings
		 WHERE cluster_id = @cluster_id AND id = @id AND period = @period AND namespaces = @selected AND prices = @prices::text::jsonb`,
		pgx.NamedArgs{"id": r.ID, "period": r.Month.From, "selected": r.namespaces, "prices": r.pricesJSON})
	if err != nil || len(roots) == 0 {
		return false, err
	}
	if r.Subscription == "" || roots[0] == "" {
		return r.Subscription == roots[0], nil
	}
	return refersTo(ctx, snap, r.Subscription, roots[0])
}

func (r *rerating) prepare(ctx context.Context, snap *report.Snapshot) (rows []statement.Adjustment, err error) {
	var root report.Match
	if r.Subscription != "" {
		if root, err = resolveUnique(ctx, snap, r.Subscription); err != nil {
			return nil, err
		}
	}
	repriced, err := whatif.Compute(ctx, snap, whatif.Request{Period: r.Month, Prices: r.Prices, Subscription: r.Subscription, ChargesOnly: true})
	if err != nil {
		return nil, err
	}
	r.warn(repriced.Warnings...)
	uids, err := snap.UIDs(ctx, r.Subscription)
	if err != nil {
		return nil, err
	}
	selection := pgx.NamedArgs{"from": r.Month.From, "to": r.Month.To, "uids": uids}
	if err := r.warnIfIncomplete(ctx, snap, selection); err != nil {
		return nil, err
	}
	earlier, err := readAdjustments(ctx, snap, "a.kind = 'rerate' AND a.period = @from AND "+selectedSQL, selection) // Includes reversals.
	if err != nil {
		return nil, err
	}
	if rows, err = r.differences(repriced.Items, earlier); err != nil {
		return nil, err
	}
	if err := r.check(rows); err != nil || len(rows) == 0 || r.DryRun {
		return rows, err
	}
	request := postgres.Rerating{ID: r.ID, Reason: r.Reason, PricesJSON: r.pricesJSON, Month: r.Month.From, RootUID: root.UID, Namespaces: r.namespaces}
	return rows, postgres.AddRerating(ctx, snap.Tx, snap.ClusterID, request, r.Now)
}

const selectedSQL = "(@uids::uuid[] IS NULL OR subscription_uid = ANY (@uids))"

// warnIfIncomplete warns if more hours of the month will become final at the old prices.
func (r *rerating) warnIfIncomplete(ctx context.Context, snap *report.Snapshot, selection pgx.NamedArgs) error {
	provisional, err := query[bool](ctx, snap, "the provisional charges", `
		SELECT true FROM subscription_charges
		 WHERE cluster_id = @cluster_id AND window_start >= @from AND window_start < @to AND NOT finalized AND `+selectedSQL+" LIMIT 1",
		selection)
	if len(provisional) > 0 || r.Now.Before(r.Month.To) {
		r.warn(fmt.Sprintf("only final hours are re-rated; repeat this with a new --id when all of %s is final", r.Month))
	}
	return err
}

// differences returns what remains of the price changes after the earlier re-ratings.
func (r *rerating) differences(changes []bill.DiffItem, earlier []statement.Adjustment) ([]statement.Adjustment, error) {
	type key struct{ uid, meter string }
	due, repriced := map[key]bill.Sums{}, map[key]bool{}
	for _, item := range changes {
		k := key{item.Keys[bill.BySubscription], item.Keys[bill.ByMeter]}
		due[k], repriced[k] = item.Delta, len(item.Delta) > 0
	}
	for _, a := range earlier {
		k := key{a.UID, string(a.Meter)}
		sums := due[k]
		if err := sums.Add(a.Currency, -a.Amount); err != nil {
			return nil, err
		}
		due[k] = sums
	}

	var rows []statement.Adjustment
	undoes := false
	for k, sums := range due {
		for currency, amount := range sums {
			rows = append(rows, statement.Adjustment{
				Kind: statement.Rerate, UID: k.uid, Meter: statement.Optional(k.meter), Period: r.Month.String(), Currency: currency, Amount: amount,
			})
			undoes = undoes || !repriced[k]
		}
	}
	if undoes {
		r.warn("this undoes an earlier re-rating of charges that the file does not change; to keep it, add its prices to the file")
	}
	return rows, nil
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

package statements

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/month"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// warnOfPrepaid warns of a manual credit for a month that prepaid credit pays. A manual credit
// follows the contract's steps, so it pays out what may have been a promotion.
func (b Booking) warnOfPrepaid(ctx context.Context, snap *store.Snapshot, credit statement.Adjustment) error {
	snap = snap.Cluster()
	loader, err := month.NewLoader(ctx, snap, month.Options{TermsOnly: true})
	if err != nil {
		return err
	}
	accounts, err := accountsOf(ctx, loader, []statement.Adjustment{credit})
	if err != nil {
		return err
	}
	if len(accounts) == 0 || len(accounts[0].Credits) == 0 {
		return nil
	}
	account := accounts[0]
	paid, err := b.prepaid(ctx, snap, loader, account.UID, credit)
	if err != nil {
		return err
	}
	if paid <= 0 {
		return nil
	}
	dropped, err := isDropped(ctx, snap, credit.Period)
	if err != nil {
		return err
	}
	advice := "to refund into the prepaid credit, use --kind correction, which is settled with the contract"
	if credit.UID == "" {
		advice = "to refund into the prepaid credit, raise its amount, or use --subscription with --kind correction"
	}
	if dropped {
		advice = "retention has dropped the month, so --kind correction would do the same; to refund into the prepaid credit, raise its amount instead"
	}
	b.warn(fmt.Sprintf("prepaid credit of BillingAccount %s pays %s %s of %s, but a manual credit is refunded as money; %s",
		account.Name, paid.Decimal(), credit.Currency, credit.Period, advice))
	return nil
}

// prepaid returns what an account's prepaid credits pay of an adjustment's month, in its currency:
// what is booked and, for an open month, what its close would draw.
func (b Booking) prepaid(ctx context.Context, snap *store.Snapshot, loader *month.Loader, accountUID string, a statement.Adjustment) (bill.Micros, error) {
	booked, err := readAdjustments(ctx, snap, "a.kind = 'prepaid' AND a.period = @from", pgx.NamedArgs{"from": a.Period.Start()})
	if err != nil {
		return 0, err
	}
	span := month.Span{First: a.Period, Last: a.Period, Now: b.Now, WithAccounts: true}
	var subs month.Subscriptions
	if subs.UIDs, err = loader.MembersFor(ctx, accountUID, span, a.Period); err != nil {
		return 0, err
	}
	if subs.Versions, err = snap.Versions(ctx, nil); err != nil {
		return 0, err
	}
	estimate, err := loader.Estimate(ctx, subs, span)
	if err != nil {
		return 0, err
	}
	estimated, err := estimate.Settle(ctx)
	if err != nil {
		return 0, err
	}
	var paid bill.Micros
	for _, l := range slices.Concat(adjustmentLines(booked), estimated) {
		if l.Kind == bill.KindPrepaid && l.AccountUID == accountUID && l.Period == a.Period && l.Currency == a.Currency {
			paid -= bill.Micros(l.Amount)
		}
	}
	return paid, nil
}

// warnOfDroppedContracts warns if rows change a month that cannot be settled again, because
// retention has dropped its charges, and that an account's terms applied to. The rows must be of
// one month. Fees and manual credits are ignored, because no terms apply to them.
func (b Booking) warnOfDroppedContracts(ctx context.Context, snap *store.Snapshot, rows []statement.Adjustment) error {
	rows = slices.DeleteFunc(slices.Clone(rows), func(a statement.Adjustment) bool { return a.Kind.AfterTerms() })
	if len(rows) == 0 {
		return nil
	}
	snap = snap.Cluster()
	loader, err := month.NewLoader(ctx, snap, month.Options{TermsOnly: true})
	if err != nil {
		return err
	}
	accounts, err := accountsOf(ctx, loader, rows)
	if err != nil {
		return err
	}
	accounts = slices.DeleteFunc(accounts, func(a contract.Account) bool { return !a.HasTerms() })
	if len(accounts) == 0 {
		return nil
	}
	dropped, err := isDropped(ctx, snap, rows[0].Period)
	if err != nil {
		return err
	}
	if !dropped {
		return nil
	}
	for _, a := range accounts {
		b.warn(fmt.Sprintf("retention has dropped the charges of %s, so the amounts are billed or refunded as they are, as money, and these terms of "+
			"BillingAccount %s are not applied again: %s; allow for them in a correction", rows[0].Period, a.Name, strings.Join(termsOf(a), ", ")))
	}
	return nil
}

// accountsOf returns the accounts of the rows' Subscriptions, with their terms of the rows' month.
func accountsOf(ctx context.Context, loader *month.Loader, rows []statement.Adjustment) ([]contract.Account, error) {
	if !loader.HasAccounts() {
		return nil, nil
	}
	membership, err := loader.Membership(ctx, rows[0].Period)
	if err != nil {
		return nil, err
	}
	concerned := map[string]bool{}
	for i := range rows {
		concerned[cmp.Or(rows[i].AccountUID, membership.AccountOf(rows[i].UID))] = true
	}
	return slices.DeleteFunc(slices.Clone(membership.Record().Accounts), func(a contract.Account) bool { return !concerned[a.UID] }), nil
}

func termsOf(a contract.Account) (terms []string) {
	for _, d := range a.Discounts {
		terms = append(terms, fmt.Sprintf("discount %s (%s%%)", d.ID, d.Percent))
	}
	for _, s := range a.Surcharges {
		terms = append(terms, fmt.Sprintf("surcharge %s (%s%%)", s.ID, s.Percent))
	}
	if a.Minimum != nil {
		terms = append(terms, fmt.Sprintf("minimum of %s %s", a.Minimum.Amount, a.Minimum.Currency))
	}
	for _, c := range a.Credits {
		terms = append(terms, "prepaid credit "+c.ID)
	}
	return terms
}

// isDropped reports whether retention has deleted any billed charge of a month.
func isDropped(ctx context.Context, snap *store.Snapshot, m bill.Month) (bool, error) {
	err := snap.RequireBilled(ctx, m)
	if _, refused := errors.AsType[*bill.RefusalError](err); refused {
		return true, nil
	}
	return false, err
}

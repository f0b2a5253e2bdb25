package statements

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// The reasons for which Close refuses to issue a month's statements, besides
// bill.ReasonDataDropped, which means that retention has deleted the month's charges.
const (
	ReasonMonthNotOver     = "MonthNotOver"
	ReasonEarlierMonthOpen = "EarlierMonthOpen"
	ReasonChargesNotFinal  = "ChargesNotFinal"
	ReasonHoursMissing     = "HoursMissing"
	ReasonChargedTwice     = "ChargedTwice"
	ReasonCurrencyUnknown  = "CurrencyUnknown"
	ReasonMixedCurrencies  = "MixedCurrencies"
)

// Waivable lists the reasons that --allow turns into warnings. It includes DataDropped
// because months close in order: a month with deleted charges and an unbilled credit
// would otherwise block all later ones.
var Waivable = []string{
	ReasonChargesNotFinal, ReasonHoursMissing, ReasonChargedTwice, ReasonMixedCurrencies, bill.ReasonDataDropped, ReasonAccountChanged,
	ReasonCloudBillPending, ReasonCloudBillMissing, ReasonCloudTagMissing,
}

// check collects all blockers, the reasons why the month cannot be closed, and all
// warnings but those of checkUnbilled.
func (d *draft) check(ctx context.Context, snap *store.Snapshot, earlierOpen []bill.Month, unbilled []chargeSum) error {
	if earliest := d.Month.End().Add(d.Grace); d.Now.Before(earliest) {
		d.blockf(ReasonMonthNotOver, d.Month.String(), "The month can be closed from %s: its end plus --grace %s.", earliest.Format(time.RFC3339), d.Grace)
	}
	for _, month := range earlierOpen {
		d.blockf(ReasonEarlierMonthOpen, month.String(), "This month has charges, adjustments or a minimum. Close it first, with --period %s, or reverse the adjustments if they precede the activation.", month)
	}
	err := snap.RequireRetained(ctx, d.Month.Period())
	if dropped, ok := errors.AsType[*bill.RefusalError](err); ok {
		for _, b := range dropped.Blockers {
			d.blockf(b.Reason, b.Subject, "Retention has dropped the charges of this period, so no statement can include them.")
		}
	} else if err != nil {
		return err
	}
	if err := d.checkCompleteness(ctx, snap, unbilled); err != nil {
		return err
	}
	if err := d.checkCloudSources(ctx, snap); err != nil {
		return err
	}
	if err := d.checkExamplePrices(ctx, snap); err != nil {
		return err
	}
	if err := d.checkPooled(ctx, snap); err != nil {
		return err
	}
	if err := d.checkUnsettledPools(ctx, snap); err != nil {
		return err
	}
	d.checkAccounts()
	d.checkCurrencies()
	return nil
}

// blockf adds a blocker, or a warning if the request allows the reason.
func (d *draft) blockf(reason, subject, format string, args ...any) {
	b := bill.Blocker{Reason: reason, Subject: subject, Message: fmt.Sprintf(format, args...)}
	if slices.Contains(d.Allow, reason) {
		d.warnings = append(d.warnings, b)
		return
	}
	if slices.Contains(Waivable, reason) {
		b.Message += " To close anyway, add --allow " + reason + "."
	}
	d.blockers = append(d.blockers, b)
}

// A CurrencyMix names the currencies in which a BillingAccount, or a namespace without one, is
// meant to get statements.
type CurrencyMix struct {
	Account, Namespace string
	Currencies         []string
}

func (d *draft) intendedMix(to statement.Account, currencies []string) bool {
	return slices.ContainsFunc(d.MixedCurrencies, func(mix CurrencyMix) bool {
		unlisted := func(currency string) bool { return !slices.Contains(mix.Currencies, currency) }
		return mix.Account == to.AccountName && mix.Namespace == to.Namespace && !slices.ContainsFunc(currencies, unlisted)
	})
}

func (d *draft) checkCurrencies() {
	currencies := map[statement.Account][]string{}
	for _, s := range d.statements {
		if s.Currency == bill.UnknownCurrency {
			d.blockf(ReasonCurrencyUnknown, s.Addressee(),
				"Fees of %s were charged while no PriceBook was active. Name their currency, such as --assume-currency EUR.", s.Exact.Decimal())
			continue
		}
		currencies[s.Account] = append(currencies[s.Account], s.Currency)
	}
	for _, s := range d.statements {
		if all := currencies[s.Account]; len(all) > 1 && s.Currency == all[0] && !d.intendedMix(s.Account, all) {
			kind := "namespace"
			check := "fees"
			if s.AccountUID != "" {
				kind = "account"
				check = "minimum and its fees"
			}
			d.blockf(ReasonMixedCurrencies, s.Addressee(),
				"The %s gets a statement in each of %s. Check its %s: they follow the active PriceBook's currency without conversion.", kind, strings.Join(all, ", "), check)
		}
	}
}

package statements

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/settlement"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

const (
	// ReasonAccountConflict is a blocker: several BillingAccounts select one namespace.
	ReasonAccountConflict = "AccountConflict"

	// ReasonContractNotApplied is a warning: a contract could not be applied to some amounts.
	ReasonContractNotApplied = "ContractNotApplied"
)

// contracted is what a close stores about monthly terms and accounts.
type contracted struct {
	results []settlement.ContractResult
	records []contract.Record
	rows    []statement.Adjustment
}

// attachContracts adds the contracts to the months to settle. charges are those that the
// close bills, and the cut-offs must be set.
func (d *draft) attachContracts(ctx context.Context, snap *store.Snapshot, months []settlement.Month, charges []chargeSum) ([]settlement.Month, error) {
	if d.contracts == nil {
		return months, nil
	}
	through, err := d.through(ctx, snap)
	if err != nil {
		return nil, err
	}
	moved, err := query[string](ctx, snap, "the minimums", sqlFile("dropped_minimums"), pgx.NamedArgs{"to": d.Month.End(), "month": d.Month.String()})
	if err != nil {
		return nil, err
	}
	for _, name := range moved {
		d.warnings = append(d.warnings, bill.Blocker{
			Reason: ReasonContractNotApplied, Subject: name,
			Message: "The account had a minimum in this month, but its minimum now starts later, so none applies. To bill it, restore it until the month is closed.",
		})
	}
	own := slices.DeleteFunc(append([]chargeSum{}, charges...), func(c chargeSum) bool { return c.First.Before(d.Month.Start()) })
	months, dropped, err := d.contracts.Attach(ctx, months, report.MonthQuery{Period: d.Month, Charges: own, Through: through, AssumedCurrency: d.AssumeCurrency})
	for _, month := range dropped {
		d.warnings = append(d.warnings, bill.Blocker{
			Reason: ReasonContractNotApplied, Subject: month.String(),
			Message: "This closed month has changed, but retention has dropped its charges, so no monthly terms, discounts, minimums or " +
				"prepaid credits apply to the change. Book their effect with adjust.",
		})
	}
	return months, err
}

// noteContracts sets d.contracted from a settlement, and gives its new lines their adjustment id.
func (d *draft) noteContracts(settled settlement.Result) {
	d.contracted.results = settled.Contracts
	for _, c := range settled.Contracts {
		d.contracted.records = append(d.contracted.records, c.Record)
	}
	id := statement.ContractID(d.Month)
	month := d.Month
	for i := range settled.Lines {
		if l := &settled.Lines[i]; l.Unbooked() && l.Kind.Contractual() {
			l.AdjustmentID = id
			a := contractAdjustment(d.contracts, *l)
			a.BillingPeriod = month
			a.Reason = contractReason(*l)
			d.contracted.rows = append(d.contracted.rows, a)
		}
	}
}

func contractAdjustment(contracts *report.Contracts, l settlement.Line) statement.Adjustment {
	a := adjustmentOf(l)
	if account := contracts.Account(l.AccountUID); account != nil {
		a.AccountName = account.Name
	}
	return a
}

func contractReason(l settlement.Line) string {
	switch l.Kind { //nolint:exhaustive // Only contractual kinds are passed.
	case statement.Discount:
		return "Discount " + l.TermID
	case statement.Shortfall:
		return "Shortfall to the monthly minimum"
	case statement.Prepaid:
		return "Prepaid credit " + l.TermID
	}
	return "Monthly terms of " + string(l.Meter)
}

// checkAccounts blocks the close while a Subscription that it bills has several accounts.
func (d *draft) checkAccounts() {
	if d.contracts == nil {
		return
	}
	conflicts := d.contracts.Conflicts()
	for _, namespace := range slices.Sorted(maps.Keys(conflicts)) {
		d.blockf(ReasonAccountConflict, namespace, "The BillingAccounts %s select this namespace, by its labels in the month. Change a namespaceSelector so that only one does.",
			strings.Join(conflicts[namespace], " and "))
	}
}

// checkContracts settles each month's contracts again on the terms that the close stored.
// Nothing may remain to be booked. It skips a month whose charges retention has dropped.
func (c closeCheck) checkContracts(ctx context.Context, snap *store.Snapshot, d directory, adjustments []statement.Adjustment) error {
	if d.contracts == nil {
		return nil
	}
	months, err := query[bill.Month](ctx, snap, "the contracts", sqlFile("contract_months"), pgx.NamedArgs{"period": c.Period.Start()})
	if err != nil {
		return err
	}
	for _, a := range adjustments {
		if a.ID == statement.ContractID(c.Period) && !slices.Contains(months, a.Period) {
			months = append(months, a.Period)
		}
	}
	through, err := snap.Cutoffs(ctx, c.Period)
	for i := 0; err == nil && i < len(months); i++ {
		month := months[i]
		if err = snap.RequireBilled(ctx, month); err == nil {
			err = c.checkContract(ctx, d, report.MonthQuery{Period: month, Through: through, AssumedCurrency: c.AssumedCurrency, Verified: &c.Period})
		} else if _, dropped := errors.AsType[*bill.RefusalError](err); dropped {
			err = nil
		}
	}
	return err
}

func (c closeCheck) checkContract(ctx context.Context, d directory, q report.MonthQuery) error {
	if c.uid != "" {
		q.UIDs = d.contracts.Neighbors([]string{c.uid})
	}
	month, err := d.contracts.Month(ctx, q)
	if err != nil {
		return err
	}
	settled, err := settlement.Settle(nil, settlement.Month{Contract: month})
	for _, l := range settled.Lines {
		if c.uid == "" || l.UID == c.uid && l.AccountUID == "" {
			c.reportf("%s of %s, %s in %s: %d micros more should be booked",
				contractReason(l), cmp.Or(l.UID, contractAdjustment(d.contracts, l).AccountName, l.AccountUID), l.Period, l.Currency, l.Amount)
		}
	}
	if err == nil && c.detailed() {
		c.checkContractDetails(settled.Contracts[0])
	}
	return err
}

package statements

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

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

// warnOfUnappliedContracts warns of minimums that were moved past the month, and of the closed
// months whose contracts could not be applied again.
func (d *draft) warnOfUnappliedContracts(ctx context.Context, snap *store.Snapshot, dropped []bill.Month) error {
	if !d.loader.HasContracts() {
		return nil
	}
	moved, err := query[string](ctx, snap, "the minimums", sqlFile("dropped_minimums"), pgx.NamedArgs{"to": d.Month.End(), "month": d.Month.String()})
	if err != nil {
		return err
	}
	for _, name := range moved {
		d.warnings = append(d.warnings, bill.Blocker{
			Reason: ReasonContractNotApplied, Subject: name,
			Message: "The account had a minimum in this month, but its minimum now starts later, so none applies. To bill it, restore it until the month is closed.",
		})
	}
	for _, month := range dropped {
		d.warnings = append(d.warnings, bill.Blocker{
			Reason: ReasonContractNotApplied, Subject: month.String(),
			Message: "This closed month has changed, but retention has dropped its charges, so no monthly terms, discounts, minimums or " +
				"prepaid credits apply to the change. Book their effect with adjust.",
		})
	}
	return nil
}

// noteContracts sets d.contracted from a settlement, and gives its new lines their adjustment id.
func (d *draft) noteContracts(settled settlement.Result) {
	d.contracted.results = settled.Contracts
	for _, c := range settled.Contracts {
		d.contracted.records = append(d.contracted.records, c.Record)
	}
	d.contracted.rows = d.book(settled.Lines, bill.Kind.Contractual, statement.ContractID(d.Month))
}

// checkAccounts blocks the close while a Subscription that it bills has several accounts.
func (d *draft) checkAccounts() {
	conflicts := d.loader.Conflicts()
	for _, namespace := range slices.Sorted(maps.Keys(conflicts)) {
		d.blockf(ReasonAccountConflict, namespace, "The BillingAccounts %s select this namespace, by its labels in the month. Change a namespaceSelector so that only one does.",
			strings.Join(conflicts[namespace], " and "))
	}
}

package statements

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/provider-finops/provider-finops/internal/billing/month"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/settlement"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

const (
	// ReasonAccountConflict is a blocker: several BillingAccounts select one namespace.
	ReasonAccountConflict = "AccountConflict"

	// ReasonAccountChanged is a blocker: a namespace changed its BillingAccount, and the month
	// would cost something else in the earlier one. Or a credit may be paid again under another id.
	ReasonAccountChanged = "AccountChanged"

	// ReasonTermsChanged is a warning: the month is settled on earlier terms than an account has now.
	ReasonTermsChanged = "TermsChanged"

	// ReasonContractNotApplied is a warning: a contract could not be applied to some amounts.
	ReasonContractNotApplied = "ContractNotApplied"
)

// contracted is what a close stores about monthly terms and accounts.
type contracted struct {
	results []settlement.ContractResult
	records []contract.Record
	rows    []statement.Adjustment
}

// appliesFrom names the annotation that applies an edit of an account to the month.
func (d *draft) appliesFrom() string { return "finops.stakater.com/applies-from=" + d.Month.String() }

// checkContracts reports the accounts that keep earlier terms, the namespaces whose change of
// account matters, and the closed months whose contracts could not be applied again.
func (d *draft) checkContracts(settled month.Closed) {
	for _, name := range settled.Outdated {
		d.warnings = append(d.warnings, bill.Blocker{
			Reason: ReasonTermsChanged, Subject: name,
			Message: "The account was created or edited after the month ended, or with effect from a later one, so the month keeps the selector and terms that it had. " +
				"To apply the current ones, annotate the account with " + d.appliesFrom() + " before the close, or add a suffix such as /2 if it has that value already.",
		})
	}
	for _, move := range settled.Moves {
		d.blockf(ReasonAccountChanged, move.Namespace, "%s Change the month's terms or selectors with the annotation %s if that is wrong.", d.describeMove(move), d.appliesFrom())
	}
	for _, dropped := range settled.DroppedContracts {
		d.warnings = append(d.warnings, bill.Blocker{
			Reason: ReasonContractNotApplied, Subject: dropped.String(),
			Message: "This closed month has changed, but retention has dropped its charges, so no monthly terms, discounts, minimums or " +
				"prepaid credits apply to the change. Book their effect with adjust.",
		})
	}
}

func (d *draft) describeMove(move settlement.CostlyMove) string {
	from := d.accountName(move.From)
	to := d.accountName(move.To)
	if from == to {
		from = "an earlier " + from
	}
	cause := fmt.Sprintf("The namespace moved from %s to %s, which gets all of the month", from, to)
	if move.AfterEnd {
		cause = fmt.Sprintf("The namespace had no account in the month, and a label that was set since gives all of it to %s", to)
	}
	effects := make([]string, len(move.Effects))
	for i, e := range move.Effects {
		what := strings.ToLower(e.Kind.Definition().Name)
		if e.AccountUID != "" {
			what += " of " + d.loader.Account(e.AccountUID).Name
		}
		billed := bill.Micros(e.Billed).Decimal()
		effects[i] = fmt.Sprintf("%s %s instead of %s %s", what, billed, bill.Micros(e.Unmoved).Decimal(), e.Currency)
		if !e.Differs() {
			effects[i] = fmt.Sprintf("%s %s %s, which further charges of the namespace would not reduce", what, billed, e.Currency)
		}
	}
	return cause + ": " + strings.Join(effects, "; ") + "."
}

func (d *draft) accountName(uid string) string {
	if account := d.loader.Account(uid); account != nil {
		return "account " + account.Name
	}
	return "no account"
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
		d.blockf(ReasonAccountConflict, namespace, "The BillingAccounts %s select this namespace, by its labels in the month. "+
			"Change a namespaceSelector so that only one does. Once the month has ended, that edit needs the annotation %s.",
			strings.Join(conflicts[namespace], " and "), d.appliesFrom())
	}
}

package bill

import (
	"fmt"
	"slices"
)

// A Kind is the origin of a line of a bill or statement. The table kinds defines each.
type Kind string

// The kinds. All but KindCharge are adjustments, which are billed in addition to the hourly charges.
const (
	KindCharge     Kind = "charge"
	KindCorrection Kind = "correction" // A manual amount to which contracts apply.
	KindRerate     Kind = "rerate"     // The difference that other prices make to a month.
	KindTerms      Kind = "terms"      // What an Offering's monthly terms add.
	KindIdle       Kind = "idle"       // A share of the cluster's idle cost.
	KindDiscount   Kind = "discount"
	KindSurcharge  Kind = "surcharge"
	KindCloud      Kind = "cloud"     // A cost from a cloud's bill.
	KindShared     Kind = "shared"    // A share of a SharedCost.
	KindShortfall  Kind = "shortfall" // The rest of an account's minimum.
	KindPrepaid    Kind = "prepaid"   // What a prepaid credit pays.
	KindFee        Kind = "fee"       // A one-time amount of an account, to which no contract applies.
	KindCredit     Kind = "credit"    // A manual amount to which no contract applies.
)

// A KindDefinition has all that the settlement, the renderers and the export know about a Kind.
// TestKindsAreComplete requires every field.
type KindDefinition struct {
	Kind  Kind
	Cause Cause

	// Title heads the kind's step on a statement. Name describes one line, together with its Subject.
	Title, Name string
	Subject     Subject

	// Reason is stored with a line that a close books. A verb stands for the line's Subject. It
	// is empty if the Cause is Recorded.
	Reason string

	Origin   Origin // Stands for the workload. A charge has this one only if it is a fee.
	Category Category
	Income   Income
}

// kinds are in the order of a settlement: a step sees the lines of those before it.
var kinds = []KindDefinition{
	{
		Kind: KindCharge, Cause: Recorded, Title: "Fees and usage", Name: "Charges", Subject: OfSource,
		Origin: Fees, Category: Priced, Income: Revenue,
	},
	{
		Kind: KindCorrection, Cause: Recorded, Title: "Corrections", Name: "Correction", Subject: OfNothing,
		Origin: Adjustments, Category: Unpriced, Income: Revenue,
	},
	{
		Kind: KindRerate, Cause: Recorded, Title: "Price corrections", Name: "Price correction", Subject: OfSource,
		Origin: Adjustments, Category: Unpriced, Income: Revenue,
	},
	{
		Kind: KindTerms, Cause: OfferingTerms, Title: "Allowances and volume pricing", Name: "Allowances and volume pricing", Subject: OfSource,
		Reason: "Monthly terms of %s", Origin: otherOrigin("monthly terms"), Category: UsageOrCredit, Income: Revenue,
	},
	{
		Kind: KindIdle, Cause: IdleCost, Title: "Shares of idle capacity", Name: "Share of idle capacity", Subject: OfSource,
		Reason: "Share of idle %s capacity", Origin: IdleShares, Category: Unpriced, Income: Revenue,
	},
	{
		Kind: KindDiscount, Cause: AccountTerms, Title: "Discounts", Name: "Discount", Subject: OfTerm,
		Reason: "Discount %s", Origin: otherOrigin("discounts"), Category: AlwaysCredit, Income: Revenue,
	},
	{
		Kind: KindSurcharge, Cause: AccountTerms, Title: "Surcharges", Name: "Surcharge", Subject: OfTerm,
		Reason: "Surcharge %s", Origin: otherOrigin("surcharges"), Category: UsageOrCredit, Income: Revenue,
	},
	{
		Kind: KindCloud, Cause: PlatformCost, Title: "Cloud resources", Name: "Cloud resources", Subject: OfTerm,
		Reason: "Cloud costs of %s", Origin: otherOrigin("cloud costs"), Category: UsageOrCredit, Income: Revenue,
	},
	{
		Kind: KindShared, Cause: PlatformCost, Title: "Shared costs", Name: "Shared cost", Subject: OfTerm,
		Reason: "Share of %s", Origin: otherOrigin("shared costs"), Category: UsageOrCredit, Income: Revenue,
	},
	{
		Kind: KindShortfall, Cause: AccountTerms, Title: "Shortfall to the monthly minimum", Name: "Shortfall to the monthly minimum", Subject: OfNothing,
		Reason: "Shortfall to the monthly minimum", Origin: otherOrigin("shortfall"), Category: AlwaysUsage, Income: Revenue,
	},
	{
		Kind: KindPrepaid, Cause: AccountTerms, Title: "Paid from prepaid credit", Name: "Prepaid credit", Subject: OfTerm,
		Reason: "Prepaid credit %s", Origin: otherOrigin("prepaid credit"), Category: AlwaysCredit, Income: Payment,
	},
	{
		Kind: KindFee, Cause: Recorded, Title: "One-time fees", Name: "One-time fee", Subject: OfNothing,
		Origin: otherOrigin("one-time fees"), Category: AlwaysPurchase, Income: Revenue,
	},
	{
		Kind: KindCredit, Cause: Recorded, Title: "Credits", Name: "Credit", Subject: OfNothing,
		Origin: Adjustments, Category: AlwaysCredit, Income: Revenue,
	},
}

// A Cause says where the lines of a kind come from.
type Cause int

// The causes. A settlement computes the lines of all but Recorded.
const (
	Recorded      Cause = iota + 1 // A charge run or a user stores them.
	IdleCost                       // The cluster's idle cost.
	OfferingTerms                  // An Offering's monthly terms.
	AccountTerms                   // A BillingAccount's contract.
	PlatformCost                   // A cloud's bill or a SharedCost.
)

// A Subject is what tells apart the lines of one kind and Subscription or account.
type Subject int

// The subjects.
const (
	OfNothing Subject = iota + 1
	OfSource          // The meter with its class.
	OfTerm            // The id of an account's term, a cloud's service or the name of a SharedCost.
)

// A Category decides the FOCUS ChargeCategory of a line.
type Category int

// The categories.
const (
	Priced         Category = iota + 1 // Usage or Purchase, with the quantities and prices of the charge.
	Unpriced                           // Adjustment, or that of its meter if it corrects an earlier month.
	AlwaysCredit                       // Credit.
	AlwaysUsage                        // Usage of one unit.
	AlwaysPurchase                     // A one-time Purchase of one unit.
	UsageOrCredit                      // AlwaysUsage if the amount is positive, or else AlwaysCredit.
)

// An Income says how the margin report counts a line.
type Income int

// The incomes.
const (
	Revenue Income = iota + 1
	Payment        // It was paid in advance, so the amounts that it covers remain revenue.
)

// Kinds returns the definitions in the order of a settlement.
func Kinds() []KindDefinition { return slices.Clone(kinds) }

// Step returns the kind's position in a settlement, or -1 if it is not defined.
func (k Kind) Step() int {
	for i := range kinds {
		if kinds[i].Kind == k {
			return i
		}
	}
	return -1
}

// Definition returns the kind's definition, which is empty if there is none. The caller must not
// change it.
func (k Kind) Definition() *KindDefinition {
	if step := k.Step(); step >= 0 {
		return &kinds[step]
	}
	return &KindDefinition{}
}

// Contractual reports whether the kind is computed from a month's contract record: monthly terms,
// an account's terms, cloud costs and shared costs. A close books them under one id.
func (k Kind) Contractual() bool {
	cause := k.Definition().Cause
	return cause == OfferingTerms || cause == AccountTerms || cause == PlatformCost
}

// PerAccount reports whether a statement has the kind for its account as a whole.
func (k Kind) PerAccount() bool { return k.Definition().Cause == AccountTerms }

// AfterTerms reports whether the kind follows the last computed step, so that no term applies to it.
func (k Kind) AfterTerms() bool { return k.Step() > KindPrepaid.Step() }

// OfAccount is like PerAccount, but includes what was booked for an account and not for a
// Subscription. uid is that of the line's Subscription, or empty.
func (k Kind) OfAccount(uid string) bool { return k.PerAccount() || uid == "" && k.AfterTerms() }

// Reason returns the reason that a close stores with a line of the kind.
func (k Kind) Reason(source, termID string) string {
	d := k.Definition()
	switch d.Subject {
	case OfSource:
		return fmt.Sprintf(d.Reason, source)
	case OfTerm:
		return fmt.Sprintf(d.Reason, termID)
	case OfNothing:
	}
	return d.Reason
}

package settlement

import (
	"cmp"
	"math/big"
	"slices"
	"strings"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

// A Line is an exact amount that a Subscription or an account is billed.
type Line struct {
	Kind         bill.Kind
	UID          string // Empty for an amount of a whole account.
	VersionID    int64
	Period       bill.Month // The month concerned.
	Meter        meter.Name // Empty for a credit or correction.
	AdjustmentID string     // Empty for charges, and for lines that are not booked yet.
	Currency     string
	Amount       money.Micros

	// Late is the part of Amount that follows from late charges. Like them, it counts in Period on
	// a bill, whichever statement carries the line. Only [MarkLate] sets it.
	Late money.Micros

	// Quantity is that of a charge, or what a re-rating adds to it. Only monthly terms need it.
	Quantity decimal.Decimal

	// AccountUID is set in the lines that follow from a BillingAccount. Access to a namespace
	// does not show these lines.
	AccountUID string

	TermID string // See [bill.OfTerm].
}

// Unbooked reports whether Settle has computed the line, so that only a close or a
// re-rating stores it.
func (l Line) Unbooked() bool { return l.Kind != bill.KindCharge && l.AdjustmentID == "" }

// Entry returns the line as an entry of a bill, at the start of its month.
func (l Line) Entry(v *bill.Version) bill.Entry {
	e := bill.Entry{
		Version: v, Meter: string(l.Meter), Time: l.Period.Start(), Concerns: l.Period, Currency: l.Currency,
		Amount: bill.Micros(l.Amount), AccountUID: l.AccountUID, TermID: l.TermID,
	}
	if l.Kind != bill.KindCharge {
		e.Kind = l.Kind
	}
	return e
}

// Reason returns the reason that a close stores with the line.
func (l Line) Reason() string { return l.Kind.Reason(string(l.Meter), l.TermID) }

// Credit returns the credit that a line of kind Prepaid draws on.
func (l Line) Credit() contract.CreditKey {
	return contract.CreditKey{AccountUID: l.AccountUID, ID: l.TermID, Currency: l.Currency}
}

func (l Line) negated() Line {
	l.Amount = -l.Amount
	l.Quantity = decimal.Decimal{}.Sub(l.Quantity)
	return l
}

// Difference returns the non-zero sums of after minus before, as unbooked lines ordered by
// month, Subscription uid, kind, meter, currency and term. The only error is [money.ErrOverflow].
func Difference(after, before []Line) ([]Line, error) {
	all := slices.Concat(after, before)
	for i := range before {
		all[len(after)+i] = before[i].negated()
	}
	slices.SortFunc(all, compareLines)
	var sums []Line
	for _, l := range all {
		if len(sums) == 0 || compareLines(sums[len(sums)-1], l) != 0 {
			l.AdjustmentID = ""
			sums = append(sums, l)
			continue
		}
		last := &sums[len(sums)-1]
		amount, err := money.Sum(last.Amount, l.Amount)
		if err != nil {
			return nil, err
		}
		last.Amount = amount
		last.Quantity = last.Quantity.Add(l.Quantity)
		last.VersionID = max(last.VersionID, l.VersionID)
	}
	return slices.DeleteFunc(sums, func(l Line) bool { return l.Amount == 0 }), nil
}

func compareLines(a, b Line) int {
	if order := cmp.Or(cmp.Compare(a.Period, b.Period), strings.Compare(a.UID, b.UID)); order != 0 {
		return order // Decides most comparisons; cmp.Or evaluates all of its arguments.
	}
	return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Meter, b.Meter), cmp.Compare(a.Currency, b.Currency),
		cmp.Compare(a.AccountUID, b.AccountUID), cmp.Compare(a.TermID, b.TermID))
}

func byMeterName(a, b Line) int { return cmp.Compare(a.Meter.Meter(), b.Meter.Meter()) }

// apportion returns factor times the amount of each Subscription and source in lines, which
// have one month and currency, with the kind and term of like. It rounds running totals down,
// group by group in the given order, so neither the sum nor a group's part depends on how
// Subscriptions split the amount. It overwrites lines.
func apportion(lines []Line, like Line, factor *big.Rat, order func(a, b Line) int) ([]Line, error) {
	for i, l := range lines {
		lines[i] = Line{
			Kind: like.Kind, AccountUID: like.AccountUID, TermID: like.TermID,
			UID: l.UID, VersionID: l.VersionID, Period: l.Period, Meter: l.Meter, Currency: l.Currency, Amount: l.Amount,
		}
	}
	parts, err := Difference(lines, nil)
	if err != nil {
		return nil, err
	}
	slices.SortStableFunc(parts, order)
	var (
		total, scaled big.Int
		before        money.Micros
	)
	for i := range parts {
		total.Add(&total, big.NewInt(int64(parts[i].Amount)))
		scaled.Mul(&total, factor.Num())
		after, err := money.FloorDiv(&scaled, factor.Denom())
		if err != nil {
			return nil, err
		}
		parts[i].Amount = after - before
		before = after
	}
	return slices.DeleteFunc(parts, func(l Line) bool { return l.Amount == 0 }), nil
}

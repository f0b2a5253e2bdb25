package explain

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/month"
	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/settlement"
)

// An Account shows the steps from a BillingAccount's charges of a month to its total.
type Account struct {
	bill.Period

	Name      string         `json:"account"`
	UID       string         `json:"accountUid"`
	Estimated bool           `json:"estimated"` // The month is open.
	Terms     []MonthlyTerms `json:"terms"`
	Steps     []Step         `json:"steps"` // By currency, in the order of the settlement.
	Total     bill.Sums      `json:"total"`

	// Billed is the total of the month's bill. That has the adjustments that the month bills,
	// and Total those that concern it.
	Billed bill.Sums `json:"billed"`
}

// A Step is the sum of the lines of one kind and source or term.
type Step struct {
	Kind     bill.Kind   `json:"kind"`
	Meter    string      `json:"meter,omitempty"`
	Class    string      `json:"class,omitempty"`
	TermID   string      `json:"termId,omitempty"`
	Currency string      `json:"currency"`
	Amount   bill.Micros `json:"amountMicros"`
	Subtotal bill.Micros `json:"subtotalMicros"` // Including this step.

	DisplayName string `json:"displayName,omitempty"` // Of a surcharge or a SharedCost.

	// A discount or a surcharge is Percent of Base, and a surcharge at least Minimum. A shortfall
	// raises the subtotal to Minimum.
	Percent string       `json:"percent,omitempty"`
	Base    *bill.Micros `json:"baseMicros,omitempty"`
	Minimum *bill.Micros `json:"minimumMicros,omitempty"`

	// These are a prepaid credit's balance before and after the month.
	Available *bill.Micros `json:"availableMicros,omitempty"`
	Left      *bill.Micros `json:"leftMicros,omitempty"`
	Expires   bool         `json:"expires,omitempty"` // Left is lost, because the credit is recurring or this is its last month.
}

// Source returns the meter with its class.
func (s *Step) Source() string { return string(meter.Name(s.Meter).WithClass(s.Class)) }

// BuildAccount returns the errors of [month.OfAccount].
func BuildAccount(ctx context.Context, s *store.Snapshot, name string, period bill.Month, now time.Time) (Account, error) {
	settled, err := month.OfAccount(ctx, s, name, period, now)
	if err != nil {
		return Account{}, err
	}
	billed, err := report.ReadGroupedBill(ctx, s, report.Query{Period: period.Period(), Account: name, Now: now})
	if err != nil {
		return Account{}, err
	}
	a := Account{Period: period.Period(), Name: name, UID: settled.Account.UID, Estimated: !settled.Closed, Billed: billed.Total, Steps: []Step{}}
	terms, err := termsOf(settled, "")
	if err != nil {
		return Account{}, err
	}
	a.Terms = append([]MonthlyTerms{}, terms...)
	all := steps{}
	if err := all.addLines(settled); err != nil {
		return Account{}, err
	}
	if err := all.addTerms(&settled.Account, period); err != nil {
		return Account{}, err
	}
	if err := all.addSurcharges(settled); err != nil {
		return Account{}, err
	}
	for _, step := range all.sorted(&settled.Account) {
		if step.Kind == bill.KindShortfall && step.Minimum != nil && step.Amount == 0 && a.Total[step.Currency] < *step.Minimum {
			continue // The minimum is not due for this month.
		}
		if err := a.Total.Add(step.Currency, step.Amount); err != nil {
			return Account{}, err
		}
		step.Subtotal = a.Total[step.Currency]
		a.Steps = append(a.Steps, *step)
	}
	return a, nil
}

type stepKey struct {
	kind             bill.Kind
	source           meter.Name
	termID, currency string
}

type steps map[stepKey]*Step

func (all steps) get(key stepKey) *Step {
	if all[key] == nil {
		all[key] = &Step{Kind: key.kind, Meter: string(key.source.Meter()), Class: key.source.Class(), TermID: key.termID, Currency: key.currency}
	}
	return all[key]
}

func addAmount(to *bill.Micros, l settlement.Line) error {
	sum := bill.Sums{l.Currency: *to}
	if err := sum.Add(l.Currency, bill.Micros(l.Amount)); err != nil {
		return err
	}
	*to = sum[l.Currency]
	return nil
}

// addLines adds up the lines, and the bases of the discounts.
func (all steps) addLines(settled month.Breakdown) error {
	for _, l := range settled.Lines {
		key := stepKey{kind: l.Kind, termID: l.TermID, currency: l.Currency}
		if !l.Kind.PerAccount() {
			key.source = l.Meter
		}
		if err := addAmount(&all.get(key).Amount, l); err != nil {
			return err
		}
		if l.Kind == bill.KindShared {
			all.get(key).DisplayName = settled.Record.DisplayName(l.TermID)
		}
		if d := settled.Account.Discount(settled.Record.Item(l.UID, l.Meter)); d != nil && l.Kind.Step() < bill.KindDiscount.Step() {
			step := all.get(stepKey{kind: bill.KindDiscount, termID: d.ID, currency: l.Currency})
			step.Percent = d.Percent.String()
			step.Base = cmp.Or(step.Base, new(bill.Micros))
			if err := addAmount(step.Base, l); err != nil {
				return err
			}
		}
	}
	return nil
}

// addSurcharges describes the surcharges that have a line. It must follow addLines.
func (all steps) addSurcharges(settled month.Breakdown) error {
	for i := range settled.Account.Surcharges {
		term := &settled.Account.Surcharges[i]
		covered := settlement.Surcharged(settled.Record, term, settled.Lines)
		for key, step := range all {
			if key.kind != bill.KindSurcharge || key.termID != term.ID {
				continue
			}
			if err := step.describeSurcharge(term, covered); err != nil {
				return err
			}
		}
	}
	return nil
}

func (s *Step) describeSurcharge(term *contract.Surcharge, covered []settlement.Line) error {
	s.DisplayName = term.DisplayName
	s.Percent = term.Percent.String()
	s.Base = new(bill.Micros)
	for _, l := range covered {
		if l.Currency != s.Currency {
			continue
		}
		if err := addAmount(s.Base, l); err != nil {
			return err
		}
	}
	least, err := term.Least()
	if err != nil {
		return err
	}
	if term.HasMinimum() && term.Currency == s.Currency && s.Amount >= bill.Micros(least) { // Otherwise it is not due.
		s.Minimum = new(bill.Micros(least))
	}
	return nil
}

// addTerms describes the minimum and the prepaid credits, including those without a line.
func (all steps) addTerms(account *contract.Account, month bill.Month) error {
	for _, c := range account.Credits {
		step := all.get(stepKey{kind: bill.KindPrepaid, termID: c.ID, currency: c.Currency})
		available := bill.Micros(c.Available)
		step.Available = &available
		step.Left = new(available + step.Amount)
		step.Expires = *step.Left > 0 && (c.Until == month || c.Recurring)
	}
	if account.Minimum == nil {
		return nil
	}
	least, err := account.Minimum.Micros()
	if err != nil {
		return err
	}
	all.get(stepKey{kind: bill.KindShortfall, currency: account.Minimum.Currency}).Minimum = new(bill.Micros(least))
	return nil
}

// sorted has the prepaid credits in the order in which they are drawn.
func (all steps) sorted(account *contract.Account) []*Step {
	drawOrder := func(s *Step) int {
		return slices.IndexFunc(account.Credits, func(c contract.Credit) bool { return s.Kind == bill.KindPrepaid && c.ID == s.TermID })
	}
	return slices.SortedFunc(maps.Values(all), func(a, b *Step) int {
		return cmp.Or(cmp.Compare(a.Currency, b.Currency), cmp.Compare(a.Kind.Step(), b.Kind.Step()), cmp.Compare(drawOrder(a), drawOrder(b)),
			cmp.Compare(a.TermID, b.TermID), cmp.Compare(a.Source(), b.Source()))
	})
}

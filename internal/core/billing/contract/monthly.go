package contract

import (
	"math/big"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// Monthly are the terms that apply to a month's quantity of one source.
type Monthly struct {
	Scope     string          `json:"scope,omitempty"`
	Per       string          `json:"per,omitempty"`
	RoundUpTo decimal.Decimal `json:"roundUpTo"` // Zero does not round.
	Included  decimal.Decimal `json:"included"`
	Tiers     Tiers           `json:"tiers"`
}

// PerAccount reports whether the quantities of an account's Subscriptions are added up.
func (m *Monthly) PerAccount() bool { return m.Scope == "Account" }

// PerMonth reports whether the quantities are unit-months.
func (m *Monthly) PerMonth() bool { return m.Per == "Month" }

// In returns the terms with the quantities that they have in a month, in the meter's unit. hours
// is the factor that was applied, or zero.
func (m *Monthly) In(month bill.Month) (_ *Monthly, hours int64) {
	if !m.PerMonth() {
		return m, 0
	}
	hours = int64(month.End().Sub(month.Start()) / hour.Length)
	factor := decimal.FromInt(hours)
	in := &Monthly{Scope: m.Scope, RoundUpTo: m.RoundUpTo.Mul(factor), Included: m.Included.Mul(factor), Tiers: Tiers{Mode: m.Tiers.Mode}}
	for _, s := range m.Tiers.Steps {
		if s.UpTo != nil {
			s.UpTo = new(s.UpTo.Mul(factor))
		}
		in.Tiers.Steps = append(in.Tiers.Steps, s)
	}
	return in, hours
}

// Tiers weight a quantity. Without steps, its weight is 1.
type Tiers struct {
	Mode  string `json:"mode,omitempty"`
	Steps []Step `json:"steps,omitempty"`
}

// A Step is the range of quantities above the previous step and up to UpTo, inclusive.
type Step struct {
	UpTo        *decimal.Decimal `json:"upTo,omitempty"` // Nil in the last.
	FactorMilli int64            `json:"factorMilli"`
}

// A Weighing shows how terms turn a quantity into the one that is paid for.
type Weighing struct {
	Quantity decimal.Decimal `json:"quantity"`
	Rounded  decimal.Decimal `json:"rounded"`
	Billable decimal.Decimal `json:"billable"` // After the included quantity.
	Weighted decimal.Decimal `json:"weighted"` // After the tiers.
}

// Weigh applies the terms to a quantity that is not negative. It ignores Per; see [Monthly.In].
func (m *Monthly) Weigh(quantity decimal.Decimal) Weighing {
	w := Weighing{Quantity: quantity, Rounded: quantity}
	if m.RoundUpTo.Sign() > 0 {
		ratio := new(big.Rat).Quo(quantity.Rat(), m.RoundUpTo.Rat())
		multiples := new(big.Int).Div(new(big.Int).Neg(ratio.Num()), ratio.Denom())
		w.Rounded = decimal.FromBig(multiples.Neg(multiples), 0).Mul(m.RoundUpTo)
	}
	if w.Rounded.Cmp(m.Included) > 0 {
		w.Billable = w.Rounded.Sub(m.Included)
	}
	w.Weighted = m.Tiers.weigh(w.Billable)
	return w
}

func (t Tiers) weigh(quantity decimal.Decimal) decimal.Decimal {
	var sum, below decimal.Decimal
	for i, s := range t.Steps {
		factor := decimal.FromBig(big.NewInt(s.FactorMilli), -3)
		switch reached := s.UpTo == nil || i == len(t.Steps)-1 || quantity.Cmp(*s.UpTo) <= 0; {
		case reached && t.Mode == "Volume":
			return quantity.Mul(factor)
		case reached:
			return sum.Add(quantity.Sub(below).Mul(factor))
		case s.UpTo.Cmp(below) > 0:
			sum = sum.Add(s.UpTo.Sub(below).Mul(factor))
			below = *s.UpTo
		}
	}
	return quantity
}

// Reached returns the parts of a quantity in each tier, as a statement shows them.
func (t Tiers) Reached(quantity decimal.Decimal) (parts []statement.Tier) {
	var below decimal.Decimal
	for i, s := range t.Steps {
		if quantity.Cmp(below) <= 0 {
			break
		}
		part := statement.Tier{Above: below, Quantity: quantity.Sub(below), Percent: decimal.FromBig(big.NewInt(s.FactorMilli), -1)}
		if s.UpTo != nil && i < len(t.Steps)-1 {
			if s.UpTo.Cmp(below) <= 0 {
				continue
			}
			part.UpTo = *s.UpTo
			if quantity.Cmp(part.UpTo) > 0 {
				part.Quantity = part.UpTo.Sub(below)
			}
			below = part.UpTo
		}
		if t.Mode == "Volume" {
			part.Quantity = quantity
			parts = nil
		}
		parts = append(parts, part)
		if part.UpTo.Sign() == 0 {
			break
		}
	}
	return parts
}

// Pricing is the part of an Offering's spec.pricing that has monthly terms.
type Pricing struct {
	ResourcePricing []MeterPricing `json:"resourcePricing"`
	CustomMeters    []MeterPricing `json:"customMeters"`
}

// MeterPricing is one entry of [Pricing].
type MeterPricing struct {
	Name    meter.Name `json:"name"`
	Monthly *Monthly   `json:"monthly"`
}

// Terms returns the monthly terms by meter.
func (p Pricing) Terms() map[meter.Name]*Monthly {
	terms := map[meter.Name]*Monthly{}
	for _, list := range [][]MeterPricing{p.ResourcePricing, p.CustomMeters} {
		for _, m := range list {
			if m.Monthly != nil && m.Name != meter.Subscription {
				terms[m.Name] = m.Monthly
			}
		}
	}
	return terms
}

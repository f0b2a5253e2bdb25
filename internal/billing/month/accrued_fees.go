package month

import (
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/settlement"
)

// ContractChange returns what more fees in an open month would add to its discounts, shortfalls
// and prepaid credits. It must follow Settle.
func (e *Estimate) ContractChange(month bill.Month, fees []settlement.Line) ([]settlement.Line, error) {
	fees = slices.DeleteFunc(slices.Clone(fees), func(l settlement.Line) bool { return !e.charged.Has(l.UID) })
	if !e.hasContracts() || len(fees) == 0 {
		return nil, nil
	}
	before, err := e.settleContracts(e.months, month, nil)
	if err != nil {
		return nil, err
	}
	after, err := e.settleContracts(e.months, month, fees)
	if err != nil {
		return nil, err
	}
	return settlement.Difference(after, before)
}

// settleContracts returns the lines that contracts add to the loaded months if one has more amounts.
func (e *Estimate) settleContracts(loaded []settlement.Month, month bill.Month, more []settlement.Line) ([]settlement.Line, error) {
	months := make([]settlement.Month, len(loaded))
	for i, m := range loaded {
		// The shares are passed as lines, because dividing the idle cost again would read all charges.
		lines := slices.DeleteFunc(slices.Clone(e.shares), func(l settlement.Line) bool { return l.Period != m.Month })
		if m.Month == month {
			lines = append(lines, more...)
		}
		months[i] = settlement.Month{Month: m.Month, Contract: e.loader.withLines(m.Contract, lines)}
	}
	result, err := settlement.Settle(nil, months...)
	return result.Lines, err
}

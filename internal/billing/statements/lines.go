package statements

import (
	"cmp"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/settlement"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// recordedLines converts charges and adjustments into the input of a settlement. Charges
// without a currency get assumedCurrency, or bill.UnknownCurrency.
func recordedLines(charges []chargeSum, adjustments []statement.Adjustment, assumedCurrency string) []settlement.Line {
	lines := make([]settlement.Line, 0, len(charges)+len(adjustments))
	for _, c := range charges {
		if c.Currency == bill.UnknownCurrency { // A PriceBook or Offering can name this code.
			c.Currency = ""
		}
		lines = append(lines, settlement.Line{
			Kind: statement.Charge, UID: c.UID, VersionID: c.VersionID, Period: bill.MonthOf(c.First).String(), Meter: c.Meter,
			Currency: cmp.Or(c.Currency, assumedCurrency, bill.UnknownCurrency), Amount: c.Amount,
		})
	}
	for _, a := range adjustments {
		lines = append(lines, settlement.Line{
			Kind: a.Kind, UID: a.UID, VersionID: a.VersionID, Period: a.Period, Meter: meter.Name(a.Meter), AdjustmentID: a.ID,
			Currency: a.Currency, Amount: money.Micros(a.Amount),
		})
	}
	return lines
}

// adjustmentOf returns the row that books a line, without its billing period and reason.
func adjustmentOf(l settlement.Line) statement.Adjustment {
	return statement.Adjustment{
		ID: l.AdjustmentID, Kind: l.Kind, UID: l.UID, VersionID: l.VersionID, Meter: statement.Optional(l.Meter), Period: l.Period,
		Currency: l.Currency, Amount: bill.Micros(l.Amount),
	}
}

package statements

import (
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/settlement"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// adjustmentLines converts booked adjustments into the lines of a settlement.
func adjustmentLines(adjustments []statement.Adjustment) []settlement.Line {
	lines := make([]settlement.Line, 0, len(adjustments))
	for _, a := range adjustments {
		lines = append(lines, settlement.Line{
			Kind: a.Kind, UID: a.UID, VersionID: a.VersionID, Period: a.Period, Meter: a.Source(), AdjustmentID: a.ID,
			Currency: a.Currency, Amount: money.Micros(a.Amount), Quantity: a.Quantity, AccountUID: a.AccountUID, TermID: a.TermID,
		})
	}
	return lines
}

// adjustmentOf returns the row that books a line, without its billing period and reason.
func adjustmentOf(l settlement.Line) statement.Adjustment {
	return statement.Adjustment{
		ID: l.AdjustmentID, Kind: l.Kind, UID: l.UID, VersionID: l.VersionID, Meter: statement.Optional(l.Meter.Meter()), Class: l.Meter.Class(), Period: l.Period,
		Currency: l.Currency, Amount: bill.Micros(l.Amount), Quantity: l.Quantity, AccountUID: l.AccountUID, TermID: l.TermID,
	}
}

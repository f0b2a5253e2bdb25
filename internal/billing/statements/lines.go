package statements

import (
	"github.com/provider-finops/provider-finops/internal/billing/month"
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

// book gives the unbooked lines of the selected kinds an adjustment id, and returns their rows.
func (d *draft) book(lines []settlement.Line, selected func(bill.Kind) bool, id string) (rows []statement.Adjustment) {
	for i := range lines {
		l := &lines[i]
		if !l.Unbooked() || !selected(l.Kind) {
			continue
		}
		l.AdjustmentID = id
		a := contractAdjustment(d.loader, *l)
		a.BillingPeriod = d.Month
		a.Reason = l.Reason()
		rows = append(rows, a)
	}
	return rows
}

// contractAdjustment is like adjustmentOf, but also names the line's account.
func contractAdjustment(loader *month.Loader, l settlement.Line) statement.Adjustment {
	a := adjustmentOf(l)
	if account := loader.Account(l.AccountUID); account != nil {
		a.AccountName = account.Name
	}
	return a
}

// adjustmentOf returns the row that books a line, without its billing period and reason.
func adjustmentOf(l settlement.Line) statement.Adjustment {
	return statement.Adjustment{
		ID: l.AdjustmentID, Kind: l.Kind, UID: l.UID, VersionID: l.VersionID, Meter: statement.Optional(l.Meter.Meter()), Class: l.Meter.Class(), Period: l.Period,
		Currency: l.Currency, Amount: bill.Micros(l.Amount), Late: bill.Micros(l.Late), Quantity: l.Quantity, AccountUID: l.AccountUID, TermID: l.TermID,
	}
}

package settlement

import (
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/cloudbill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

// addCloudCosts returns a line for each selected Subscription and service.
func (s *settling) addCloudCosts() ([]Line, error) {
	var lines []Line
	for _, item := range s.contract.Cloud.Of(cloudbill.Billed) {
		if s.contract.Selected.Has(item.UID) {
			lines = append(lines, Line{
				Kind: bill.KindCloud, UID: item.UID, VersionID: item.VersionID, Period: s.month, TermID: item.Service,
				Currency: item.Currency, Amount: money.Micros(item.Amount),
			})
		}
	}
	return Difference(lines, nil)
}

// shareCosts returns the shares of the selected Subscriptions. Each pool is divided among all of
// its recipients first, so that a selection changes no share.
func (s *settling) shareCosts() (due []Line, _ error) {
	for i := range s.contract.Shared {
		p := &s.contract.Shared[i]
		for _, share := range p.Shares() {
			if share.Amount != 0 && s.contract.Selected.Has(share.UID) {
				due = append(due, Line{
					Kind: bill.KindShared, UID: share.UID, VersionID: share.VersionID, Period: s.month, TermID: p.Name,
					Currency: share.Currency, Amount: share.Amount,
				})
			}
		}
	}
	return due, nil
}

// Weights returns the charges and re-ratings among lines, by which pools are divided.
func Weights(lines []Line) (charges []contract.Charge) {
	for _, l := range lines {
		if l.Kind == bill.KindCharge || l.Kind == bill.KindRerate {
			charges = append(charges, contract.Charge{UID: l.UID, Meter: l.Meter, Currency: l.Currency, Amount: l.Amount, Quantity: l.Quantity})
		}
	}
	return charges
}

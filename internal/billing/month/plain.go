package month

import (
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/settlement"
)

// Plain holds the inputs of open months as values. It has no adjustments, re-ratings or idle
// cost, and no earlier month has drawn on a credit.
type Plain struct {
	Period   bill.Period
	Charges  []settlement.Line
	Accounts []contract.History
	Parties  *contract.Parties
	Terms    *contract.Catalog
	Currency string // Of the PriceBook.
}

// Settle returns the charges with what the contracts add. As in a bill, that counts in the first
// hour of a month, so only the months that start within the period have it.
//
// The Loader has no Snapshot. It can only look up accounts, and the memberships of the period's months.
func (p Plain) Settle() (*Loader, settlement.Result, error) {
	l := &Loader{histories: p.Accounts, byUID: map[string]contract.History{}, memberships: map[bill.Month]*contract.Membership{}}
	for _, h := range p.Accounts {
		l.byUID[h.Newest().UID] = h
	}
	byMonth := map[bill.Month][]settlement.Line{}
	for _, line := range p.Charges {
		byMonth[line.Period] = append(byMonth[line.Period], line)
	}
	var months []settlement.Month
	for month := p.Period.Month(); month <= p.Period.LastMonth(); month = month.Next() {
		membership := contract.OpenMembership(month, p.Accounts, p.Parties)
		l.memberships[month] = membership
		decideAccounts(membership, byMonth[month])
		if month.Start().Before(p.Period.From) {
			continue
		}
		months = append(months, settlement.Month{Month: month, Contract: &settlement.Contract{
			Record: membership.Record(), Terms: p.Terms.Terms(membership, nil), Base: byMonth[month], Credits: &settlement.OtherDraws{},
			Currency: p.Currency,
		}})
	}
	result, err := settlement.Settle(p.Charges, months...)
	return l, result, err
}

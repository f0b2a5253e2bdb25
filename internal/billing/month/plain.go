package month

import (
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/cloudbill"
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

	SharedCosts contract.SharedCosts

	// Unbilled returns the cost of the unbilled usage of some namespaces in a month.
	Unbilled func(month bill.Month, namespaces []string) (bill.Sums, error)

	Currency    string // That of the PriceBook.
	CloudBills  map[bill.Month][]cloudbill.Delivery
	CloudPayers []cloudbill.Version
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
		record := membership.Record()
		var err error
		if record.Platform, err = p.platform(month, byMonth[month]); err != nil {
			return nil, settlement.Result{}, err
		}
		for _, uid := range record.Payers() {
			membership.AccountOf(uid)
		}
		months = append(months, settlement.Month{Month: month, Contract: &settlement.Contract{
			Record: record, Terms: p.Terms.Terms(membership, nil), Base: byMonth[month], Credits: &settlement.OtherDraws{}, Currency: p.Currency,
		}})
	}
	result, err := settlement.Settle(p.Charges, months...)
	return l, result, err
}

func (p Plain) platform(month bill.Month, charges []settlement.Line) (contract.Platform, error) {
	pools, err := p.SharedCosts.Pools(month)
	if err != nil {
		return contract.Platform{}, err
	}
	for i := range pools {
		if len(pools[i].Namespaces) == 0 {
			continue
		}
		if pools[i].Total, err = p.Unbilled(month, pools[i].Namespaces); err != nil {
			return contract.Platform{}, err
		}
	}
	platform := contract.Platform{Shared: p.SharedCosts.Weigh(pools, month, p.Parties, settlement.Weights(charges))}
	if len(p.CloudBills[month]) == 0 {
		return platform, nil
	}
	cloud, err := cloudbill.Attribute(month, p.CloudBills[month], p.CloudPayers, p.Currency)
	if err != nil {
		return contract.Platform{}, err
	}
	return platform.WithCloud(&cloud)
}

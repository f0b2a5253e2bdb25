package whatif

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/settlement"
)

// Contracts returns the reader of contracts that knows the monthly terms of the prices, or nil
// if there is no contract.
func (p *Prices) Contracts(ctx context.Context, s *store.Snapshot) (*report.Contracts, error) {
	var proposed map[string]contract.Pricing
	text, err := json.Marshal(p.Offerings)
	if err == nil {
		err = json.Unmarshal(text, &proposed)
	}
	if err != nil {
		return nil, fmt.Errorf("cannot read the monthly terms: %w", err)
	}
	return report.NewContracts(ctx, s, proposed)
}

// nameAccounts gives the versions their accounts of the period's last month, to group by.
func (r *repricer) nameAccounts(ctx context.Context, contracts *report.Contracts, p bill.Period) error {
	month := p.LastMonth()
	for _, v := range r.properties {
		account, err := contracts.Addressee(ctx, v.UID, month, month)
		if err != nil {
			return err
		}
		if account != nil {
			v.Account = account.Name
		}
	}
	return nil
}

// addContracts adds what contracts make of the month's final charges and idle shares, at the
// original and at the proposed prices. As on a bill, only the whole cluster has the lines of
// accounts.
func (r *repricer) addContracts(ctx context.Context, contracts *report.Contracts, period bill.Month, idle [sides][]settlement.Line) error {
	month, err := contracts.Month(ctx, report.MonthQuery{Period: period, UIDs: contracts.Neighbors(r.uids), AsCharged: true})
	if err != nil {
		return err
	}
	differences, err := r.differences(period)
	if err != nil {
		return err
	}
	selected := map[string]bool{}
	for _, uid := range r.uids {
		selected[uid] = true
	}
	settled := [sides]*settlement.Contract{
		contracts.Propose(month, nil, idle[original]), contracts.Propose(month, r.proposal, slices.Concat(differences, idle[proposed])),
	}
	for at, to := range [sides]*bill.Grouping{r.before, r.after} {
		result, err := settlement.Settle(nil, settlement.Month{Contract: settled[at]})
		if err != nil {
			return err
		}
		for _, l := range result.Contracts[0].Due {
			if r.uids != nil && (l.AccountUID != "" || !selected[l.UID]) {
				continue
			}
			v := r.properties[l.VersionID]
			if l.UID == "" {
				v = &bill.Version{Cluster: r.snapshot.ClusterID, Account: cmp.Or(contracts.Account(l.AccountUID), &contract.Account{}).Name}
			}
			if err := to.Add(l.Entry(v)); err != nil {
				return err
			}
		}
	}
	return nil
}

package whatif

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/month"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/settlement"
)

// LoaderOptions returns the options of a [month.Loader] that knows the monthly terms of the prices.
func (p *Prices) LoaderOptions() (month.Options, error) {
	var o month.Options
	text, err := json.Marshal(p.Offerings)
	if err != nil {
		return o, fmt.Errorf("cannot read the monthly terms: %w", err)
	}
	if err := json.Unmarshal(text, &o.ProposedTerms); err != nil {
		return o, fmt.Errorf("cannot read the monthly terms: %w", err)
	}
	return o, nil
}

// nameAccounts gives the versions their accounts of a month, to group by.
func (r *repricer) nameAccounts(ctx context.Context, period bill.Month) error {
	for _, v := range r.properties {
		account, err := r.loader.Addressee(ctx, v.UID, period, period)
		if err != nil {
			return err
		}
		if account != nil {
			v.Account = account.Name
		}
	}
	return nil
}

func (r *repricer) selected() month.Subscriptions {
	return month.Subscriptions{UIDs: r.uids, Versions: r.properties}
}

// addSettlement adds the month's idle shares and what contracts make of its final charges, at
// the original and at the proposed prices.
func (r *repricer) addSettlement(ctx context.Context, period bill.Month) (warnings []string, err error) {
	proposal := month.Proposal{Layer: r.proposal, Quantities: r.quantities}
	if r.loader.HasContracts() {
		if proposal.Lines, err = r.differences(period); err != nil {
			return nil, err
		}
	}
	settled, err := r.loader.WhatIf(ctx, period, r.selected(), proposal)
	if err != nil {
		return nil, err
	}
	if err := r.addLines(r.before, settled.Before); err != nil {
		return nil, err
	}
	if err := r.addLines(r.after, settled.After); err != nil {
		return nil, err
	}
	return missingIdleWarning(settled.Missing), nil
}

// addLines adds the selected lines. As on a bill, only the whole cluster has those of accounts.
func (r *repricer) addLines(to *bill.Grouping, lines []settlement.Line) error {
	selected := bill.Select(r.uids)
	for _, l := range lines {
		if selected != nil && (l.AccountUID != "" || !selected[l.UID]) {
			continue
		}
		v := r.properties[l.VersionID]
		if l.UID == "" {
			v = &bill.Version{Cluster: r.snapshot.ClusterID}
			if account := r.loader.Account(l.AccountUID); account != nil {
				v.Account = account.Name
			}
		}
		if err := to.Add(l.Entry(v)); err != nil {
			return err
		}
	}
	return nil
}

func missingIdleWarning(hours []time.Time) []string {
	if len(hours) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("the idle cost of %s counts as 0, because it is not stored or had no rate; check that the CostJob sets collectIdle",
		collection.DescribeHours(hours))}
}

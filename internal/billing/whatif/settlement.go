package whatif

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/month"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/settlement"
)

// LoaderOptions returns the options of a [month.Loader] that knows the monthly terms and cloud costs
// of the prices.
func (p *Prices) LoaderOptions() (month.Options, error) {
	o := month.Options{ProposedCloud: map[string]int64{}}
	for name, pricing := range p.Offerings {
		o.ProposedCloud[name] = objects.CloudFactor(pricing)
	}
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
	warnings = missingIdleWarning(settled.Missing)
	if r.uids != nil && !r.loader.Closes().Closed(period) && len(r.loader.SharedCosts().In(period)) > 0 {
		warnings = append(warnings, "shared costs are divided as before; only what-if for the whole cluster shows how the shares would change")
	}
	return warnings, nil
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

// cloudFactorWarnings names the Offerings whose factor for cloud costs the prices would change. A
// re-rating sets the prices of charges, and leaves that factor as it is.
func (r *repricer) cloudFactorWarnings(ctx context.Context, prices Prices) (warnings []string, _ error) {
	stored, err := r.snapshot.CloudSubscriptions(ctx, nil)
	if err != nil {
		return nil, err
	}
	factors := map[string]int64{}
	for _, v := range stored {
		factors[v.UID] = v.FactorMilli
	}
	for _, v := range r.properties {
		pricing, listed := prices.Offerings[v.Offering]
		if listed && pricing.CloudCosts != nil && objects.CloudFactor(pricing) != factors[v.UID] {
			warnings = append(warnings, fmt.Sprintf(
				"the Offering %s has other cloudCosts, which a re-rating does not change; see the difference with what-if, and book it with adjust", v.Offering))
		}
	}
	slices.Sort(warnings)
	return slices.Compact(warnings), nil
}

func missingIdleWarning(hours []time.Time) []string {
	if len(hours) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("the idle cost of %s counts as 0, because it is not stored or had no rate; check that the CostJob sets collectIdle",
		collection.DescribeHours(hours))}
}

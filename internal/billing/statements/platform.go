package statements

import (
	"context"
	"fmt"
	"strings"

	"github.com/provider-finops/provider-finops/internal/billing/month"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/cloudbill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/pool"
	"github.com/provider-finops/provider-finops/internal/core/billing/settlement"
)

const (
	// ReasonExchangeRateMissing is a blocker: a cloud's bill has a currency without a rate.
	ReasonExchangeRateMissing = "ExchangeRateMissing"

	// ReasonSharedCostNotRecovered is a warning: a pool has no recipient, or no valid spec.
	ReasonSharedCostNotRecovered = "SharedCostNotRecovered"

	// ReasonCloudCostsContested is a warning: several Subscriptions could pay the cloud costs of a namespace.
	ReasonCloudCostsContested = "CloudCostsContested"
)

// checkPlatform reports the cloud costs and shared costs that the close cannot bill as intended.
func (d *draft) checkPlatform(settled month.Closed) error {
	if err := d.checkSettledPlatform(settled.Contracts); err != nil {
		return err
	}
	for _, h := range d.loader.SharedCosts() {
		if h.Outdated(d.Month) {
			d.warnings = append(d.warnings, bill.Blocker{
				Reason: ReasonTermsChanged, Subject: h[0].Name,
				Message: "The SharedCost was edited or deleted after the month ended, so the month keeps it as it was. " +
					"To apply the current spec, annotate it with " + d.appliesFrom() + " before the close, or add a suffix such as /2 if it has that value already.",
			})
		}
	}
	for _, dropped := range settled.DroppedCloud {
		d.blockf(bill.ReasonDataDropped, dropped.Month.String(), "The cloud's bill of this closed month has changed, but retention has dropped its charges, "+
			"so the difference of %s cannot be billed. Book it with adjust.", describeSums(dropped.Difference))
	}
	return nil
}

func (d *draft) checkSettledPlatform(results []settlement.ContractResult) error {
	for i := range results {
		record := &results[i].Record
		concerned := record.Period.Month()
		if err := d.checkExchangeRates(concerned, record.Platform); err != nil {
			return err
		}
		if concerned == d.Month {
			d.checkPools(record.Shared)
			d.warnOfContested(record.Cloud)
		} else if rest := record.CloudPool(); rest != nil && rest.Unrecovered() {
			d.warnOfUnrecovered(rest.Name, fmt.Sprintf("The pool of %s is now %s. It is not billed, because that month was closed without recipients. Book it with adjust.",
				concerned, describeSums(rest.Total)))
		}
	}
	return nil
}

// checkExchangeRates blocks the close while cloud costs have no rate. In a closed month, only
// those count that would be billed, because a new source can bring many earlier months.
func (d *draft) checkExchangeRates(concerned bill.Month, p contract.Platform) error {
	var unconverted bill.Sums
	for _, item := range p.Cloud.Of(cloudbill.Unconverted) {
		if concerned != d.Month && item.UID == "" && p.CloudPool() == nil {
			continue
		}
		if err := unconverted.Add(item.Currency, max(item.Cost, -item.Cost)); err != nil {
			return err
		}
	}
	for _, currency := range bill.Currencies(unconverted) {
		d.blockf(ReasonExchangeRateMissing, currency, "The cloud's bill of %s has amounts in %s, and no rate converts them into %s. "+
			"Add one to the CostJob's exchangeRates, such as {currency: %[2]s, rate: \"0.92\", from: %[1]s}, or run kubectl finops cloud-costs set-rates.",
			concerned, currency, p.Cloud.Currency)
	}
	return nil
}

func (d *draft) checkPools(pools []pool.Pool) {
	for i := range pools {
		p := &pools[i]
		if p.Unrecovered() {
			d.warnOfUnrecovered(p.Name, describeUnrecovered(p))
		}
		if len(p.Currencies) > 1 && len(p.Total) > 0 {
			d.blockf(ReasonMixedCurrencies, p.Name, "The SharedCost is divided by cost, but its recipients pay in %s, which would be added without conversion. "+
				"Use another split, or recipients of one currency.", strings.Join(p.Currencies, " and "))
		}
	}
}

// checkUnsettledPools warns of the pools that no settlement has: those of the months that the close
// skips, and the SharedCosts that have never had a valid spec.
func (d *draft) checkUnsettledPools(ctx context.Context, snap *store.Snapshot) error {
	if !d.loader.HasContracts() {
		return nil
	}
	invalid, err := snap.InvalidSharedCosts(ctx, d.Month)
	if err != nil {
		return err
	}
	for i := range invalid {
		d.warnOfUnrecovered(invalid[i].Name, "The SharedCost is not billed, because it has never had a valid spec: "+invalid[i].Invalid+". Correct it before the close.")
	}
	months, err := d.loader.PooledBefore(ctx, d.Month)
	if err != nil {
		return err
	}
	for _, earlier := range months {
		platform, err := d.loader.Platform(ctx, earlier)
		if err != nil {
			return err
		}
		for i := range platform.Shared {
			if p := &platform.Shared[i]; p.Unrecovered() {
				d.warnOfUnrecovered(p.Name, "This close also covers "+earlier.String()+". "+describeUnrecovered(p))
			}
		}
	}
	return nil
}

func (d *draft) warnOfUnrecovered(name, message string) {
	d.warnings = append(d.warnings, bill.Blocker{Reason: ReasonSharedCostNotRecovered, Subject: name, Message: message})
}

func describeUnrecovered(p *pool.Pool) string {
	cause := "no selected namespace has an active Subscription"
	if p.Candidates > 0 && p.Split == pool.ByMeter {
		cause = "no selected namespace was charged for " + string(p.Meter)
	} else if p.Candidates > 0 {
		cause = "no selected namespace has fees or usage"
	}
	return fmt.Sprintf("The pool of %s is not billed, because %s. Check spec.recipients and spec.split.", describeSums(p.Total), cause)
}

func (d *draft) warnOfContested(cloud *cloudbill.Record) {
	if cloud == nil {
		return
	}
	for _, namespace := range cloud.Contested {
		d.warnings = append(d.warnings, bill.Blocker{
			Reason: ReasonCloudCostsContested, Subject: namespace,
			Message: "Several Subscriptions with cloudCosts meter this namespace at once. The oldest pays its cloud costs; end the others, or narrow their usageSources.",
		})
	}
}

func describeSums(sums bill.Sums) string {
	parts := make([]string, 0, len(sums))
	for _, currency := range bill.Currencies(sums) {
		parts = append(parts, sums[currency].Decimal()+" "+currency)
	}
	return strings.Join(parts, " and ")
}

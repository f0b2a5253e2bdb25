package statements

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math/big"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/billing/unbilled"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
)

// Warnings about usage that no Subscription pays for, that several do, or that was not checked.
const (
	ReasonUsageUnbilled    = "UsageUnbilled"
	ReasonUsageBilledTwice = "UsageBilledTwice"
	ReasonUsageNotChecked  = "UsageNotChecked"
)

// ReasonCloudCostsUnbilled is a warning: neither a Subscription nor a SharedCost pays some cloud costs.
const ReasonCloudCostsUnbilled = "CloudCostsUnbilled"

// checkUnbilled warns, for each meter, about usage that no Subscription pays for, that has no
// rate, or that is billed twice, and about unbilled cloud costs. A warning must not prevent
// the close, so the check runs in a savepoint and its failure is a warning too.
func (d *draft) checkUnbilled(ctx context.Context, snap *store.Snapshot) {
	var summary unbilled.Summary
	err := pgx.BeginFunc(ctx, snap.Tx, func(savepoint pgx.Tx) (err error) {
		nested := *snap
		nested.Tx = savepoint
		summary, err = unbilled.Summarize(ctx, &nested, d.Month.Period(), d.Now)
		return err
	})
	if err != nil {
		d.warnNotChecked(fmt.Sprintf("No hour was checked for unbilled usage: %v", err))
		return
	}
	for _, f := range summary.Findings {
		if f.Free() {
			continue
		}
		reason := ReasonUsageUnbilled
		if f.Kind == unbilled.Doubled {
			reason = ReasonUsageBilledTwice
		}
		message := fmt.Sprintf("%s. List it with unbilled --period %s, and correct it with adjust.", f, d.Month)
		if slices.ContainsFunc(f.Examples, func(i unbilled.Item) bool { return i.Reason == charge.NoMeter }) {
			message += " If an Offering includes the meter at no charge, list it there with margins.factorMilli: 0."
		}
		d.warnings = append(d.warnings, bill.Blocker{Reason: reason, Subject: string(f.Meter), Message: message})
	}
	d.warnOfUnbilledCloud(summary.Cloud)
	if summary.Unchecked > 0 {
		d.warnNotChecked(fmt.Sprintf("%d of %d hours were not checked for unbilled usage", summary.Unchecked, summary.Unchecked+summary.Hours))
	}
}

// warnOfUnbilledCloud adds a warning for each currency, with its largest items.
func (d *draft) warnOfUnbilledCloud(items []unbilled.CloudItem) {
	const (
		shown       = 3
		microDigits = 6
	)
	slices.SortStableFunc(items, func(a, b unbilled.CloudItem) int { return cmp.Compare(b.Cost, a.Cost) })
	sums := map[string]decimal.Decimal{}
	examples := map[string][]string{}
	for _, i := range items {
		if i.Cost == 0 {
			continue
		}
		sums[i.Currency] = sums[i.Currency].Add(decimal.FromBig(big.NewInt(int64(i.Cost)), -microDigits))
		where := fmt.Sprintf("in namespace %.63q", i.Namespace)
		if i.Namespace == "" {
			where = "without the namespace tag"
		}
		examples[i.Currency] = append(examples[i.Currency], fmt.Sprintf("%.63q %s (%s)", i.Service, where, i.Reason))
	}
	for _, currency := range slices.Sorted(maps.Keys(sums)) {
		d.warnings = append(d.warnings, bill.Blocker{
			Reason: ReasonCloudCostsUnbilled, Subject: currency,
			Message: fmt.Sprintf("Cloud costs of %s %s are not billed: %s. List them with unbilled --period %s. "+
				"Tag the resources with a namespace whose Offering has cloudCosts, exclude them, or add a SharedCost with cloudCosts.",
				sums[currency], currency, unbilled.Abridge(examples[currency], shown), d.Month),
		})
	}
}

func (d *draft) warnNotChecked(text string) {
	d.warnings = append(d.warnings, bill.Blocker{
		Reason: ReasonUsageNotChecked, Subject: d.Month.String(),
		Message: fmt.Sprintf("%s. Run unbilled --period %s.", text, d.Month),
	})
}

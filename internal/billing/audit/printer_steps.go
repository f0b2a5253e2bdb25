package audit

import (
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

// explanation prints the steps of each charge for an hour, and sums for a longer period.
func (p *printer) explanation(x Explanation, q ExplainRequest) {
	p.heading(x.Subscription, x.Namesakes, q)
	for _, source := range x.UnmatchedSources {
		p.linef("Usage source %s matched no workload in this %s.", source, q.Period.Granularity)
	}
	if len(x.UnmatchedSources) > 0 {
		p.linef("")
	}
	switch {
	case len(x.Charges) == 0:
		p.linef("No charges.")
	case q.Period.isHour():
		for _, c := range x.Charges {
			p.steps(c, activePeriod(x.Subscription))
		}
	default:
		rows := make([]postgres.RecordedCharge, len(x.Charges))
		for i, c := range x.Charges {
			rows[i] = c.Stored
		}
		p.sums(rows, q.Period)
	}
	for _, s := range x.IdleShares {
		p.linef("Idle share of %s, billed in addition: %s for %s; the cluster had %s idle, %s measured and %s billed",
			s.Meter, p.micros(s.Amount, s.Currency), decimal(s.Units),
			p.micros(s.Pool.Idle, s.Currency), decimal(s.Pool.Measured), decimal(s.Pool.Billed))
	}
}

// steps prints how one charge was computed. Micros are millionths of the currency.
func (p *printer) steps(c ExplainedCharge, active tick.ActivePeriod) {
	row := c.Stored
	p.linef("%s: %d micros = %s%s", row.Source, row.Amount, p.micros(row.Amount, row.Currency), provisionalSuffix(row))
	p.linef("  Offering    %s/%s, version %d", c.Offering.Namespace, c.Offering.Name, c.Offering.ID)
	switch {
	case c.Fee != nil:
		p.feeSteps(c, active)
	case c.Usage != nil:
		p.usageSteps(c)
	case c.Custom != nil:
		p.customSteps(c)
	case row.Source == meter.Subscription:
		p.linef("  Unexpected row: the Offering has no fee.")
	default:
		p.linef("  Unexpected row: the Subscription is not billed for this meter.")
	}
}

// feeSteps prints how a recurring fee was computed. The fee is due at the end (boundary)
// of each of its periods (ticks), so it lists the boundaries in the hour.
func (p *printer) feeSteps(c ExplainedCharge, active tick.ActivePeriod) {
	row := c.Stored
	fee := c.Fee
	p.linef("  Price       %s a tick, period %s, aligned to %s", p.micros(fee.Terms.PriceMicros, row.Currency), fee.Terms.Period, fee.Terms.Period.Alignment())
	if active.Ended() {
		p.linef("  Deactivated %s, charged up to the boundary %s", instant(active.DeactivatedAt), instant(fee.ChargedUntil))
	}
	if fee.Pending {
		p.linef("  Boundaries  none yet: the hour is still open")
		return
	}
	p.linef("  Boundaries  %d in (%s, %s]", fee.Count, instant(row.Window), instant(row.Window.Add(hour.Length)))
	for i, boundary := range fee.Boundaries {
		p.linef("              %s  the %s since activation", instant(boundary), ordinal(fee.Earlier+int64(i)+1))
	}
	if c.Details.ProratedSeconds > 0 {
		p.linef("  Opening     the first tick is prorated to the %d seconds since activation at %s, rounded down", c.Details.ProratedSeconds, instant(active.ActivatedAt))
	}
	if d := c.Details; d.PeriodSeconds > 0 {
		if d.ProratedSeconds == 0 {
			p.linef("  Closing     the last tick is prorated to the %d seconds until deactivation, rounded down", d.ClosingSeconds)
		}
		p.linef("  Period      the whole period has %d seconds", d.PeriodSeconds)
	}
	if fee.MinimumTerm {
		p.linef("  Minimum     the first %d ticks are charged even after deactivation", fee.Terms.MinPeriods)
	}
	if c.Details.CloseOut {
		p.linef("  Closed out  written in advance when the Subscription was released")
	}
	p.verdict(row, c.Recomputed)
}

// usageSteps prints the allocations behind a charge. Unclaimed usage is usage that no
// Subscription selects.
func (p *printer) usageSteps(c ExplainedCharge) {
	u := c.Usage
	p.linef("  Margin      %s", margin(u.Meter.Margin))
	if u.Meter.Basis != pricing.BasisUsage {
		p.linef("  Basis       %s", u.Meter.Basis)
	}
	for _, l := range u.Lines {
		p.measured(u.Meter, l)
	}
	if more := u.Count - len(u.Lines); more > 0 {
		p.linef("              ... and %d more", more)
	}
	p.linef("  Rows        %d allocation rows of hour %s, %d of them without a rate, which are not billed", u.Count, instant(c.Stored.Window), u.Unrated)
	if all := u.Cluster; all != nil {
		p.linef("  Cluster     %s measured in the hour, %s unclaimed, %s claimed without a rate", decimal(all.Measured), decimal(all.Unclaimed), decimal(all.Unrated))
	}
	p.linef("  Quantity    %s", decimal(u.Quantity))
	p.linef("  Exact       %s micros, rounded down once", decimal(u.Exact))
	p.verdict(c.Stored, c.Recomputed)
}

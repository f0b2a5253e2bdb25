package statements

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/audit"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// A usageProblem is what the close reports about incomplete usage. Without a kind, it
// reports nothing.
type usageProblem struct {
	kind   audit.Kind
	blocks bool // It is the blocker HoursMissing instead of the warning NoUsage.
}

// A usageGap is a range of hours that have the same problem.
type usageGap struct {
	usageProblem

	meter meter.Name // Empty for allocations.
	hours postgres.Hours
}

// appendGap adds the problem of hour h to gaps. It extends the last gap if h continues it.
func appendGap(gaps []usageGap, name meter.Name, h time.Time, p usageProblem) []usageGap {
	if p.kind == "" {
		return gaps
	}
	end := h.Add(hour.Length)
	if len(gaps) > 0 {
		last := &gaps[len(gaps)-1]
		if last.meter == name && last.usageProblem == p && last.hours.End.Equal(h) {
			last.hours.End = end
			return gaps
		}
	}
	return append(gaps, usageGap{usageProblem: p, meter: name, hours: postgres.Hours{First: h, End: end}})
}

// allocationGaps returns the ranges of the month whose allocations are incomplete. audited holds
// the kind of the audit's finding for each hour that has one. Hours that have not ended are left
// out, because MonthNotOver blocks their month.
func (d *draft) allocationGaps(ledger audit.AllocationLedger, audited map[time.Time]audit.Kind) []usageGap {
	var gaps []usageGap
	for h := d.Month.Start(); h.Before(d.Month.End()) && h.Before(hour.Of(d.Now)); h = h.Add(hour.Length) {
		gaps = appendGap(gaps, "", h, allocationProblem(ledger.Verdict(h), audited[h]))
	}
	return gaps
}

// allocationProblem decides whether the audit's finding for an hour, if any, blocks the close.
// An hour that is still to be collected blocks even without one: the audit ignores a stopped
// collector while no Subscription pays for usage.
func allocationProblem(v collection.Verdict, audited audit.Kind) usageProblem {
	switch v {
	case collection.HourNotCollected, collection.HourFailed, collection.HourGivenUp, collection.HourProvisional:
		return usageProblem{kind: cmp.Or(audited, audit.HourNotCollected), blocks: true}
	case collection.HourComplete, collection.HourPartial, collection.HourWithoutUsage, collection.HourDropped:
		return usageProblem{kind: audited, blocks: true}
	case collection.HourEmpty, collection.HourNotExpected:
	}
	return usageProblem{kind: audited}
}

// A meterHour is a row of custom_ledger_states.sql: an hour in which a custom meter is in use.
type meterHour struct {
	Meter       meter.Name
	Hour        time.Time
	State       collection.State
	Doubt       collection.Doubt
	Declared    bool
	BeforeMeter bool // The hour ended before the meter was first created.
	Estimated   bool // What Doubt puts at stake is on record, so checkStakes judges it.
}

// meterGaps returns the ranges of the month in which a custom meter is in use and its usage
// is incomplete, ordered by meter and hour.
func (d *draft) meterGaps(ctx context.Context, snap *store.Snapshot) ([]usageGap, error) {
	hours, err := query[meterHour](ctx, snap, "the collected hours of custom meters", sqlFile("custom_ledger_states"),
		pgx.NamedArgs{"from": d.Month.Start(), "to": d.Month.End(), "now": d.Now})
	if err != nil {
		return nil, err
	}
	var gaps []usageGap
	for _, h := range hours {
		facts := collection.HourFacts{CustomMeter: true, State: h.State, Doubt: h.Doubt, NotExpected: h.BeforeMeter}
		if h.Estimated {
			facts.Doubt = ""
		}
		gaps = appendGap(gaps, h.Meter, h.Hour.UTC(), meterProblem(facts.Verdict(), h.Declared))
	}
	return gaps, nil
}

// meterProblem returns what the close reports for an hour of a custom meter. No collector
// measures a declared meter: the charge run records its hours, and ChargesNotFinal blocks
// the close while that run is behind.
func meterProblem(v collection.Verdict, declared bool) usageProblem {
	switch v {
	case collection.HourGivenUp:
		return usageProblem{kind: audit.HourGivenUp, blocks: true}
	case collection.HourPartial:
		return usageProblem{kind: audit.HourPartial, blocks: true}
	case collection.HourNotExpected:
		return usageProblem{kind: audit.HourWithoutUsage}
	case collection.HourNotCollected, collection.HourFailed, collection.HourProvisional:
		if !declared {
			return usageProblem{kind: audit.HourNotCollected, blocks: true}
		}
	case collection.HourComplete, collection.HourEmpty, collection.HourWithoutUsage, collection.HourDropped:
	}
	return usageProblem{}
}

// meterRemedies replace the remedies of package audit that concern OpenCost.
var meterRemedies = map[audit.Kind]string{
	audit.HourNotCollected: "Check the CustomMeter's conditions and the events of the CustomMeterCollection CostJob.",
	audit.HourPartial:      audit.MeterDoubtful.Remedy(),
}

// reportGap adds a gap to the draft's blockers or warnings.
func (d *draft) reportGap(gap usageGap) {
	f := audit.Finding{Kind: gap.kind, Hours: gap.hours}
	subject := subjectOf(f)
	message := describe(f)
	if gap.meter != "" {
		remedy := cmp.Or(meterRemedies[f.Kind], f.Kind.Remedy())
		subject = fmt.Sprintf("%s: %s", gap.meter, subject)
		message = fmt.Sprintf("Meter %s has %s. %s", gap.meter, f, remedy)
	}
	if gap.blocks {
		d.blockf(ReasonHoursMissing, subject, "%s", message)
		return
	}
	d.warnings = append(d.warnings, bill.Blocker{Reason: ReasonNoUsage, Subject: subject, Message: message})
}

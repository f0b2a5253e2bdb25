package statements

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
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

// Warnings about the usage data.
const (
	// ReasonNoUsage means that a Subscription pays for usage in hours that monitoring
	// reported as empty, or that precede the first collection.
	ReasonNoUsage = "NoUsage"

	// ReasonUsageMismeasured means that OpenCost reported allocations with memory but no
	// CPU usage, or the reverse.
	ReasonUsageMismeasured = "UsageMismeasured"
)

// checkCompleteness prevents invoicing the month while charges or usage are missing,
// doubled or provisional (still changeable). It adds each problem to d as a blocker,
// which the user must fix or waive.
func (d *draft) checkCompleteness(ctx context.Context, snap *store.Snapshot, unbilled []chargeSum) error {
	findings, err := audit.Completeness(ctx, snap.Tx, audit.CompletenessQuery{
		ClusterID: snap.ClusterID, Aggregation: snap.Aggregation, Request: audit.Request{From: d.Month.Start(), To: d.Month.End()},
		Now: d.Now, RequireFinal: true, KnownFees: gaplessFees(unbilled, d.Month),
	})
	if err != nil {
		return err
	}
	reported := d.checkProvisional(unbilled)
	usage := map[time.Time]audit.Kind{}
	for _, f := range slices.Concat(findings, d.Duplicates) {
		switch {
		case f.Kind == audit.Overlap || f.Kind == audit.DuplicateLedger:
			d.blockOn(ReasonChargedTwice, f)
		case f.Meter != "": // See checkCustomMeters.
		case f.UID == "":
			// The finding concerns the cluster's usage data, not one Subscription.
			for h := f.Hours.First.UTC(); h.Before(f.Hours.End); h = h.Add(hour.Length) {
				usage[h] = f.Kind
			}
		case f.Kind == audit.ChargesMissing || !reported[f.UID]:
			d.blockOn(ReasonChargesNotFinal, f)
		}
	}
	if err := d.checkUsage(ctx, snap, usage); err != nil {
		return err
	}
	if err := d.checkCustomMeters(ctx, snap); err != nil {
		return err
	}
	return d.checkMismeasured(ctx, snap)
}

func (d *draft) blockOn(reason string, f audit.Finding) {
	d.blockf(reason, subjectOf(f), "%s", describe(f))
}

func subjectOf(f audit.Finding) string {
	return cmp.Or(f.Name, bill.Period{From: f.Hours.First, To: f.Hours.End}.String())
}

func describe(f audit.Finding) string {
	text := f.String()
	return strings.ToUpper(text[:1]) + text[1:] + ". " + f.Kind.Remedy()
}

// gaplessFees returns the hours of each Subscription's final fee rows in a month,
// unless they have a gap. This saves the audit a second pass over the charges.
func gaplessFees(sums []chargeSum, month bill.Month) map[string]postgres.Hours {
	isFee := func(c chargeSum) bool {
		return c.Final && c.Meter == meter.Subscription && !c.First.Before(month.Start())
	}
	known := map[string]postgres.Hours{}
	rows := map[string]int{}
	for _, c := range sums {
		known[c.UID] = postgres.Hours{}
		if isFee(c) {
			rows[c.UID] += c.Rows
		}
	}
	for uid, fees := range spansOf(sums, isFee) {
		known[uid] = fees.hours()
		if rows[uid] != int(fees.last.Sub(fees.first)/hour.Length)+1 {
			delete(known, uid)
		}
	}
	return known
}

// checkProvisional blocks on each Subscription that has charges in the month and a
// provisional one in or before it. It returns their uids.
func (d *draft) checkProvisional(unbilled []chargeSum) map[string]bool {
	provisional := spansOf(unbilled, isProvisional)
	reported := map[string]bool{}
	var findings []audit.Finding
	for _, c := range unbilled {
		if s, ok := provisional[c.UID]; ok && !reported[c.UID] && !c.Last.Before(d.Month.Start()) {
			reported[c.UID] = true
			v := d.versions[c.VersionID]
			findings = append(findings, audit.Finding{UID: c.UID, Name: v.Namespace + "/" + v.Name, Hours: s.hours()})
		}
	}
	slices.SortFunc(findings, func(a, b audit.Finding) int { return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.UID, b.UID)) })
	for _, f := range findings {
		d.blockf(ReasonChargesNotFinal, f.Name, "The charges of uid %s are provisional from %s and would go on a later statement. Check that both CostJobs succeed.",
			f.UID, f.Hours.First.Format(time.RFC3339))
	}
	return reported
}

// A ledgerState is a row of ledger_states.sql.
type ledgerState struct {
	Hour  time.Time
	State string
}

// checkUsage reports gaps in the usage data, merging adjacent hours with the same
// problem. findings holds those of package audit, which ignores a stopped collector while
// no Subscription pays for usage. checkUsage therefore also reads the ledger, the
// collection state of each hour.
func (d *draft) checkUsage(ctx context.Context, snap *store.Snapshot, findings map[time.Time]audit.Kind) error {
	ledger, err := query[ledgerState](ctx, snap, "the collected hours", sqlFile("ledger_states"),
		pgx.NamedArgs{"from": d.Month.Start(), "to": d.Month.End(), "aggregation": snap.Aggregation})
	if err != nil {
		return err
	}
	// Empty hours only cause a warning, as do those before the ledger's first entry.
	blocks := map[time.Time]bool{}
	for _, entry := range ledger {
		h := entry.Hour.UTC()
		if blocks[h] = entry.State != "empty"; blocks[h] && entry.State != "final" {
			findings[h] = cmp.Or(findings[h], audit.HourNotCollected)
		}
	}
	// An hour that has not ended is not missing. MonthNotOver blocks its month.
	maps.DeleteFunc(findings, func(h time.Time, _ audit.Kind) bool { return h.Add(hour.Length).After(d.Now) })
	for first, end := d.Month.Start(), d.Month.Start(); first.Before(d.Month.End()); first = end {
		for end.Before(d.Month.End()) && findings[end] == findings[first] && blocks[end] == blocks[first] {
			end = end.Add(hour.Length)
		}
		switch f := (audit.Finding{Kind: findings[first], Hours: postgres.Hours{First: first, End: end}}); {
		case f.Kind == "":
		case blocks[first]:
			d.blockOn(ReasonHoursMissing, f)
		default:
			d.warnings = append(d.warnings, bill.Blocker{Reason: ReasonNoUsage, Subject: subjectOf(f), Message: describe(f)})
		}
	}
	return nil
}

func (d *draft) checkMismeasured(ctx context.Context, snap *store.Snapshot) error {
	counts, err := postgres.ChargedMismeasurements(ctx, snap.Tx, snap.ClusterID, postgres.Hours{First: d.Month.Start(), End: d.Month.End()})
	for kind, m := range collection.Mismeasurements {
		if counts[kind] > 0 {
			d.warnings = append(d.warnings, bill.Blocker{
				Reason: ReasonUsageMismeasured, Subject: string(m.Meter),
				Message: fmt.Sprintf("OpenCost reported %s (allocations: %d). %s", m.Problem, counts[kind], m.Remedy),
			})
		}
	}
	return err
}

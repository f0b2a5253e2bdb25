package statements

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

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
	findings, ledger, err := audit.CompletenessWithoutMeters(ctx, snap.Tx, audit.CompletenessQuery{
		ClusterID: snap.ClusterID, Aggregation: snap.Aggregation, Request: audit.Request{From: d.Month.Start(), To: d.Month.End()},
		Now: d.Now, RequireFinal: true, KnownFees: gaplessFees(unbilled, d.Month),
	})
	if err != nil {
		return err
	}
	reported := d.checkProvisional(unbilled)
	audited := map[time.Time]audit.Kind{}
	for _, f := range slices.Concat(findings, d.Duplicates) {
		switch {
		case f.Kind == audit.Overlap || f.Kind == audit.DuplicateLedger:
			d.blockOn(ReasonChargedTwice, f)
		case f.UID == "":
			// The finding concerns the cluster's usage data, not one Subscription.
			for h := f.Hours.First.UTC(); h.Before(f.Hours.End); h = h.Add(hour.Length) {
				audited[h] = f.Kind
			}
		case f.Kind == audit.ChargesMissing || !reported[f.UID]:
			d.blockOn(ReasonChargesNotFinal, f)
		}
	}
	if err := d.checkRebuilt(ctx, snap, unbilled); err != nil {
		return err
	}
	meterGaps, err := d.meterGaps(ctx, snap)
	if err != nil {
		return err
	}
	for _, gap := range slices.Concat(d.allocationGaps(ledger, audited), meterGaps) {
		d.reportGap(gap)
	}
	if err := d.checkStakes(ctx, snap); err != nil {
		return err
	}
	if err := d.checkUncounted(ctx, snap); err != nil {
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

// gaplessFees returns, by uid, the hours of a month in which a Subscription has final fee
// rows. It omits a Subscription whose rows have a gap, so that the audit reads only the
// charges of those again.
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
		s, found := provisional[c.UID]
		if !found || reported[c.UID] || c.Last.Before(d.Month.Start()) {
			continue
		}
		reported[c.UID] = true
		v := d.versions[c.VersionID]
		findings = append(findings, audit.Finding{UID: c.UID, Name: v.Namespace + "/" + v.Name, Hours: s.hours()})
	}
	slices.SortFunc(findings, func(a, b audit.Finding) int { return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.UID, b.UID)) })
	for _, f := range findings {
		d.blockf(ReasonChargesNotFinal, f.Name, "The charges of uid %s are provisional from %s and would go on a later statement. Check that both CostJobs succeed.",
			f.UID, f.Hours.First.Format(time.RFC3339))
	}
	return reported
}

// checkMismeasured warns about allocations of the month that lack their CPU or memory usage.
func (d *draft) checkMismeasured(ctx context.Context, snap *store.Snapshot) error {
	counts, err := postgres.ChargedMismeasurements(ctx, snap.Tx, snap.ClusterID, postgres.Hours{First: d.Month.Start(), End: d.Month.End()})
	if err != nil {
		return err
	}
	for kind, m := range collection.Mismeasurements {
		if counts[kind] > 0 {
			d.warnings = append(d.warnings, bill.Blocker{
				Reason: ReasonUsageMismeasured, Subject: string(m.Meter),
				Message: fmt.Sprintf("OpenCost reported %s (allocations: %d). %s", m.Problem, counts[kind], m.Remedy),
			})
		}
	}
	return nil
}

package statements

import (
	"cmp"
	"context"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// A draft is everything that closing an open month would store: the statements
// (invoices) and each Subscription's cut-off, the last hour that they bill.
type draft struct {
	CloseRequest
	directory

	statements         []statement.Statement
	cutoffs            spans
	idle               *idleSharing // Nil if no Subscription shares idle cost.
	blockers, warnings []bill.Blocker
}

func newDraft(ctx context.Context, snap *report.Snapshot, history closings, q CloseRequest) (*draft, error) {
	d := &draft{CloseRequest: q, warnings: []bill.Blocker{}}
	d.Issuer = cmp.Or(q.Issuer, history.issuer(snap.ClusterID))
	earlier, err := earlierOpenMonths(ctx, snap, history, q.Month)
	if err != nil {
		return nil, err
	}
	charges, err := sumMonth(ctx, snap, q.Month)
	if err != nil {
		return nil, err
	}
	if len(earlier) == 0 { // Otherwise late charges belong to an earlier close.
		late, err := sumLate(ctx, snap, q.Month)
		if err != nil {
			return nil, err
		}
		charges = append(charges, late...)
	}
	if err := d.build(ctx, snap, charges); err != nil {
		return nil, err
	}
	return d, d.check(ctx, snap, earlier, charges)
}

// build sets the statements, cut-offs and idle shares from the unbilled charges.
func (d *draft) build(ctx context.Context, snap *report.Snapshot, unbilled []chargeSum) error {
	charges, err := billable(ctx, snap, unbilled)
	if err != nil {
		return err
	}
	adjustments, err := adjustmentsBilledIn(ctx, snap, d.Month)
	if err != nil {
		return err
	}
	if d.directory, err = readDirectory(ctx, snap); err != nil {
		return err
	}
	d.cutoffs = spansOf(charges, isFinal)
	shares, err := d.shareIdle(ctx, snap)
	if err != nil {
		return err
	}
	d.statements, err = statement.Build(d.entries(charges, append(adjustments, shares...), d.AssumeCurrency))
	for i := range d.statements {
		d.statements[i].Period, d.statements[i].Issuer = d.Month.String(), d.Issuer
	}
	return err
}

// issue numbers the statements in place, continuing after lastSerial, and stores the draft.
func (d *draft) issue(ctx context.Context, snap *report.Snapshot, lastSerial int64) error {
	cluster, period, closedAt := snap.ClusterID, d.Month.From, d.Now.UTC().Truncate(time.Second)
	headers, cutoffs := make([][]any, 0, len(d.statements)), make([][]any, 0, len(d.cutoffs))
	var lines [][]any
	for i := range d.statements {
		s := &d.statements[i]
		s.Serial = lastSerial + int64(i) + 1
		s.Number, s.ClosedAt = statement.Optional(statement.Number(cluster, s.Serial)), &closedAt
		headers = append(headers, []any{
			cluster, s.Serial, string(s.Number), period, s.Namespace, binaryUID(s.NamespaceUID), s.Currency, int64(s.Exact), int64(s.Rounded), s.Digits,
		})
		for _, l := range s.Lines {
			lines = append(lines, []any{
				cluster, s.Serial, l.Position, monthNamed(l.Period).From, binaryUID(l.UID), l.VersionID, l.Name, l.Offering,
				string(l.Kind), nullable(l.Meter), nullable(l.AdjustmentID), int64(l.Exact), int64(l.Rounded),
			})
		}
	}
	for uid, billed := range d.cutoffs {
		cutoffs = append(cutoffs, []any{cluster, period, binaryUID(uid), binaryUID(d.namespaceUIDs[uid]), billed.first, billed.last})
	}
	var idleHoursMissing *int
	if d.idle != nil {
		idleHoursMissing = &d.idle.missingHours
	}
	flags := []any{
		cluster, period, closedAt, d.Issuer, d.Grace, nullable(d.AssumeCurrency), append([]string{}, d.Allow...), d.warnings,
		len(d.statements), statement.FormatVersion, idleHoursMissing,
	}

	for _, t := range []struct {
		table, columns string
		rows           [][]any
	}{
		{"billing_periods", "cluster_id period closed_at issuer grace assumed_currency allowed waived statement_count format_version idle_hours_missing", [][]any{flags}},
		{"billing_cutoffs", "cluster_id period subscription_uid namespace_uid first_hour last_hour", cutoffs},
		{"statements", "cluster_id serial number period namespace namespace_uid currency exact_micros total_micros minor_digits", headers},
		{"statement_lines", "cluster_id serial line period subscription_uid subscription_version_id name offering " +
			"kind meter adjustment_id exact_micros amount_micros", lines},
	} {
		if err := insert(ctx, snap, t.table, t.columns, t.rows...); err != nil {
			return err
		}
	}
	if d.idle == nil {
		return nil
	}
	return d.idle.store(ctx, snap, d.Month, closedAt)
}

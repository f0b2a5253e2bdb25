package statements

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/month"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/billing/unbilled"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/settlement"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// A draft is everything that closing an open month would store: the statements and each
// Subscription's cut-off, the last hour that they bill.
type draft struct {
	CloseRequest
	directory

	statements         []statement.Statement
	earlierOpen        []bill.Month
	unbilled, billed   []chargeSum
	cutoffs            spans
	idle               idleSharing
	contracted         contracted
	pooled             *unbilled.PoolCount // Nil if no SharedCost selects a namespace.
	hold               Hold
	blockers, warnings []bill.Blocker
}

func newDraft(ctx context.Context, snap *store.Snapshot, history store.Closes, q CloseRequest) (*draft, error) {
	pooled, err := unbilled.CountPools(ctx, snap, q.Month, q.Now)
	if err != nil {
		return nil, err
	}
	d, err := newUncheckedDraft(ctx, withPooled(snap, pooled), history, q)
	if err != nil {
		return nil, err
	}
	d.pooled = pooled
	if err := d.check(ctx, snap, d.earlierOpen, d.unbilled); err != nil {
		return nil, err
	}
	return d, d.checkChanges(ctx, snap, history.Last())
}

// newUncheckedDraft returns a draft whose blockers and warnings are incomplete.
func newUncheckedDraft(ctx context.Context, snap *store.Snapshot, history store.Closes, q CloseRequest) (*draft, error) {
	directory, err := readDirectory(ctx, snap, month.Options{})
	if err != nil {
		return nil, err
	}
	d := &draft{CloseRequest: q.withDefaults(history, snap.ClusterID), directory: directory, warnings: []bill.Blocker{}}
	earlier, err := d.loader.DueBefore(ctx, q.Month)
	if err != nil {
		return nil, err
	}
	reader := store.ChargeReader{Snapshot: snap, Priced: true}
	charges, err := reader.Checked().Month(ctx, q.Month, nil)
	if err != nil {
		return nil, err
	}
	if len(earlier) == 0 { // Otherwise late charges belong to an earlier close.
		late, err := sumLate(ctx, reader, q.Month)
		if err != nil {
			return nil, err
		}
		charges = append(charges, late...)
	}
	if q.provisional {
		for i := range charges {
			charges[i].Final = true
		}
	}
	d.earlierOpen = earlier
	d.unbilled = charges
	return d, d.build(ctx, snap, charges)
}

// complete adds the details of the statements, and the warnings that only a close needs.
func (d *draft) complete(ctx context.Context, snap *store.Snapshot) error {
	if err := d.addDetails(ctx, snap); err != nil {
		return err
	}
	d.checkPrintable()
	d.checkUnbilled(ctx, snap)
	d.checkOtherClusters(ctx, snap)
	d.checkCreditCurrencies()
	return nil
}

// build sets the statements, cut-offs, idle shares and contract lines from the unbilled charges.
func (d *draft) build(ctx context.Context, snap *store.Snapshot, sums []chargeSum) error {
	charges, err := billable(ctx, store.ChargeReader{Snapshot: snap, Priced: true}, sums)
	if err != nil {
		return err
	}
	adjustments, err := adjustmentsBilledIn(ctx, snap, d.Month.Period())
	if err != nil {
		return err
	}
	d.billed = charges
	d.cutoffs = spansOf(charges, isFinal)
	settled, err := d.loader.Close(ctx, month.Closing{
		Month: d.Month, Versions: d.versions, Charges: charges, Adjustments: adjustmentLines(adjustments),
		Cutoffs: d.cutoffs.lastHours(), AssumedCurrency: d.AssumeCurrency,
	})
	if err != nil {
		return err
	}
	d.warnOfDroppedIdle(settled.DroppedIdle)
	d.checkContracts(settled)
	if err := d.checkPlatform(settled); err != nil {
		return err
	}
	if err := d.warnOfLongFees(ctx, snap, settled.Lines); err != nil {
		return err
	}
	d.noteIdle(settled.Result)
	return d.buildStatements(ctx, settled.Result)
}

// buildStatements sets the contract lines and the statements of a settlement.
func (d *draft) buildStatements(ctx context.Context, settled settlement.Result) error {
	d.noteContracts(settled)
	entries, err := d.entries(ctx, settled.Lines, d.Month)
	if err != nil {
		return err
	}
	if d.statements, err = statement.Build(entries); err != nil {
		return err
	}
	for i := range d.statements {
		s := &d.statements[i]
		s.Period = d.Month
		s.Issuer = d.Issuer
		s.IssuerDetails = d.IssuerDetails
		if account := d.loader.Account(s.AccountUID); account != nil {
			s.BillTo = account.BillTo
		}
	}
	return nil
}

// issue numbers the statements in place, continuing after lastSerial, and stores the draft.
func (d *draft) issue(ctx context.Context, snap *store.Snapshot, lastSerial int64) error {
	c := postgres.Closing{
		Month: d.Month, ClosedAt: d.Now.UTC().Truncate(time.Second), Issuer: d.Issuer, AssumedCurrency: d.AssumeCurrency,
		Grace: d.Grace, Allowed: d.Allow, Waived: d.warnings, Statements: d.statements,
		IdleAwaited: d.idle.awaited, Settlements: d.idle.records, Contracts: d.contracted.records,
		IssuerDetails: d.IssuerDetails, NumberPrefix: d.NumberPrefix,
	}
	for i := range d.statements {
		s := &d.statements[i]
		s.Serial = lastSerial + int64(i) + 1
		s.Number = statement.Optional(statement.Number(d.NumberPrefix, snap.ClusterID, s.Serial))
		s.ClosedAt = &c.ClosedAt
	}
	for uid, billed := range d.cutoffs {
		c.Cutoffs = append(c.Cutoffs, postgres.Cutoff{UID: uid, NamespaceUID: string(d.namespaceUIDs[uid]), FirstHour: billed.first, LastHour: billed.last})
	}
	if r := d.idle.report(); r != nil {
		c.IdleHoursMissing = &r.MissingHours
	}
	var err error
	const sql = "SELECT id FROM cloud_deliveries WHERE cluster_id = @cluster_id AND period <= @period ORDER BY id"
	if c.CloudDeliveries, err = query[int64](ctx, snap, "the cloud's deliveries", sql, pgx.NamedArgs{"period": d.Month.Start()}); err != nil {
		return err
	}
	if err := postgres.AddClosing(ctx, snap.Tx, snap.ClusterID, c); err != nil {
		return err
	}
	if len(d.contracted.rows) > 0 {
		if err := postgres.AddAdjustments(ctx, snap.Tx, snap.ClusterID, d.contracted.rows, c.ClosedAt); err != nil {
			return err
		}
	}
	if err := d.storePooled(ctx, snap); err != nil {
		return err
	}
	return d.idle.store(ctx, snap, d.Month, c.ClosedAt)
}

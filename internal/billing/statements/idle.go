package statements

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/idle"
	"github.com/provider-finops/provider-finops/internal/core/billing/settlement"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// ReasonIdleHoursMissing is a warning: Subscriptions share idle cost, but that of some
// hours is unknown and counts as zero.
const ReasonIdleHoursMissing = "IdleHoursMissing"

// An IdleReport shows how a close divided the month's idle cost. It holds cluster totals,
// so it must not reach tenants.
type IdleReport struct {
	MissingHours int        `json:"missingHours"`
	Meters       []IdleCost `json:"meters"`
}

// An IdleCost is the idle cost of one meter in one currency, in the hours that are shared.
type IdleCost struct {
	Meter    string      `json:"meter"`
	Currency string      `json:"currency"`
	Idle     bill.Micros `json:"idleMicros"`
	Shared   bill.Micros `json:"sharedMicros"` // The part of Idle that is on statements.
	Measured string      `json:"measured"`
	Billed   string      `json:"billed"`
}

// An idleSharing is what a close stores about idle cost.
type idleSharing struct {
	totals  settlement.IdleResult // Of the month that is closed.
	records []settlement.Record
	awaited []time.Time
	shares  []statement.Adjustment
}

func idleMonth(snap *store.Snapshot, month bill.Month) postgres.IdleMonth {
	return postgres.IdleMonth{DB: snap.Tx, ClusterID: snap.ClusterID, Month: month}
}

func (d *draft) warnOfDroppedIdle(dropped []bill.Month) {
	for _, month := range dropped {
		d.warnings = append(d.warnings, bill.Blocker{
			Reason: ReasonIdleHoursMissing, Subject: month.String(),
			Message: "This closed month has changed, but retention has dropped its charges, so its idle shares stay as they are.",
		})
	}
}

// noteIdle sets d.idle from a settlement, and gives its new lines their adjustment id.
func (d *draft) noteIdle(settled settlement.Result) {
	for _, totals := range settled.Idle {
		month := totals.Record.Period.Month()
		if month == d.Month {
			d.idle.totals = totals
			if !totals.Shared() {
				continue
			}
		}
		d.idle.records = append(d.idle.records, totals.Record)
		for _, start := range totals.Missing {
			if !slices.ContainsFunc(totals.Record.Hours, func(h idle.Hour) bool { return h.Start.Equal(start) }) {
				d.idle.awaited = append(d.idle.awaited, start)
			}
		}
		if len(totals.Missing) > 0 {
			d.warnings = append(d.warnings, bill.Blocker{Reason: ReasonIdleHoursMissing, Subject: month.String(), Message: fmt.Sprintf(
				"The idle cost of %s is not stored, or not at a known rate, so it is not shared. Check that the CostJob sets collectIdle.",
				collection.DescribeHours(totals.Missing))})
		}
	}
	d.idle.shares = d.book(settled.Lines, func(k bill.Kind) bool { return k == bill.KindIdle }, idle.ID(d.Month))
}

// store writes the pools and books the shares, after the row in billing_periods.
func (s idleSharing) store(ctx context.Context, snap *store.Snapshot, month bill.Month, now time.Time) error {
	if err := idleMonth(snap, month).StorePools(ctx, s.totals.Pools); err != nil {
		return err
	}
	if len(s.shares) == 0 {
		return nil
	}
	return postgres.AddAdjustments(ctx, snap.Tx, snap.ClusterID, s.shares, now)
}

// report returns nil if no Subscription shares the month's idle cost.
func (s idleSharing) report() *IdleReport {
	if !s.totals.Shared() {
		return nil
	}
	return newIdleReport(s.totals.Record.Period.Month(), s.totals.Pools, len(s.totals.Missing), s.shares)
}

// storedIdleReport returns the report of a closed month, or nil if it has none.
func storedIdleReport(ctx context.Context, snap *store.Snapshot, month bill.Month) (*IdleReport, error) {
	missing, err := query[int](ctx, snap, "the close",
		"SELECT idle_hours_missing FROM billing_periods WHERE cluster_id = @cluster_id AND period = @period AND idle_hours_missing IS NOT NULL",
		pgx.NamedArgs{"period": month.Start()})
	if err != nil {
		return nil, err
	}
	if len(missing) == 0 {
		return nil, nil //nolint:nilnil // The report is optional.
	}
	pools, err := idleMonth(snap, month).StoredPools(ctx)
	if err != nil {
		return nil, err
	}
	shares, err := adjustmentsWithID(ctx, snap, idle.ID(month))
	if err != nil {
		return nil, err
	}
	return newIdleReport(month, pools, missing[0], shares), nil
}

func newIdleReport(month bill.Month, pools []idle.Pool, missingHours int, shares []statement.Adjustment) *IdleReport {
	r := &IdleReport{MissingHours: missingHours, Meters: make([]IdleCost, len(pools))}
	for i, p := range pools {
		c := IdleCost{
			Meter: string(p.Meter), Currency: p.Currency, Idle: bill.Micros(p.Idle),
			Measured: charge.FormatQuantity(p.Measured), Billed: charge.FormatQuantity(p.Billed),
		}
		for _, a := range shares {
			if string(a.Meter) == c.Meter && a.Currency == c.Currency && a.Period == month {
				c.Shared += a.Amount // At most Idle.
			}
		}
		r.Meters[i] = c
	}
	return r
}

package statements

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/idle"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// ReasonIdleHoursMissing is a warning: Subscriptions share idle cost, but that of some
// hours is not stored and counts as zero.
const ReasonIdleHoursMissing = "IdleHoursMissing"

// An IdleReport shows how a close divided the month's idle cost. It holds cluster totals,
// so it must not reach tenants.
type IdleReport struct {
	MissingHours int        `json:"missingHours"`
	Meters       []IdleCost `json:"meters"`
}

// An IdleCost is the idle cost of one meter in one currency.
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
	pools        []idle.Pool
	shares       []statement.Adjustment
	missingHours int
}

func idleMonth(snap *report.Snapshot, month bill.Period) postgres.IdleMonth {
	return postgres.IdleMonth{DB: snap.Tx, ClusterID: snap.ClusterID, Month: month}
}

// billedQuantities returns the month's quantities within the cut-offs. Without an Offering
// that shares idle cost it returns none, and saves a pass over the charges.
func billedQuantities(ctx context.Context, m postgres.IdleMonth, cutoffs spans) ([]idle.Quantity, error) {
	sharing, err := m.SharingOfferings(ctx)
	if err != nil || len(sharing) == 0 {
		return nil, err
	}
	last := make(map[string]time.Time, len(cutoffs))
	for uid, s := range cutoffs {
		last[uid] = s.last
	}
	return m.Quantities(ctx, sharing, last)
}

// shareIdle sets d.idle and returns its adjustments, if a Subscription shares idle cost in
// the month. The cut-offs and the directory must be set.
func (d *draft) shareIdle(ctx context.Context, snap *report.Snapshot) ([]statement.Adjustment, error) {
	m := idleMonth(snap, d.Month)
	quantities, err := billedQuantities(ctx, m, d.cutoffs)
	if err != nil || !idle.AnySharing(quantities) {
		return nil, err
	}
	pools, missing, err := m.Pools(ctx, quantities)
	if err != nil {
		return nil, err
	}
	if len(missing) > 0 {
		d.warnings = append(d.warnings, bill.Blocker{Reason: ReasonIdleHoursMissing, Subject: d.Month.String(), Message: fmt.Sprintf(
			"The idle cost of %s is not stored and counts as 0. Check that the ResourceCostCollection CostJob sets collectIdle, and its events.",
			collection.DescribeHours(missing))})
	}
	shares, err := idle.Shares(pools, quantities)
	d.idle = &idleSharing{pools: pools, missingHours: len(missing)}
	for _, s := range shares {
		d.idle.shares = append(d.idle.shares, statement.Adjustment{
			ID: idle.ID(d.Month), Kind: statement.Idle, UID: s.UID, VersionID: s.VersionID, Meter: statement.Optional(s.Meter),
			Period: d.Month.String(), BillingPeriod: d.Month.String(), Currency: s.Currency, Amount: bill.Micros(s.Amount),
			Reason: "Share of idle " + string(s.Meter) + " capacity",
		})
	}
	return d.idle.shares, err
}

// store writes the pools and books the shares, after the row in billing_periods.
func (s *idleSharing) store(ctx context.Context, snap *report.Snapshot, month bill.Period, now time.Time) error {
	if err := idleMonth(snap, month).StorePools(ctx, s.pools); err != nil || len(s.shares) == 0 {
		return err
	}
	return postgres.AddAdjustments(ctx, snap.Tx, snap.ClusterID, s.shares, now)
}

// storedIdleReport returns the report of a closed month, or nil if it has none.
func storedIdleReport(ctx context.Context, snap *report.Snapshot, month bill.Period) (*IdleReport, error) {
	missing, err := query[int](ctx, snap, "the close",
		"SELECT idle_hours_missing FROM billing_periods WHERE cluster_id = @cluster_id AND period = @period AND idle_hours_missing IS NOT NULL",
		pgx.NamedArgs{"period": month.From})
	if err != nil || len(missing) == 0 {
		return nil, err
	}
	s := &idleSharing{missingHours: missing[0]}
	if s.pools, err = idleMonth(snap, month).StoredPools(ctx); err != nil {
		return nil, err
	}
	s.shares, err = adjustmentsWithID(ctx, snap, idle.ID(month))
	return s.report(), err
}

// report returns nil for a nil s.
func (s *idleSharing) report() *IdleReport {
	if s == nil {
		return nil
	}
	r := &IdleReport{MissingHours: s.missingHours, Meters: make([]IdleCost, len(s.pools))}
	for i, p := range s.pools {
		c := IdleCost{
			Meter: string(p.Meter), Currency: p.Currency, Idle: bill.Micros(p.Idle),
			Measured: charge.FormatQuantity(p.Measured), Billed: charge.FormatQuantity(p.Billed),
		}
		for _, a := range s.shares {
			if string(a.Meter) == c.Meter && a.Currency == c.Currency {
				c.Shared += a.Amount // At most Idle.
			}
		}
		r.Meters[i] = c
	}
	return r
}

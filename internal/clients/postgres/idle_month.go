package postgres

import (
	"context"
	"fmt"
	"math/big"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/idle"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// An IdleMonth reads the inputs and results of sharing one month's idle cost.
type IdleMonth struct {
	DB        DB
	ClusterID string
	Month     bill.Month
}

func (m IdleMonth) args() pgx.NamedArgs {
	return pgx.NamedArgs{"cluster_id": m.ClusterID, "from": m.Month.Start(), "to": m.Month.End(), "meters": meter.Requestable()}
}

func (m IdleMonth) query(what, sql string, args pgx.NamedArgs) Query {
	return NewQuery(fmt.Sprintf("read %s of %s", what, m.Month), sql, args)
}

// SharingOfferings returns the ids of the Offering versions that set shareIdle. It works
// on every schema and needs no privilege on the idle tables, so call it first.
func (m IdleMonth) SharingOfferings(ctx context.Context) ([]int64, error) {
	return All[int64](ctx, m.DB, m.query("the Offerings that share the idle cost", sqlFile("idle_offerings"), m.args()))
}

// Hours returns the hours whose idle cost and usage are stored, by time and meter.
func (m IdleMonth) Hours(ctx context.Context) ([]idle.Hour, error) {
	return All[idle.Hour](ctx, m.DB, m.query("the hourly idle cost", sqlFile("idle_hours"), m.args()))
}

// An IdleCharge is a final charge of a meter that has idle cost.
type IdleCharge struct {
	VersionID, OfferingVersionID int64
	Start                        time.Time
	Meter                        meter.Name
	Quantity                     *big.Int // Scaled as by charge.DecimalQuantity.
	BookID                       int64    // Zero if none is recorded.
	Currency                     string
}

// Charges visits the charges under some Offering versions, of the Subscriptions in uids or,
// if that is nil, of all. The argument of visit is valid during the call.
func (m IdleMonth) Charges(ctx context.Context, offerings []int64, uids []string, visit func(*IdleCharge) error) error {
	type row struct {
		IdleCharge

		Quantity pgtype.UndecodedBytes // Several times faster to decode here.
	}
	var quantity charge.Scaled
	args := m.args()
	args["offerings"] = append([]int64{}, offerings...)
	args["uids"] = uids
	return Each(ctx, m.DB, m.query("the billed quantities", sqlFile("idle_charges"), args), func(r *row) error {
		decodeNumeric(&quantity, r.Quantity)
		r.IdleCharge.Quantity = quantity.Int.Mul(&quantity.Int, pow10(charge.QuantityDigits))
		quantity.Int.Quo(&quantity.Int, pow10(int32(quantity.Digits))) //nolint:gosec // A NUMERIC has at most 16,383 decimals.
		return visit(&r.IdleCharge)
	})
}

// MonthlyQuantities returns the quantities that a close of format 1 divided the idle cost
// by. sharing is the result of SharingOfferings.
func (m IdleMonth) MonthlyQuantities(ctx context.Context, sharing []int64) ([]idle.Quantity, error) {
	args := m.args()
	args["sharing"] = append([]int64{}, sharing...)
	return All[idle.Quantity](ctx, m.DB, m.query("the billed quantities", sqlFile("idle_quantities"), args))
}

// MonthlyPools returns the pools of format 1 as they are now, without Billed.
func (m IdleMonth) MonthlyPools(ctx context.Context) ([]idle.Pool, error) {
	return All[idle.Pool](ctx, m.DB, m.query("the idle cost", sqlFile("idle_month"), m.args()))
}

// StorePools records the pools of a close, after its row in billing_periods.
func (m IdleMonth) StorePools(ctx context.Context, pools []idle.Pool) error {
	for _, p := range pools {
		_, err := m.DB.Exec(ctx, sqlFile("add_idle_pool"), pgx.StrictNamedArgs{
			"cluster_id": m.ClusterID, "period": m.Month.Start(), "meter": string(p.Meter), "currency": p.Currency,
			"idle_micros": int64(p.Idle), "measured": truncatedNumeric(p.Measured), "billed": truncatedNumeric(p.Billed),
		})
		if err != nil {
			return fmt.Errorf("cannot write to table idle_pools: %w", err)
		}
	}
	return nil
}

// StoredPools returns what StorePools recorded, ordered by meter and currency.
func (m IdleMonth) StoredPools(ctx context.Context) ([]idle.Pool, error) {
	const sql = "SELECT meter, currency, idle_micros AS idle, measured, billed FROM idle_pools WHERE cluster_id = @cluster_id AND period = @from ORDER BY 1, 2"
	return All[idle.Pool](ctx, m.DB, m.query("the shared idle cost", sql, m.args()))
}

// A BookedShare is the sum of the idle shares that were booked for a meter, the quantity
// that was billed, and the totals of the month's close.
type BookedShare struct {
	idle.Share

	Units *big.Rat
	Pool  idle.Pool
}

// BookedShares returns the idle shares of one Subscription. There are none until the
// month is closed.
func (m IdleMonth) BookedShares(ctx context.Context, uid string) ([]BookedShare, error) {
	sharing, err := m.SharingOfferings(ctx)
	if err != nil {
		return nil, err
	}
	if len(sharing) == 0 {
		return nil, nil
	}
	args := m.args()
	args["uid"] = uid
	return All[BookedShare](ctx, m.DB, m.query("the idle shares", sqlFile("idle_shares"), args))
}

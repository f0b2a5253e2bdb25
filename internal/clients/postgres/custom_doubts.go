package postgres

import (
	"context"
	"io"
	"math/big"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/series"
)

// A MeterDoubt is a row of custom_doubts.
type MeterDoubt struct {
	series.Ruling

	Meter meter.Name
	Hour  time.Time
}

// Holds returns the doubts that hold a namespace, ordered by meter and hour. An hour gets its holds
// when it is settled, so a caller that has read the ledger before misses none.
func Holds(ctx context.Context, db DB, clusterID string) ([]MeterDoubt, error) {
	return All[MeterDoubt](ctx, db, NewQuery("read the held usage of custom meters", sqlFile("held_doubts"), pgx.StrictNamedArgs{"cluster_id": clusterID}))
}

// ExpireHolds ends the holds of the hours before end. It returns each doubt that stays on record
// to one caller only, ordered by meter and hour.
func ExpireHolds(ctx context.Context, db DB, clusterID string, end time.Time) ([]MeterDoubt, error) {
	return All[MeterDoubt](ctx, db, NewQuery("end the overdue holds of custom meters", sqlFile("expire_holds"), pgx.StrictNamedArgs{"cluster_id": clusterID, "end_hour": end}))
}

// A PricedDoubt is a doubt with the rates and the unit of its hour.
type PricedDoubt struct {
	MeterDoubt

	BookID     int64 // Zero without a PriceBook.
	SumPerUnit *big.Rat
}

// PricedDoubts returns the held and the expired doubts of some hours, ordered by meter and hour.
// It omits [series.PreviousHour].
func PricedDoubts(ctx context.Context, db DB, clusterID string, hours Hours) ([]PricedDoubt, error) {
	return All[PricedDoubt](ctx, db, NewQuery("read the doubts of custom meters", sqlFile("priced_doubts"),
		pgx.StrictNamedArgs{"cluster_id": clusterID, "first_hour": hours.First, "end_hour": hours.End}))
}

// A Peak is the most that a namespace has used of a class in one hour, in the meter's unit.
type Peak struct {
	Namespace, Class string
	Quantity         *big.Rat
}

// Peaks returns the peaks within some hours, in no particular order. If namespaces is not nil, it
// reads only those.
func (l MeterLedger) Peaks(ctx context.Context, db DB, hours Hours, namespaces []string) ([]Peak, error) {
	return All[Peak](ctx, db, l.query("read the largest hours", sqlFile("peak_usage"),
		pgx.StrictNamedArgs{"first_hour": hours.First, "end_hour": hours.End, "namespaces": namespaces}))
}

// DoubtTotals count the pairs of a namespace and an hour that have a doubt.
type DoubtTotals struct {
	Meter   meter.Name
	Held    int64 // Without the routine causes.
	Expired int64
}

// SumDoubts returns the totals of the meters that have a doubt from first on.
func SumDoubts(ctx context.Context, db DB, clusterID string, first time.Time) ([]DoubtTotals, error) {
	return All[DoubtTotals](ctx, db, NewQuery("count the doubts of custom meters", sqlFile("doubt_totals"), pgx.StrictNamedArgs{"cluster_id": clusterID, "first_hour": first}))
}

// OpenDoubts returns the holds and the late samples from first on, ordered by hour and namespace.
func (l MeterLedger) OpenDoubts(ctx context.Context, db DB, first time.Time) ([]MeterDoubt, error) {
	return All[MeterDoubt](ctx, db, l.query("read the doubts", sqlFile("open_doubts"), pgx.StrictNamedArgs{"first_hour": first}))
}

// storeDoubts adds or updates the doubts of an hour. With replace, it deletes the other held ones.
func (l MeterLedger) storeDoubts(ctx context.Context, db DB, hour time.Time, doubts []series.Ruling, replace bool, at time.Time) error {
	n := len(doubts)
	if n == 0 && !replace {
		return nil
	}
	namespaces := make([]string, n)
	classes := make([]string, n)
	causes := make([]string, n)
	general := make([]bool, n)
	held := make([]bool, n)
	stakes := make([]pgtype.Numeric, n)
	minutes := make([]int, n)
	details := make([]string, n)
	for i, d := range doubts {
		namespaces[i] = sanitizeMessage(d.Namespace)
		classes[i] = sanitizeMessage(d.Class)
		causes[i] = string(d.Cause)
		general[i] = d.AllNamespaces
		held[i] = d.Held
		stakes[i] = exactNumeric(d.AtStake)
		minutes[i] = d.UnknownMinutes
		details[i] = sanitizeMessage(d.Detail)
	}
	return exec(ctx, db, l.query("record the doubts", sqlFile("store_doubts"), pgx.StrictNamedArgs{
		"hour": hour, "at": at, "replace": replace, "namespaces": namespaces, "classes": classes, "causes": causes,
		"all_namespaces": general, "held": held, "at_stake": stakes, "unknown_minutes": minutes, "details": details,
	}))
}

// A Revision is the new content of the held namespaces of a settled hour.
type Revision struct {
	Hour       time.Time
	Namespaces []string        // Those that are held, in ascending order.
	Doubts     []series.Ruling // They replace the held ones.

	// Usage is the output of [MeterLedger.AppendRow] for Namespaces. If it is nil, the stored rows stay.
	Usage io.Reader

	// Samples and Uncounted are of the whole hour.
	Samples   int64
	Uncounted decimal.Decimal
}

// Revise writes the revisions in one transaction. It fails with [ErrSettled] if one of their holds
// has ended.
func (l MeterLedger) Revise(ctx context.Context, pool *pgxpool.Pool, revisions []Revision, at time.Time) error {
	return pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
		for i := range revisions {
			if err := l.revise(ctx, tx, &revisions[i], at); err != nil {
				return err
			}
		}
		return nil
	})
}

func (l MeterLedger) revise(ctx context.Context, tx pgx.Tx, r *Revision, at time.Time) error {
	// The lock keeps a charge run from expiring a hold and finalizing the rows that are being replaced.
	held, err := All[string](ctx, tx, l.query("lock the holds", sqlFile("lock_holds"), pgx.StrictNamedArgs{"hour": r.Hour}))
	if err != nil {
		return err
	}
	slices.Sort(held)
	if !slices.Equal(slices.Compact(held), r.Namespaces) {
		return ErrSettled
	}
	if err := l.replaceUsage(ctx, tx, r.Hour, r.Namespaces, r.Usage); err != nil {
		return err
	}
	if err := l.storeDoubts(ctx, tx, r.Hour, r.Doubts, true, at); err != nil {
		return err
	}
	return exec(ctx, tx, l.query("record a revised hour", sqlFile("revise_measured_hour"),
		pgx.StrictNamedArgs{"hour": r.Hour, "sample_count": r.Samples, "uncounted": exactNumeric(r.Uncounted)}))
}

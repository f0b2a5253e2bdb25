package postgres

import (
	"cmp"
	"context"
	"errors"
	"math/big"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// FillStep is the number of Subscriptions whose month [FillSums] adds up in one transaction.
// Charge runs wait for a step, which reads about 200,000 rows.
const FillStep = 100

// lockSumsSQL waits for the transactions that have written charges, and keeps retention from
// dropping a partition.
const lockSumsSQL = `SET LOCAL lock_timeout = '20s'; LOCK TABLE ONLY subscription_charges IN ACCESS SHARE MODE;
SELECT pg_advisory_xact_lock(hashtext('finops_charge_sums'), 'stored_charge_sums'::regclass::oid::int)`

// FillSums stores the pending sums of all clusters, and returns the number of months that it
// completed. It can be interrupted, and can run in several processes and during charge runs.
func FillSums(ctx context.Context, pool *pgxpool.Pool) (months int, err error) {
	for {
		pending, err := One[bool](ctx, pool, NewQuery("find the pending sums", "SELECT EXISTS (SELECT FROM pending_charge_sums)"))
		if err != nil {
			return months, err
		}
		if !pending {
			return months, nil
		}
		completed, err := FillSumsOnce(ctx, pool, FillStep)
		if err != nil {
			return months, err
		}
		if completed {
			months++
		}
	}
}

// FillSumsOnce stores one month's pending sums of the given number of Subscriptions, and
// reports whether that completed the month.
func FillSumsOnce(ctx context.Context, pool *pgxpool.Pool, size int) (completed bool, err error) {
	type step struct {
		ClusterID, FirstUID, LastUID string
		Month                        time.Time
		Dropped                      bool
	}
	// Each statement must see the charges that were committed while the lock was awaited.
	err = pgx.BeginTxFunc(ctx, pool, pgx.TxOptions{IsoLevel: pgx.ReadCommitted}, func(tx pgx.Tx) error {
		if err := exec(ctx, tx, NewQuery("lock the sums of charges", lockSumsSQL)); err != nil {
			return err
		}
		s, err := One[step](ctx, tx, NewQuery("find the pending sums", sqlFile("next_pending_sums"), pgx.StrictNamedArgs{"size": size, "max_uid": uuid.Max.String()}))
		if errors.Is(err, pgx.ErrNoRows) {
			return nil
		}
		if err != nil {
			return err
		}
		if s.Dropped {
			// Retention has dropped charges of the month. Do all Subscriptions at once, because
			// the sums of only some would be mistaken for the whole month.
			s.FirstUID = uuid.Nil.String()
			s.LastUID = uuid.Max.String()
		}
		progress := "UPDATE pending_charge_sums SET next_uid = @last_uid WHERE cluster_id = @cluster_id AND month = @month"
		completed = s.LastUID == uuid.Max.String()
		if completed {
			progress = "DELETE FROM pending_charge_sums WHERE cluster_id = @cluster_id AND month = @month"
		}
		args := pgx.NamedArgs{"cluster_id": s.ClusterID, "month": s.Month, "first_uid": s.FirstUID, "last_uid": s.LastUID}
		for _, sql := range []string{
			"DELETE FROM stored_charge_sums WHERE cluster_id = @cluster_id AND month = @month AND subscription_uid BETWEEN @first_uid AND @last_uid",
			sqlFile("fill_sums"), progress,
		} {
			if err := exec(ctx, tx, NewQuery("add up the charges of "+month(s.Month), sql, args)); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return false, err
	}
	return completed, nil
}

// NextSummedMonth returns the first month in which p has sums or charges, or the zero Month.
func NextSummedMonth(ctx context.Context, db DB, clusterID string, p bill.Period) (bill.Month, error) {
	next, err := One[time.Time](ctx, db, NewQuery("find the next month with charges", sqlFile("next_summed_month"),
		pgx.StrictNamedArgs{"cluster_id": clusterID, "from": p.Month().Start(), "to": p.To}))
	if err != nil {
		return 0, err
	}
	if next.IsZero() {
		return 0, nil
	}
	return bill.MonthOf(next), nil
}

// A SumDifference is a charge source of a Subscription whose sums differ from its rows in
// amount, quantity, hours or days. The amounts are those of the sums that differ, in micros.
type SumDifference struct {
	UID             string
	Source          meter.Name
	Stored, Charged *big.Int
}

// DifferingSums compares a month's sums with its charges. An empty uid selects all Subscriptions.
func DifferingSums(ctx context.Context, db DB, clusterID, uid string, month bill.Month) ([]SumDifference, error) {
	return All[SumDifference](ctx, db, NewQuery("check the sums of "+month.String(), sqlFile("differing_sums"), pgx.StrictNamedArgs{
		"cluster_id": clusterID, "from": month.Start(), "to": month.End(), "first_uid": cmp.Or(uid, uuid.Nil.String()), "last_uid": cmp.Or(uid, uuid.Max.String()),
	}))
}

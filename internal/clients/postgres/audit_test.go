package postgres_test

import (
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// Auditing one Subscription must not read the charges of others. The queries are
// repeated to cover both custom and generic plans.
func TestAuditReadsOnlySelectedSubscription(t *testing.T) {
	db := pgtest.Database(t)
	const others, hours, times = 300, 100, 10
	until := chargeHour.Add(hours * time.Hour)
	if _, err := postgres.EnsureMonths(t.Context(), db.Pool, chargeHour, until); err != nil {
		t.Fatal(err)
	}
	offering, versions := seedVersions(t, db.Pool, firstUID)
	_, err := db.Pool.Exec(t.Context(), `
		INSERT INTO subscription_charges (cluster_id, subscription_uid, window_start, window_end, charge_source, amount_micros,
		       finalized, offering_version_id, subscription_version_id, created_at, updated_at)
		SELECT $1, uid, $2::timestamptz + h * interval '1 hour', $2::timestamptz + (h + 1) * interval '1 hour', 'subscription', 7, true, $3, $4, $2, $2
		  FROM (SELECT $5::uuid AS uid UNION ALL SELECT gen_random_uuid() FROM generate_series(1, $6)) AS uids, generate_series(0, $7 - 1) AS h`,
		billingCluster, chargeHour, offering, versions[firstUID], firstUID, others, hours)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := db.Pool.Exec(t.Context(), "ANALYZE subscription_charges"); err != nil {
		t.Fatal(err)
	}

	var read int64
	err = pgx.BeginFunc(t.Context(), db.Pool, func(tx pgx.Tx) error {
		for range times {
			charged, err := postgres.ChargedSubscriptions(t.Context(), tx, billingCluster, firstUID)
			if err != nil {
				return err
			}
			changes, err := postgres.VersionHistories(t.Context(), tx, billingCluster, firstUID, postgres.Hours{First: chargeHour, End: until})
			if err != nil {
				return err
			}
			if len(charged) != 1 || len(changes) != 1 || len(changes[firstUID]) != 1 {
				t.Errorf("got charged %v and version changes %v, want one of each", charged, changes)
			}
		}
		return tx.QueryRow(t.Context(), `
			SELECT sum(seq_tup_read) + sum(idx_tup_fetch) FROM pg_stat_xact_user_tables WHERE relname LIKE 'subscription\_charges\_%'`).Scan(&read)
	})
	if err != nil {
		t.Fatal(err)
	}
	if limit := int64(times * 2 * hours); read > limit {
		t.Errorf("%d rows were read of %d, want at most %d", read, (others+1)*hours, limit)
	}
}

// Listing the charged Subscriptions must read only a few charges per Subscription, however long its
// history is.
func TestChargedSubscriptionsUsesSkipScan(t *testing.T) {
	pool := chargeDatabase(t)
	const subscriptions, days = 200, 20
	charge := func(cluster, uids string, final bool) {
		mustExec(t, pool, `
			INSERT INTO subscription_charges (cluster_id, subscription_uid, window_start, window_end, charge_source, amount_micros,
			       finalized, offering_version_id, subscription_version_id, created_at, updated_at)
			SELECT s.cluster_id, uids.uid, h, h + interval '1 hour', 'subscription', 7, $3, (SELECT id FROM offerings WHERE cluster_id = $1), s.id, now(), h
			  FROM (`+uids+`) AS uids, subscriptions AS s, generate_series($4::timestamptz, $4 + make_interval(days => $5), interval '6 hours') AS h
			 WHERE s.cluster_id = $1 AND s.uid = $2::uuid`, cluster, firstUID, final, summaryRange.First, days)
	}
	charge("east", "SELECT gen_random_uuid() AS uid FROM generate_series(1, 200)", true)
	charge("east", "SELECT '"+firstUID+"'::uuid AS uid", true)
	charge("east", "SELECT '"+secondUID+"'::uuid AS uid", false)
	charge("west", "SELECT gen_random_uuid() AS uid FROM generate_series(1, 200)", true)
	mustExec(t, pool, "INSERT INTO subscription_watermarks VALUES ($1, now(), gen_random_uuid(), 'east')", summaryRange.First)
	mustExec(t, pool, "VACUUM ANALYZE subscription_charges")

	var read int64
	err := pgx.BeginFunc(t.Context(), pool, func(tx pgx.Tx) error {
		charged, err := postgres.ChargedSubscriptions(t.Context(), tx, "east", "")
		if err != nil {
			return err
		}
		if want := subscriptions + 2; len(charged) != want { // Plus firstUID and one that has a final hour but no charge.
			t.Errorf("want %d charged, got %d", want, len(charged))
		}
		for _, s := range charged {
			if s.UID == secondUID {
				t.Error("ChargedSubscriptions() includes a Subscription without final charges")
			}
		}
		return tx.QueryRow(t.Context(), `
			SELECT sum(seq_tup_read) + sum(idx_tup_fetch) FROM pg_stat_xact_user_tables WHERE relname LIKE 'subscription\_charges\_%'`).Scan(&read)
	})
	if err != nil {
		t.Fatal(err)
	}
	if limit := int64(4 * subscriptions); read > limit {
		t.Errorf("read %d charges, want at most %d", read, limit)
	}
}

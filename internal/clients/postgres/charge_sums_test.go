package postgres_test

import (
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5/pgxpool"
	"golang.org/x/sync/errgroup"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
	"github.com/provider-finops/provider-finops/migrations"
)

var summedMay = bill.MonthNamed("2026-05")

func fillSums(t *testing.T, pool *pgxpool.Pool) int {
	t.Helper()
	months, err := postgres.FillSums(t.Context(), pool)
	if err != nil {
		t.Fatal(err)
	}
	return months
}

func migrationText(t *testing.T, name string) string {
	t.Helper()
	files, _ := fs.Glob(migrations.Files, "*_"+name+".sql")
	text, err := migrations.Files.ReadFile(strings.Join(files, ""))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// checkStoredSums expands the stored sums into hours and days, and compares those with the rows.
func checkStoredSums(t *testing.T, pool *pgxpool.Pool) {
	t.Helper()
	const key = "cluster_id, subscription_uid, subscription_version_id, charge_source, finalized, "
	for what, sql := range map[string][2]string{
		"hours": {
			"SELECT " + key + "month + n * interval '1 hour', nullif(currency, '') FROM stored_charge_sums, generate_series(0, 743) AS n WHERE get_bit(hours, n) = 1",
			"SELECT " + key + "window_start, currency::text FROM subscription_charges",
		},
		"days": {
			"SELECT " + key + "month + (n - 1) * interval '24 hours', sum(amount) FROM stored_charge_sums, unnest(daily_micros) WITH ORDINALITY AS d (amount, n) WHERE amount <> 0 GROUP BY " + key + "6",
			"SELECT " + key + "date_trunc('day', window_start, 'UTC'), sum(amount_micros) FROM subscription_charges WHERE amount_micros <> 0 GROUP BY " + key + "6",
		},
		"months": {
			"SELECT " + key + "month, sum(amount_micros) FROM stored_charge_sums GROUP BY " + key + "6",
			"SELECT " + key + "date_trunc('month', window_start, 'UTC'), sum(amount_micros) FROM subscription_charges GROUP BY " + key + "6",
		},
	} {
		differing, err := postgres.All[string](t.Context(), pool, postgres.NewQuery("",
			fmt.Sprintf("SELECT d::text FROM ((%[1]s EXCEPT ALL %[2]s) UNION ALL (%[2]s EXCEPT ALL %[1]s)) AS d LIMIT 5", sql[0], sql[1])))
		if err != nil || len(differing) > 0 {
			t.Errorf("%s that differ between the sums and the rows: %q, %v", what, differing, err)
		}
	}
}

// TestSumsOfAnUpgrade fills the sums of existing rows while a transaction writes charges.
func TestSumsOfAnUpgrade(t *testing.T) {
	pool := chargeDatabase(t)
	mustExec(t, pool, migrationText(t, "charge_sums.down"))
	for _, cluster := range []string{"east", "west"} {
		mustExec(t, pool, addChargesSQL, cluster, summaryRange.First, summedMay.Start().Add(50*time.Hour), 0.7, 1e6, true)
	}
	mustExec(t, pool, migrationText(t, "charge_sums.up"))

	writer, err := pool.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = writer.Rollback(t.Context()) }()
	if _, err := writer.Exec(t.Context(), "UPDATE subscription_charges SET finalized = true, amount_micros = amount_micros + 3 WHERE NOT finalized"); err != nil {
		t.Fatal(err)
	}
	var (
		filling errgroup.Group
		months  int
	)
	filling.Go(func() (err error) {
		months, err = postgres.FillSums(t.Context(), pool)
		return err
	})
	pgtest.WaitForSession(t, pool, "wait_event = 'advisory'")
	if err := writer.Commit(t.Context()); err != nil {
		t.Fatal(err)
	}
	if err := filling.Wait(); err != nil || months != 4 {
		t.Errorf("FillSums() = %d, %v; want April and May of two clusters", months, err)
	}
	checkStoredSums(t, pool)
}

// TestPartlyFilledSumsOfADroppedMonth must not leave the sums of only some Subscriptions.
func TestPartlyFilledSumsOfADroppedMonth(t *testing.T) {
	pool := chargeDatabase(t)
	mustExec(t, pool, addChargesSQL, "east", summedMay.Start(), summedMay.Start().Add(9*time.Hour), 1, 1e6, false)
	mustExec(t, pool, "INSERT INTO pending_charge_sums (cluster_id, month, next_uid) VALUES ('east', $1, $2)", summedMay.Start(), max(firstUID, secondUID))
	dropped, err := postgres.DropMonths(t.Context(), pool, postgres.ChargeMonths, "east", 31, summedMay.End().AddDate(1, 0, 0))
	if err != nil || slices.Contains(dropped, "subscription_charges_2026_05") {
		t.Fatalf("DropMonths() = %q, %v; want May kept while its sums are pending", dropped, err)
	}
	mustExec(t, pool, "DROP TABLE subscription_charges_2026_05")
	fillSums(t, pool)
	checkStoredSums(t, pool)
}

func TestDifferingSums(t *testing.T) {
	const (
		unseen = "ALTER TABLE subscription_charges DISABLE TRIGGER USER;"
		charge = `INSERT INTO subscription_charges (cluster_id, subscription_uid, window_start, window_end, created_at, updated_at, charge_source,
				amount_micros, quantity, finalized, offering_version_id, subscription_version_id)
			SELECT 'east', uid, h, h + '1 hour', %s, h, 'cpuHour', 5, 1, true, (SELECT id FROM offerings WHERE cluster_id = 'east'), id
			  FROM subscriptions, unnest(ARRAY[%s]::timestamptz[]) AS h WHERE cluster_id = 'east' AND uid = '` + firstUID + `';`
		dropped = "DROP TABLE subscription_charges_2026_05; SELECT finops_ensure_months('2026-05-01Z', '2026-05-01Z');"
	)
	late := fmt.Sprintf(charge, "'2026-08-01Z'", "'2026-05-31 23:00Z'")
	pool := chargeDatabase(t)
	rows := fmt.Sprintf(charge, "h", "'2026-05-02 10:00Z', '2026-05-03 10:00Z'")
	mustExec(t, pool, rows)
	for name, tc := range map[string]struct{ change, want string }{
		"Intact":            {"", ""},
		"Amount":            {"UPDATE stored_charge_sums SET amount_micros = 11", "cpuHour 11 10"},
		"Quantity":          {"UPDATE stored_charge_sums SET quantity = 3", "cpuHour 10 10"},
		"Day":               {"UPDATE stored_charge_sums SET daily_micros[2] = 4, daily_micros[3] = 6", "cpuHour 10 10"},
		"SumLost":           {"DELETE FROM stored_charge_sums", "cpuHour 0 10"},
		"RowNotSummed":      {unseen + late, "cpuHour 10 15"},
		"RowLost":           {unseen + "DELETE FROM subscription_charges WHERE window_start > '2026-05-03Z'", "cpuHour 10 5"},
		"Dropped":           {dropped, ""},
		"LateAfterDrop":     {dropped + late, ""},
		"Restored":          {dropped + rows, ""},
		"UnsummedAfterDrop": {dropped + unseen + late, "cpuHour 10 5"},
	} {
		tx, err := pool.Begin(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if _, err := tx.Exec(t.Context(), tc.change); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		differences, err := postgres.DifferingSums(t.Context(), tx, "east", "", summedMay)
		var got []string
		for _, d := range differences {
			got = append(got, fmt.Sprintf("%s %s %s", d.Source, d.Stored, d.Charged))
		}
		if diff := cmp.Diff(tc.want, strings.Join(got, "; ")); diff != "" || err != nil {
			t.Errorf("%s: DifferingSums(): %v, -want, +got:\n%s", name, err, diff)
		}
		_ = tx.Rollback(t.Context())
	}
}

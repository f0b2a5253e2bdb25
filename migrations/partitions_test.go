package migrations_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"golang.org/x/sync/errgroup"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

func at(t *testing.T, text string) time.Time {
	t.Helper()
	instant, err := time.Parse(time.RFC3339, text)
	if err != nil {
		t.Fatal(err)
	}
	return instant
}

func partitions(t *testing.T, db postgres.DB, table string) []string {
	t.Helper()
	rows, err := db.Query(t.Context(), `
		SELECT c.relname || ' ' || pg_get_expr(c.relpartbound, c.oid)
		  FROM pg_inherits AS i
		  JOIN pg_class AS c ON c.oid = i.inhrelid
		 WHERE i.inhparent = to_regclass($1)
		 ORDER BY c.relname`, table)
	if err != nil {
		t.Fatal(err)
	}
	names, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil {
		t.Fatal(err)
	}
	return names
}

// TestPartitionBoundsAreUTC creates three months. Every month has two partitions,
// one for usage and one for charges, so counts in this file are twice the months.
func TestPartitionBoundsAreUTC(t *testing.T) {
	db := pgtest.Database(t)
	// The session's time zone must not affect the bounds.
	conn := connect(t, db.DSN)
	if _, err := conn.Exec(t.Context(), "SET timezone = 'Pacific/Kiritimati'"); err != nil {
		t.Fatal(err)
	}
	for table, column := range map[string]string{"provider_allocations": "hour", "subscription_charges": "window_start"} {
		for _, name := range partitions(t, db.Pool, table) {
			month, _, _ := strings.Cut(name, " ")
			if _, err := db.Pool.Exec(t.Context(), "DROP TABLE "+month); err != nil {
				t.Fatalf("cannot drop %s, partitioned by %s: %v", month, column, err)
			}
		}
	}

	var created int
	err := conn.QueryRow(t.Context(), "SELECT finops_ensure_months('2027-12-31T23:59:59.999999Z', '2028-02-29T23:00:00Z')").Scan(&created)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(9, created); diff != "" {
		t.Errorf("partitions created: -want, +got:\n%s", diff)
	}
	want := []string{
		"subscription_charges_2027_12 FOR VALUES FROM ('2027-12-01 00:00:00+00') TO ('2028-01-01 00:00:00+00')",
		"subscription_charges_2028_01 FOR VALUES FROM ('2028-01-01 00:00:00+00') TO ('2028-02-01 00:00:00+00')",
		"subscription_charges_2028_02 FOR VALUES FROM ('2028-02-01 00:00:00+00') TO ('2028-03-01 00:00:00+00')",
	}
	if diff := cmp.Diff(want, partitionsInUTC(t, db)); diff != "" {
		t.Errorf("charge partitions: -want, +got:\n%s", diff)
	}

	// Hours at year and leap-day boundaries are routed to the right partition.
	seedVersions(t, db.Pool)
	charge := validRows["subscription_charges"]
	for start, partition := range map[string]string{
		"2027-12-31T23:00:00Z": "subscription_charges_2027_12",
		"2028-01-01T00:00:00Z": "subscription_charges_2028_01",
		"2028-02-29T23:00:00Z": "subscription_charges_2028_02",
	} {
		row := charge.with(record{"window_start": start, "window_end": at(t, start).Add(time.Hour)})
		if err := insert(t, db.Pool, "subscription_charges", row); err != nil {
			t.Errorf("window %s: %v", start, err)
			continue
		}
		var got string
		err := db.Pool.QueryRow(t.Context(),
			"SELECT tableoid::regclass::text FROM subscription_charges WHERE window_start = $1", at(t, start)).Scan(&got)
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(partition, got); diff != "" {
			t.Errorf("window %s: -want, +got:\n%s", start, diff)
		}
	}

	// March has no partition, and there is no default partition.
	march := charge.with(record{"window_start": "2028-03-01T00:00:00Z", "window_end": "2028-03-01T01:00:00Z"})
	var pgErr *pgconn.PgError
	if err := insert(t, db.Pool, "subscription_charges", march); !errors.As(err, &pgErr) || pgErr.Code != pgerrcode.CheckViolation {
		t.Errorf("insert without a partition = %v, want a check violation", err)
	}
}

func partitionsInUTC(t *testing.T, db pgtest.DB) []string {
	t.Helper()
	conn := connect(t, db.DSN)
	if _, err := conn.Exec(t.Context(), "SET timezone = 'UTC'"); err != nil {
		t.Fatal(err)
	}
	return partitions(t, conn, "subscription_charges")
}

func TestInitialPartitions(t *testing.T) {
	db := pgtest.Database(t)
	var now time.Time
	if err := db.Pool.QueryRow(t.Context(), "SELECT now()").Scan(&now); err != nil {
		t.Fatal(err)
	}
	created, err := postgres.EnsureMonths(t.Context(), db.Pool, now, now.AddDate(0, 1, 0))
	if created != 0 || err != nil {
		t.Errorf("EnsureMonths() after migrating = %d, %v, want 0, nil", created, err)
	}
}

// TestEnsureMonths counts the partitions created for a range of hours. A deactivated
// Subscription's last fee period (closing tick) is charged in the hour in which it
// ends, which can be years ahead.
func TestEnsureMonths(t *testing.T) {
	cases := map[string]struct {
		reason      string
		first, last string
		want        int
		wantErr     string
	}{
		"CloseOutYearsAhead": {
			reason: "The closing tick of a 999-month period needs only its own month.",
			first:  "2110-01-31T23:00:00Z", last: "2110-01-31T23:00:00Z",
			want: 3,
		},
		"LongCatchUp": {
			reason: "A Subscription activated long ago needs every month since then.",
			first:  "2019-05-01T00:00:00Z", last: "2020-04-30T23:00:00Z",
			want: 36,
		},
		"Backwards": {
			reason: "The range must not end before it starts.",
			first:  "2027-02-01T00:00:00Z", last: "2027-01-01T00:00:00Z",
			wantErr: "not a span of time",
		},
		"RangeTooLong": {
			reason: "A unit error must not create a hundred thousand tables.",
			first:  "2026-11-01T00:00:00Z", last: "9999-01-01T00:00:00Z",
			wantErr: "more than 1200 at once",
		},
	}
	db := pgtest.Database(t)
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got, err := postgres.EnsureMonths(t.Context(), db.Pool, at(t, tc.first), at(t, tc.last))
			if tc.wantErr != "" {
				if err == nil || !strings.Contains(err.Error(), tc.wantErr) {
					t.Errorf("%s\nwant an error with %q, got %v", tc.reason, tc.wantErr, err)
				}
				return
			}
			if err != nil {
				t.Fatalf("%s\n%v", tc.reason, err)
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("%s\n-want, +got:\n%s", tc.reason, diff)
			}
			again, err := postgres.EnsureMonths(t.Context(), db.Pool, at(t, tc.first), at(t, tc.last))
			if again != 0 || err != nil {
				t.Errorf("second EnsureMonths() = %d, %v, want 0, nil", again, err)
			}
		})
	}
}

// Concurrent callers create each partition once and are not blocked by an open
// transaction that wrote to another partition.
func TestEnsureMonthsConcurrently(t *testing.T) {
	db := pgtest.Database(t)
	seedVersions(t, db.Pool)

	writer := connect(t, db.DSN)
	tx, err := writer.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for table, row := range map[string]record{
		"subscription_charges": validRows["subscription_charges"], "provider_allocations": validRows["provider_allocations"],
	} {
		if err := insert(t, tx, table, row); err != nil {
			t.Fatal(err)
		}
	}

	const callers = 8
	created := make([]int, callers)
	var group errgroup.Group
	for i := range callers {
		conn := connect(t, db.DSN)
		group.Go(func() error {
			return conn.QueryRow(t.Context(), "SELECT finops_ensure_months('2030-01-01Z', '2030-06-01Z')").Scan(&created[i])
		})
	}
	if err := group.Wait(); err != nil {
		t.Fatalf("a caller failed: %v", err)
	}
	sum := 0
	for _, n := range created {
		sum += n
	}
	if diff := cmp.Diff(18, sum); diff != "" {
		t.Errorf("partitions created by all callers: -want, +got:\n%s", diff)
	}
	if err := tx.Commit(t.Context()); err != nil {
		t.Errorf("cannot commit the open transaction: %v", err)
	}
}

// Calling finops_ensure_months requires EXECUTE but not CREATE.
func TestEnsureMonthsPrivileges(t *testing.T) {
	db := pgtest.Database(t)
	role := "finops_runner_" + strings.TrimPrefix(db.Pool.Config().ConnConfig.Database, "finops_test_")
	admin := db.Pool
	for _, sql := range []string{
		"CREATE ROLE " + role + " LOGIN",
		"CREATE SCHEMA mine AUTHORIZATION " + role,
	} {
		if _, err := admin.Exec(t.Context(), sql); err != nil {
			t.Fatal(err)
		}
	}
	t.Cleanup(func() {
		for _, sql := range []string{"DROP OWNED BY " + role + " CASCADE", "DROP ROLE " + role} {
			if _, err := admin.Exec(context.Background(), sql); err != nil {
				t.Errorf("%s: %v", sql, err)
			}
		}
	})

	execAsRole := func(sql string) error {
		return pgx.BeginFunc(t.Context(), admin, func(tx pgx.Tx) error {
			// Tables earlier in the caller's search path must not shadow the real ones.
			for _, prepare := range []string{
				"SET LOCAL ROLE " + role,
				"SET LOCAL search_path = mine, public",
				"CREATE TABLE IF NOT EXISTS mine.subscription_charges (window_start timestamptz) PARTITION BY RANGE (window_start)",
				"CREATE TEMPORARY TABLE IF NOT EXISTS provider_allocations (hour timestamptz) ON COMMIT DROP",
			} {
				if _, err := tx.Exec(t.Context(), prepare); err != nil {
					return fmt.Errorf("%s: %w", prepare, err)
				}
			}
			_, err := tx.Exec(t.Context(), sql)
			return err
		})
	}

	call := "SELECT public.finops_ensure_months('2031-01-01Z', '2031-01-01Z')"
	var pgErr *pgconn.PgError
	if err := execAsRole(call); !errors.As(err, &pgErr) || pgErr.Code != pgerrcode.InsufficientPrivilege {
		t.Errorf("a role without EXECUTE: got %v, want a permission error", err)
	}
	if _, err := admin.Exec(t.Context(), "GRANT EXECUTE ON FUNCTION finops_ensure_months TO "+role); err != nil {
		t.Fatal(err)
	}
	if err := execAsRole(call); err != nil {
		t.Fatalf("a role with EXECUTE: %v", err)
	}
	want := "public.subscription_charges_2031_01"
	var got *string
	if err := admin.QueryRow(t.Context(), "SELECT to_regclass($1)::text", want).Scan(&got); err != nil || got == nil {
		t.Errorf("the real table has no new partition: %v", err)
	}
	if left := partitions(t, admin, "mine.subscription_charges"); len(left) != 0 {
		t.Errorf("the shadowing table has partitions %v, want none", left)
	}
}

func TestDetachedPartition(t *testing.T) {
	db := pgtest.Database(t)
	june := at(t, "2031-06-01T00:00:00Z")
	if _, err := postgres.EnsureMonths(t.Context(), db.Pool, june, june); err != nil {
		t.Fatal(err)
	}
	_, err := db.Pool.Exec(t.Context(), "ALTER TABLE subscription_charges DETACH PARTITION subscription_charges_2031_06")
	if err != nil {
		t.Fatal(err)
	}
	_, err = postgres.EnsureMonths(t.Context(), db.Pool, june, june)
	if want := "table public.subscription_charges_2031_06 exists but is no partition of subscription_charges"; err == nil ||
		!strings.Contains(err.Error(), want) {
		t.Errorf("want an error with %q, got %v", want, err)
	}
}

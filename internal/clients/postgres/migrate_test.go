package postgres_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5"
	"golang.org/x/sync/errgroup"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/testkit/invariants"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

const testTimeout = 2 * time.Minute

func execAll(ctx context.Context, t *testing.T, dsn string, statements ...string) {
	t.Helper()
	conn, err := pgx.Connect(ctx, dsn)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = conn.Close(context.WithoutCancel(ctx)) }()
	for _, sql := range statements {
		if _, err := conn.Exec(ctx, sql); err != nil {
			t.Fatalf("%s: %v", sql, err)
		}
	}
}

func queryValue[T any](t *testing.T, dsn, sql string, args ...any) T {
	t.Helper()
	conn, err := pgx.Connect(t.Context(), dsn)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = conn.Close(context.Background()) }()
	var v T
	if err := conn.QueryRow(t.Context(), sql, args...).Scan(&v); err != nil {
		t.Fatalf("%s: %v", sql, err)
	}
	return v
}

// await polls a boolean query until it returns true.
func await(ctx context.Context, t *testing.T, dsn, sql string, args ...any) {
	t.Helper()
	ctx, cancel := context.WithTimeout(ctx, testTimeout)
	defer cancel()
	conn, err := pgx.Connect(ctx, dsn)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = conn.Close(context.WithoutCancel(ctx)) }()
	for yes := false; !yes; {
		if err := conn.QueryRow(ctx, sql, args...).Scan(&yes); err != nil {
			t.Fatalf("waiting for %s: %v", sql, err)
		}
	}
}

// migrator returns a command that migrates the database, and its output buffer.
func migrator(t *testing.T, dsn string, env ...string) (*exec.Cmd, *bytes.Buffer) {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	cmd := exec.CommandContext(t.Context(), self)
	cmd.Env = append(os.Environ(), append(env, migratorVariable+"="+dsn)...)
	cmd.Stdout, cmd.Stderr = &out, &out
	return cmd, &out
}

func writeFiles(t *testing.T, contents map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	for name, text := range contents {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// Exactly one of eight processes migrates an empty database, and all succeed.
func TestProcessesMigrateConcurrently(t *testing.T) {
	for name, schema := range map[string]string{"DefaultSearchPath": "", "ConfiguredSchema": "billing of acme"} {
		t.Run(name, func(t *testing.T) {
			dsn := pgtest.Empty(t)
			const processes = 8
			outputs := make([]*bytes.Buffer, processes)
			var group errgroup.Group
			for i := range processes {
				cmd, out := migrator(t, dsn, "FINOPS_DB_SCHEMA="+schema)
				outputs[i] = out
				group.Go(cmd.Run)
			}
			err := group.Wait()
			migrated := 0
			for _, out := range outputs {
				if strings.HasPrefix(out.String(), "migrated from 0 to ") {
					migrated++
				} else if out.Len() > 0 {
					t.Errorf("unexpected output: %s", out)
				}
			}
			if err != nil || migrated != 1 {
				t.Errorf("want one process that migrates and none that fails, got %d, %v", migrated, err)
			}
			if schema != "" {
				return // The invariants use the default search path.
			}
			pool, err := postgres.NewPool(t.Context(), postgres.Config{DSN: dsn, Application: "pgtest"})
			if err != nil {
				t.Fatal(err)
			}
			defer pool.Close()
			if err := postgres.ClaimCluster(t.Context(), pool, postgres.Owner{ClusterID: cluster, Identity: "first"}); err != nil {
				t.Fatal(err) // The audit rejects an unknown cluster.
			}
			invariants.Check(t, invariants.Config{DB: pool, Cluster: cluster, Aggregation: collection.DefaultAggregation})
		})
	}
}

// Migrations must also be serialized between pools in one process.
func TestGoroutinesMigrateConcurrently(t *testing.T) {
	dsn := pgtest.Empty(t)
	var group errgroup.Group
	for range 8 {
		group.Go(func() error {
			pool, err := postgres.Open(t.Context(), postgres.Config{DSN: dsn})
			if err == nil {
				pool.Close()
			}
			return err
		})
	}
	if err := group.Wait(); err != nil {
		t.Errorf("concurrent Open() failed: %v", err)
	}
}

// AllowNewerSchema accepts a schema from a newer release without migrating it.
func TestAllowNewerSchema(t *testing.T) {
	dsn := pgtest.Empty(t)
	first, err := postgres.Open(t.Context(), postgres.Config{DSN: dsn})
	if err != nil {
		t.Fatal(err)
	}
	first.Close()
	execAll(t.Context(), t, dsn, "UPDATE finops_schema_migrations SET version = version + 1", "ALTER TABLE offerings ADD COLUMN next_release text")

	if pool, err := postgres.Open(t.Context(), postgres.Config{DSN: dsn}); err == nil {
		pool.Close()
		t.Error("Open() accepted a newer schema without AllowNewerSchema")
	}
	pool, err := postgres.Open(t.Context(), postgres.Config{DSN: dsn, AllowNewerSchema: true, OnMigrated: func(from, to uint) {
		t.Errorf("migrated from %d to %d", from, to)
	}})
	if err != nil {
		t.Fatalf("Open() with AllowNewerSchema failed: %v", err)
	}
	pool.Close()
}

func TestMigrateRejectsUnusableSchema(t *testing.T) {
	latest, _ := countMigrations(t)
	cases := map[string]struct {
		reason string
		before []string
		schema string
		want   string
	}{
		"Newer": {
			reason: "A schema newer than the binary is rejected by default.",
			before: []string{
				"CREATE TABLE finops_schema_migrations (version bigint not null primary key, dirty boolean not null)",
				"INSERT INTO finops_schema_migrations VALUES (9999, false)",
			},
			want: `cannot use schema "public": it is at version 9999 and this release supports up to ` + fmt.Sprint(latest) + `; run the release that upgraded it, or a newer one`,
		},
		"Dirty": {
			reason: "A dirty flag left by another tool needs manual repair.",
			before: []string{
				"CREATE TABLE finops_schema_migrations (version bigint not null primary key, dirty boolean not null)",
				"INSERT INTO finops_schema_migrations VALUES (3, true)",
			},
			want: `cannot use schema "public": migration 3 is marked dirty in finops_schema_migrations, by hand or by another tool; ` +
				`check whether its changes are applied, then set version to 3 if they are or 2 if not, and dirty to false`,
		},
		"Foreign": {
			reason: "Tables of another installation are never altered.",
			before: []string{
				"CREATE TABLE subscription_charges (id int)",
				"CREATE TABLE schema_migrations (version bigint, dirty boolean)",
			},
			want: `cannot use schema "public": it contains a table "subscription_charges" created by another installation; ` +
				`set FINOPS_DB_SCHEMA to use a separate schema`,
		},
		"ForeignView": {
			reason: "The name of the summary view can conflict too.",
			before: []string{"CREATE VIEW mv_provider_allocations_summary AS SELECT 1"},
			want: `cannot use schema "public": it contains a table "mv_provider_allocations_summary" created by another installation; ` +
				`set FINOPS_DB_SCHEMA to use a separate schema`,
		},
		"ForeignInConfiguredSchema": {
			reason: "Conflicts are checked in the configured schema.",
			before: []string{`CREATE SCHEMA "Billing"`, `CREATE TABLE "Billing".offerings (id int)`},
			schema: "Billing",
			want: `cannot use schema "Billing": it contains a table "offerings" created by another installation; ` +
				`set FINOPS_DB_SCHEMA to use a separate schema`,
		},
		"NoSchema": {
			reason: "The search path must contain an existing schema.",
			before: []string{"DROP SCHEMA public"},
			want:   "cannot select a schema: no schema in the search path exists",
		},
		"ReservedSchema": {
			reason: "A reserved name is rejected early, with a clearer error than PostgreSQL's.",
			schema: "pg_finops",
			want:   `cannot use schema "pg_finops": the name is reserved by PostgreSQL`,
		},
		"LongSchema": {
			reason: "PostgreSQL would silently truncate the name.",
			schema: strings.Repeat("s", 64),
			want:   `cannot use schema "` + strings.Repeat("s", 64) + `": the name is longer than 63 bytes`,
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			dsn := pgtest.Empty(t)
			execAll(t.Context(), t, dsn, tc.before...)
			pool, err := postgres.Open(t.Context(), postgres.Config{DSN: dsn, Schema: tc.schema})
			if err == nil {
				pool.Close()
				t.Fatalf("%s\nOpen() succeeded, want an error", tc.reason)
			}
			if diff := cmp.Diff(tc.want, err.Error()); diff != "" {
				t.Errorf("%s\n-want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

// Setting FINOPS_DB_SCHEMA, as the conflict error advises, must leave the other
// installation untouched.
func TestSeparateSchemaAvoidsConflicts(t *testing.T) {
	dsn := pgtest.Empty(t)
	execAll(t.Context(), t, dsn, "CREATE TABLE offerings (theirs int)", "INSERT INTO offerings VALUES (1)")
	pool, err := postgres.Open(t.Context(), postgres.Config{DSN: dsn, Schema: "finops"})
	if err != nil {
		t.Fatal(err)
	}
	defer pool.Close()
	if _, err := postgres.StoreOfferings(t.Context(), pool, cluster, aprilNoon, offering(uidA, "base", `{}`)); err != nil {
		t.Fatal(err)
	}
	got := []int{
		queryValue[int](t, dsn, "SELECT count(*) FROM public.offerings WHERE theirs = 1"),
		queryValue[int](t, dsn, "SELECT count(*) FROM finops.offerings"),
		queryValue[int](t, dsn, "SELECT count(*) FROM pg_class WHERE relnamespace = 'public'::regnamespace"),
	}
	if diff := cmp.Diff([]int{1, 1, 1}, got); diff != "" {
		t.Errorf("rows in public, rows in finops, relations in public: -want, +got:\n%s", diff)
	}
	created, err := postgres.EnsureMonths(t.Context(), pool, aprilNoon, aprilNoon)
	if err != nil || created != 3 {
		t.Errorf("EnsureMonths() = %d, %v, want 3", created, err)
	}
}

// A process killed during a migration leaves a clean schema, and the next process
// resumes without manual repair.
func TestKilledWhileMigrating(t *testing.T) {
	dsn := pgtest.Empty(t)
	slow := map[string]string{
		"0001_one.up.sql": "CREATE TABLE one (n int);",
		"0002_two.up.sql": "CREATE TABLE two (n int); SELECT pg_sleep(600); -- The last line is a comment without an end",
	}
	cmd, out := migrator(t, dsn, "FINOPS_MIGRATION_DIR="+writeFiles(t, slow))
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	await(t.Context(), t, dsn, "SELECT EXISTS (SELECT FROM pg_stat_activity WHERE wait_event = 'PgSleep' AND datname = current_database())")
	if err := cmd.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	if err := cmd.Wait(); err == nil {
		t.Fatalf("the process was not killed: %s", out)
	}

	if diff := cmp.Diff("1/false", queryValue[string](t, dsn, "SELECT version || '/' || dirty FROM finops_schema_migrations")); diff != "" {
		t.Errorf("version after the kill: -want, +got:\n%s", diff)
	}

	// The killed process's statement is still running, so the next process blocks until
	// its deadline.
	quick := map[string]string{"0001_one.up.sql": slow["0001_one.up.sql"], "0002_two.up.sql": "CREATE TABLE two (n int);"}
	dir := writeFiles(t, quick)
	ctx, cancel := context.WithTimeout(t.Context(), 300*time.Millisecond)
	defer cancel()
	if pool, err := postgres.Open(ctx, postgres.Config{DSN: dsn, MigrationDir: dir}); !errors.Is(err, context.DeadlineExceeded) {
		if err == nil {
			pool.Close()
		}
		t.Errorf("while the old statement runs: want a deadline, got %v", err)
	}

	execAll(t.Context(), t, dsn, "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE wait_event = 'PgSleep' AND datname = current_database()")
	pool, err := postgres.Open(t.Context(), postgres.Config{DSN: dsn, MigrationDir: dir})
	if err != nil {
		t.Fatalf("the next process: %v", err)
	}
	pool.Close()
	if diff := cmp.Diff("2/false", queryValue[string](t, dsn, "SELECT version || '/' || dirty FROM finops_schema_migrations")); diff != "" {
		t.Errorf("version after the next process: -want, +got:\n%s", diff)
	}
}

// A failed migration is rolled back, and the error includes the line number.
func TestFailingMigration(t *testing.T) {
	dsn := pgtest.Empty(t)
	broken := writeFiles(t, map[string]string{
		"0001_one.up.sql": "CREATE TABLE one (n int);",
		"0002_two.up.sql": "CREATE TABLE two (n int);\nINSERT INTO three VALUES (1);",
	})
	pool, err := postgres.Open(t.Context(), postgres.Config{DSN: dsn, MigrationDir: broken})
	if err == nil {
		pool.Close()
		t.Fatal("want an error")
	}
	want := `cannot apply migration 2, line 2: ERROR: relation "three" does not exist (SQLSTATE 42P01)`
	if diff := cmp.Diff(want, err.Error()); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
	got := queryValue[string](t, dsn, "SELECT version || '/' || dirty || '/' || (to_regclass('two') IS NULL) FROM finops_schema_migrations")
	if diff := cmp.Diff("1/false/true", got); diff != "" {
		t.Errorf("version/dirty/rolled back: -want, +got:\n%s", diff)
	}
}

func TestMigrationDir(t *testing.T) {
	cases := map[string]struct {
		reason string
		dir    string
		want   string
	}{
		"Missing": {
			reason: "A missing directory does not fall back to the embedded migrations.",
			dir:    "/does/not/exist",
			want:   `cannot read the migrations of "/does/not/exist": failed to init driver with path .: open .: no such file or directory`,
		},
		"Empty": {
			reason: "A directory without migrations is an error.",
			dir:    writeFiles(t, map[string]string{"README.md": "nothing"}),
			want:   "cannot find any migration in",
		},
	}
	dsn := pgtest.Empty(t)
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			pool, err := postgres.Open(t.Context(), postgres.Config{DSN: dsn, MigrationDir: tc.dir})
			if err == nil {
				pool.Close()
			}
			if err == nil || !strings.Contains(err.Error(), tc.want) {
				t.Errorf("%s\nwant an error with %q, got %v", tc.reason, tc.want, err)
			}
		})
	}
}

// A read-only role can open an up-to-date schema, and gets a permission error if
// migrations are pending.
func TestOpenWithoutCreatePrivilege(t *testing.T) {
	dsn := pgtest.Empty(t)
	u, err := url.Parse(dsn)
	if err != nil {
		t.Fatal(err)
	}
	role := "finops_reader_" + strings.TrimPrefix(u.Path, "/finops_test_")
	execAll(t.Context(), t, dsn,
		fmt.Sprintf("CREATE ROLE %s LOGIN PASSWORD 'reader'", role),
		"REVOKE CREATE ON SCHEMA public FROM PUBLIC")
	t.Cleanup(func() {
		conn, err := pgx.Connect(context.Background(), dsn)
		if err != nil {
			t.Error(err)
			return
		}
		defer func() { _ = conn.Close(context.Background()) }()
		for _, sql := range []string{"DROP OWNED BY " + role, "DROP ROLE " + role} {
			if _, err := conn.Exec(context.Background(), sql); err != nil {
				t.Error(err)
			}
		}
	})
	u.User = url.UserPassword(role, "reader")
	reader := u.String()

	pool, err := postgres.Open(t.Context(), postgres.Config{DSN: reader})
	if err == nil {
		pool.Close()
	}
	if want := "permission denied for schema public"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("with pending migrations: want an error with %q, got %v", want, err)
	}

	if pool, err = postgres.Open(t.Context(), postgres.Config{DSN: dsn}); err != nil {
		t.Fatal(err)
	}
	pool.Close()
	execAll(t.Context(), t, dsn, "GRANT SELECT ON ALL TABLES IN SCHEMA public TO "+role)
	if pool, err = postgres.Open(t.Context(), postgres.Config{DSN: reader}); err != nil {
		t.Fatalf("cannot open an up-to-date schema: %v", err)
	}
	pool.Close()
}

// countMigrations returns the number of migrations and of the tables that they
// create, including the version table.
func countMigrations(t *testing.T) (versions, tables int) {
	names, err := filepath.Glob("../../../migrations/*.up.sql")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range names {
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		tables += strings.Count("\n"+string(text), "\nCREATE TABLE ")
	}
	return len(names), tables + 1
}

package postgres_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// Columns that an administrator adds must not break inserting or replacing an hour. The
// replacement has 2 cores for 3600 seconds.
func TestStoreHourWithAddedColumns(t *testing.T) {
	pool := allocationDatabase(t)
	for _, table := range []string{"allocation_days", "provider_allocations"} {
		if _, err := pool.Exec(t.Context(), "ALTER TABLE "+table+` ADD loaded_at timestamptz NOT NULL DEFAULT now(),
			ADD team text NOT NULL GENERATED ALWAYS AS (upper(namespace)) STORED`); err != nil {
			t.Fatal(err)
		}
	}
	for n, row := range []string{"web-1 0.5", "web-1 2"} {
		if _, err := storeHour(t, pool, postgres.Batch{Hour: allocationHour, Fresh: n == 0}, sequence(parseMeasurements(row), nil)); err != nil {
			t.Fatal(err)
		}
	}
	if diff := cmp.Diff([]string{"7200"}, queryStrings(t, pool, "SELECT cpu_core_seconds::text FROM allocation_days")); diff != "" {
		t.Errorf("core-seconds: -want, +got:\n%s", diff)
	}
}

// A changed search_path must not create a second set of tables, in which every hour
// would be charged again.
func TestChangedSearchPathStartsNoSecondLedger(t *testing.T) {
	db := pgtest.Database(t)
	db.Run(t, "CREATE SCHEMA data")
	for _, path := range []string{"data,public", "data"} {
		pool, err := postgres.Open(t.Context(), postgres.Config{DSN: db.DSN + "&search_path=" + path})
		if err == nil {
			pool.Close()
			t.Fatalf("search_path=%s was accepted", path)
		}
		for _, want := range []string{`"data"`, `"public"`, "FINOPS_DB_SCHEMA"} {
			if !strings.Contains(err.Error(), want) {
				t.Errorf("want %s in: %v", want, err)
			}
		}
	}
	if n := queryValue[int](t, db.DSN, "SELECT count(*) FROM pg_class WHERE relnamespace = 'data'::regnamespace"); n != 0 {
		t.Errorf("%d relations were created", n)
	}
	// An explicit schema creates a second installation, which then works without the variable too.
	for _, schema := range []string{"public", "data", ""} {
		pool, err := postgres.Open(t.Context(), postgres.Config{DSN: db.DSN + "&search_path=data,public", Schema: schema})
		if err != nil {
			t.Fatalf("schema %q: %v", schema, err)
		}
		pool.Close()
	}
}

package migrations_test

import (
	"io/fs"
	"strconv"
	"testing"

	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
	"github.com/provider-finops/provider-finops/migrations"
)

// unsettled_subscriptions lists the Subscriptions that may still be charged: those
// that were activated and not yet released (fully charged and removed). The
// migration must fill it from existing rows and keep it current afterwards.
func TestUnsettledSubscriptionsAreTracked(t *testing.T) {
	files, err := fs.Glob(migrations.Files, "*_unsettled_subscriptions.up.sql")
	if err != nil || len(files) != 1 {
		t.Fatalf("cannot find the migration: %v, %v", files, err)
	}
	version, err := strconv.ParseUint(files[0][:4], 10, 16)
	if err != nil {
		t.Fatal(err)
	}
	dsn := pgtest.Empty(t)
	m, conn := newMigrator(t, dsn), connect(t, dsn)
	if err := m.Migrate(uint(version - 1)); err != nil {
		t.Fatal(err)
	}
	store := func(name string, activated, released bool) {
		t.Helper()
		_, err := conn.Exec(t.Context(), `
			INSERT INTO subscriptions (cluster_id, uid, namespace, name, generation, content_hash, spec, offering_namespace,
			                           offering_name, valid_from, activated_at, deleted_at)
			VALUES ('blue', md5($1::text)::uuid, 'acme', $1, 1, gen_random_uuid(), '{}', 'acme', 'plan', now(),
			        CASE WHEN $2 THEN now() END, CASE WHEN $3 THEN now() END)`, name, activated, released)
		if err != nil {
			t.Fatal(err)
		}
	}
	check := func(want string) {
		t.Helper()
		var got string
		err := conn.QueryRow(t.Context(), `SELECT string_agg(DISTINCT name, ' ' ORDER BY name)
			FROM unsettled_subscriptions JOIN subscriptions USING (cluster_id, uid)`).Scan(&got)
		if err != nil || got != want {
			t.Errorf("unsettled: want %q, got %q, %v", want, got, err)
		}
	}

	store("active", true, false)
	store("waiting", false, false)
	store("released", true, false)
	store("released", true, true)
	if err := m.Up(); err != nil {
		t.Fatal(err)
	}
	check("active")

	store("waiting", true, false)
	store("released", true, true)
	check("active waiting")

	if _, err := conn.Exec(t.Context(), "UPDATE subscriptions SET deleted_at = now() WHERE name = 'active'"); err != nil {
		t.Fatal(err)
	}
	check("waiting")
}

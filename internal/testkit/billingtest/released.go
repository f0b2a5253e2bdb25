package billingtest

import (
	"bytes"
	"compress/gzip"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

const releasedDump = "test/compat/testdata/d2246c2/database.sql.gz"

// Released returns the database that release d2246c2 wrote, migrated to the current
// schema. It has three Subscriptions, charged from 2027-01-15 to 2027-02-01 05:00.
func Released(t testing.TB) *DB {
	t.Helper()
	cfg := postgres.Config{DSN: pgtest.Empty(t)}
	LoadDump(t, cfg.DSN, readReleasedDump(t))
	pool, err := postgres.NewPool(t.Context(), cfg)
	must(t, err)
	t.Cleanup(pool.Close)
	must(t, postgres.Migrate(t.Context(), pool, cfg))
	db := wrap(t, pgtest.DB{Pool: pool, DSN: cfg.DSN})
	db.lastID = 1000 // Above the ids in the dump.
	return db
}

// readReleasedDump searches from the test's directory upwards.
func readReleasedDump(t testing.TB) string {
	t.Helper()
	dir, err := os.Getwd()
	must(t, err)
	for ; ; dir = filepath.Dir(dir) {
		compressed, err := os.ReadFile(filepath.Join(dir, releasedDump))
		if os.IsNotExist(err) && dir != filepath.Dir(dir) {
			continue
		}
		must(t, err)
		r, err := gzip.NewReader(bytes.NewReader(compressed))
		must(t, err)
		dump, err := io.ReadAll(r)
		must(t, err)
		return string(dump)
	}
}

// LoadDump runs the plain output of pg_dump without needing psql.
func LoadDump(t testing.TB, dsn, dump string) {
	t.Helper()
	conn, err := pgconn.Connect(t.Context(), dsn)
	must(t, err)
	defer func() { _ = conn.Close(t.Context()) }()
	dump = regexp.MustCompile(`(?m)^\\(un)?restrict .*$`).ReplaceAllString(dump, "")
	for section := range strings.SplitSeq(dump, "\\.\n") {
		statements, table, hasData := strings.Cut(section, "\nCOPY ")
		must(t, conn.Exec(t.Context(), statements).Close())
		if hasData {
			header, rows, _ := strings.Cut(table, "\n")
			_, err := conn.CopyFrom(t.Context(), strings.NewReader(rows), "COPY "+header)
			must(t, err)
		}
	}
}

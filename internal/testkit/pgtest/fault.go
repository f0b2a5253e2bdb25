package pgtest

import (
	"context"
	"net/url"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
)

// A Fault is a temporary condition in which a running server rejects work.
type Fault struct {
	Reason  string
	Message string // A substring of every error that the fault causes.

	// Setup returns a database and the DSN for the code under test. The fault lasts
	// from the call of begin to the call of end.
	Setup func(t testing.TB) (db DB, dsn string, begin func() (end func()))
}

// Faults returns all faults by name.
func Faults() map[string]Fault {
	return map[string]Fault{
		"DiskFull": {
			Reason: "The disk is full.", Message: "No space left on device",
			Setup: func(t testing.TB) (DB, string, func() func()) {
				t.Helper()
				db := NewServer(t).OnSmallDisk()
				return db, db.DSN, func() func() { return fillDisk(t, db.Pool) }
			},
		},
		"ReadOnly": {
			Reason: "The database is a standby or was made read-only.", Message: "in a read-only transaction",
			Setup: func(t testing.TB) (DB, string, func() func()) {
				t.Helper()
				db := Database(t)
				return db, db.DSN, func() func() {
					alter(t, db, "ALTER DATABASE %s SET default_transaction_read_only = on")
					return func() { alter(t, db, "ALTER DATABASE %s RESET default_transaction_read_only") }
				}
			},
		},
		"TooManyConnections": {
			Reason: "Only one connection is available.", Message: "too many connections",
			Setup: func(t testing.TB) (DB, string, func() func()) {
				t.Helper()
				db := Database(t)
				dsn, alterRole := Role(t, db)
				return db, dsn, func() func() {
					alterRole("CONNECTION LIMIT 1")
					return func() { alterRole("CONNECTION LIMIT -1") }
				}
			},
		},
		"StatementTimeout": {
			Reason: "Another session holds table locks for longer than statement_timeout.", Message: "canceling statement due to statement timeout",
			Setup: func(t testing.TB) (DB, string, func() func()) {
				t.Helper()
				db := Database(t)
				return db, db.DSN, func() func() {
					alter(t, db, "ALTER DATABASE %s SET statement_timeout = '500ms'")
					worker, err := pgx.ConnectConfig(t.Context(), db.Pool.Config().ConnConfig)
					if err != nil {
						t.Fatal(err)
					}
					if _, err := worker.Exec(t.Context(), "SET statement_timeout = 0; BEGIN; LOCK TABLE provider_allocations, subscriptions, subscription_watermarks IN SHARE MODE"); err != nil {
						t.Fatal(err)
					}
					return func() {
						alter(t, db, "ALTER DATABASE %s RESET statement_timeout")
						_ = worker.Close(context.Background())
					}
				}
			},
		},
	}
}

// Role creates a role with the database owner's privileges and returns its DSN.
// alterRole applies ALTER ROLE options such as "CONNECTION LIMIT 17".
func Role(t testing.TB, db DB) (dsn string, alterRole func(options string)) {
	t.Helper()
	u, err := url.Parse(db.DSN)
	if err != nil {
		t.Fatal(err)
	}
	role := "finops_role_" + strings.TrimPrefix(u.Path, "/finops_test_")
	alter(t, db, "CREATE ROLE "+role+" LOGIN PASSWORD 'role'")
	t.Cleanup(func() {
		if err := execOn(context.Background(), Admin(t), "DROP ROLE "+role); err != nil {
			t.Error(err)
		}
	})
	alter(t, db, "GRANT "+pgx.Identifier{db.Pool.Config().ConnConfig.User}.Sanitize()+" TO "+role)
	u.User = url.UserPassword(role, "role")
	return u.String(), func(options string) {
		t.Helper()
		alter(t, db, "ALTER ROLE "+role+" "+options)
	}
}

// alter runs sql as superuser from another database, with %s replaced by db's
// name.
func alter(t testing.TB, db DB, sql string) {
	t.Helper()
	sql = strings.ReplaceAll(sql, "%s", pgx.Identifier{db.Pool.Config().ConnConfig.Database}.Sanitize())
	if err := execOn(context.Background(), Admin(t), sql); err != nil {
		t.Fatalf("cannot run %q: %v", sql, err)
	}
}

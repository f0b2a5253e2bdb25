package pgtest

import (
	"context"
	"fmt"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

// BlockInsert installs a trigger that blocks inserts into table when condition, an
// SQL expression over NEW, is true. It runs inject concurrently. release waits for
// inject to return and unblocks the inserts.
func BlockInsert(t testing.TB, pool *pgxpool.Pool, table, condition string, inject func()) (release func()) {
	t.Helper()
	const barrier = 4711 // An arbitrary advisory lock key.
	holder, err := pgx.ConnectConfig(t.Context(), pool.Config().ConnConfig)
	if err != nil {
		t.Fatal(err)
	}
	_, err = holder.Exec(t.Context(), fmt.Sprintf(`SELECT pg_advisory_lock(%[1]d);
		CREATE OR REPLACE FUNCTION stop_at() RETURNS trigger LANGUAGE plpgsql AS
		$$BEGIN IF %[3]s THEN PERFORM pg_advisory_xact_lock(%[1]d); END IF; RETURN NEW; END$$;
		DROP TRIGGER IF EXISTS stop_at ON %[2]s;
		CREATE TRIGGER stop_at BEFORE INSERT ON %[2]s FOR EACH ROW EXECUTE FUNCTION stop_at()`, barrier, table, condition))
	if err != nil {
		t.Fatal(err)
	}
	injected := make(chan struct{})
	go func() {
		defer close(injected)
		inject()
	}()
	return func() {
		<-injected
		_ = holder.Close(context.Background())
	}
}

// WaitForSession waits until another session of the database matches condition, an
// SQL expression over pg_stat_activity.
func WaitForSession(t testing.TB, pool *pgxpool.Pool, condition string) {
	ctx, cancel := context.WithTimeout(context.Background(), sessionTimeout)
	defer cancel()
	for found := false; !found; {
		err := pool.QueryRow(ctx, `SELECT EXISTS (SELECT FROM pg_stat_activity
			WHERE datname = current_database() AND pid <> pg_backend_pid() AND `+condition+")").Scan(&found)
		if err != nil {
			t.Errorf("cannot wait for a session where %s: %v", condition, err)
			return
		}
	}
}

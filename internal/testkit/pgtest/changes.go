package pgtest

import (
	"context"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

// Change holds the tuple counters of a table.
type Change struct {
	Inserted int64
	Updated  int64
	Deleted  int64
}

// Changes returns the tuple counters of every table. Unlike a dump, they reveal
// updates that change no value and writes that were rolled back.
//
// A session may not flush its counters until it ends, so Changes resets the pool
// and waits for all sessions to end. The test must close any other sessions first.
func Changes(t testing.TB, pool *pgxpool.Pool) map[string]Change {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), sessionTimeout)
	defer cancel()

	pool.Reset()
	conn, err := pgx.ConnectConfig(ctx, pool.Config().ConnConfig)
	if err != nil {
		t.Fatalf("cannot read the tuple counters: %v", err)
	}
	defer func() { _ = conn.Close(context.Background()) }()

	for others := 1; others > 0; {
		if err := conn.QueryRow(ctx, othersSQL).Scan(&others); err != nil {
			t.Fatalf("cannot wait until %d other sessions of the database have ended: %v", others, err)
		}
	}

	rows, err := conn.Query(ctx, changesSQL)
	if err != nil {
		t.Fatalf("cannot read the tuple counters: %v", err)
	}
	changes := map[string]Change{}
	var table string
	var c Change
	_, err = pgx.ForEachRow(rows, []any{&table, &c.Inserted, &c.Updated, &c.Deleted}, func() error {
		changes[table] = c
		return nil
	})
	if err != nil {
		t.Fatalf("cannot read the tuple counters: %v", err)
	}
	return changes
}

// sessionTimeout limits waits on pg_stat_activity.
const sessionTimeout = time.Minute

const (
	othersSQL = `
SELECT count(*)
  FROM pg_stat_activity
 WHERE datname = current_database()
   AND backend_type = 'client backend'
   AND pid <> pg_backend_pid()`

	changesSQL = `
SELECT relname::text, n_tup_ins, n_tup_upd, n_tup_del
  FROM pg_stat_user_tables
 WHERE n_tup_ins + n_tup_upd + n_tup_del > 0
 ORDER BY relname`
)

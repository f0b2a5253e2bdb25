package postgres

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
)

// ErrTransactionPooling means that a pooler shares server sessions between clients.
// Advisory locks, temporary tables and settings would reach the wrong client.
var ErrTransactionPooling = errors.New("transaction pooling is not supported, and neither is statement pooling: " +
	"set pool_mode=session for this database in the pooler, or connect to PostgreSQL directly")

const (
	// setupTimeout includes waiting for a pooler to assign a server connection.
	setupTimeout = 2 * time.Minute

	// probeRounds makes it improbable that a busy pool looks dedicated by chance.
	probeRounds = 10
	// probeWait is how long each round waits for the second connection.
	probeWait = 100 * time.Millisecond

	// pooledKey marks connections through a pooler in pgconn's CustomData.
	pooledKey = "pooled"

	backendSQL = "SELECT pg_backend_pid() || ' ' || extract(epoch FROM pg_postmaster_start_time())"

	// applySettingsSQL skips the settings that this PostgreSQL version lacks. It returns
	// no row, and changes nothing, if $2 is given and is not the session's process ID.
	applySettingsSQL = `SELECT ARRAY(SELECT set_config(key, value, false) FROM json_each_text($1) WHERE current_setting(key, true) IS NOT NULL)
		WHERE coalesce(pg_backend_pid()::text = $2, true)`
)

// setUpSessions makes every connection of c check for transaction pooling, and apply
// the search path and timeouts by SQL. As startup parameters, poolers reject or drop them.
func setUpSessions(c *pgconn.Config) {
	// The planner overestimates recursive queries, and would spend seconds on compiling
	// some that take milliseconds.
	settings := map[string]string{"jit": "off"}
	for _, name := range []string{"search_path", "lock_timeout", "statement_timeout", "idle_session_timeout", "idle_in_transaction_session_timeout"} {
		if value, given := c.RuntimeParams[name]; given {
			settings[name] = value
			delete(c.RuntimeParams, name)
		}
	}
	plain := c.Copy()
	c.AfterConnect = func(ctx context.Context, conn *pgconn.PgConn) error {
		ctx, cancel := context.WithTimeout(ctx, setupTimeout)
		defer cancel()
		// A pooler announces a process ID of its own, so a match proves a direct connection.
		if direct, err := applySettings(ctx, conn, settings, fmt.Append(nil, conn.PID())); direct || err != nil {
			return redacted(err, plain.Password)
		}
		conn.CustomData()[pooledKey] = true
		if err := requireSessionPooling(ctx, conn, plain); err != nil {
			return err
		}
		_, err := applySettings(ctx, conn, settings, nil)
		return redacted(err, plain.Password)
	}
}

// applySettings reports whether it changed the session. See applySettingsSQL.
func applySettings(ctx context.Context, conn *pgconn.PgConn, settings map[string]string, onlyPID []byte) (bool, error) {
	object, err := json.Marshal(settings)
	if err != nil {
		return false, err
	}
	tag, err := conn.ExecParams(ctx, applySettingsSQL, [][]byte{object, onlyPID}, nil, nil, nil).Close()
	if err != nil {
		return false, fmt.Errorf("cannot configure the session: %w", err)
	}
	return tag.RowsAffected() > 0, nil
}

// requireSessionPooling returns ErrTransactionPooling if conn moves between server
// processes, or shares one with a second connection. Neither happens in session mode.
// The second connection exposes an idle pool, which always reuses the same process.
// In a full session pool it gets no answer while conn does, which is accepted.
func requireSessionPooling(ctx context.Context, conn *pgconn.PgConn, plain *pgconn.Config) error {
	own, err := readBackend(conn.Exec(ctx, backendSQL))
	if err != nil {
		return err
	}
	other, err := pgconn.ConnectConfig(ctx, plain)
	if err != nil {
		return fmt.Errorf("cannot open a second connection to check the pooler's mode: %w", err)
	}
	socket := other.Conn()
	var reading sync.WaitGroup
	defer func() {
		_ = socket.SetReadDeadline(time.Unix(1, 0)) // Ends a pending read.
		reading.Wait()
		_ = other.Close(ctx)
		_ = socket.Close() // After an interrupted read, pgconn would keep it for a while.
	}()

	answers := make(chan string, 1)
	pending := false
	for range probeRounds {
		// Asking twice exposes a pool that alternates between two processes.
		for range 2 {
			if backend, err := readBackend(conn.Exec(ctx, backendSQL)); backend != own {
				return cmp.Or(err, ErrTransactionPooling)
			}
		}
		if !pending {
			response := other.Exec(ctx, backendSQL)
			reading.Go(func() {
				backend, _ := readBackend(response) // A full pool may also reject the query.
				answers <- backend
			})
		}
		select {
		case backend := <-answers:
			pending = false
			if backend == own {
				return ErrTransactionPooling
			}
		case <-time.After(probeWait):
			pending = true
		}
	}
	return nil
}

func readBackend(response *pgconn.MultiResultReader) (string, error) {
	results, err := response.ReadAll()
	if err != nil {
		return "", fmt.Errorf("cannot check the pooler's mode: %w", err)
	}
	return string(results[0].Rows[0][0]), nil
}

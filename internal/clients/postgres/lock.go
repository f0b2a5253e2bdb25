package postgres

import (
	"context"
	"errors"
	"fmt"
	"hash/fnv"
	"strconv"
	"time"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
)

var (
	// ErrLockTaken means that another session held the lock until the wait timed out.
	ErrLockTaken = errors.New("another process holds the lock")

	// ErrLockLost means that the lock's connection broke. Another process may
	// already hold the lock.
	ErrLockLost = errors.New("lost the connection that held the lock")
)

// lockResponseTimeout is how much longer than the wait PostgreSQL may take to respond.
const lockResponseTimeout = 30 * time.Second

// A LockKey identifies an advisory lock.
type LockKey struct {
	Work  string // For example charge-collection.
	Scope string // For example a cluster id.
}

func migrationLock(schema string) LockKey { return LockKey{Work: "schema-migration", Scope: schema} }

// advisoryKeys returns the arguments of pg_advisory_lock. The hash must not change:
// different releases share the lock during an upgrade.
func (k LockKey) advisoryKeys() (work, scope int32) {
	return hash32(k.Work), hash32(k.Scope)
}

func hash32(text string) int32 {
	h := fnv.New32a()
	_, _ = h.Write([]byte(text))
	return int32(h.Sum32()) //nolint:gosec // All 32 bits are the key; the sign means nothing.
}

// WithLock runs work under an advisory lock. If the lock is not acquired within
// wait, it returns ErrLockTaken without running work.
//
// The lock uses a dedicated connection, and PostgreSQL releases it if that
// connection breaks. The context passed to work is then canceled with the cause
// ErrLockLost, which keeps any overlap with the next holder short.
func WithLock(
	ctx context.Context, pool *pgxpool.Pool, key LockKey, wait time.Duration, work func(context.Context) error,
) error {
	return withLock(ctx, pool.Config().ConnConfig, key, max(wait, 0), work)
}

// withLock waits indefinitely if wait is negative.
func withLock(
	ctx context.Context, config *pgx.ConnConfig, key LockKey, wait time.Duration, work func(context.Context) error,
) error {
	conn, err := pgx.ConnectConfig(ctx, config)
	if err != nil {
		return fmt.Errorf("cannot connect for the %s lock: %w", key.Work, err)
	}
	defer unlockAndClose(ctx, conn)

	if err := acquire(ctx, conn, key, wait); err != nil {
		return err
	}

	lockCtx, release := context.WithCancelCause(ctx)
	watched := make(chan struct{})
	go func() {
		defer close(watched)
		// The session listens on no channel, so this blocks until the connection
		// breaks or work returns.
		if _, err := conn.WaitForNotification(lockCtx); err != nil && lockCtx.Err() == nil {
			release(fmt.Errorf("%w: %w", ErrLockLost, err))
		}
	}()
	err = work(lockCtx)
	if cause := context.Cause(lockCtx); err != nil && errors.Is(cause, ErrLockLost) {
		err = fmt.Errorf("%w: %w", cause, err)
	}
	release(context.Canceled)
	<-watched
	return err
}

func acquire(ctx context.Context, conn *pgx.Conn, key LockKey, wait time.Duration) error {
	// The role's timeouts must end neither the wait nor the session, which is idle
	// while it holds the lock.
	settings := map[string]string{"idle_session_timeout": "0", "statement_timeout": "0", "transaction_timeout": "0", "lock_timeout": "0"}
	if wait >= 0 {
		// PostgreSQL ends the wait, because a waiting backend does not detect a disconnect.
		// The context covers a server that stops responding.
		settings["lock_timeout"] = strconv.FormatInt(max(wait.Milliseconds(), 1), 10)
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, wait+lockResponseTimeout)
		defer cancel()
	}
	if _, err := applySettings(ctx, conn.PgConn(), settings, nil); err != nil {
		return fmt.Errorf("cannot take the %s lock: %w", key.Work, err)
	}

	work, scope := key.advisoryKeys()
	if wait == 0 {
		rows, err := conn.Query(ctx, "SELECT pg_try_advisory_lock($1, $2)", work, scope)
		if err != nil {
			return fmt.Errorf("cannot take the %s lock: %w", key.Work, err)
		}
		got, err := pgx.CollectExactlyOneRow(rows, pgx.RowTo[bool])
		if err != nil {
			return fmt.Errorf("cannot take the %s lock: %w", key.Work, err)
		}
		if !got {
			return fmt.Errorf("cannot take the %s lock: %w", key.Work, ErrLockTaken)
		}
		return nil
	}

	_, err := conn.Exec(ctx, "SELECT pg_advisory_lock($1, $2)", work, scope)
	var pgErr *pgconn.PgError
	if errors.As(err, &pgErr) && pgErr.Code == pgerrcode.LockNotAvailable {
		return fmt.Errorf("cannot take the %s lock: %w", key.Work, ErrLockTaken)
	}
	if err != nil {
		return fmt.Errorf("cannot take the %s lock: %w", key.Work, err)
	}
	return nil
}

// unlockAndClose releases the lock and closes conn, even if ctx is canceled. It
// unlocks explicitly because PostgreSQL handles a disconnect asynchronously.
func unlockAndClose(ctx context.Context, conn *pgx.Conn) {
	timeout := pingTimeout
	if ctx.Err() != nil {
		timeout = shutdownTimeout
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), timeout)
	defer cancel()
	if !conn.IsClosed() {
		_, _ = conn.Exec(ctx, "SELECT pg_advisory_unlock_all()") // On error, closing the session releases the lock.
	}
	_ = conn.Close(ctx)
}

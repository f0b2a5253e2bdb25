package postgres_test

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

var chargeLock = postgres.LockKey{Work: "charge-collection", Scope: cluster}

const waitingSQL = `SELECT EXISTS (SELECT FROM pg_locks AS l JOIN pg_database AS d ON d.oid = l.database
	WHERE l.locktype = 'advisory' AND NOT l.granted AND d.datname = current_database())`

func TestLockIsExclusive(t *testing.T) {
	db := pgtest.Database(t)
	var inside, tooMany atomic.Int32
	var group errgroup.Group
	for range 6 {
		group.Go(func() error {
			return postgres.WithLock(t.Context(), db.Pool, chargeLock, testTimeout, func(ctx context.Context) error {
				if inside.Add(1) > 1 {
					tooMany.Add(1)
				}
				defer inside.Add(-1)
				_, err := db.Pool.Exec(ctx, "SELECT 1")
				return err
			})
		})
	}
	if err := group.Wait(); err != nil {
		t.Fatal(err)
	}
	if n := tooMany.Load(); n > 0 {
		t.Errorf("%d callers ran while another held the lock", n)
	}
}

func TestLockTaken(t *testing.T) {
	cases := map[string]struct {
		reason string
		key    postgres.LockKey
		wait   time.Duration
		want   error
	}{
		"Try":          {reason: "A zero wait fails immediately.", key: chargeLock, want: postgres.ErrLockTaken},
		"Timeout":      {reason: "A second run fails when its wait expires.", key: chargeLock, wait: 100 * time.Millisecond, want: postgres.ErrLockTaken},
		"OtherCluster": {reason: "Clusters that share a database do not wait for each other.", key: postgres.LockKey{Work: chargeLock.Work, Scope: "elsewhere"}},
		"OtherWork":    {reason: "Collecting does not wait for charging.", key: postgres.LockKey{Work: "allocation-collection", Scope: cluster}, wait: testTimeout},
	}
	db := pgtest.Database(t)
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			err := postgres.WithLock(t.Context(), db.Pool, chargeLock, 0, func(ctx context.Context) error {
				ran := false
				err := postgres.WithLock(ctx, db.Pool, tc.key, tc.wait, func(context.Context) error {
					ran = true
					return nil
				})
				if !errors.Is(err, tc.want) || ran != (tc.want == nil) {
					t.Errorf("%s\nwant %v, got %v, ran: %t", tc.reason, tc.want, err, ran)
				}
				return nil
			})
			if err != nil {
				t.Errorf("the holder: %v", err)
			}
		})
	}
}

func TestLockWaits(t *testing.T) {
	db := pgtest.Database(t)
	var order []string
	var mutex sync.Mutex
	note := func(what string) {
		mutex.Lock()
		defer mutex.Unlock()
		order = append(order, what)
	}
	var group errgroup.Group
	second := func() error {
		return postgres.WithLock(t.Context(), db.Pool, chargeLock, testTimeout, func(context.Context) error {
			note("second")
			return nil
		})
	}
	err := postgres.WithLock(t.Context(), db.Pool, chargeLock, 0, func(ctx context.Context) error {
		group.Go(second)
		await(ctx, t, db.DSN, waitingSQL)
		note("first")
		return nil
	})
	if err := errors.Join(err, group.Wait()); err != nil {
		t.Fatal(err)
	}
	if len(order) != 2 || order[0] != "first" {
		t.Errorf("order = %v, want [first second]", order)
	}
}

// Terminating the lock's session must cancel the holder's context and release the
// lock.
func TestLockLost(t *testing.T) {
	db := pgtest.Database(t)
	err := postgres.WithLock(t.Context(), db.Pool, chargeLock, 0, func(lockCtx context.Context) error {
		execAll(context.WithoutCancel(lockCtx), t, db.DSN, `SELECT pg_terminate_backend(l.pid) FROM pg_locks AS l JOIN pg_database AS d ON d.oid = l.database
			WHERE l.locktype = 'advisory' AND d.datname = current_database()`)
		<-lockCtx.Done()
		return lockCtx.Err()
	})
	if !errors.Is(err, postgres.ErrLockLost) || !errors.Is(err, context.Canceled) {
		t.Errorf("want an error that wraps %v and context.Canceled, got %v", postgres.ErrLockLost, err)
	}
	// Wait, because PostgreSQL reports the termination before it releases the session's
	// locks.
	if err := postgres.WithLock(t.Context(), db.Pool, chargeLock, testTimeout, func(context.Context) error { return nil }); err != nil {
		t.Errorf("cannot reacquire the lock: %v", err)
	}
}

// Cancellation must stop both the holder and a waiter, and release the lock.
func TestLockAndCancel(t *testing.T) {
	db := pgtest.Database(t)
	ctx, cancel := context.WithCancel(t.Context())
	var group errgroup.Group
	err := postgres.WithLock(ctx, db.Pool, chargeLock, 0, func(lockCtx context.Context) error {
		group.Go(func() error {
			return postgres.WithLock(ctx, db.Pool, chargeLock, testTimeout, func(context.Context) error { return nil })
		})
		await(lockCtx, t, db.DSN, waitingSQL)
		cancel()
		<-lockCtx.Done()
		return lockCtx.Err()
	})
	if !errors.Is(err, context.Canceled) || errors.Is(err, postgres.ErrLockLost) {
		t.Errorf("the holder: want %v, got %v", context.Canceled, err)
	}
	if err := group.Wait(); !errors.Is(err, context.Canceled) {
		t.Errorf("the waiter: want %v, got %v", context.Canceled, err)
	}
	if err := postgres.WithLock(t.Context(), db.Pool, chargeLock, testTimeout, func(context.Context) error { return nil }); err != nil {
		t.Errorf("cannot reacquire the lock: %v", err)
	}
}

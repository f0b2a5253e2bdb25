package mirror_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/controller/billing/mirror"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// waitsForLock matches a session that is blocked by [lockSubscriptions].
const waitsForLock = "state = 'active' AND wait_event_type = 'Lock'"

// Loading the Mirror's cache hangs, as it would on a stalled disk. Every reconcile
// reads that cache, so callers must not be forced to wait for it.
func TestUnresponsiveDatabase(t *testing.T) {
	clk := clocktesting.NewFakePassiveClock(time.Date(2026, 4, 1, 12, 0, 0, 0, time.UTC))

	t.Run("AfterAFailure", func(t *testing.T) {
		pool, _ := open(t)
		m := mirror.New(&source{pool: pool}, "default", clk)
		if _, err := pool.Exec(t.Context(), "ALTER TABLE subscriptions RENAME TO renamed"); err != nil {
			t.Fatal(err)
		}
		if err := m.StoreSubscription(t.Context(), subscription(subscriptionUID)); err == nil {
			t.Fatal("StoreSubscription(...) without a table reports no error")
		}
		if _, err := pool.Exec(t.Context(), "ALTER TABLE renamed RENAME TO subscriptions"); err != nil {
			t.Fatal(err)
		}

		unlock := lockSubscriptions(t, pool)
		probed := make(chan struct{})
		go func() {
			defer close(probed)
			m.Probe(t.Context())
		}()
		pgtest.WaitForSession(t, pool, waitsForLock)

		result := make(chan error, 1)
		go func() {
			_, _, err := m.Subscription(t.Context(), subscriptionUID)
			result <- err
		}()
		select {
		case err := <-result:
			if err == nil {
				t.Error("Subscription(...) succeeded before the cache was loaded")
			}
		case <-probed:
			t.Error("Subscription(...) blocked on the probe of a failed database")
		}

		unlock()
		<-probed
		if _, _, err := m.Subscription(t.Context(), subscriptionUID); err != nil {
			t.Errorf("Subscription(...) after recovery: %v", err)
		}
	})

	t.Run("InitialLoad", func(t *testing.T) {
		pool, _ := open(t)
		m := mirror.New(&source{pool: pool}, "default", clk)
		unlock := lockSubscriptions(t, pool)
		first := make(chan error, 1)
		go func() {
			_, _, err := m.Subscription(t.Context(), subscriptionUID)
			first <- err
		}()
		pgtest.WaitForSession(t, pool, waitsForLock)

		canceled, cancel := context.WithCancel(t.Context())
		cancel()
		second := make(chan error, 1)
		go func() {
			_, _, err := m.Subscription(canceled, subscriptionUID)
			second <- err
		}()
		select {
		case err := <-second:
			if err == nil {
				t.Error("Subscription(...) succeeded before the cache was loaded")
			}
		case <-first:
			t.Error("Subscription(...) ignored its canceled context")
		}

		third := make(chan error, 1)
		go func() {
			_, _, err := m.Subscription(t.Context(), subscriptionUID)
			third <- err
		}()
		unlock()
		if err := <-first; err != nil {
			t.Errorf("Subscription(...) that was slow: %v", err)
		}
		if err := <-third; err != nil {
			t.Errorf("Subscription(...) that waited for the first: %v", err)
		}
	})
}

// lockSubscriptions locks the subscriptions table until the returned function is
// called.
func lockSubscriptions(t *testing.T, pool *pgxpool.Pool) func() {
	t.Helper()
	conn, err := pgx.ConnectConfig(t.Context(), pool.Config().ConnConfig)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close(context.WithoutCancel(t.Context())) })
	if _, err := conn.Exec(t.Context(), "BEGIN; LOCK TABLE subscriptions IN ACCESS EXCLUSIVE MODE"); err != nil {
		t.Fatal(err)
	}
	return func() {
		if _, err := conn.Exec(t.Context(), "COMMIT"); err != nil {
			t.Fatal(err)
		}
	}
}

// The controller can start during an outage, so that the cache has never been loaded.
func TestCallsBeforeTheFirstLoad(t *testing.T) {
	down := errors.New("the database is unavailable")
	m := mirror.New(&source{err: down}, "default", clocktesting.NewFakePassiveClock(time.Time{}))
	key := ref.Key{Namespace: "acme", Name: "web"}

	if _, err := m.Adopt(t.Context(), postgres.RestoreCandidate{UID: subscriptionUID, Namespace: key.Namespace, Name: key.Name}); !errors.Is(err, down) {
		t.Errorf("Adopt(...) = %v, want %v", err, down)
	}
	m.ForgetSubscription(subscriptionUID)
	if members, providers := m.OpenMembers(t.Context(), key), m.Providers(subscriptionUID, key); len(members)+len(providers) > 0 {
		t.Errorf("got the members %v and the providers %v, want none", members, providers)
	}
}

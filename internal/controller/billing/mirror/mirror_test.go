package mirror_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5/pgxpool"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/controller/billing/mirror"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

const (
	offeringUID     = "00000000-0000-4000-8000-0000000000f0"
	subscriptionUID = "00000000-0000-4000-8000-00000000000a"
	otherUID        = "00000000-0000-4000-8000-00000000000b"
)

// source is a mirror.Source that can simulate an outage.
type source struct {
	pool *pgxpool.Pool
	err  error
}

func (s *source) Pool() (*pgxpool.Pool, error) { return s.pool, s.err }

// open returns a pool for a migrated database, and its statement counter.
func open(t *testing.T) (*pgxpool.Pool, *pgtest.FaultTracer) {
	t.Helper()
	count := &pgtest.FaultTracer{}
	pool, err := postgres.NewPool(t.Context(), postgres.Config{DSN: pgtest.Database(t).DSN, Tracer: count})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(pool.Close)
	return pool, count
}

func offering() postgres.Offering {
	return postgres.Offering{Object: postgres.Object{
		Namespace: "catalog", Name: "base", UID: offeringUID, Generation: 1, Spec: json.RawMessage(`{"pricing":{}}`),
	}}
}

func subscription(uid string) postgres.Subscription {
	return postgres.Subscription{
		Object:            postgres.Object{Namespace: "team", Name: "s-" + uid[len(uid)-1:], UID: uid, Generation: 1, Spec: json.RawMessage(`{}`)},
		OfferingNamespace: "catalog", OfferingName: "base", OfferingUID: offeringUID,
	}
}

func TestLookupRunsNoStatement(t *testing.T) {
	pool, count := open(t)
	clk := clocktesting.NewFakePassiveClock(time.Date(2026, 4, 1, 12, 0, 0, 0, time.UTC))
	m := mirror.New(&source{pool: pool}, "default", clk)

	if _, ok, err := m.Subscription(t.Context(), subscriptionUID); ok || err != nil {
		t.Fatalf("Subscription(...) of an empty database: ok %t, error %v", ok, err)
	}
	if err := m.StoreOffering(t.Context(), offering()); err != nil {
		t.Fatal(err)
	}
	if err := m.StoreSubscription(t.Context(), subscription(subscriptionUID)); err != nil {
		t.Fatal(err)
	}

	before := count.Count()
	got, ok, err := m.Subscription(t.Context(), subscriptionUID)
	if !ok || err != nil {
		t.Fatalf("Subscription(...): ok %t, error %v", ok, err)
	}
	hash, err := subscription(subscriptionUID).Hash()
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(mirror.Recorded{ID: got.ID, Hash: hash, OfferingUID: offeringUID}, got); diff != "" {
		t.Errorf("Subscription(...): -want, +got:\n%s", diff)
	}
	if after := count.Count(); after != before {
		t.Errorf("a cached lookup ran %d statements, want 0", after-before)
	}

	// ForgetSubscription evicts only the cache entry.
	m.ForgetSubscription(subscriptionUID)
	if _, ok, err := m.Subscription(t.Context(), subscriptionUID); ok || err != nil {
		t.Errorf("Subscription(...) after ForgetSubscription: ok %t, error %v", ok, err)
	}

	// A new Mirror loads the same record from the database.
	fresh := mirror.New(&source{pool: pool}, "default", clk)
	again, ok, err := fresh.Subscription(t.Context(), subscriptionUID)
	if !ok || err != nil {
		t.Fatalf("Subscription(...) of a new process: ok %t, error %v", ok, err)
	}
	if diff := cmp.Diff(got, again); diff != "" {
		t.Errorf("reloaded record: -want, +got:\n%s", diff)
	}
}

func TestRejectedObjectDoesNotBlockOthers(t *testing.T) {
	pool, _ := open(t)
	clk := clocktesting.NewFakePassiveClock(time.Date(2026, 4, 1, 12, 0, 0, 0, time.UTC))
	m := mirror.New(&source{pool: pool}, "default", clk)

	none, large := subscription(subscriptionUID), subscription(subscriptionUID)
	none.UID = "none"
	noise := make([]byte, 8<<10) // Random, so that PostgreSQL cannot compress it.
	for i := range noise {
		noise[i] = 'a' + byte(rand.IntN(26))
	}
	large.NamespaceLabels = map[string]string{"stakater.com/tenant": string(noise)} // Exceeds the maximum size of an index entry.
	for what, rejected := range map[string]postgres.Subscription{"no uid": none, "a tenant of eight kilobytes": large} {
		if err := m.StoreSubscription(t.Context(), rejected); err == nil {
			t.Fatalf("StoreSubscription(...) accepted an object with %s", what)
		}
		if err := m.StoreSubscription(t.Context(), subscription(otherUID)); err != nil {
			t.Errorf("StoreSubscription(...) of another object after one with %s: %v", what, err)
		}
	}
}

func TestBackoffAfterFailure(t *testing.T) {
	pool, count := open(t)
	clk := clocktesting.NewFakePassiveClock(time.Date(2026, 4, 1, 12, 0, 0, 0, time.UTC))
	m := mirror.New(&source{pool: pool}, "default", clk)
	if err := m.StoreSubscription(t.Context(), subscription(subscriptionUID)); err != nil {
		t.Fatal(err)
	}

	if _, err := pool.Exec(t.Context(), "ALTER TABLE subscriptions RENAME TO renamed"); err != nil {
		t.Fatal(err)
	}
	if err := m.StoreSubscription(t.Context(), subscription(otherUID)); err == nil {
		t.Fatal("StoreSubscription(...) succeeded without its table")
	}

	before := count.Count()
	if _, _, err := m.Subscription(t.Context(), subscriptionUID); err == nil {
		t.Error("Subscription(...) used the cache after a failed statement")
	}
	if n := count.Count() - before; n != 0 {
		t.Errorf("%d statements ran during the backoff, want 0", n)
	}

	if _, err := pool.Exec(t.Context(), "ALTER TABLE renamed RENAME TO subscriptions"); err != nil {
		t.Fatal(err)
	}
	clk.SetTime(clk.Now().Add(time.Minute))
	if _, ok, err := m.Subscription(t.Context(), subscriptionUID); !ok || err != nil {
		t.Errorf("Subscription(...) after the database is back: ok %t, error %v", ok, err)
	}
}

func TestNoDatabase(t *testing.T) {
	outage := errors.New("cannot use the database yet")
	m := mirror.New(&source{err: outage}, "default", clocktesting.NewFakePassiveClock(time.Time{}))
	if _, _, err := m.Offering(t.Context(), offeringUID); !errors.Is(err, outage) {
		t.Errorf("Offering(...) without a database: got error %v, want %v", err, outage)
	}

	var none *mirror.Mirror
	if err := none.StoreOffering(t.Context(), offering()); err != nil {
		t.Errorf("StoreOffering(...) on a nil Mirror: %v", err)
	}
}

// Concurrent writes share statements. A rejected version fails alone, and each of
// the others is cached with its own values.
func TestConcurrentWritesAreBatched(t *testing.T) {
	const n = 100
	pool, count := open(t)
	clk := clocktesting.NewFakePassiveClock(time.Date(2026, 4, 1, 12, 0, 0, 0, time.UTC))
	m := mirror.New(&source{pool: pool}, "default", clk)
	if _, _, err := m.Subscription(t.Context(), subscriptionUID); err != nil {
		t.Fatal(err)
	}
	before := count.Count()

	uid := func(i int) string { return fmt.Sprintf("00000000-0000-4000-8000-%012d", i) }
	failed := make([]error, n)
	begin := make(chan struct{})
	var all sync.WaitGroup
	for i := range n {
		all.Go(func() {
			s := subscription(uid(i))
			s.OfferingUID, s.ParentUID = uid(n+i), uid(2*n+i)
			if i == n/2 {
				s.UID = "none"
			}
			<-begin
			failed[i] = m.StoreSubscription(t.Context(), s)
		})
	}
	close(begin)
	all.Wait()

	for i, err := range failed {
		if (err != nil) != (i == n/2) {
			t.Errorf("StoreSubscription(...) of object %d: %v", i, err)
		}
		if i == n/2 {
			continue
		}
		got, ok, err := m.Subscription(t.Context(), uid(i))
		if !ok || err != nil || got.OfferingUID != uid(n+i) || got.ParentUID != uid(2*n+i) {
			t.Errorf("Subscription(%q): %+v, %t, %v", uid(i), got, ok, err)
		}
	}
	if statements := count.Count() - before; statements > n+20 { // The batch with the rejected version is retried one by one.
		t.Errorf("%d objects took %d statements", n, statements)
	}
}

// Objects are requeued exactly once after an outage, and not otherwise.
func TestRequeueOnRecovery(t *testing.T) {
	pool, _ := open(t)
	clk := clocktesting.NewFakePassiveClock(time.Date(2026, 4, 1, 12, 0, 0, 0, time.UTC))
	src := &source{pool: pool}
	m := mirror.New(src, "default", clk)
	q := workqueue.NewTypedRateLimitingQueue(workqueue.DefaultTypedControllerRateLimiter[reconcile.Request]())
	defer q.ShutDown()
	one := reconcile.Request{NamespacedName: types.NamespacedName{Name: "one"}}
	if err := m.RequeueOnRecovery(func(context.Context) []reconcile.Request { return []reconcile.Request{one} }).Start(t.Context(), q); err != nil {
		t.Fatal(err)
	}
	probed := func() int {
		m.Probe(t.Context())
		n := q.Len()
		for range n {
			r, _ := q.Get()
			q.Done(r)
		}
		return n
	}

	if err := m.StoreSubscription(t.Context(), subscription(subscriptionUID)); err != nil {
		t.Fatal(err)
	}
	healthy := probed()
	src.err = errors.New("the database is unavailable")
	if err := m.StoreSubscription(t.Context(), subscription(otherUID)); err == nil {
		t.Fatal("StoreSubscription(...) without a database succeeded")
	}
	outage := probed()
	src.err = nil
	if diff := cmp.Diff([]int{0, 0, 1, 0}, []int{healthy, outage, probed(), probed()}); diff != "" {
		t.Errorf("requeues before, during, at the end of and after the outage: -want +got:\n%s", diff)
	}
}

package subscription_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/crossplane/crossplane-runtime/v2/pkg/ratelimiter"
	"github.com/go-logr/logr"
	"github.com/jackc/pgx/v5/pgxpool"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	clocktesting "k8s.io/utils/clock/testing"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/controller/billing/mirror"
	"github.com/provider-finops/provider-finops/internal/controller/billing/offering"
	"github.com/provider-finops/provider-finops/internal/controller/billing/subscription"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/invariants"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

func TestMain(m *testing.M) {
	ctrl.SetLogger(logr.Discard())
	os.Exit(apitest.Main(m))
}

var noon = time.Date(2026, time.March, 2, 12, 0, 0, 0, time.UTC)

// source supplies the database to the mirror, which records object versions. It can
// simulate an outage.
type source struct {
	mu   sync.Mutex
	pool *pgxpool.Pool
	err  error
}

func (s *source) Pool() (*pgxpool.Pool, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.pool, s.err
}

func (s *source) setError(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.err = err
}

var errUnavailable = errors.New("the database is unavailable")

// A fixture runs the Offering and Subscription controllers against a real API server
// and database.
type fixture struct {
	client.Client

	t      *testing.T
	ns     string
	pool   *pgxpool.Pool
	count  *pgtest.FaultTracer
	source *source
	mirror *mirror.Mirror
	clock  *clocktesting.FakePassiveClock
	writes *apitest.Writes
}

func start(t *testing.T) *fixture { t.Helper(); return startWith(t, subscription.Settings{}) }

// startWith is like start, with custom settings.
func startWith(t *testing.T, settings subscription.Settings) *fixture {
	t.Helper()
	mgr, writes := apitest.Manager(t)
	return startOn(t, mgr, writes, settings)
}

func startOn(t *testing.T, mgr ctrl.Manager, writes *apitest.Writes, settings subscription.Settings) *fixture {
	t.Helper()
	return startWithDatabase(t, mgr, writes, settings, pgtest.Database(t).DSN)
}

// startWithDatabase is like startOn, with an existing database.
func startWithDatabase(t *testing.T, mgr ctrl.Manager, writes *apitest.Writes, settings subscription.Settings, dsn string) *fixture {
	t.Helper()
	count := &pgtest.FaultTracer{}
	pool, err := postgres.NewPool(t.Context(), postgres.Config{DSN: dsn, Tracer: count})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(pool.Close)
	r := &fixture{
		t: t, pool: pool, count: count, source: &source{pool: pool}, writes: writes, clock: clocktesting.NewFakePassiveClock(noon),
	}
	m := mirror.New(r.source, "default", r.clock)
	r.mirror = m
	if err := mgr.Add(m); err != nil { // Runs the recovery probe.
		t.Fatal(err)
	}
	o := reconciler.Options{
		Logger: logging.NewNopLogger(), Clock: r.clock, Poll: 200 * time.Millisecond, MaxConcurrentReconciles: 4, Limiter: ratelimiter.NewGlobal(1000),
	}
	if err := offering.Setup(mgr, o, m, offering.Settings{}); err != nil {
		t.Fatal(err)
	}
	if err := subscription.Setup(mgr, o, m, settings); err != nil {
		t.Fatal(err)
	}
	r.Client = apitest.Client(t)
	r.ns = apitest.Namespace(t, r.Client)
	t.Cleanup(r.cleanup)
	apitest.Run(t, mgr)
	return r
}

// cleanup removes the test's objects after its manager has stopped, so that the next
// test's controllers do not reconcile them.
func (r *fixture) cleanup() {
	ctx := context.Background()
	subscriptions, offerings := &v1alpha1.SubscriptionList{}, &v1alpha1.OfferingList{}
	for _, list := range []client.ObjectList{subscriptions, offerings} {
		if err := r.List(ctx, list, client.InNamespace(r.ns)); err != nil {
			r.t.Error(err)
		}
	}
	left := make([]client.Object, 0, len(subscriptions.Items)+len(offerings.Items))
	for i := range subscriptions.Items {
		left = append(left, &subscriptions.Items[i])
	}
	for i := range offerings.Items {
		left = append(left, &offerings.Items[i])
	}
	for _, o := range left {
		if err := r.Patch(ctx, o, client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`))); client.IgnoreNotFound(err) != nil {
			r.t.Error(err)
		}
		if err := r.Delete(ctx, o); client.IgnoreNotFound(err) != nil {
			r.t.Error(err)
		}
	}
}

// checkInvariants verifies the system invariants after a fault.
func (r *fixture) checkInvariants(dsn string) {
	r.t.Helper()
	pool, err := postgres.NewPool(r.t.Context(), postgres.Config{DSN: dsn, Application: "pgtest"})
	if err != nil {
		r.t.Fatal(err)
	}
	defer pool.Close()
	invariants.Check(r.t, invariants.Config{
		API: r.Client, DB: pool, Cluster: "default", Aggregation: collection.DefaultAggregation, QuietPolls: 50, Sessions: int(pool.Config().MaxConns),
	})
}

// removeWithoutFinalizer clears the finalizers of s and deletes it.
func (r *fixture) removeWithoutFinalizer(s *v1alpha1.Subscription) {
	r.t.Helper()
	ctx := r.t.Context()
	if err := r.Patch(ctx, s, client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`))); client.IgnoreNotFound(err) != nil {
		r.t.Fatal(err)
	}
	if err := r.Delete(ctx, s); client.IgnoreNotFound(err) != nil {
		r.t.Fatal(err)
	}
}

// takeWrites returns the API writes to s and resets the write log.
func (r *fixture) takeWrites(s *v1alpha1.Subscription) []string {
	path := "/namespaces/" + s.Namespace + "/subscriptions/" + s.Name
	return slices.DeleteFunc(r.writes.Take(), func(w string) bool { return !strings.Contains(w+"/", path+"/") })
}

func (r *fixture) ref(name string) v1alpha1.ObjectReference {
	return v1alpha1.ObjectReference{Namespace: r.ns, Name: name}
}

// createOffering creates an Offering and waits until it is ready.
func (r *fixture) createOffering(name string, with ...func(*v1alpha1.OfferingSpec)) *v1alpha1.Offering {
	r.t.Helper()
	o := &v1alpha1.Offering{ObjectMeta: metav1.ObjectMeta{Namespace: r.ns, Name: name}}
	for _, f := range with {
		f(&o.Spec)
	}
	if err := r.Create(r.t.Context(), o); err != nil {
		r.t.Fatal(err)
	}
	apitest.Eventually(r.t, "a ready Offering "+name, func(ctx context.Context) error {
		if err := r.Get(ctx, client.ObjectKeyFromObject(o), o); err != nil {
			return err
		}
		if o.Status.Ready != metav1.ConditionTrue {
			return fmt.Errorf("status.ready is %q", o.Status.Ready)
		}
		return nil
	})
	return o
}

func (r *fixture) requiring(names ...string) func(*v1alpha1.OfferingSpec) {
	return func(s *v1alpha1.OfferingSpec) {
		s.Compatibility = &v1alpha1.Compatibility{}
		for _, n := range names {
			s.Compatibility.RequiredOfferings = append(s.Compatibility.RequiredOfferings, r.ref(n))
		}
	}
}

// subscribe creates a Subscription. An empty parent makes it a root.
func (r *fixture) subscribe(name, parent, offering string, with ...func(*v1alpha1.Subscription)) *v1alpha1.Subscription {
	r.t.Helper()
	s := &v1alpha1.Subscription{
		ObjectMeta: metav1.ObjectMeta{Namespace: r.ns, Name: name},
		Spec:       v1alpha1.SubscriptionSpec{OfferingRef: r.ref(offering)},
	}
	if parent != "" {
		s.Spec.Parent = &v1alpha1.SubscriptionParent{SubscriptionRef: r.ref(parent)}
	}
	for _, f := range with {
		f(s)
	}
	if err := r.Create(r.t.Context(), s); err != nil {
		r.t.Fatal(err)
	}
	return s
}

func orphan(s *v1alpha1.Subscription) {
	s.Spec.Lifecycle = &v1alpha1.SubscriptionLifecycle{OnParentDeactivate: v1alpha1.ParentDeactivateActionOrphan}
}

func target(apiVersion, kind, ns, name string) func(*v1alpha1.Subscription) {
	return func(s *v1alpha1.Subscription) {
		s.Spec.Lifecycle = &v1alpha1.SubscriptionLifecycle{
			TargetRef: &v1alpha1.TargetReference{APIVersion: apiVersion, Kind: kind, Namespace: ns, Name: name},
		}
	}
}

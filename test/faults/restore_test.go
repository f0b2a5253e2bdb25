package faults

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/crossplane/crossplane-runtime/v2/pkg/ratelimiter"
	"github.com/go-logr/logr"
	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5/pgxpool"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/chargerun"
	"github.com/provider-finops/provider-finops/internal/controller/billing/mirror"
	"github.com/provider-finops/provider-finops/internal/controller/billing/offering"
	"github.com/provider-finops/provider-finops/internal/controller/billing/restore"
	"github.com/provider-finops/provider-finops/internal/controller/billing/subscription"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/invariants"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// cluster is a dedicated API server with a database and a fake clock.
type cluster struct {
	client.Client

	t      *testing.T
	server *apitest.Server
	db     pgtest.DB
	ns     string
	clock  *clocktesting.FakePassiveClock
}

// staticPool provides a pool that is always available.
type staticPool struct{ open *pgxpool.Pool }

func (p staticPool) Pool() (*pgxpool.Pool, error) { return p.open, nil }

// startControllers runs the manager. The channel receives its result when it
// stops.
func (c *cluster) startControllers(ctx context.Context) <-chan error {
	c.t.Helper()
	mgr := c.server.Manager(c.t)
	m := mirror.New(staticPool{c.db.Pool}, "default", c.clock)
	o := reconciler.Options{Logger: logging.NewNopLogger(), Clock: c.clock, Poll: 200 * time.Millisecond, MaxConcurrentReconciles: 8, Limiter: ratelimiter.NewGlobal(1000)}
	err := errors.Join(mgr.Add(m), offering.Setup(mgr, o, m, offering.Settings{}), subscription.Setup(mgr, o, m, subscription.Settings{}), restore.Setup(mgr, 20*time.Millisecond))
	if err != nil {
		c.t.Fatal(err)
	}
	done := make(chan error, 1)
	go func() { done <- mgr.Start(ctx) }()
	return done
}

// runCharges runs the hourly billing job for the given hour. The job also releases
// deleted Subscriptions: it removes their finalizer once their charges are final.
func (c *cluster) runCharges(at string) error {
	c.t.Helper()
	s, err := chargerun.FromEnvironment(func(name string) string {
		return map[string]string{"POSTGRES_CONNECTION_STRING": c.db.DSN, "SCHEDULED_TIMESTAMP": at}[name]
	})
	if err != nil {
		c.t.Fatal(err)
	}
	return chargerun.Run(c.t.Context(), s, chargerun.Dependencies{Client: c.Client, Clock: c.clock, Log: logr.Discard()})
}

func (c *cluster) setClock(text string) {
	c.t.Helper()
	now, err := time.Parse(time.RFC3339, text)
	if err != nil {
		c.t.Fatal(err)
	}
	c.clock.SetTime(now)
}

// waitForPeriods waits until each Subscription has the wanted active period, or
// "gone" if it must not exist.
func (c *cluster) waitForPeriods(what string, want map[string]string) {
	c.t.Helper()
	apitest.Eventually(c.t, what, func(ctx context.Context) error {
		got := map[string]string{}
		for name := range want {
			s := &v1alpha1.Subscription{}
			switch err := c.Get(ctx, client.ObjectKey{Namespace: c.ns, Name: name}, s); {
			case client.IgnoreNotFound(err) != nil:
				return err
			case err != nil:
				got[name] = "gone"
			default:
				got[name] = activePeriod(s)
			}
		}
		if diff := cmp.Diff(want, got); diff != "" {
			return fmt.Errorf("-want, +got:\n%s", diff)
		}
		return nil
	})
}

// activePeriod formats the active period, such as "09:10-10:30".
func activePeriod(s *v1alpha1.Subscription) string {
	text := ""
	if at := s.Status.ActivatedAt; at != nil {
		text = at.UTC().Format("15:04") + "-"
	}
	if at := s.Status.DeactivatedAt; at != nil {
		text += at.UTC().Format("15:04")
	}
	return text
}

// advanceRevision simulates an hour of unrelated writes. They must outnumber the
// API server's startup writes, so that a restore lowers the resourceVersion.
func (c *cluster) advanceRevision() {
	c.t.Helper()
	m := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: c.ns, Name: "others"}}
	if err := c.Create(c.t.Context(), m); err != nil {
		c.t.Fatal(err)
	}
	for n := range 1000 {
		m.Data = map[string]string{"n": strconv.Itoa(n)}
		if err := c.Update(c.t.Context(), m); err != nil {
			c.t.Fatal(err)
		}
	}
}

// TestEtcdRestore restores etcd from a backup while the controllers run.
// Activations and deactivations since the backup must be recovered from the
// database. No other Subscription may be deactivated, and nothing may be charged
// twice.
func TestEtcdRestore(t *testing.T) {
	server := apitest.NewServer(t)
	c := &cluster{Client: server.Client(t), t: t, server: server, db: pgtest.Database(t), clock: clocktesting.NewFakePassiveClock(time.Time{})}
	c.ns = apitest.Namespace(t, c.Client)
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	c.setClock("2026-04-01T09:10:00Z")
	stopped := c.startControllers(ctx)
	fee := func(o *v1alpha1.Offering) *v1alpha1.Offering {
		o.Spec.Pricing.SubscriptionFee = &v1alpha1.SubscriptionFee{TickAlignment: v1alpha1.TickAlignmentHourBoundary, Period: "1", PriceMicros: 40000000}
		return o
	}
	create := func(objects ...client.Object) {
		t.Helper()
		for _, o := range objects {
			if err := c.Create(t.Context(), o); err != nil {
				t.Fatal(err)
			}
		}
	}
	create(fee(newOffering(c.ns, "suite")), fee(newOffering(c.ns, "node")), fee(newOffering(c.ns, "part", "node")),
		newSubscription(c.ns, "root", "", "suite"), newSubscription(c.ns, "node", "root", "node"), newSubscription(c.ns, "part", "root", "part"), newSubscription(c.ns, "leaver", "root", "suite"),
		newSubscription(c.ns, "waiting", "root", "nothing-yet"))
	c.waitForPeriods("the activations", map[string]string{"root": "09:10-", "node": "09:10-", "part": "09:10-", "leaver": "09:10-", "waiting": ""})
	c.setClock("2026-04-01T10:05:00Z")
	if err := c.runCharges("2026-04-01T10:00:00Z"); err != nil {
		t.Fatal(err)
	}

	rollBack := server.Snapshot()
	c.setClock("2026-04-01T10:30:00Z")
	create(fee(newOffering(c.ns, "nothing-yet")), newSubscription(c.ns, "late", "root", "suite"))
	if err := errors.Join(c.Delete(t.Context(), newSubscription(c.ns, "leaver", "", "")), c.Delete(t.Context(), newSubscription(c.ns, "node", "", ""))); err != nil {
		t.Fatal(err)
	}
	c.waitForPeriods("the changes after the backup", map[string]string{
		"root": "09:10-", "node": "09:10-10:30", "part": "09:10-10:30", "leaver": "09:10-10:30", "waiting": "10:30-", "late": "10:30-",
	})
	c.setClock("2026-04-01T12:05:00Z")
	apitest.Eventually(t, "a charge run that releases the deleted Subscriptions", func(context.Context) error { return c.runCharges("2026-04-01T12:00:00Z") })
	c.waitForPeriods("the releases", map[string]string{"leaver": "gone", "node": "gone", "part": "09:10-10:30"})
	cfg := invariants.Config{API: c.Client, DB: c.db.Pool, Cluster: "default", Aggregation: collection.DefaultAggregation, Sessions: 4}
	invariants.Check(t, cfg)
	cfg.Before = invariants.Snapshot(t, cfg)

	c.advanceRevision()
	rollBack()
	select { // The manager must exit, so that a restart rebuilds its caches.
	case err := <-stopped:
		if !errors.Is(err, restore.ErrRestored) {
			t.Fatalf("manager error = %v, want a detected restore", err)
		}
	case <-time.After(2 * time.Minute):
		t.Fatal("the manager did not stop after the restore")
	}
	c.setClock("2026-04-01T13:05:00Z")
	// Only the database has the lost timestamps so far, which the run must report.
	if err := c.runCharges("2026-04-01T13:00:00Z"); err == nil {
		t.Error("the charge run succeeded although statuses and database disagree")
	}
	stopped = c.startControllers(ctx)
	c.waitForPeriods("the recovered timestamps", map[string]string{
		"root": "09:10-", "node": "09:10-10:30", "part": "09:10-10:30", "leaver": "09:10-10:30", "waiting": "10:30-", "late": "gone",
	})
	if err := c.runCharges("2026-04-01T13:00:00Z"); err != nil {
		t.Errorf("charge run after recovery: %v", err)
	}
	cfg.QuietPolls = *quietPolls
	found, err := cfg.Violations(t)
	if err != nil {
		t.Fatal(err)
	}
	if len(found) != 1 || !strings.HasPrefix(found[0], "FinalBeforeRelease:") {
		t.Errorf("Violations() = %q, want only the one for the Subscription created after the backup", found)
	}
	stop()
	if err := <-stopped; err != nil {
		t.Error(err)
	}
}

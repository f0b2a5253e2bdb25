package faults

import (
	"context"
	"flag"
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/sync/errgroup"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/invariants"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

var subscriptionCount = flag.Int("subscriptions", 150, "number of existing Subscriptions in TestActivationUnderLoad")

// TestActivationUnderLoad creates a Subscription while many others are reconciled
// continuously. It must activate without starving and without writes to the
// others. Copying (mirroring) them to PostgreSQL must reuse the pool's four
// connections. Other Crossplane providers have had both problems:
// provider-kubernetes#32 and provider-sql#195.
func TestActivationUnderLoad(t *testing.T) {
	server, db := apitest.NewServer(t), pgtest.Database(t)
	pool, err := postgres.Open(t.Context(), postgres.Config{DSN: db.DSN})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(pool.Close)
	c := &cluster{
		Client: server.Client(t), t: t, server: server, db: pgtest.DB{Pool: pool, DSN: db.DSN}, clock: clocktesting.NewFakePassiveClock(time.Time{}),
	}
	c.ns = apitest.Namespace(t, c.Client)
	c.setClock("2026-04-01T09:10:00Z")
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	stopped := c.startControllers(ctx)

	if err := c.Create(t.Context(), newOffering(c.ns, "suite")); err != nil {
		t.Fatal(err)
	}
	var workers errgroup.Group
	workers.SetLimit(8)
	for n := range *subscriptionCount {
		workers.Go(func() error {
			return c.Create(t.Context(), newSubscription(c.ns, fmt.Sprintf("member-%d", n), "", "suite"))
		})
	}
	if err := workers.Wait(); err != nil {
		t.Fatal(err)
	}
	before := map[string]string{}
	apitest.Eventually(t, "the existing Subscriptions to sync", func(ctx context.Context) (err error) {
		before, err = c.syncedVersions(ctx, *subscriptionCount)
		return err
	})

	if err := c.Create(t.Context(), newSubscription(c.ns, "additional", "", "suite")); err != nil {
		t.Fatal(err)
	}
	apitest.Eventually(t, "the new Subscription to activate", func(ctx context.Context) error {
		all, err := c.syncedVersions(ctx, *subscriptionCount+1)
		delete(all, "additional")
		if diff := cmp.Diff(before, all); err == nil && diff != "" {
			t.Errorf("resourceVersions of the other Subscriptions: -before, +after:\n%s", diff)
		}
		return err
	})
	// Synced is set with the activation, shortly before the mirror stores it.
	apitest.Eventually(t, "all Subscriptions to be mirrored", func(ctx context.Context) error {
		var mirrored int
		if err := db.Pool.QueryRow(ctx, "SELECT count(DISTINCT uid) FROM subscriptions WHERE activated_at IS NOT NULL").Scan(&mirrored); err != nil {
			return err
		}
		if mirrored != *subscriptionCount+1 {
			return fmt.Errorf("%d Subscriptions are mirrored as active, want %d", mirrored, *subscriptionCount+1)
		}
		return nil
	})
	if s := pool.Stat(); s.NewConnsCount() > 10 || s.TotalConns() > 4 {
		t.Errorf("%d connections opened and %d still open for %d Subscriptions, want at most 10 and 4", s.NewConnsCount(), s.TotalConns(), *subscriptionCount+1)
	}
	invariants.Check(t, invariants.Config{API: c.Client, DB: db.Pool, Cluster: "default", Aggregation: collection.DefaultAggregation, QuietPolls: 50, Sessions: 4})
	stop()
	if err := <-stopped; err != nil {
		t.Error(err)
	}
}

// syncedVersions returns the resourceVersions by name. It fails unless there are
// want Subscriptions, all active and synced.
func (c *cluster) syncedVersions(ctx context.Context, want int) (map[string]string, error) {
	var all v1alpha1.SubscriptionList
	if err := c.List(ctx, &all, client.InNamespace(c.ns)); err != nil {
		return nil, err
	}
	versions := map[string]string{}
	for i := range all.Items {
		s := &all.Items[i]
		if s.Status.ActivatedAt == nil || s.GetCondition(v1alpha1.TypeSynced).Status != "True" {
			return nil, fmt.Errorf("%s is not active and synced: %+v", s.Name, s.Status)
		}
		versions[s.Name] = s.ResourceVersion
	}
	if len(versions) != want {
		return nil, fmt.Errorf("found %d Subscriptions", len(versions))
	}
	return versions, nil
}

package subscription_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/crossplane/crossplane-runtime/v2/pkg/ratelimiter"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/controller/billing/mirror"
	"github.com/provider-finops/provider-finops/internal/controller/billing/offering"
	"github.com/provider-finops/provider-finops/internal/controller/billing/subscription"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// stoppedFixture returns a fixture without controllers, and a function that runs
// them until the given test ends. They do not poll, so only watches cause
// reconciles.
func stoppedFixture(t *testing.T) (*fixture, func(*testing.T)) {
	pool, err := postgres.NewPool(t.Context(), postgres.Config{DSN: pgtest.Database(t).DSN})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(pool.Close)
	r := &fixture{Client: apitest.Client(t), t: t, pool: pool, clock: clocktesting.NewFakePassiveClock(noon)}
	r.ns = apitest.Namespace(t, r.Client)
	t.Cleanup(r.cleanup)
	return r, func(sub *testing.T) {
		r.t = sub
		sub.Cleanup(func() { r.t = t })
		mgr, _ := apitest.Manager(sub)
		m := mirror.New(&source{pool: pool}, "default", r.clock)
		o := reconciler.Options{Logger: logging.NewNopLogger(), Clock: r.clock, Poll: time.Hour, MaxConcurrentReconciles: 4, Limiter: ratelimiter.NewGlobal(1000)}
		if err := offering.Setup(mgr, o, m, offering.Settings{}); err != nil {
			sub.Fatal(err)
		}
		if err := subscription.Setup(mgr, o, m, subscription.Settings{}); err != nil {
			sub.Fatal(err)
		}
		apitest.Run(sub, mgr)
	}
}

func withSource(namespace, name string) func(*v1alpha1.Subscription) {
	return func(s *v1alpha1.Subscription) {
		s.Spec.UsageSources = []v1alpha1.UsageSource{{Namespace: namespace, Name: name}}
	}
}

func (r *fixture) patchSpec(s *v1alpha1.Subscription, spec string) {
	r.t.Helper()
	if err := r.Patch(r.t.Context(), s, client.RawPatch(types.MergePatchType, []byte(`{"spec":`+spec+`}`))); err != nil {
		r.t.Fatal(err)
	}
}

// awaitWarning waits until SpecWarning contains want, or is absent if want is empty.
func (r *fixture) awaitWarning(s *v1alpha1.Subscription, want string) {
	r.t.Helper()
	apitest.Eventually(r.t, "SpecWarning of "+s.Name, func(ctx context.Context) error {
		if err := r.Get(ctx, client.ObjectKeyFromObject(s), s); err != nil {
			return err
		}
		if got := message(s, v1alpha1.TypeSpecWarning); !strings.Contains(got, want) || want == "" && got != "" {
			return fmt.Errorf("got %q, want %q", got, want)
		}
		return nil
	})
}

func TestSpecWarningIsWrittenOnceAndClears(t *testing.T) {
	r := start(t)
	r.createOffering("basic")
	s := r.subscribe("sub", "", "basic", withSource("Shop", ""))
	r.awaitState(s, billed)
	r.awaitWarning(s, r.awaitEvent(s, "InvalidUsageSource"))
	r.awaitReconciles(5)
	r.takeWrites(s)
	r.awaitReconciles(5)
	if writes, n := r.takeWrites(s), r.events(s)["InvalidUsageSource"]; len(writes) != 0 || n != 1 {
		t.Errorf("after resyncs: writes %q and %d events, want none and 1", writes, n)
	}
	r.patchSpec(s, `{"usageSources":[{"namespace":"shop"}]}`)
	r.awaitWarning(s, "")
	r.awaitEvent(s, "UsageSourcesChanged")
}

// Two Subscriptions under one root that bill the same meter for the same workload
// both get a warning.
func TestOverlapWithinFamily(t *testing.T) {
	r, run := stoppedFixture(t)
	run(t)
	b := &v1alpha1.PriceBook{
		ObjectMeta: metav1.ObjectMeta{Namespace: r.ns, Name: "prices"},
		Spec:       v1alpha1.PriceBookSpec{Currency: "EUR", ValuationMode: "currency", Rates: &v1alpha1.PriceRates{CPUHour: "1", GPUHour: "1"}},
	}
	if err := r.Create(t.Context(), b); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := r.Delete(context.Background(), b); err != nil {
			t.Error(err)
		}
	})
	b.Status.Active = true
	if err := r.Status().Update(t.Context(), b); err != nil {
		t.Fatal(err)
	}
	for name, meter := range map[string]v1alpha1.MeterName{"cpu": "cpuHour", "gpu": "gpuHour"} {
		r.createOffering(name, func(s *v1alpha1.OfferingSpec) { s.Pricing.ResourcePricing = []v1alpha1.Meter{{Name: meter}} })
	}
	plan := r.subscribe("plan", "", "cpu", withSource("shop", ""))
	r.awaitState(plan, billed)
	for _, s := range []*v1alpha1.Subscription{
		r.subscribe("other-meter", "plan", "gpu", withSource("shop", "")),
		r.subscribe("other-namespace", "plan", "cpu", withSource("blog", "web")),
		r.subscribe("other-family", "", "cpu", withSource("shop", "")),
	} {
		r.awaitState(s, billed)
		r.awaitWarning(s, "")
	}

	r.awaitWarning(r.subscribe("no-sources", "", "cpu"), "NoUsageSources: the Offering charges for cpuHour")

	web := r.subscribe("web", "plan", "cpu", withSource("shop", "web"))
	r.awaitWarning(web, "/plan in the same family, so both are charged for cpuHour")
	r.awaitWarning(plan, "/web in the same family")
	if err := r.Delete(t.Context(), web); err != nil {
		t.Fatal(err)
	}
	r.awaitWarning(plan, "")
}

func TestEditWhileControllerIsDown(t *testing.T) {
	r, run := stoppedFixture(t)
	var s *v1alpha1.Subscription
	if !t.Run("Activate", func(t *testing.T) {
		run(t)
		r.createOffering("basic")
		s = r.subscribe("sub", "", "basic", withSource("shop", ""))
		r.awaitState(s, billed)
		apitest.Eventually(t, "a mirror row", func(ctx context.Context) error {
			return r.pool.QueryRow(ctx, "SELECT 1 FROM subscriptions WHERE uid::text = $1", string(s.UID)).Scan(new(int))
		})
	}) {
		return
	}
	r.patchSpec(s, `{"usageSources":[],"lifecycle":{"targetRef":{"apiVersion":"v1","kind":"Namespace","name":"typo"}}}`)
	// A charge run records the edit in the database before the controller restarts.
	if _, err := r.pool.Exec(t.Context(), `
		INSERT INTO subscriptions (cluster_id, namespace, name, uid, generation, content_hash, valid_from, activated_at, offering_namespace, offering_name, spec)
		SELECT cluster_id, namespace, name, uid, 2, 'edited', valid_from, activated_at, offering_namespace, offering_name, spec - 'usageSources'
		  FROM subscriptions ORDER BY id DESC LIMIT 1`); err != nil {
		t.Fatal(err)
	}
	run(t)
	for reason, want := range map[string]string{"UsageSourcesChanged": `removed {namespace: "shop"}`, "TargetChanged": `from none to "v1 Namespace typo"`} {
		if got := r.awaitEvent(s, reason); !strings.Contains(got, want) {
			t.Errorf("%s: got %q, want %q", reason, got, want)
		}
	}
}

func TestLowerCaseSelfTarget(t *testing.T) {
	r := start(t)
	r.createOffering("basic")
	r.awaitState(r.subscribe("new", "", "basic", target("finops.stakater.com/v1alpha1", "subscription", r.ns, "new")), blocked("TargetIsSelfReference"))

	s := r.subscribe("active", "", "basic")
	r.awaitState(s, billed)
	r.patchSpec(s, `{"lifecycle":{"targetRef":{"apiVersion":"finops.stakater.com/v1alpha1","kind":"subscription","name":"active","namespace":"`+r.ns+`"}}}`)
	stillBilled := billed
	stillBilled.Ready = "False/TargetIsSelfReference"
	r.awaitState(s, stillBilled)
}

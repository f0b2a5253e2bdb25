package offering_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/crossplane/crossplane-runtime/v2/pkg/ratelimiter"
	"github.com/go-logr/logr"
	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"github.com/jackc/pgx/v5/pgxpool"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clocktesting "k8s.io/utils/clock/testing"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects/index"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/controller/billing/mirror"
	"github.com/provider-finops/provider-finops/internal/controller/billing/offering"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

func TestMain(m *testing.M) {
	ctrl.SetLogger(logr.Discard())
	os.Exit(apitest.Main(m))
}

var noon = time.Date(2026, time.March, 2, 12, 0, 0, 0, time.UTC)

// source supplies the test database to the mirror, which records each version of an
// Offering.
type source struct{ pool *pgxpool.Pool }

func (s source) Pool() (*pgxpool.Pool, error) { return s.pool, nil }

// testEnv runs the Offering controller against an API server and a database.
type testEnv struct {
	client.Client

	t      *testing.T
	ns     string
	pool   *pgxpool.Pool
	count  *pgtest.FaultTracer
	writes *apitest.Writes
}

func newTestEnv(t *testing.T) *testEnv {
	t.Helper()
	mgr, writes := apitest.Manager(t)
	if err := index.AddSubscriptions(t.Context(), index.Cluster(mgr.GetCache())); err != nil {
		t.Fatal(err)
	}
	count := &pgtest.FaultTracer{}
	pool, err := postgres.NewPool(t.Context(), postgres.Config{DSN: pgtest.Database(t).DSN, Tracer: count})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(pool.Close)
	clk := clocktesting.NewFakePassiveClock(noon)
	o := reconciler.Options{
		Logger: logging.NewNopLogger(), Clock: clk, Poll: 200 * time.Millisecond, MaxConcurrentReconciles: 4, Limiter: ratelimiter.NewGlobal(1000),
	}
	if err := offering.Setup(mgr, o, mirror.New(source{pool}, "default", clk), offering.Settings{}); err != nil {
		t.Fatal(err)
	}
	apitest.Run(t, mgr)

	c := apitest.Client(t)
	return &testEnv{Client: c, t: t, ns: apitest.Namespace(t, c), pool: pool, count: count, writes: writes}
}

func (env *testEnv) create(name string, spec v1alpha1.OfferingSpec) *v1alpha1.Offering {
	env.t.Helper()
	o := &v1alpha1.Offering{ObjectMeta: metav1.ObjectMeta{Namespace: env.ns, Name: name}, Spec: spec}
	if err := env.Create(env.t.Context(), o); err != nil {
		env.t.Fatal(err)
	}
	return o
}

// activeBook creates an active PriceBook. Cleanup deletes it, because the tests
// share a cluster.
func (env *testEnv) activeBook(cpu string) *v1alpha1.PriceBook {
	env.t.Helper()
	b := &v1alpha1.PriceBook{
		ObjectMeta: metav1.ObjectMeta{Namespace: env.ns, Name: "tariff"},
		Spec:       v1alpha1.PriceBookSpec{Currency: "EUR", ValuationMode: "currency", Rates: &v1alpha1.PriceRates{CPUHour: cpu}},
	}
	if err := env.Create(env.t.Context(), b); err != nil {
		env.t.Fatal(err)
	}
	env.t.Cleanup(func() {
		if err := env.Delete(context.Background(), b); err != nil {
			env.t.Error(err)
		}
	})
	b.Status.Active = true
	if err := env.Status().Update(env.t.Context(), b); err != nil {
		env.t.Fatal(err)
	}
	return b
}

// condition holds the condition fields that the tests compare.
type condition struct{ Status, Reason, Message string }

func conditions(o *v1alpha1.Offering) map[string]condition {
	got := map[string]condition{}
	for _, c := range o.Status.Conditions {
		got[c.Type] = condition{string(c.Status), c.Reason, c.Message}
	}
	return got
}

// waitForConditions waits for the conditions in want and ignores other types.
func (env *testEnv) waitForConditions(o *v1alpha1.Offering, want map[string]condition) {
	env.t.Helper()
	apitest.Eventually(env.t, "the wanted conditions of "+o.Name, func(ctx context.Context) error {
		if err := env.Get(ctx, client.ObjectKeyFromObject(o), o); err != nil {
			return err
		}
		got := conditions(o)
		for t := range got {
			if _, ok := want[t]; !ok {
				delete(got, t)
			}
		}
		if diff := cmp.Diff(want, got); diff != "" {
			return fmt.Errorf("-want +got:\n%s", diff)
		}
		return nil
	})
}

const (
	isReady  = "the Offering can be subscribed to"
	noPrices = "resolved without a pricebook"
)

var ready = map[string]condition{
	"Ready":           {"True", "ValidationSucceeded", isReady},
	"PricingResolved": {"True", "PricingResolved", noPrices},
	"Synced":          {"True", "ReconcileSuccess", ""},
}

func notReady(reason, message string) map[string]condition {
	return map[string]condition{"Ready": {"False", reason, message}, "PricingResolved": {"False", reason, message}}
}

func requires(env *testEnv, names ...string) v1alpha1.OfferingSpec {
	c := &v1alpha1.Compatibility{}
	for _, n := range names {
		c.RequiredOfferings = append(c.RequiredOfferings, v1alpha1.ObjectReference{Namespace: env.ns, Name: n})
	}
	return v1alpha1.OfferingSpec{Compatibility: c}
}

type row struct {
	UID     string
	Hash    string
	Deleted bool
	Priced  bool
}

func (env *testEnv) rows(ctx context.Context, o *v1alpha1.Offering) []row {
	env.t.Helper()
	rows, err := env.pool.Query(ctx, `SELECT uid::text, content_hash, deleted_at IS NOT NULL, resolved_pricing IS NOT NULL
		FROM offerings WHERE uid = $1::text::uuid ORDER BY id`, string(o.UID))
	if err != nil {
		env.t.Fatal(err)
	}
	defer rows.Close()
	var all []row
	for rows.Next() {
		var one row
		if err := rows.Scan(&one.UID, &one.Hash, &one.Deleted, &one.Priced); err != nil {
			env.t.Fatal(err)
		}
		all = append(all, one)
	}
	return all
}

// TestFeeOnly checks that a new Offering costs three API writes and one row, and
// that resyncs cost nothing.
func TestFeeOnly(t *testing.T) {
	env := newTestEnv(t)
	two := int32(2)
	o := env.create("small-db", v1alpha1.OfferingSpec{Pricing: v1alpha1.Pricing{SubscriptionFee: &v1alpha1.SubscriptionFee{
		TickAlignment: v1alpha1.TickAlignmentMonthBoundary, Period: "01", PriceMicros: 19000000, MinPeriods: &two,
	}}})
	env.waitForConditions(o, ready)

	want := &v1alpha1.ResolvedPricing{
		ResolvedAt: metav1.NewTime(noon),
		Meters:     []v1alpha1.ResolvedMeter{},
		SubscriptionFee: &v1alpha1.SubscriptionFee{
			TickAlignment: v1alpha1.TickAlignmentMonthBoundary, Period: "1mo", PriceMicros: 19000000, MinPeriods: &two,
		},
	}
	if diff := cmp.Diff(want, o.Status.ResolvedPricing, cmpopts.EquateApproxTime(0)); diff != "" {
		t.Errorf("resolvedPricing: -want +got:\n%s", diff)
	}
	if diff := cmp.Diff([]string{v1alpha1.OfferingFinalizer}, o.Finalizers); diff != "" {
		t.Errorf("finalizers: -want +got:\n%s", diff)
	}
	if o.Status.Ready != metav1.ConditionTrue || len(o.Annotations) > 0 {
		t.Errorf("status.ready is %q, annotations are %v", o.Status.Ready, o.Annotations)
	}
	if rows := env.rows(t.Context(), o); len(rows) != 1 || !rows[0].Priced {
		t.Errorf("mirror rows = %v, want one with a price", rows)
	}

	path := "/apis/finops.stakater.com/v1alpha1/namespaces/" + env.ns + "/offerings/small-db"
	if diff := cmp.Diff([]string{"PATCH " + path, "PUT " + path + "/status", "PUT " + path + "/status"}, env.writes.Take()); diff != "" {
		t.Errorf("writes (finalizer, decision, Synced): -want +got:\n%s", diff)
	}

	// Resyncs must not write or query.
	before := env.count.Count()
	reconciles := apitest.ByController(t, apitest.Reconciles)[offering.Name]
	apitest.Eventually(t, "five more reconciles", func(context.Context) error {
		if n := apitest.ByController(t, apitest.Reconciles)[offering.Name] - reconciles; n < 5 {
			return fmt.Errorf("%v so far", n)
		}
		return nil
	})
	if w := env.writes.Take(); len(w) > 0 {
		t.Errorf("writes during resync = %v, want none", w)
	}
	if n := env.count.Count() - before; n > 0 {
		t.Errorf("SQL statements during resync = %d, want 0", n)
	}
}

// The expected unit price is 0.025 EUR times the factor 1.25, or 31250 micros.
func TestMetered(t *testing.T) {
	env := newTestEnv(t)
	factor := int64(1250)
	o := env.create("metered", v1alpha1.OfferingSpec{Pricing: v1alpha1.Pricing{ResourcePricing: []v1alpha1.Meter{
		{Name: v1alpha1.MeterCPUHour, Margins: &v1alpha1.Margins{FactorMilli: &factor}},
	}}})
	env.waitForConditions(o, notReady("NoActivePricebook", fmt.Sprintf("offering %s/metered: no active pricebook to resolve metered pricing", env.ns)))
	apitest.Eventually(t, "a version without a price", func(ctx context.Context) error {
		if rows := env.rows(ctx, o); len(rows) != 1 || rows[0].Priced {
			return fmt.Errorf("got %v", rows)
		}
		return nil
	})

	// Activating a PriceBook resolves the price.
	book := env.activeBook("0.025")
	origin := fmt.Sprintf("resolved from pricebook %s/tariff generation 1", env.ns)
	env.waitForConditions(o, map[string]condition{
		"Ready":           {"True", "ValidationSucceeded", isReady},
		"PricingResolved": {"True", "PricingResolved", origin},
	})
	want := []v1alpha1.ResolvedMeter{{Name: v1alpha1.MeterCPUHour, UnitPriceMicros: 31250}}
	if diff := cmp.Diff(want, o.Status.ResolvedPricing.Meters); diff != "" {
		t.Errorf("meters, including the margin: -want +got:\n%s", diff)
	}

	// A rate change updates the condition message but not the published price.
	book.Spec.Rates.CPUHour = "0.03"
	if err := env.Update(t.Context(), book); err != nil {
		t.Fatal(err)
	}
	env.waitForConditions(o, map[string]condition{"PricingResolved": {"True", "PricingResolved", origin + " (charges now use newer rates)"}})
	if diff := cmp.Diff(want, o.Status.ResolvedPricing.Meters); diff != "" {
		t.Errorf("meters after the rate change: -want +got:\n%s", diff)
	}
	apitest.Eventually(t, "a second version", func(ctx context.Context) error {
		if rows := env.rows(ctx, o); len(rows) != 2 || !rows[1].Priced {
			return fmt.Errorf("got %v", rows)
		}
		return nil
	})
}

func TestRequirements(t *testing.T) {
	env := newTestEnv(t)
	disk := env.create("disk", requires(env, "vm"))
	env.waitForConditions(disk, notReady("RequiredOfferingNotFound", fmt.Sprintf("required offering %s/vm does not exist", env.ns)))

	// Offerings become ready regardless of creation order.
	vm := env.create("vm", requires(env, "host"))
	env.waitForConditions(disk, notReady("RequiredOfferingNotReady", fmt.Sprintf("required offering %s/vm is not ready", env.ns)))
	host := env.create("host", v1alpha1.OfferingSpec{})
	for _, o := range []*v1alpha1.Offering{host, vm, disk} {
		env.waitForConditions(o, ready)
	}

	// Every member of a cycle reports it.
	a, b := env.create("a", requires(env, "b")), env.create("b", requires(env, "a"))
	env.waitForConditions(a, notReady("CircularDependencyDetected", fmt.Sprintf("circular dependency: %[1]s/a -> %[1]s/b -> %[1]s/a", env.ns)))
	env.waitForConditions(b, notReady("CircularDependencyDetected", fmt.Sprintf("circular dependency: %[1]s/b -> %[1]s/a -> %[1]s/b", env.ns)))
}

func TestDeletion(t *testing.T) {
	env := newTestEnv(t)
	vm := env.create("vm", v1alpha1.OfferingSpec{})
	disk := env.create("disk", requires(env, "vm"))
	env.waitForConditions(vm, ready)
	env.waitForConditions(disk, ready)
	sub := &v1alpha1.Subscription{
		ObjectMeta: metav1.ObjectMeta{Namespace: env.ns, Name: "sub"},
		Spec:       v1alpha1.SubscriptionSpec{OfferingRef: v1alpha1.ObjectReference{Namespace: env.ns, Name: "vm"}},
	}
	if err := env.Create(t.Context(), sub); err != nil {
		t.Fatal(err)
	}

	// Subscriptions and Offerings both block deletion. Subscriptions are reported
	// first.
	if err := env.Delete(t.Context(), vm); err != nil {
		t.Fatal(err)
	}
	bySubscription := fmt.Sprintf("offering %[1]s/vm is still referenced by subscriptions %[1]s/sub", env.ns)
	env.waitForConditions(vm, map[string]condition{
		"Deleting": {"False", "DependentSubscriptionsExist", bySubscription},
		"Synced":   {"False", "ReconcileError", "delete failed: " + bySubscription},
	})
	if err := env.Delete(t.Context(), sub); err != nil {
		t.Fatal(err)
	}
	env.waitForConditions(vm, map[string]condition{
		"Deleting": {"False", "DependentOfferingsExist", fmt.Sprintf("offering %[1]s/vm is still required by dependent resources %[1]s/disk", env.ns)},
	})

	// A terminating Offering does not block deletion.
	if err := env.Delete(t.Context(), disk); err != nil {
		t.Fatal(err)
	}
	for _, o := range []*v1alpha1.Offering{disk, vm} {
		apitest.Eventually(t, "the deletion of "+o.Name, func(ctx context.Context) error {
			err := env.Get(ctx, client.ObjectKeyFromObject(o), &v1alpha1.Offering{})
			if !kerrors.IsNotFound(err) {
				return errors.Join(errors.New("the Offering still exists"), err)
			}
			return nil
		})
		if rows := env.rows(t.Context(), o); len(rows) == 0 || !rows[len(rows)-1].Deleted {
			t.Errorf("mirror rows of %s = %v, want the last one marked deleted", o.Name, rows)
		}
	}
}

// TestForeignFinalizer checks that the Deleting condition is set even though the
// managed reconciler calls only Observe while another finalizer is present.
func TestForeignFinalizer(t *testing.T) {
	env := newTestEnv(t)
	o := env.create("vm", v1alpha1.OfferingSpec{})
	env.waitForConditions(o, ready)
	o.Finalizers = append(o.Finalizers, "example.org/held")
	if err := env.Update(t.Context(), o); err != nil {
		t.Fatal(err)
	}
	if err := env.Delete(t.Context(), o); err != nil {
		t.Fatal(err)
	}
	env.waitForConditions(o, map[string]condition{"Deleting": {"True", "DeletionAllowed", "the Offering has no dependents"}})
	if !strings.Contains(strings.Join(o.Finalizers, " "), v1alpha1.OfferingFinalizer) {
		t.Errorf("finalizers = %v, want the Offering finalizer to remain", o.Finalizers)
	}
	if meta.IsStatusConditionFalse(o.Status.Conditions, v1alpha1.TypeReady) {
		t.Errorf("conditions = %v, want Ready unaffected by the deletion", conditions(o))
	}
}

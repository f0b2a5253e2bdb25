package billing

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/crossplane/crossplane-runtime/v2/pkg/ratelimiter"
	"github.com/go-logr/logr/testr"
	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/allocation"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/chargerun"
	openCostClient "github.com/provider-finops/provider-finops/internal/clients/opencost"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/controller/billing/costjob"
	"github.com/provider-finops/provider-finops/internal/controller/billing/opencost"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// A pricingEnv runs all controllers with an API server, a database, a shared
// clock and a fake OpenCost that reports one pod using two cores.
type pricingEnv struct {
	*testing.T

	api      client.Client
	ns       string
	db       pgtest.DB
	openCost *httptest.Server
	clock    *clocktesting.FakePassiveClock
}

func newPricingEnv(t *testing.T, start time.Time) *pricingEnv {
	t.Helper()
	s := &pricingEnv{T: t, api: apitest.Client(t), db: pgtest.Database(t), clock: clocktesting.NewFakePassiveClock(start)}
	s.clear()
	t.Cleanup(s.clear)
	s.ns = apitest.Namespace(t, s.api)
	s.openCost = httptest.NewServer(http.HandlerFunc(twoCores))
	t.Cleanup(s.openCost.Close)

	mgr, _ := apitest.Manager(t)
	o := reconciler.Options{Logger: logging.NewNopLogger(), Clock: s.clock, Poll: time.Hour, MaxConcurrentReconciles: 4, Limiter: ratelimiter.NewGlobal(1000)}
	err := Setup(mgr, o, Settings{
		OpenCost: opencost.Installation{Namespace: s.ns, Deployment: "opencost"},
		CostJob:  costjob.Settings{Image: "provider-finops:v1", PostgresDSN: "postgres://db", OpenCostURL: s.openCost.URL, ClusterID: "default"},
	})
	if err != nil {
		t.Fatal(err)
	}
	apitest.Run(t, mgr)
	s.create(deployment(s.ns))

	return s
}

// clear deletes the objects of other tests, because the election and the charge
// run are cluster-wide.
func (s *pricingEnv) clear() {
	s.Helper()
	ctx := context.Background() // The test context is already canceled during cleanup.
	for _, kind := range []client.ObjectList{&v1alpha1.SubscriptionList{}, &v1alpha1.OfferingList{}, &v1alpha1.PriceBookList{}} {
		if err := s.api.List(ctx, kind); err != nil {
			s.Fatal(err)
		}
		err := meta.EachListItem(kind, func(o runtime.Object) error {
			obj, ok := o.(client.Object)
			if !ok {
				return fmt.Errorf("cannot delete %T", o)
			}
			clearFinalizers := client.RawPatch("application/merge-patch+json", []byte(`{"metadata":{"finalizers":null}}`))
			return errors.Join(s.api.Patch(ctx, obj, clearFinalizers), client.IgnoreNotFound(s.api.Delete(ctx, obj)))
		})
		if err != nil {
			s.Fatal(err)
		}
	}
}

func twoCores(w http.ResponseWriter, r *http.Request) {
	from, to, _ := strings.Cut(r.URL.Query().Get("window"), ",")
	_, _ = fmt.Fprintf(w, `{"code":200,"status":"success","data":[{"app/web-1/app":{"name":"app/web-1/app",`+
		`"properties":{"controller":"web","controllerKind":"deployment"},"window":{"start":%[1]q,"end":%[2]q},"start":%[1]q,"end":%[2]q,`+
		`"minutes":60,"cpuCoreUsageAverage":2,"ramByteUsageAverage":1}}]}`, from, to)
}

func (s *pricingEnv) create(obj client.Object) {
	s.Helper()
	if err := s.api.Create(s.Context(), obj); err != nil {
		s.Fatal(err)
	}
}

// createOffering creates an Offering that meters CPU with a margin of 5000
// micros.
func (s *pricingEnv) createOffering(name string) *v1alpha1.Offering {
	s.Helper()
	o := &v1alpha1.Offering{
		ObjectMeta: metav1.ObjectMeta{Namespace: s.ns, Name: name},
		Spec: v1alpha1.OfferingSpec{Pricing: v1alpha1.Pricing{ResourcePricing: []v1alpha1.Meter{{
			Name: v1alpha1.MeterCPUHour, Margins: &v1alpha1.Margins{AbsoluteMicros: new(int64(5000))},
		}}}},
	}
	s.create(o)

	return o
}

// waitForPrice waits for the unit price and the PricingResolved message.
func (s *pricingEnv) waitForPrice(o *v1alpha1.Offering, micros int64, message string) {
	s.Helper()
	apitest.Eventually(s.T, "the price of "+o.Name, func(ctx context.Context) error {
		if err := s.api.Get(ctx, client.ObjectKeyFromObject(o), o); err != nil {
			return err
		}
		c := meta.FindStatusCondition(o.Status.Conditions, v1alpha1.TypePricingResolved)
		if o.Status.ResolvedPricing == nil || c == nil {
			return fmt.Errorf("pricing is not resolved yet: %+v", c)
		}
		if got := o.Status.ResolvedPricing.Meters[0].UnitPriceMicros; got != micros {
			s.Fatalf("%s: want a published price of %d, got %d", o.Name, micros, got)
		}
		if c.Message != message {
			return fmt.Errorf("want %q, got %q", message, c.Message)
		}
		return nil
	})
}

// collect runs the allocation and charge collectors for a scheduled time.
func (s *pricingEnv) collect(at time.Time) {
	s.Helper()
	s.clock.SetTime(at.Add(5 * time.Second))
	getenv := func(name string) string {
		return map[string]string{
			"POSTGRES_CONNECTION_STRING": s.db.DSN, "OPENCOST_CONNECTION_STRING": s.openCost.URL,
			"COSTJOB_NAMESPACE": s.ns, "COSTJOB_NAME": "hourly", "SCHEDULED_TIMESTAMP": at.Format(time.RFC3339), "HOURS_LOOKBACK": "1",
		}[name]
	}
	allocationSettings, err := allocation.FromEnvironment(getenv)
	if err != nil {
		s.Fatal(err)
	}
	source, err := openCostClient.New(allocationSettings.OpenCostURL, openCostClient.Options{Timeout: allocationSettings.Timeouts.HTTPClient})
	if err != nil {
		s.Fatal(err)
	}
	job := &allocation.Job{
		Settings: allocationSettings, Clock: s.clock, Log: testr.New(s.T), Source: source, Kube: s.api,
		Connect: func(ctx context.Context) (*pgxpool.Pool, error) {
			return postgres.Open(ctx, postgres.Config{DSN: s.db.DSN, Application: "pgtest"})
		},
	}
	if err := job.Run(s.Context()); err != nil {
		s.Fatalf("allocation run at %s: %v", at, err)
	}

	chargeSettings, err := chargerun.FromEnvironment(getenv)
	if err != nil {
		s.Fatal(err)
	}
	if err := chargerun.Run(s.Context(), chargeSettings, chargerun.Dependencies{Client: s.api, Clock: s.clock, Log: testr.New(s.T)}); err != nil {
		s.Fatalf("charge run at %s: %v", at, err)
	}
}

// charges returns "HH:MM micros" for each charge, with "~" if it is provisional.
func (s *pricingEnv) charges() []string {
	s.Helper()
	rows, err := s.db.Pool.Query(s.Context(), `
		SELECT to_char(window_start AT TIME ZONE 'UTC', 'HH24:MI') || ' ' || amount_micros || CASE WHEN finalized THEN '' ELSE ' ~' END
		  FROM subscription_charges
		 ORDER BY window_start`)
	if err != nil {
		s.Fatal(err)
	}
	lines, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil {
		s.Fatal(err)
	}

	return lines
}

// TestRepricing checks that a rate change reprices only provisional hours, whose
// charges are not final yet. Published prices stay, and the Offering reports that
// charges use newer rates. With the margin, a core hour costs 35000 micros
// (millionths of a euro) before the change and 45000 after it.
func TestRepricing(t *testing.T) {
	eight := time.Date(2026, 4, 1, 8, 0, 0, 0, time.UTC)
	s := newPricingEnv(t, eight)
	book := &v1alpha1.PriceBook{
		ObjectMeta: metav1.ObjectMeta{Namespace: s.ns, Name: "tariff"},
		Spec: v1alpha1.PriceBookSpec{
			Currency: "EUR", ValuationMode: v1alpha1.ValuationModeCurrency, Rates: &v1alpha1.PriceRates{CPUHour: "0.030"},
		},
	}
	s.create(book)
	s.create(&v1alpha1.CostJob{
		ObjectMeta: metav1.ObjectMeta{Namespace: s.ns, Name: "hourly"},
		Spec:       v1alpha1.CostJobSpec{Type: v1alpha1.CostJobTypeResourceCostCollection, Interval: metav1.Duration{Duration: time.Hour}},
	})
	resolved := "resolved from pricebook " + s.ns + "/tariff generation "
	offer := s.createOffering("sold-before")
	s.waitForPrice(offer, 35000, resolved+"1")
	sub := &v1alpha1.Subscription{
		ObjectMeta: metav1.ObjectMeta{Namespace: s.ns, Name: "blue"},
		Spec: v1alpha1.SubscriptionSpec{
			OfferingRef:  v1alpha1.ObjectReference{Namespace: s.ns, Name: offer.Name},
			UsageSources: []v1alpha1.UsageSource{{Namespace: "app", ResourceType: "Deployment", Name: "web"}},
		},
	}
	s.create(sub)
	apitest.Eventually(t, "the activation", func(ctx context.Context) error {
		if err := s.api.Get(ctx, client.ObjectKeyFromObject(sub), sub); err != nil {
			return err
		}
		if sub.Status.ActivatedAt == nil {
			return fmt.Errorf("not yet")
		}
		return nil
	})

	s.collect(eight.Add(time.Hour))
	// Two core hours at 35000 micros; the hour that has just begun is open.
	if diff := cmp.Diff([]string{"08:00 70000", "09:00 70000 ~"}, s.charges()); diff != "" {
		t.Errorf("before the edit: -want, +got:\n%s", diff)
	}

	edit := client.RawPatch("application/merge-patch+json", []byte(`{"spec":{"rates":{"cpuHour":"0.040"}}}`))
	if err := s.api.Patch(t.Context(), book, edit); err != nil {
		t.Fatal(err)
	}
	s.waitForPrice(offer, 35000, resolved+"1 (charges now use newer rates)")
	s.waitForPrice(s.createOffering("sold-after"), 45000, resolved+"2")

	s.collect(eight.Add(2 * time.Hour))
	if diff := cmp.Diff([]string{"08:00 70000", "09:00 90000", "10:00 90000 ~"}, s.charges()); diff != "" {
		t.Errorf("after the edit: -want, +got:\n%s", diff)
	}
	s.collect(eight.Add(2 * time.Hour)) // A replay changes nothing.
	s.collect(eight.Add(3 * time.Hour))
	if diff := cmp.Diff([]string{"08:00 70000", "09:00 90000", "10:00 90000", "11:00 90000 ~"}, s.charges()); diff != "" {
		t.Errorf("an hour later: -want, +got:\n%s", diff)
	}

	// Restoring the rate removes the note from the condition.
	edit = client.RawPatch("application/merge-patch+json", []byte(`{"spec":{"rates":{"cpuHour":"0.03"}}}`))
	if err := s.api.Patch(t.Context(), book, edit); err != nil {
		t.Fatal(err)
	}
	s.waitForPrice(offer, 35000, resolved+"1")
}

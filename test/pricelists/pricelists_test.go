package pricelists

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr/testr"
	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	kyaml "k8s.io/apimachinery/pkg/util/yaml"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/audit"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/chargerun"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/metering"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/billing/verify"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/clients/prometheus"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
	"github.com/provider-finops/provider-finops/internal/testkit/promtest"
)

const system = "finops-operator-system"

// month has 720 hours.
var month = billingtest.Period("2026-04")

func TestMain(m *testing.M) { os.Exit(apitest.Main(m)) }

func TestListsAreAccepted(t *testing.T) {
	for _, list := range []string{"research-cloud", "shared-platform", "serverless", "tokens", "support-plan", "distributed-cost"} {
		t.Run(list, func(t *testing.T) { cluster{T: t, kube: apitest.Client(t)}.apply(list) })
	}
}

// TestServerlessInNineHours has the same usage as the whole month, which takes longer to collect.
func TestServerlessInNineHours(t *testing.T) {
	const start = 711 * time.Hour
	bill(t, "serverless", month.From.Add(start), func(s *scraped) {
		s.pod("postcards-api", "api", "cpu", during(start+7*time.Minute, 30_000*time.Second), requests{"cpu": 55, "memory": 110e9})
		s.pod("postcards-jobs", "print", "cpu", during(start+25*time.Minute, 30_000*time.Second), requests{"cpu": 15, "memory": 15e9})
	}, "postcards 22.35 EUR")
}

// The search team pays 60 × 2.50 + 40 × 1.25 + 10 × 10.00. The support team pays
// 2 × 2.50 + 1 × 10.00 for one model, and 120 × 0.15 + 80 × 0.075 + 20 × 0.60 for the other.
func TestTokens(t *testing.T) {
	const start = 716 * time.Hour
	bill(t, "tokens", month.From.Add(start), func(s *scraped) {
		busy := during(start+30*time.Minute, 125*time.Minute)
		s.add("up", gateway, span{start - time.Hour, always.to}, 1)
		s.tokens("search", "large", busy, millions{"input": 100, "cached": 40, "output": 10})
		s.tokens("support", "large", busy, millions{"input": 2, "output": 1})
		s.tokens("support", "small", busy, millions{"input": 200, "cached": 80, "output": 20})
	}, "search 300.00 USD", "support 51.00 USD")
}

// The fees of 4,000 and 7,500 get the minimum of 800, and 15%.
func TestSupportPlan(t *testing.T) {
	bill(t, "support-plan", month.From, func(*scraped) {}, "brewery 4800.00 CHF", "railway 8625.00 CHF")
}

// The teams' requests cost 44 and 12, and the platform's 6. The teams divide 10,000 by 30 and 10
// cores, and the 6 by their cost.
func TestDistributedCost(t *testing.T) {
	const start = 716 * time.Hour
	bill(t, "distributed-cost", month.From.Add(start), func(s *scraped) {
		running := span{start, always.to}
		s.pod("analytics", "spark", "cpu", running, requests{"cpu": 30, "memory": 100 * gib})
		s.pod("storefront", "web", "cpu", running, requests{"cpu": 10, "memory": 20 * gib})
		s.pod("platform-services", "monitoring", "cpu", running, requests{"cpu": 5, "memory": 10 * gib})
	}, "analytics 7548.71 USD", "storefront 2513.29 USD")
}

func TestConformanceServerless(t *testing.T) {
	bill(t, "serverless", month.From, serverless, "postcards 22.35 EUR")
}

func TestConformanceResearchCloud(t *testing.T) {
	bill(t, "research-cloud", month.From, researchCloud, "climate-lab 440.60 USD", "genome-lab 493.96 USD")
}

func TestConformanceSharedPlatform(t *testing.T) {
	bill(t, "shared-platform", month.From, sharedPlatform, "bakery 293.58 CHF", "dairy 264.22 CHF")
}

// bill applies a price list at start, collects and charges the rest of the month, and compares the
// statements with want and with those of a preview.
func bill(t *testing.T, list string, start time.Time, usage func(*scraped), want ...string) {
	var series scraped
	series.state("up", "", always, 1)
	usage(&series)
	server := promtest.Start(t)
	server.Load(t, series...)

	c := cluster{T: t, kube: apitest.Client(t), db: billingtest.New(t), prometheus: server.URL, start: start}
	c.apply(list)
	c.reconcile()
	c.collect()
	c.charge()

	result, err := statements.Close(t.Context(), c.db.Store, statements.CloseRequest{Month: month.Month(), Now: month.To.Add(time.Hour)})
	c.must(err)
	var got []string
	for _, s := range result.Statements {
		got = append(got, s.Addressee()+" "+s.Total+" "+s.Currency)
		for _, l := range s.Lines {
			t.Log(s.Addressee(), l.LineNamespace, l.Kind, l.Source(), l.TermID, l.Exact.Decimal())
		}
	}
	if diff := cmp.Diff(want, got); diff != "" || len(result.Warnings) > 0 {
		t.Errorf("warnings: %v; statements: -want, +got:\n%s", result.Warnings, diff)
	}

	c.comparePreview(list, result.Statements)
	c.verify(verify.Request{Strict: true})
}

func (c cluster) verify(q verify.Request) {
	c.Helper()
	settings, err := audit.FromEnvironment(c.environment(""))
	c.must(err)
	var out strings.Builder
	if passed, err := verify.Run(c.Context(), settings, q, &out); !passed || err != nil {
		c.Errorf("verify failed: %v\n%s", err, &out)
	}
}

// A cluster has its own database and Prometheus. The API server is shared, so tests must not
// run in parallel.
type cluster struct {
	*testing.T

	kube       client.Client
	db         *billingtest.DB
	prometheus string
	start      time.Time     // When the objects were created.
	later      time.Duration // From the end of the month to the scheduled time of the runs.
}

func (c cluster) must(err error) {
	c.Helper()
	if err != nil {
		c.Fatal(err)
	}
}

// create creates an object until the test ends. Namespaces stay.
func (c cluster) create(o client.Object) {
	c.Helper()
	err := c.kube.Create(c.Context(), o, client.FieldValidation("Strict"))
	if o.GetObjectKind().GroupVersionKind().Kind == "Namespace" || o.GetName() == system {
		c.must(client.IgnoreAlreadyExists(err))
		return
	}
	c.must(err)
	c.Cleanup(func() { c.must(c.kube.Delete(context.Background(), o)) })
}

// apply creates the CostJobs of an installation, and then the objects in the order of kubectl apply.
func (c cluster) apply(list string) {
	c.create(&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: system}})
	for name, kind := range map[string]v1alpha1.CostJobType{
		"meters": v1alpha1.CostJobTypeCustomMeterCollection, "charges": v1alpha1.CostJobTypeSubscriptionChargeCollection,
	} {
		c.create(&v1alpha1.CostJob{
			ObjectMeta: metav1.ObjectMeta{Namespace: system, Name: name},
			Spec:       v1alpha1.CostJobSpec{Type: kind, Interval: metav1.Duration{Duration: time.Hour}},
		})
	}
	for _, file := range c.files(list) {
		text, err := os.ReadFile(file)
		c.must(err)
		for decoder := kyaml.NewYAMLToJSONDecoder(strings.NewReader(string(text))); ; {
			o := &unstructured.Unstructured{}
			err := decoder.Decode(o)
			if errors.Is(err, io.EOF) {
				break
			}
			c.must(err)
			c.create(o)
		}
	}
}

// files returns the manifests of a list in examples/price-lists or in testdata.
func (c cluster) files(list string) []string {
	dir := "../../examples/price-lists/" + list
	if strings.HasPrefix(list, "testdata/") {
		dir = list
	}
	files, err := filepath.Glob(dir + "/*.yaml")
	c.must(err)
	return files
}

// reconcile does what the controller would have done at the start.
func (c cluster) reconcile() {
	var (
		meters        v1alpha1.CustomMeterList
		accounts      v1alpha1.BillingAccountList
		books         v1alpha1.PriceBookList
		subscriptions v1alpha1.SubscriptionList
	)
	for _, list := range []client.ObjectList{&meters, &accounts, &books, &subscriptions} {
		c.must(c.kube.List(c.Context(), list))
	}
	for _, m := range meters.Items {
		c.store(postgres.CustomMeters, &m, m.Spec)
	}
	for _, a := range accounts.Items {
		c.store(postgres.BillingAccounts, &a, a.Spec)
	}
	c.storeSharedCosts()
	for _, b := range books.Items {
		b.Status.Active = true
		c.must(c.kube.Status().Update(c.Context(), &b))
	}
	for _, s := range subscriptions.Items {
		s.Status.ActivatedAt = new(metav1.NewTime(c.start))
		s.Report(v1alpha1.Ready(v1alpha1.ReasonActivationSucceeded, ""), v1alpha1.Active(v1alpha1.ReasonActivationSucceeded, ""))
		c.must(c.kube.Status().Update(c.Context(), &s))
		c.storeSubscription(&s)
	}
}

func (c cluster) storeSharedCosts() {
	var (
		costs      v1alpha1.SharedCostList
		namespaces corev1.NamespaceList
	)
	c.must(c.kube.List(c.Context(), &costs))
	c.must(c.kube.List(c.Context(), &namespaces))
	labelled := make([]contract.Namespace, len(namespaces.Items))
	for i, n := range namespaces.Items {
		labelled[i] = contract.Namespace{Name: n.Name, Labels: n.Labels}
	}
	for _, cost := range costs.Items {
		c.store(postgres.SharedCosts, &cost, objects.NewSharedCostRecord(&cost).Select(labelled, nil, c.start))
	}
}

// storeSubscription records the labels of the namespace, by which accounts select.
func (c cluster) storeSubscription(s *v1alpha1.Subscription) {
	var (
		namespace corev1.Namespace
		offering  v1alpha1.Offering
	)
	c.must(c.kube.Get(c.Context(), client.ObjectKey{Name: s.Namespace}, &namespace))
	c.must(c.kube.Get(c.Context(), client.ObjectKey{Namespace: s.Spec.OfferingRef.Namespace, Name: s.Spec.OfferingRef.Name}, &offering))
	spec, err := json.Marshal(s.Spec)
	c.must(err)
	_, err = postgres.StoreSubscriptions(c.Context(), c.db.Pool, billingtest.Cluster, c.start, postgres.Subscription{
		Object:            postgres.Object{Namespace: s.Namespace, Name: s.Name, UID: string(s.UID), Generation: s.Generation, Spec: spec},
		OfferingNamespace: offering.Namespace, OfferingName: offering.Name, OfferingUID: string(offering.UID),
		ActivatedAt: c.start, NamespaceLabels: namespace.Labels,
	})
	c.must(err)
}

func (c cluster) store(table postgres.VersionTable, o client.Object, spec any) {
	stored, err := objects.Stored(o, spec, c.start.Sub(o.GetCreationTimestamp().Time))
	c.must(err)
	_, err = table.Store(c.Context(), c.db.Pool, billingtest.Cluster, c.start, stored, false)
	c.must(err)
}

// environment configures a run that covers the whole month.
func (c cluster) environment(costJob string) func(string) string {
	return func(name string) string {
		return map[string]string{
			"POSTGRES_CONNECTION_STRING": c.db.DSN, "PROMETHEUS_URL": c.prometheus, "MAX_BACKFILL_HOURS": "744",
			"COSTJOB_NAMESPACE": system, "COSTJOB_NAME": costJob, "SCHEDULED_TIMESTAMP": month.To.Add(c.later).Format(time.RFC3339),
		}[name]
	}
}

func (c cluster) clock() *clocktesting.FakePassiveClock {
	return clocktesting.NewFakePassiveClock(month.To.Add(c.later + time.Minute))
}

func (c cluster) collect() {
	settings, err := metering.FromEnvironment(c.environment("meters"))
	c.must(err)
	source, err := prometheus.New(settings.Prometheus)
	c.must(err)
	job := metering.Job{Settings: settings, Clock: c.clock(), Source: source, Kube: c.kube}
	c.must(job.Run(c.Context()))
}

func (c cluster) charge() {
	settings, err := chargerun.FromEnvironment(c.environment("charges"))
	c.must(err)
	c.must(chargerun.Run(c.Context(), settings, chargerun.Dependencies{Client: c.kube, Clock: c.clock(), Log: testr.New(c.T)}))
}

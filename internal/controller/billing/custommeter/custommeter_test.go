package custommeter_test

import (
	"context"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/crossplane/crossplane-runtime/v2/pkg/ratelimiter"
	"github.com/go-logr/logr"
	"github.com/jackc/pgx/v5/pgxpool"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	clocktesting "k8s.io/utils/clock/testing"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/clients/prometheus"
	"github.com/provider-finops/provider-finops/internal/controller/billing/custommeter"
	"github.com/provider-finops/provider-finops/internal/controller/billing/mirror"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
	"github.com/provider-finops/provider-finops/internal/testkit/promtest"
)

func TestMain(m *testing.M) {
	ctrl.SetLogger(logr.Discard())
	os.Exit(apitest.Main(m))
}

var noon = time.Date(2026, time.March, 2, 12, 0, 0, 0, time.UTC)

type source struct{ pool *pgxpool.Pool }

func (s source) Pool() (*pgxpool.Pool, error) { return s.pool, nil }

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func start(t *testing.T, m *mirror.Mirror, url string, poll time.Duration) *apitest.Writes {
	t.Helper()
	mgr, writes := apitest.Manager(t)
	o := reconciler.Options{
		Logger: logging.NewNopLogger(), Clock: clocktesting.NewFakePassiveClock(noon), Poll: poll, MaxConcurrentReconciles: 4, Limiter: ratelimiter.NewGlobal(1000),
	}
	must(t, custommeter.Setup(mgr, o, m, custommeter.Settings{Prometheus: prometheus.Config{URL: url}}))
	apitest.Run(t, mgr)
	return writes
}

func gauge(name, query string) *v1alpha1.CustomMeter {
	return &v1alpha1.CustomMeter{ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: v1alpha1.CustomMeterSpec{
		Unit: "GiB-Hours", Prometheus: &v1alpha1.PrometheusSource{Type: v1alpha1.MetricTypeGauge, Query: query},
	}}
}

// await waits for conditions of the current generation, each given as Type=Status/Reason.
func await(t *testing.T, c client.Client, m *v1alpha1.CustomMeter, want ...string) {
	t.Helper()
	apitest.Eventually(t, fmt.Sprint(m.Name, want), func(ctx context.Context) error {
		err := c.Get(ctx, client.ObjectKeyFromObject(m), m)
		var got strings.Builder
		for _, c := range m.Status.Conditions {
			if c.ObservedGeneration == m.Generation {
				fmt.Fprintf(&got, "%s=%s/%s (%s) ", c.Type, c.Status, c.Reason, c.Message)
			}
		}
		for _, w := range want {
			if !strings.Contains(got.String(), w) {
				return fmt.Errorf("got %s", &got)
			}
		}
		return err
	})
}

func awaitRemoval(t *testing.T, c client.Client, m *v1alpha1.CustomMeter) {
	t.Helper()
	apitest.Eventually(t, "the removal of "+m.Name, func(ctx context.Context) error {
		if err := c.Get(ctx, client.ObjectKeyFromObject(m), m); !kerrors.IsNotFound(err) {
			return fmt.Errorf("got %v", err) //nolint:errorlint // It may be nil.
		}
		return nil
	})
}

func TestLifecycle(t *testing.T) {
	server, c := promtest.Start(t), apitest.Client(t)
	server.Load(t, promtest.Up("test", noon.Add(-time.Minute), noon), promtest.Series{
		Name: "volume_bytes", Labels: map[string]string{"namespace": "a"}, Samples: promtest.Constant(noon.Add(-time.Minute), noon, time.Minute, 1),
	})
	statements := &pgtest.FaultTracer{}
	pool, err := postgres.NewPool(t.Context(), postgres.Config{DSN: pgtest.Database(t).DSN, Tracer: statements})
	must(t, err)
	t.Cleanup(pool.Close)
	writes := start(t, mirror.New(source{pool}, "default", clocktesting.NewFakePassiveClock(noon)), server.URL, 200*time.Millisecond)
	ns, m := apitest.Namespace(t, c), gauge("storage", "volume_bytes")
	edit := func(fields string) {
		t.Helper()
		must(t, c.Patch(t.Context(), m, client.RawPatch(types.MergePatchType, []byte(`{"spec":{"prometheus":{`+fields+`}}}`))))
	}
	const ready = "Ready=True"

	must(t, c.Create(t.Context(), m))
	await(t, c, m, "Ready=False/NoMeterCollector", "Measuring=True")
	must(t, c.Create(t.Context(), &v1alpha1.CostJob{
		ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "meters"}, Spec: v1alpha1.CostJobSpec{Type: v1alpha1.CostJobTypeCustomMeterCollection},
	}))
	await(t, c, m, ready)

	steps := [][]string{
		{`"query":"sum("`, "Ready=False/InvalidQuery (spec.prometheus.query"},
		{`"query":"sum(volume_bytes)"`, "Ready=False/LabelMissing"},
		{`"query":"-volume_bytes"`, "Ready=False/InvalidResult"},
		{`"query":"absent_bytes"`, ready, "Measuring=False/EmptyResult", "WellMonitored=False/MetricMissing (Prometheus has no metric absent_bytes"},
		{`"query":"volume_bytes or label_replace(-volume_bytes, 'namespace', 'b', '', '')"`, ready, "Measuring=True", "WellMonitored=False/InvalidSeries"},
		{`"query":"volume_bytes","healthQuery":"up == 0"`, ready, "Measuring=False/HealthQueryEmpty"},
		{`"healthQuery":null`, ready, "Measuring=True", "WellMonitored=True"},
	}
	for _, step := range steps {
		edit(step[0])
		await(t, c, m, append(step[1:], "Synced=True")...)
	}

	reconciles := func(n float64) {
		t.Helper()
		until := apitest.ByController(t, apitest.Reconciles)[custommeter.Name] + n
		apitest.Eventually(t, "resyncs", func(context.Context) error {
			if now := apitest.ByController(t, apitest.Reconciles)[custommeter.Name]; now < until {
				return fmt.Errorf("%v of %v", now, until)
			}
			return nil
		})
	}
	reconciles(2)
	writes.Take()
	before := statements.Count()
	reconciles(3)
	if got, n := writes.Take(), statements.Count()-before; len(got) > 0 || n > 0 {
		t.Errorf("a settled meter caused the writes %v and %d statements", got, n)
	}

	server.Stop()
	await(t, c, m, ready, "Measuring=False/PrometheusUnreachable")
	edit(`"divisor":"1024"`)
	await(t, c, m, "Ready=False/PrometheusUnreachable", "Synced=True")

	o := &v1alpha1.Offering{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "disks"}}
	o.Spec.Pricing.CustomMeters = []v1alpha1.CustomMeterPricing{{Name: "storage"}}
	must(t, c.Create(t.Context(), o))
	must(t, c.Delete(t.Context(), m))
	await(t, c, m, "Deleting=False/DependentOfferingsExist", ns+"/disks")
	must(t, c.Delete(t.Context(), o))
	awaitRemoval(t, c, m)

	var versions, deleted int
	must(t, pool.QueryRow(t.Context(), "SELECT count(*), count(deleted_at) FROM custom_meters").Scan(&versions, &deleted))
	if want := len(steps) + 2; versions != want || deleted != 1 {
		t.Errorf("got %d versions, %d of them deleted, want %d and 1", versions, deleted, want)
	}
}

// Without the webhook, the newest meter beyond the limit is not ready.
func TestLimitAndMissingURL(t *testing.T) {
	c := apitest.Client(t)
	all := make([]*v1alpha1.CustomMeter, meter.MaxCustom+1)
	for i := range all {
		all[i] = gauge(fmt.Sprintf("m%03d", i), "up")
		all[i].Annotations = map[string]string{"crossplane.io/paused": fmt.Sprint(i > 0 && i < meter.MaxCustom-1)} // Saves time.
		if i > 0 {
			all[i].Spec.Prometheus, all[i].Spec.Declared = nil, &v1alpha1.DeclaredSource{}
		}
		must(t, c.Create(t.Context(), all[i]))
	}
	t.Cleanup(func() { must(t, c.DeleteAllOf(context.Background(), &v1alpha1.CustomMeter{})) })
	start(t, nil, "", time.Hour)
	await(t, c, all[0], "Ready=False/PrometheusNotConfigured (set PROMETHEUS_URL")
	await(t, c, all[meter.MaxCustom-1], "Ready=True")
	await(t, c, all[meter.MaxCustom], "Ready=False/TooManyMeters")
	must(t, c.Delete(t.Context(), all[0]))
	await(t, c, all[meter.MaxCustom], "Ready=True")
}

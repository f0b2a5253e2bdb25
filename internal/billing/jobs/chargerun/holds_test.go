package chargerun_test

import (
	"errors"
	"fmt"
	"math"
	"testing"
	"time"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/metering"
	"github.com/provider-finops/provider-finops/internal/clients/prometheus"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
	"github.com/provider-finops/provider-finops/internal/testkit/promtest"
)

func (s *scenario) finalHours() []string {
	return s.queryStrings(`SELECT DISTINCT name || to_char(finalized_through AT TIME ZONE 'UTC', ' HH24')
		FROM subscription_watermarks JOIN subscriptions ON uid = subscription_uid`)
}

// meterJob returns a meter run on the scenario's database, with a rate of 1.00 for the meter calls.
func (s *scenario) meterJob(server *promtest.Server) *metering.Job {
	settings, err := metering.FromEnvironment(func(name string) string {
		return map[string]string{"POSTGRES_CONNECTION_STRING": s.db.DSN, "PROMETHEUS_URL": server.URL, "COSTJOB_NAMESPACE": "finops", "COSTJOB_NAME": "meters"}[name]
	})
	s.must(err)
	settings.Database.Owner.ClusterID = s.cluster
	source, err := prometheus.New(settings.Prometheus)
	s.must(err)
	scheme := runtime.NewScheme()
	s.must(errors.Join(v1alpha1.AddToScheme(scheme), corev1.AddToScheme(scheme)))
	kube := fake.NewClientBuilder().WithScheme(scheme).WithStatusSubresource(&v1alpha1.CostJob{}).WithObjects(
		&v1alpha1.CostJob{ObjectMeta: metav1.ObjectMeta{Namespace: "finops", Name: "meters"}},
		&v1alpha1.CustomMeter{
			ObjectMeta: metav1.ObjectMeta{Name: "calls", UID: "00000000-0000-4000-8000-000000000001", CreationTimestamp: metav1.NewTime(at(aprilHour(0)))},
			Spec:       v1alpha1.CustomMeterSpec{Unit: "Calls", Prometheus: &v1alpha1.PrometheusSource{Type: v1alpha1.MetricTypeCounter, Query: "calls_total"}},
		},
		&v1alpha1.PriceBook{
			ObjectMeta: metav1.ObjectMeta{Namespace: "finops", Name: "tariff", UID: "00000000-0000-4000-8000-000000000002"},
			Spec:       v1alpha1.PriceBookSpec{Currency: "EUR", ValuationMode: v1alpha1.ValuationModeCurrency, CustomRates: []v1alpha1.CustomRate{{Meter: "calls", Price: "1"}}},
			Status:     v1alpha1.PriceBookStatus{Active: true},
		}).Build()
	return &metering.Job{Settings: settings, Log: logr.Discard(), Source: source, Kube: kube}
}

// Each namespace makes 60 calls an hour. Three of them have faulty series in the first hour.
func TestFaultsDelayOnlyTheirNamespace(t *testing.T) {
	start := at(aprilHour(0))
	calls := func(namespace, service string, length time.Duration) promtest.Series {
		return promtest.Series{
			Name: "calls_total", Labels: map[string]string{"namespace": namespace, "service": service},
			Samples: promtest.Linear(start.Add(-270*time.Second), start.Add(length), time.Minute, 1000, 1),
		}
	}
	nan := calls("nan", "a", 6*time.Hour)
	falls := calls("falls", "a", 6*time.Hour)
	for i := 20; i < 40; i++ {
		nan.Samples[i].Value = math.NaN()
		falls.Samples[i].Value -= float64(i % 3 * 300)
	}
	server := promtest.Start(t)
	server.Load(t, promtest.Up("node", start.Add(-time.Hour), start.Add(6*time.Hour)),
		calls("clean", "a", 6*time.Hour), nan, falls, calls("copies", "a", 6*time.Hour), calls("copies", "b", time.Hour))

	s, _ := newMeterScenario(t)
	s.createCostJob("meters", v1alpha1.CostJobTypeCustomMeterCollection)
	s.createOffering("plan", withCustom(v1alpha1.OfferingSpec{}, "calls", nil))
	for _, name := range []string{"clean", "nan", "falls", "copies"} {
		s.createSubscription(name, "plan", aprilHour(0), v1alpha1.UsageSource{Namespace: name})
	}
	job := s.meterJob(server)
	runAt := func(n int) {
		job.Clock = clocktesting.NewFakePassiveClock(at(aprilHour(n)).Add(time.Minute))
		s.must(job.Run(t.Context()))
		s.mustRun(aprilHour(n))
	}
	for n := 1; n <= 3; n++ {
		runAt(n)
		s.expectLines("watermarks", s.finalHours(), fmt.Sprintf("clean %02d", n-1))
	}
	s.expectLogged(3, "charges for CustomMeter calls stay provisional")

	runAt(4)
	s.expectLines("watermarks", s.finalHours(), "clean 03", "nan 03", "falls 03", "copies 03")
	s.expectLines("doubts", s.queryStrings("SELECT concat_ws('/', namespace, cause, held) FROM custom_doubts"),
		"nan/invalid/f", "falls/repeated_falls/f", "copies/copies/f")
	s.expectLines("final amounts", s.queryStrings("SELECT sum(amount_micros)::text FROM subscription_charges WHERE finalized GROUP BY subscription_uid"),
		"240000000", "240000000", "240000000", "240000000")
	s.checkInvariants(nil, aprilHour(4))
}

// The namespace app is held at 12:00, and no meter run ends the hold.
func TestHeldSubscriptions(t *testing.T) {
	s, data := newMeterScenario(t)
	s.settings.Limits.BackfillHours = 3
	s.createCostJob("meters", v1alpha1.CostJobTypeCustomMeterCollection)
	book := data.Rates(`[{"meter": "lb", "price": "1"}]`)
	for _, name := range []v1alpha1.CustomMeterName{"lb", "gpu"} {
		data.Meter(string(name), meter.Gauge, at(aprilHour(11)))
		s.createOffering(string(name), withCustom(v1alpha1.OfferingSpec{}, name, nil))
		for n := 11; n < 16; n++ {
			data.Hour(string(name), at(aprilHour(n)), collection.Final, book, billingtest.GaugeSeries{Namespace: "app", Minutes: "1*60"})
		}
	}
	s.exec(`INSERT INTO custom_doubts (cluster_id, meter, hour, since, namespace, cause, held) VALUES ($1, 'lb', $2, $2, 'app', 'copies', true)`, s.cluster, at(aprilHour(12)))
	app := v1alpha1.UsageSource{Namespace: "app"}
	s.createSubscription("held", "lb", aprilHour(11), app)
	s.createSubscription("anywhere", "lb", aprilHour(11), v1alpha1.UsageSource{Name: "web"})
	s.createSubscription("elsewhere", "lb", aprilHour(11), v1alpha1.UsageSource{Namespace: "other"})
	s.createSubscription("other-meter", "gpu", aprilHour(11), app)
	s.createSubscription("later", "lb", aprilHour(13), app)
	s.createSubscription("deleted", "lb", aprilHour(11), app)
	s.deleteAndDeactivate("deleted", "2026-04-01T12:30:00Z")

	s.mustRun(aprilHour(15))
	s.expectLines("watermarks", s.finalHours(), "held 11", "anywhere 11", "deleted 11", "elsewhere 14", "other-meter 14", "later 14")
	if s.gone("deleted") {
		t.Error("a Subscription was released while its last hour was held")
	}
	s.mustRun(aprilHour(16))
	s.expectLines("watermarks", s.finalHours(), "held 15", "anywhere 15", "deleted 12", "elsewhere 15", "other-meter 15", "later 15")
	s.expectLogged(1, "CustomMeter lb: the lowest reading is final")
	s.checkInvariants(nil, aprilHour(16))
}

package metering

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"github.com/google/uuid"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/measure"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/clients/prometheus"
	"github.com/provider-finops/provider-finops/internal/core/billing/series"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
	"github.com/provider-finops/provider-finops/internal/testkit/promtest"
)

// at returns a time of 2026-04-01, such as "1h30m".
func at(text string) time.Time {
	d, err := time.ParseDuration(text)
	if err != nil {
		panic(err)
	}
	return time.Date(2026, 4, 1, 0, 0, 0, 0, time.UTC).Add(d)
}

// A fixture is a real database, and a fake Kubernetes client with a CostJob and a PriceBook.
type fixture struct {
	*testing.T

	db       pgtest.DB
	kube     client.Client
	source   measure.Source
	settings Settings
}

type sourceFunc func(context.Context, prometheus.Query, func(*series.Series) error) error

func (f sourceFunc) Each(ctx context.Context, q prometheus.Query, visit func(*series.Series) error) error {
	return f(ctx, q, visit)
}

func newFixture(t *testing.T, server *promtest.Server) *fixture {
	t.Helper()
	f := &fixture{T: t, db: pgtest.Database(t)}
	scheme := runtime.NewScheme()
	f.must(errors.Join(v1alpha1.AddToScheme(scheme), corev1.AddToScheme(scheme)))
	f.kube = fake.NewClientBuilder().WithScheme(scheme).WithStatusSubresource(&v1alpha1.CostJob{}).WithObjects(
		&v1alpha1.CostJob{ObjectMeta: metav1.ObjectMeta{Namespace: "finops", Name: "meters"}},
		&v1alpha1.PriceBook{
			ObjectMeta: metav1.ObjectMeta{Namespace: "finops", Name: "tariff", UID: types.UID(uuid.NewString()), Generation: 1},
			Spec: v1alpha1.PriceBookSpec{
				Currency: "EUR", ValuationMode: v1alpha1.ValuationModeCurrency, Rates: &v1alpha1.PriceRates{CPUHour: "0.03"},
				Scheduled: []v1alpha1.ScheduledRates{{From: metav1.NewTime(at("1h")), Rates: &v1alpha1.ScheduledPriceRates{CPUHour: "0.04"}}},
			},
			Status: v1alpha1.PriceBookStatus{Active: true},
		}).Build()

	var err error
	f.settings, err = FromEnvironment(func(name string) string {
		return map[string]string{"POSTGRES_CONNECTION_STRING": f.db.DSN, "PROMETHEUS_URL": server.URL, "COSTJOB_NAMESPACE": "finops", "COSTJOB_NAME": "meters"}[name]
	})
	f.must(err)
	f.source, err = prometheus.New(f.settings.Prometheus)
	f.must(err)
	return f
}

func (f *fixture) must(err error) {
	f.Helper()
	if err != nil {
		f.Fatal(err)
	}
}

// meter creates a CustomMeter at 00:20.
func (f *fixture) meter(name string, source v1alpha1.PrometheusSource) *v1alpha1.CustomMeter {
	f.Helper()
	m := &v1alpha1.CustomMeter{
		ObjectMeta: metav1.ObjectMeta{Name: name, UID: types.UID(uuid.NewString()), Generation: 1, CreationTimestamp: metav1.NewTime(at("20m"))},
		Spec:       v1alpha1.CustomMeterSpec{Unit: "Units", Prometheus: &source},
	}
	f.must(f.kube.Create(f.Context(), m))
	return m
}

func (f *fixture) edit(m *v1alpha1.CustomMeter, query string) {
	f.Helper()
	m.Spec.Prometheus.Query, m.Generation = query, m.Generation+1
	f.must(f.kube.Update(f.Context(), m))
}

func (f *fixture) try(ctx context.Context, now string) error {
	job := &Job{Settings: f.settings, Clock: clocktesting.NewFakePassiveClock(at(now)), Log: logr.Discard(), Source: f.source, Kube: f.kube}
	return job.Run(ctx)
}

func (f *fixture) run(now string) {
	f.Helper()
	f.must(f.try(f.Context(), now))
}

func (f *fixture) fail(now string, want ...string) {
	f.Helper()
	err := f.try(f.Context(), now)
	for _, part := range want {
		if err == nil || !strings.Contains(err.Error(), part) {
			f.Fatalf("run at %s: got error %v, want %q", now, err, part)
		}
	}
}

func (f *fixture) query(sql string, args ...any) []string {
	f.Helper()
	got, err := postgres.All[string](f.Context(), f.db.Pool, postgres.NewQuery("", sql, args...))
	f.must(err)
	return got
}

func (f *fixture) equal(want, got []string) {
	f.Helper()
	if diff := cmp.Diff(want, got, cmpopts.EquateEmpty()); diff != "" {
		f.Errorf("(-want +got):\n%s", diff)
	}
}

// wantHours compares a meter's ledger, as "hour state [doubt] [quantity]".
func (f *fixture) wantHours(meter string, want ...string) {
	f.Helper()
	f.equal(want, f.query(`
		SELECT concat_ws(' ', extract(hour FROM hour AT TIME ZONE 'UTC'), state, doubt,
		       (SELECT trim_scale(sum(total) / h.sum_per_unit) FROM custom_usage AS u WHERE (u.meter, u.hour) = (h.meter, h.hour)))
		  FROM custom_meter_hours AS h WHERE meter = $1 ORDER BY hour`, meter))
}

// wantEvents compares and removes the CostJob's events, as "Type Reason". Each must name a
// meter, and exist for the CustomMeter too.
func (f *fixture) wantEvents(want ...string) {
	f.Helper()
	var list corev1.EventList
	f.must(f.kube.List(f.Context(), &list))
	got := map[string][]string{}
	for _, e := range list.Items {
		if !strings.HasPrefix(e.Message, `meter "`) {
			f.Errorf("the event %q names no meter", e.Message)
		}
		got[e.InvolvedObject.Kind] = append(got[e.InvolvedObject.Kind], fmt.Sprint(e.Type, " ", e.Reason))
		f.must(f.kube.Delete(f.Context(), &e))
	}
	f.equal(want, slices.Sorted(slices.Values(got["CostJob"])))
	f.equal(want, slices.Sorted(slices.Values(got["CustomMeter"])))
}

// replay repeats a run, which must write no row and emit no event.
func (f *fixture) replay(now string) {
	f.Helper()
	const versions = `
		SELECT xmin::text FROM custom_usage UNION ALL SELECT xmin::text FROM custom_meter_hours UNION ALL SELECT xmin::text FROM custom_doubts
		UNION ALL SELECT xmin::text FROM custom_meters UNION ALL SELECT xmin::text FROM pricebooks ORDER BY 1`
	before := f.query(versions)
	f.run(now)
	f.equal(before, f.query(versions))
	f.wantEvents()
}

package allocation

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/go-logr/logr/testr"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/clients/opencost"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/testkit/invariants"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// at returns the time n hours after 2026-04-01T00:00Z.
func at(n int) time.Time {
	return time.Date(2026, 4, 1, 0, 0, 0, 0, time.UTC).Add(time.Duration(n) * time.Hour)
}

// A fixture is a real database, a fake OpenCost, and a fake Kubernetes client with a
// CostJob and a PriceBook.
type fixture struct {
	t                *testing.T
	database         pgtest.DB
	dsnOverride      string // If set, runs use it instead of database.DSN.
	kube             client.Client
	clock            *clocktesting.FakePassiveClock
	opencost         *openCost
	settings         Settings
	log              logr.Logger
	ahead            time.Duration // How far the scheduled time is ahead of the clock.
	timeoutHour      time.Time     // If set, fetch timeouts apply only to this hour.
	noConnectTimeout bool
}

// A timeoutSource applies the timeouts to one hour only, so that a loaded machine
// cannot fail the others.
type timeoutSource struct {
	hour           time.Time
	short, endless *opencost.Client
}

func (h timeoutSource) Allocations(ctx context.Context, q opencost.Query) iter.Seq2[opencost.Allocation, error] {
	if q.Start.Equal(h.hour) {
		return h.short.Allocations(ctx, q)
	}
	return h.endless.Allocations(context.WithoutCancel(ctx), q)
}

func newFixture(t *testing.T, objects ...client.Object) *fixture {
	t.Helper()
	return newFixtureOn(t, pgtest.Database(t), objects...)
}

func newFixtureOn(t *testing.T, db pgtest.DB, objects ...client.Object) *fixture {
	t.Helper()

	scheme, err := newScheme()
	if err != nil {
		t.Fatal(err)
	}
	if objects == nil {
		objects = []client.Object{priceBook("finops", "tariff", true)}
	}

	return &fixture{
		t:        t,
		database: db,
		kube: fake.NewClientBuilder().WithScheme(scheme).WithStatusSubresource(&v1alpha1.CostJob{}, &v1alpha1.PriceBook{}).
			WithObjects(append(objects, newCostJob())...).Build(),
		clock:    clocktesting.NewFakePassiveClock(at(0)),
		opencost: newOpenCost(t),
		log:      testr.New(t),
		settings: defaults(),
	}
}

// defaults returns typical settings, without connection strings.
func defaults() Settings {
	return Settings{
		CostJob:     types.NamespacedName{Namespace: "finops", Name: "hourly"},
		ClusterID:   "default",
		Aggregation: collection.DefaultAggregation,
		Resolution:  "1m",
		Limits:      collection.Limits{LookbackHours: 5, BackfillHours: 72, ConfirmAfter: 3 * time.Hour},
		Timeouts: Timeouts{
			DatabaseInit: time.Minute, Kubernetes: time.Minute, OpenCostFetch: time.Minute, HTTPClient: time.Minute,
			DatabaseInsert: time.Minute, StatusUpdate: time.Minute,
		},
	}
}

func newScheme() (*runtime.Scheme, error) {
	scheme := runtime.NewScheme()
	return scheme, errors.Join(v1alpha1.AddToScheme(scheme), corev1.AddToScheme(scheme))
}

func newCostJob() *v1alpha1.CostJob {
	return &v1alpha1.CostJob{ObjectMeta: metav1.ObjectMeta{Namespace: "finops", Name: "hourly", UID: "00000000-0000-4000-8000-0000000000c0"}}
}

// run runs the job two seconds after the start of hour n.
func (w *fixture) run(ctx context.Context, n int, tracer pgx.QueryTracer) error {
	w.t.Helper()
	w.clock.SetTime(at(n).Add(2 * time.Second))

	short, err := opencost.New(w.opencost.URL, opencost.Options{Timeout: w.settings.Timeouts.HTTPClient})
	if err != nil {
		w.t.Fatal(err)
	}
	var source Source = short
	if !w.timeoutHour.IsZero() {
		endless, err := opencost.New(w.opencost.URL, opencost.Options{Timeout: time.Hour})
		if err != nil {
			w.t.Fatal(err)
		}
		source = timeoutSource{hour: w.timeoutHour, short: short, endless: endless}
	}
	settings := w.settings
	settings.Schedule = hour.Schedule{Scheduled: at(n).Add(w.ahead).Format(time.RFC3339)}
	job := &Job{
		Settings: settings, Clock: w.clock, Log: w.log, Source: source, Kube: w.kube,
		Connect: func(ctx context.Context) (*pgxpool.Pool, error) {
			if w.noConnectTimeout {
				ctx = context.WithoutCancel(ctx)
			}
			return postgres.Open(ctx, postgres.Config{DSN: cmp.Or(w.dsnOverride, w.database.DSN), Tracer: tracer})
		},
	}
	return job.Run(ctx)
}

// collect runs the job for each hour and expects success.
func (w *fixture) collect(hours ...int) {
	w.t.Helper()
	for _, n := range hours {
		if err := w.run(w.t.Context(), n, nil); err != nil {
			w.t.Fatalf("the run of hour %d: %v", n, err)
		}
	}
}

// checkInvariants runs invariants.Check, with hour n as the replay.
func (w *fixture) checkInvariants(n int) {
	w.t.Helper()
	invariants.Check(w.t, invariants.Config{
		API: w.kube, DB: w.database.Pool, Cluster: w.settings.ClusterID, Aggregation: w.settings.Aggregation,
		Replay: func() error { return w.run(w.t.Context(), n, nil) },
	})
}

// dump returns all stored rows without their write timestamps.
func (w *fixture) dump() []string {
	w.t.Helper()
	return slices.Concat(
		w.list("SELECT 'row ' || (to_jsonb(a) - 'collected_at')::text FROM provider_allocations AS a ORDER BY 1"),
		w.list("SELECT 'hour ' || (to_jsonb(h) - 'updated_at')::text FROM allocation_hours AS h ORDER BY 1"),
		w.list("SELECT 'day ' || to_jsonb(d)::text FROM allocation_days AS d ORDER BY 1"),
		w.list("SELECT 'book ' || (to_jsonb(b) - 'first_seen_at')::text FROM pricebooks AS b ORDER BY 1"),
		w.list("SELECT 'current ' || (to_jsonb(c) - 'since')::text FROM current_pricebooks AS c ORDER BY 1"),
		w.list("SELECT 'summary ' || to_jsonb(s)::text FROM mv_provider_allocations_summary AS s ORDER BY 1"),
	)
}

// quiet discards the logs, for tests with many runs.
func (w *fixture) quiet() { w.log = logr.Discard() }

// list runs a query that returns one text column.
func (w *fixture) list(sql string) []string {
	w.t.Helper()
	rows, err := w.database.Pool.Query(w.t.Context(), sql)
	if err != nil {
		w.t.Fatal(err)
	}
	texts, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil {
		w.t.Fatal(err)
	}
	return texts
}

// hours returns "hour state rows final-rows" for each hour that a run has recorded.
func (w *fixture) hours() []string {
	w.t.Helper()
	return w.list(`SELECT extract(epoch FROM l.hour - '2026-04-01T00:00:00Z')::bigint / 3600 || ' ' || l.state || ' ' || l.row_count || ' '
		|| (SELECT count(*) FROM provider_allocations AS a WHERE a.hour = l.hour AND a.is_finalized) FROM allocation_hours AS l ORDER BY l.hour`)
}

func (w *fixture) costJob() *v1alpha1.CostJob {
	w.t.Helper()
	costJob := &v1alpha1.CostJob{}
	if err := w.kube.Get(w.t.Context(), w.settings.CostJob, costJob); err != nil {
		w.t.Fatal(err)
	}
	return costJob
}

// events lists reason and message of every event.
func (w *fixture) events() []string {
	w.t.Helper()
	list := &corev1.EventList{}
	if err := w.kube.List(w.t.Context(), list); err != nil {
		w.t.Fatal(err)
	}
	all := make([]string, 0, len(list.Items))
	for _, e := range list.Items {
		all = append(all, e.Reason+": "+e.Message)
	}
	return all
}

func priceBook(namespace, name string, active bool) *v1alpha1.PriceBook {
	// Derive the UID from the name.
	uid := fmt.Sprintf("00000000-0000-4000-8000-%012x", []byte(namespace + name)[len(namespace+name)-3:])
	return &v1alpha1.PriceBook{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name, UID: types.UID(uid), Generation: 1},
		Spec: v1alpha1.PriceBookSpec{
			Currency: "EUR", ValuationMode: v1alpha1.ValuationModeCurrency, Rates: &v1alpha1.PriceRates{CPUHour: "0.031"},
		},
		Status: v1alpha1.PriceBookStatus{Active: active},
	}
}

// openCost is a fake OpenCost server. By default it returns defaultWorkloads.
type openCost struct {
	*httptest.Server

	mu        sync.Mutex
	handlers  map[time.Time]func(http.ResponseWriter, *http.Request) // Overrides by hour.
	requested []time.Time
}

func newOpenCost(t *testing.T) *openCost {
	o := &openCost{handlers: map[time.Time]func(http.ResponseWriter, *http.Request){}}
	o.Server = httptest.NewServer(http.HandlerFunc(o.serve))
	t.Cleanup(o.Close)
	return o
}

func (o *openCost) serve(w http.ResponseWriter, r *http.Request) {
	from, _, _ := strings.Cut(r.URL.Query().Get("window"), ",")
	h, err := time.Parse(time.RFC3339, from)
	if err != nil {
		http.Error(w, "illegal window", http.StatusBadRequest)
		return
	}

	o.mu.Lock()
	o.requested = append(o.requested, h)
	handler, ok := o.handlers[h]
	o.mu.Unlock()

	if ok {
		handler(w, r)
		return
	}
	items(h, defaultWorkloads(h)...)(w, r)
}

// respond overrides the handler for hour n. Nil restores the default.
func (o *openCost) respond(n int, how func(http.ResponseWriter, *http.Request)) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if how == nil {
		delete(o.handlers, at(n))
		return
	}
	o.handlers[at(n)] = how
}

// takeRequested returns the hours requested since the last call.
func (o *openCost) takeRequested() []int {
	o.mu.Lock()
	defer o.mu.Unlock()
	hours := make([]int, 0, len(o.requested))
	for _, h := range o.requested {
		hours = append(hours, int(h.Sub(at(0))/time.Hour))
	}
	o.requested = nil
	return hours
}

// defaultWorkloads returns three workloads whose CPU usage depends on the hour.
func defaultWorkloads(h time.Time) []string {
	n := h.Hour()
	return []string{
		fmt.Sprintf("shop/web-1/app web %d.25", n),
		fmt.Sprintf("shop/web-2/app web 0.%05d", n+1),
		fmt.Sprintf("ml/train/cuda job %d", n%3+1),
	}
}

// items responds with workloads given as "name controller cores".
func items(h time.Time, workloads ...string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		_, _ = fmt.Fprint(w, document(h, workloads...))
	}
}

func document(h time.Time, workloads ...string) string {
	all := make([]string, 0, len(workloads))
	for _, workload := range workloads {
		part := strings.Fields(workload)
		all = append(all, fmt.Sprintf(`%q:{"name":%q,"properties":{"controller":%q,"controllerKind":"deployment"},"window":{"start":%q,"end":%q},`+
			`"start":%q,"end":%q,"minutes":60,"cpuCoreUsageAverage":%s,"ramByteUsageAverage":1.5,"networkTransferBytes":7}`,
			part[0], part[0], part[1], stamp(h), stamp(h.Add(time.Hour)), stamp(h), stamp(h.Add(time.Hour)), part[2]))
	}
	return `{"code":200,"status":"success","data":[{` + strings.Join(all, ",") + `}]}`
}

func stamp(t time.Time) string { return t.UTC().Format(time.RFC3339) }

// serverError responds like an OpenCost whose metrics source is unavailable.
func serverError(w http.ResponseWriter, _ *http.Request) {
	w.WriteHeader(http.StatusInternalServerError)
	_, _ = fmt.Fprint(w, `{"code":500,"data":null,"message":"Error: no metrics"}`)
}

// truncated responds with the first two thirds of the default body.
func truncated(h time.Time) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		whole := document(h, defaultWorkloads(h)...)
		_, _ = fmt.Fprint(w, whole[:len(whole)*2/3])
	}
}

package pricelists

import (
	"math"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr/testr"
	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/retention"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/billing/verify"
	"github.com/provider-finops/provider-finops/internal/billing/whatif"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	corebill "github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
	"github.com/provider-finops/provider-finops/internal/testkit/promtest"
)

// trialStart leaves four hours of the month, from 20:00.
var trialStart = month.To.Add(-4 * time.Hour)

// trialSeries has two pods. Two instances of kube-state-metrics report their requests, as in
// https://github.com/kubecost/kubecost/issues/36, and the shop has the native sidecar of
// https://github.com/opencost/opencost/pull/4002.
//
//	      request  use         core-hours
//	shop  2 + 1    1, 1, 5, 5  3, 3, 5, 5
//	lab   2        0.5         2, 2, 1.5, 2
//
// The lab's request is NaN for 15 minutes of the third hour, which holds its last two.
func trialSeries() (all []promtest.Series) {
	add := func(name, labels string, value func(minute int) float64) {
		series := promtest.Series{Name: name, Labels: map[string]string{}}
		for pair := range strings.FieldsSeq(labels) {
			label, text, _ := strings.Cut(pair, "=")
			series.Labels[label] = text
		}
		for minute := -20; minute < 9*60; minute++ {
			at := trialStart.Add(time.Duration(minute)*time.Minute + 30*time.Second)
			series.Samples = append(series.Samples, promtest.Sample{Time: at, Value: value(minute)})
		}
		all = append(all, series)
	}
	constant := func(value float64) func(int) float64 { return func(int) float64 { return value } }
	const kubelet, shop, lab = "job=kubelet instance=node ", "namespace=shop pod=web ", "namespace=lab pod=job "
	add("up", kubelet, constant(1))
	add("container_cpu_usage_seconds_total", kubelet+shop+"id=/web", func(minute int) float64 { return float64(1e5 + 60*minute + 240*max(0, minute-119)) })
	add("container_cpu_usage_seconds_total", kubelet+lab+"id=/job", func(minute int) float64 { return float64(1e5 + 30*minute) })
	for _, state := range []string{"job=kube-state-metrics instance=a ", "job=kube-state-metrics instance=b "} {
		add("up", state, constant(1))
		add("kube_pod_status_phase", state+shop+"phase=Running", constant(1))
		add("kube_pod_status_phase", state+lab+"phase=Running", constant(1))
		add("kube_pod_container_resource_requests", state+shop+"container=web resource=cpu", constant(2))
		add("kube_pod_init_container_resource_requests", state+shop+"container=istio-proxy resource=cpu", constant(1))
		add("kube_pod_init_container_info", state+shop+"container=istio-proxy restart_policy=Always", constant(1))
		add("kube_pod_container_resource_requests", state+lab+"container=job resource=cpu", func(minute int) float64 {
			if minute >= 130 && minute < 145 {
				return math.NaN()
			}
			return 2
		})
	}
	return all
}

// TestTrial takes the starter's meters and example prices to a statement at other prices. Each test
// case starts at the end of the month, while the lab is held.
func TestTrial(t *testing.T) {
	server := promtest.Start(t)
	server.Load(t, trialSeries()...)
	for name, test := range map[string]func(cluster){
		"HoldExpires": testHoldExpires, "HoldOutlastsTheClose": testHoldOutlastsTheClose, "Restore": testRestore, "Retention": testRetention,
	} {
		t.Run(name, func(t *testing.T) {
			c := cluster{T: t, kube: apitest.Client(t), db: billingtest.New(t), prometheus: server.URL, start: trialStart}
			c.apply("testdata/trial")
			c.reconcile()
			c = c.runAfter(0)
			c.wantRows(heldHours, "lab 22 invalid", "lab 23 previous_hour")
			test(c)
		})
	}
}

const (
	heldHours = `SELECT concat_ws(' ', namespace, to_char(hour AT TIME ZONE 'UTC', 'HH24'), cause) FROM custom_doubts WHERE held AND hour < $1 ORDER BY 1`
	coreHours = `SELECT namespace || ' ' || trim_scale(sum(total) / 3600) FROM custom_usage WHERE meter = 'cpu' AND hour < $1 GROUP BY namespace ORDER BY 1`
)

// A re-rating during the hold reaches only the final hours, so the others need a second one.
func testHoldExpires(c cluster) {
	c.rerate("first")
	c = c.runAfter(3 * time.Hour)
	c.wantRows(heldHours)
	c.wantRows(coreHours, "lab 7.5", "shop 16")
	c.wantBlockers("ExamplePrices", "HoursMissing")
	c.rerate("second")
	c.wantStatements(month.Month(), []string{"HoursMissing"}, "lab 15.00", "shop 32.00")
	c.verify(verify.Request{})
}

// The shop is re-rated for more hours than the lab, whose held hours at example prices then block
// the next close.
func testHoldOutlastsTheClose(c cluster) {
	c.rerate("first")
	c.wantStatements(month.Month(), statements.Waivable, "lab 8.00", "shop 32.00")
	c.correctMinimum()
	c = c.runAfter(time.Hour)
	c.later = 32 * 24 * time.Hour
	may := statements.CloseRequest{Month: month.Month().Next(), Now: c.clock().Now(), Allow: statements.Waivable}
	_, err := statements.Close(c.Context(), c.db.Store, may)
	if err == nil || !strings.Contains(err.Error(), "--period 2026-04 --from 2026-04-30T22 --to 2026-05-01T00") {
		c.Fatalf("got %v, want a blocker for the example prices of the held hours", err)
	}
	c.rerate("second")
	c.rerateMonth("may", may.Month, "0")
	c.wantStatements(may.Month, statements.Waivable, "lab 8.00", "shop 0.00")
}

// The backup is from during the hold, so the restore loses its release and the re-rating.
func testRestore(c cluster) {
	backup, err := exec.CommandContext(c.Context(), "pg_dump", "--no-owner", c.db.DSN).Output()
	c.must(err)
	c.correctMinimum()
	c = c.runAfter(time.Hour)
	c.rerate("prices")
	c.wantBlockers()

	c.restore(string(backup))
	c.wantRows(heldHours, "lab 22 invalid", "lab 23 previous_hour")
	c = c.runAfter(2 * time.Hour)
	c.wantRows(coreHours, "lab 8", "shop 16")
	c.wantBlockers("ExamplePrices")
	c.rerate("prices")
	c.wantStatements(month.Month(), nil, "lab 16.00", "shop 32.00")
	c.verify(verify.Request{})
}

// Retention keeps held usage, and dropping re-rated usage changes no amount.
func testRetention(c cluster) {
	c.retain()
	c.wantRows(coreHours, "lab 7.5", "shop 16")
	c.correctMinimum()
	c = c.runAfter(time.Hour)
	c.rerate("prices")
	c.retain()
	c.wantRows(coreHours)
	_, err := statements.Rerate(c.Context(), c.db.Store, c.rerateRequest("too-late", month.Month(), "3"))
	if err == nil || !strings.Contains(err.Error(), "DataDropped") {
		c.Errorf("re-rating dropped usage: got %v, want DataDropped", err)
	}
	c.wantStatements(month.Month(), nil, "lab 16.00", "shop 32.00")
}

// runAfter runs the collectors some time after the end of the month, and returns the cluster at that time.
func (c cluster) runAfter(d time.Duration) cluster {
	c.later = d
	c.collect()
	c.charge()
	return c
}

// correctMinimum bridges the NaNs, which makes the lab's third hour 2 core-hours. The new query
// lacks sidecars, which must not change the shop's final hours.
func (c cluster) correctMinimum() {
	var m v1alpha1.CustomMeter
	c.must(c.kube.Get(c.Context(), client.ObjectKey{Name: "cpu"}, &m))
	m.Spec.Prometheus.MinimumQuery = `max by (namespace, pod) (max_over_time(kube_pod_container_resource_requests{resource="cpu"}[20m]))`
	c.must(c.kube.Update(c.Context(), &m))
}

func (c cluster) rerateRequest(id string, m corebill.Month, price string) statements.RerateRequest {
	prices, err := whatif.ParsePrices([]byte(`{"apiVersion": "finops.stakater.com/v1alpha1", "kind": "PriceBook", "metadata": {"name": "own"},
		"spec": {"currency": "EUR", "valuationMode": "currency", "customRates": [{"meter": "cpu", "price": "` + price + `"}]}}`))
	c.must(err)
	return statements.RerateRequest{
		Booking: statements.Booking{ID: id, Reason: "Replace example prices", Now: c.clock().Now()}, Month: m, Prices: prices, MaxAmount: 1000e6,
	}
}

// rerate prices the month at 2.00 per core-hour.
func (c cluster) rerate(id string) {
	c.Helper()
	c.rerateMonth(id, month.Month(), "2")
}

func (c cluster) rerateMonth(id string, m corebill.Month, price string) {
	c.Helper()
	_, err := statements.Rerate(c.Context(), c.db.Store, c.rerateRequest(id, m, price))
	c.must(err)
}

// restore replaces the database with the output of pg_dump.
func (c cluster) restore(backup string) {
	dsn := pgtest.Empty(c.T)
	billingtest.LoadDump(c.T, dsn, backup)
	pool, err := postgres.NewPool(c.Context(), postgres.Config{DSN: dsn})
	c.must(err)
	c.Cleanup(pool.Close)
	c.db.DB = pgtest.DB{Pool: pool, DSN: dsn}
	c.db.Store.Pool = pool
}

// retain drops the usage of the month, as a run 40 days later would.
func (c cluster) retain() {
	c.later = 40 * 24 * time.Hour
	c.must(retention.Run(c.Context(), retention.Settings{ClusterID: billingtest.Cluster, AllocationDays: 31}, true, c.clock(), testr.New(c.T), c.db.Pool))
}

func (c cluster) want(what string, got, want []string) {
	c.Helper()
	if diff := cmp.Diff(want, got, cmpopts.EquateEmpty()); diff != "" {
		c.Errorf("%s: -want, +got:\n%s", what, diff)
	}
}

// wantRows compares the result of a query whose parameter is the end of the month.
func (c cluster) wantRows(sql string, want ...string) {
	c.Helper()
	got, err := postgres.All[string](c.Context(), c.db.Pool, postgres.NewQuery("read rows", sql, month.To))
	c.must(err)
	c.want(sql, got, want)
}

func (c cluster) wantBlockers(want ...string) {
	c.Helper()
	preview, err := statements.ReadPreview(c.Context(), c.db.Store, statements.CloseRequest{Month: month.Month(), Now: c.clock().Now()})
	c.must(err)
	var got []string
	for _, b := range preview.Blockers {
		c.Log(b)
		got = append(got, b.Reason)
	}
	slices.Sort(got)
	c.want("blockers", got, want)
}

// wantStatements closes a month and compares its totals.
func (c cluster) wantStatements(m corebill.Month, allow []string, want ...string) {
	c.Helper()
	result, err := statements.Close(c.Context(), c.db.Store, statements.CloseRequest{Month: m, Now: c.clock().Now(), Allow: allow})
	c.must(err)
	var got []string
	for _, s := range result.Statements {
		got = append(got, s.Addressee()+" "+s.Total)
	}
	c.want("statements", got, want)
}

package badinput

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/yaml"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/allocation"
	"github.com/provider-finops/provider-finops/internal/clients/opencost"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// accepted is the outcome of valid input.
const accepted = "accepted"

// An action submits input and returns the outcome, usually the message a user
// sees. Asynchronous actions poll until the outcome equals want.
type action func(t *testing.T, f *fixture, want string) string

// parseManifest decodes a manifest, substituting and defaulting its NAMESPACE.
func parseManifest(t *testing.T, namespace, manifest string) *unstructured.Unstructured {
	t.Helper()
	u := &unstructured.Unstructured{}
	if err := yaml.Unmarshal([]byte(strings.ReplaceAll(manifest, "NAMESPACE", namespace)), &u.Object); err != nil {
		t.Fatalf("cannot read manifest: %v\n%s", err, manifest)
	}
	if u.GetNamespace() == "" {
		u.SetNamespace(namespace)
	}
	return u
}

func (f *fixture) create(t *testing.T, namespace string, manifests ...string) {
	t.Helper()
	for _, m := range manifests {
		if err := f.Create(t.Context(), parseManifest(t, namespace, m)); err != nil {
			t.Fatal(err)
		}
	}
}

// apply creates an object and checks that it exists only if it was accepted.
func apply(manifest string) action {
	return func(t *testing.T, f *fixture, _ string) string {
		t.Helper()
		ns := apitest.Namespace(t, f)
		u := parseManifest(t, ns, manifest)
		err := f.Create(t.Context(), u)
		exists := f.Get(t.Context(), client.ObjectKeyFromObject(u), u) == nil
		if exists != (err == nil) {
			t.Errorf("Create() = %v, but object exists = %t", err, exists)
		}
		if err == nil {
			if err := f.Delete(t.Context(), u); err != nil {
				t.Errorf("cannot delete the object: %v", err)
			}
			return accepted
		}
		return strings.ReplaceAll(rejectionMessage(err), ns, "NAMESPACE")
	}
}

// reconcile creates objects and returns the Ready condition of the last one.
func reconcile(manifests ...string) action {
	return func(t *testing.T, f *fixture, want string) string {
		t.Helper()
		ns := apitest.Namespace(t, f)
		f.create(t, ns, manifests...)
		return f.waitForReady(t, parseManifest(t, ns, manifests[len(manifests)-1]), want)
	}
}

// waitForReady polls until the Ready condition equals want, and returns its last
// value.
func (f *fixture) waitForReady(t *testing.T, u *unstructured.Unstructured, want string) string {
	t.Helper()
	ns, got := u.GetNamespace(), ""
	f.poll(t, want, func(ctx context.Context) string {
		if err := f.Get(ctx, client.ObjectKeyFromObject(u), u); err != nil {
			return err.Error()
		}
		got = condition(u, "Ready")
		return strings.ReplaceAll(got, ns, "NAMESPACE")
	})
	return strings.ReplaceAll(got, ns, "NAMESPACE")
}

// poll calls get until it returns want, for at most a minute.
func (*fixture) poll(t *testing.T, want string, get func(context.Context) string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	for get(ctx) != want {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}
	}
}

func condition(u *unstructured.Unstructured, kind string) string {
	all, _, _ := unstructured.NestedSlice(u.Object, "status", "conditions")
	for _, c := range all {
		c, ok := c.(map[string]any)
		if ok && c["type"] == kind {
			return fmt.Sprintf("%s: %s", c["reason"], c["message"])
		}
	}
	return "condition not set"
}

// schedule creates a CostJob and returns its CronJob's schedule and its
// effective-schedule annotation.
func schedule(interval string) action {
	return func(t *testing.T, f *fixture, want string) string {
		t.Helper()
		ns := apitest.Namespace(t, f)
		f.create(t, ns, fmt.Sprintf("apiVersion: finops.stakater.com/v1alpha1\nkind: CostJob\nmetadata: {name: hourly}\nspec: {interval: %q}\n", interval))
		got := ""
		f.poll(t, want, func(ctx context.Context) string {
			cron, job := &batchv1.CronJob{}, &v1alpha1.CostJob{}
			if err := f.Get(ctx, client.ObjectKey{Namespace: ns, Name: "hourly-cronjob"}, cron); err != nil {
				return err.Error()
			}
			if err := f.Get(ctx, client.ObjectKey{Namespace: ns, Name: "hourly"}, job); err != nil {
				return err.Error()
			}
			got = cron.Spec.Schedule + ", annotation: " + job.Annotations[v1alpha1.AnnotationEffectiveSchedule]
			return got
		})
		return got
	}
}

// elect creates a PriceBook for each value of the active annotation and returns
// the value that wins. It deletes them afterwards, because the election is
// cluster-wide.
func elect(annotations ...string) action {
	return func(t *testing.T, f *fixture, want string) string {
		t.Helper()
		ns := apitest.Namespace(t, f)
		for i, a := range annotations {
			m := strings.Replace(fmt.Sprintf(priceBook, "EUR", "1"), "tariff", fmt.Sprintf("book-%d", i), 1)
			u := parseManifest(t, ns, m)
			u.SetAnnotations(map[string]string{"finops.stakater.com/active": a})
			if err := f.Create(t.Context(), u); err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() {
				if err := f.Delete(context.Background(), u); err != nil {
					t.Error(err)
				}
			})
		}
		got := ""
		f.poll(t, want, func(ctx context.Context) string {
			books := &v1alpha1.PriceBookList{}
			if err := f.List(ctx, books, client.InNamespace(ns)); err != nil {
				return err.Error()
			}
			var active []string
			for i := range books.Items {
				if books.Items[i].Status.Active {
					active = append(active, fmt.Sprintf("%q", books.Items[i].Annotations["finops.stakater.com/active"]))
				}
			}
			got = strings.Join(active, ", ")
			return got
		})
		return got
	}
}

// configure parses a collector's environment with one variable overridden.
func configure[S any](from func(func(string) string) (S, error), name, value string) action {
	return func(*testing.T, *fixture, string) string {
		environment := map[string]string{
			"COSTJOB_NAMESPACE": "finops", "COSTJOB_NAME": "hourly", "POSTGRES_CONNECTION_STRING": "postgres://db", "OPENCOST_CONNECTION_STRING": "http://opencost:9003",
			name: value,
		}
		if _, err := from(func(name string) string { return environment[name] }); err != nil {
			return err.Error()
		}
		return accepted
	}
}

// connect opens a database. In dsn, SERVER, USER and NAME stand for the test
// server's address, user and database, and FOLDER for a temporary directory.
func connect(dsn string) action {
	return func(t *testing.T, _ *fixture, _ string) string {
		t.Helper()
		server := pgtest.Admin(t)
		database, _, _ := strings.Cut(pgtest.Empty(t), "?")
		expand := []string{
			"SERVER", fmt.Sprintf("%s:%d", server.Host, server.Port), "NAME", database[strings.LastIndexByte(database, '/')+1:], "USER", server.User, "FOLDER", t.TempDir(),
		}
		mask := []string{expand[1], "SERVER", expand[3], "NAME", "user=" + server.User, "user=USER", expand[7], "FOLDER"}
		for _, message := range []string{"cannot assign requested address", "address family not supported by protocol"} { // Hosts without IPv6.
			mask = append(mask, message, "connection refused")
		}
		dsn := strings.NewReplacer(expand...).Replace(dsn)
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		pool, err := postgres.Open(ctx, postgres.Config{DSN: dsn})
		if err != nil {
			return strings.NewReplacer(mask...).Replace(err.Error())
		}
		pool.Close()
		return accepted
	}
}

// queryOpenCost returns the credentials and path that a client for url requests.
func queryOpenCost(url string) action {
	return func(t *testing.T, _ *fixture, _ string) string {
		t.Helper()
		requested := ""
		server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			user, password, _ := r.BasicAuth()
			requested = strings.TrimPrefix(user+":"+password+"@", ":@") + r.URL.Path
		}))
		defer server.Close()
		address := strings.TrimPrefix(server.URL, "http://")
		c, err := opencost.New(strings.ReplaceAll(url, "SERVER", address), opencost.Options{Timeout: time.Minute})
		if err != nil {
			return strings.ReplaceAll(err.Error(), address, "SERVER")
		}
		for range c.Allocations(t.Context(), opencost.Query{Start: pinned, End: pinned.Add(time.Hour), Aggregate: "namespace,pod,container", Step: "1h"}) {
			break // Only the request matters, not the invalid empty response.
		}
		return requested
	}
}

// pinned is the hour that the collectors process in these tests.
var pinned = time.Date(2026, time.April, 1, 10, 0, 0, 0, time.UTC)

// item is a valid OpenCost allocation.
const item = `"default/api-1/main":{"name":"default/api-1/main","properties":{"cluster":"one","node":"n","container":"main","controller":"api","controllerKind":"deployment","namespace":"default","pod":"api-1"},` +
	`"window":{"start":"2026-04-01T10:00:00Z","end":"2026-04-01T11:00:00Z"},"start":"2026-04-01T10:00:00Z","end":"2026-04-01T11:00:00Z","minutes":60,` +
	`"cpuCores":0.5,"cpuCoreRequestAverage":0.5,"cpuCoreUsageAverage":0.25,"cpuCoreHours":0.5,"cpuCost":0.01,"gpuCount":0,"gpuHours":0,"ramByteUsageAverage":1048576,"ramByteHours":1048576,"pvByteHours":0,` +
	`"networkTransferBytes":10,"networkReceiveBytes":20,"totalCost":0.01}`

// collectItem collects an hour that contains item, edited by old/new string pairs.
func collectItem(changes ...string) action { return collectAt(pinned, changes...) }

func collectAt(scheduled time.Time, changes ...string) action {
	return collectResponse(scheduled, http.StatusOK, `{"code":200,"data":[{`+strings.NewReplacer(changes...).Replace(item)+`}]}`)
}

// collectResponse collects an hour from the given response and returns the error
// or the stored rows. A failed run must store no rows.
func collectResponse(scheduled time.Time, code int, body string) action {
	return func(t *testing.T, f *fixture, _ string) string {
		t.Helper()
		cluster := f.newClusterID()
		server := httptest.NewServer(http.HandlerFunc(func(out http.ResponseWriter, _ *http.Request) {
			out.WriteHeader(code)
			_, _ = out.Write([]byte(body))
		}))
		defer server.Close()
		source, err := opencost.New(server.URL, opencost.Options{Timeout: time.Minute})
		if err != nil {
			t.Fatal(err)
		}
		settings, err := allocation.FromEnvironment(func(name string) string {
			return map[string]string{
				"COSTJOB_NAMESPACE": "finops", "COSTJOB_NAME": "hourly", "POSTGRES_CONNECTION_STRING": "postgres://db", "OPENCOST_CONNECTION_STRING": server.URL,
				"HOURS_LOOKBACK": "0", "MAX_BACKFILL_HOURS": "0", "SCHEDULED_TIMESTAMP": scheduled.Format(time.RFC3339), "CLUSTER_ID": cluster,
			}[name]
		})
		if err != nil {
			return err.Error()
		}
		err = (&allocation.Job{
			Settings: settings, Clock: clocktesting.NewFakePassiveClock(pinned.Add(30 * time.Second)), Log: logr.Discard(), Source: source, Kube: collectorKube(),
			Connect: func(ctx context.Context) (*pgxpool.Pool, error) {
				return postgres.Open(ctx, postgres.Config{DSN: f.db.DSN})
			},
		}).Run(t.Context())
		stored := rows(t, f.db.Pool, cluster)
		if err != nil {
			if len(stored) > 0 {
				t.Errorf("the failed run stored rows: %q", stored)
			}
			text, _, _ := strings.Cut(err.Error(), "; it begins ") // Drop the quoted response body.
			return strings.ReplaceAll(text, strings.TrimPrefix(server.URL, "http://"), "SERVER")
		}
		if len(stored) == 0 {
			return "nothing stored, the hour is " + state(t, f.db.Pool, cluster)
		}
		return "stored " + strings.Join(stored, ", ")
	}
}

// collectorKube returns a fake client with the objects that the collector reads.
func collectorKube() client.Client {
	job := &v1alpha1.CostJob{ObjectMeta: metav1.ObjectMeta{Namespace: "finops", Name: "hourly"}}
	book := &v1alpha1.PriceBook{
		ObjectMeta: metav1.ObjectMeta{Namespace: "finops", Name: "tariff", UID: "00000000-0000-4000-8000-0000000000b0", Generation: 1},
		Spec:       v1alpha1.PriceBookSpec{Currency: "EUR", ValuationMode: v1alpha1.ValuationModeCurrency, Rates: &v1alpha1.PriceRates{CPUHour: "1"}},
		Status:     v1alpha1.PriceBookStatus{Active: true},
	}
	return fake.NewClientBuilder().WithScheme(apitest.Scheme()).WithStatusSubresource(job, book).WithObjects(job, book).Build()
}

// rows returns the name, CPU usage and duration of each stored allocation.
func rows(t *testing.T, pool *pgxpool.Pool, cluster string) []string {
	t.Helper()
	found, err := pool.Query(t.Context(), `SELECT name || ': ' || cpu_core_usage_avg || ' for ' || (alloc_end - alloc_start)
		FROM provider_allocations WHERE cluster_id = $1 ORDER BY name`, cluster)
	if err != nil {
		t.Fatal(err)
	}
	names, err := pgx.CollectRows(found, pgx.RowTo[string])
	if err != nil {
		t.Fatal(err)
	}
	return names
}

// state returns the recorded state of the pinned hour.
func state(t *testing.T, pool *pgxpool.Pool, cluster string) string {
	t.Helper()
	var s string
	if err := pool.QueryRow(t.Context(), "SELECT state FROM allocation_hours WHERE cluster_id = $1 AND hour = $2", cluster, pinned).Scan(&s); err != nil {
		t.Fatal(err)
	}
	return s
}

// padding matches the filler in oversized values.
var padding = regexp.MustCompile("x{100,}")

func abbreviate(text string) string { return padding.ReplaceAllString(text, "x…") }

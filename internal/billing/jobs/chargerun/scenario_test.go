package chargerun_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/go-logr/logr/funcr"
	"github.com/jackc/pgx/v5"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/chargerun"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

const aggregation = "namespace,pod,container"

// A scenario is an API server without finops objects, a database and the settings for
// runs against them. Tests share the API server and a run lists all namespaces, so
// they must not run in parallel.
type scenario struct {
	*testing.T

	db         pgtest.DB
	cluster    string
	api        client.Client
	namespace  string
	settings   chargerun.Settings
	requests   *requestRecorder
	allCharged bool // The last run called OnAllCharged.

	logMu sync.Mutex
	log   strings.Builder
}

func newScenario(t *testing.T) *scenario {
	t.Helper()
	return newScenarioOn(t, pgtest.Database(t), "test")
}

// newScenarioOn returns a scenario with its own cluster id in a shared database.
func newScenarioOn(t *testing.T, db pgtest.DB, cluster string) *scenario {
	t.Helper()
	config := apitest.Config(t)
	s := &scenario{T: t, db: db, cluster: cluster, api: apitest.Client(t), requests: &requestRecorder{}}
	s.clear()
	s.namespace = apitest.Namespace(t, s.api)
	s.settings = chargerun.Settings{
		Database:                   postgres.Config{DSN: s.db.DSN},
		ClusterID:                  cluster,
		Aggregation:                aggregation,
		Limits:                     collection.Limits{LookbackHours: 2, BackfillHours: 72, ConfirmAfter: 3 * time.Hour},
		MaxAmount:                  1_000_000_000_000_000,
		VanishedGracePeriod:        72 * time.Hour,
		DatabaseInitTimeout:        2 * time.Minute, // Includes waiting for the lock.
		KubernetesOperationTimeout: 2 * time.Minute,
		StatusUpdateTimeout:        2 * time.Minute,
	}
	config.Wrap(s.requests.wrap)
	s.requests.config = config
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("collector log:\n%s", s.log.String())
		}
	})
	return s
}

// clear deletes the objects of earlier tests.
func (s *scenario) clear() {
	s.Helper()
	var subscriptions v1alpha1.SubscriptionList
	s.must(s.api.List(s.Context(), &subscriptions))
	for i := range subscriptions.Items {
		o := &subscriptions.Items[i]
		o.Finalizers = nil
		s.must(s.api.Update(s.Context(), o))
		s.must(client.IgnoreNotFound(s.api.Delete(s.Context(), o)))
	}
	for _, kind := range []client.ObjectList{&v1alpha1.OfferingList{}, &v1alpha1.PriceBookList{}, &v1alpha1.CostJobList{}} {
		s.must(s.api.List(s.Context(), kind))
		switch list := kind.(type) {
		case *v1alpha1.OfferingList:
			for i := range list.Items {
				s.must(s.api.Delete(s.Context(), &list.Items[i]))
			}
		case *v1alpha1.PriceBookList:
			for i := range list.Items {
				s.must(s.api.Delete(s.Context(), &list.Items[i]))
			}
		case *v1alpha1.CostJobList:
			for i := range list.Items {
				s.must(s.api.Delete(s.Context(), &list.Items[i]))
			}
		}
	}
}

func (s *scenario) must(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

// run runs the collector seven seconds after the start of an hour.
func (s *scenario) run(hourText string) error {
	s.Helper()
	return s.runWith(s.settings, hourText)
}

func (s *scenario) runWith(settings chargerun.Settings, hourText string) error {
	s.Helper()
	settings.Schedule = hour.Schedule{Scheduled: hourText}
	api, err := client.New(s.requests.config, client.Options{Scheme: apitest.Scheme()})
	s.must(err)
	return s.runOn(api, settings, at(hourText).Add(7*time.Second))
}

func (s *scenario) runOn(api client.Client, settings chargerun.Settings, now time.Time) error {
	s.Helper()
	s.allCharged = false
	return chargerun.Run(s.Context(), settings, chargerun.Dependencies{
		Client:       api,
		Clock:        clocktesting.NewFakePassiveClock(now),
		Log:          s.logger(),
		OnAllCharged: func() { s.allCharged = true },
	})
}

func (s *scenario) logger() logr.Logger {
	return funcr.New(func(_, args string) {
		s.logMu.Lock()
		defer s.logMu.Unlock()
		fmt.Fprintln(&s.log, args)
	}, funcr.Options{})
}

func (s *scenario) mustRun(hourText string) {
	s.Helper()
	if err := s.run(hourText); err != nil {
		s.Fatalf("run of %s: %v", hourText, err)
	}
}

func (s *scenario) queryStrings(sql string, args ...any) []string {
	s.Helper()
	rows, err := s.db.Pool.Query(s.Context(), sql, args...)
	s.must(err)
	lines, err := pgx.CollectRows(rows, pgx.RowTo[string])
	s.must(err)
	return lines
}

// charges returns one line per charge: Subscription name, day, hour, source, micros,
// currency and details. A trailing ~ marks a provisional row.
func (s *scenario) charges() []string {
	s.Helper()
	return s.queryStrings(`
		SELECT DISTINCT ON (c.subscription_uid, c.window_start, c.charge_source)
		       concat_ws(' ', v.name, to_char(c.window_start AT TIME ZONE 'UTC', 'DD HH24'), c.charge_source, c.amount_micros, c.currency, c.details)
		       || CASE WHEN c.finalized THEN '' ELSE ' ~' END
		  FROM subscription_charges AS c
		  JOIN subscriptions AS v ON v.cluster_id = c.cluster_id AND v.uid = c.subscription_uid
		 WHERE c.cluster_id = $1
		 ORDER BY c.subscription_uid, c.window_start, c.charge_source`, s.cluster)
}

// dump returns the charges, latest final hours and object versions without their write times.
func (s *scenario) dump() []string {
	s.Helper()
	return slices.Concat(
		s.queryStrings(`
			SELECT (to_jsonb(c) - 'created_at' - 'updated_at')::text FROM subscription_charges AS c
			 ORDER BY cluster_id, subscription_uid, window_start, charge_source`),
		s.queryStrings(`SELECT (to_jsonb(w) - 'updated_at')::text FROM subscription_watermarks AS w ORDER BY cluster_id, subscription_uid`),
		s.queryStrings(`SELECT (to_jsonb(v) - 'valid_from')::text FROM offerings AS v ORDER BY cluster_id, id`),
		s.queryStrings(`SELECT (to_jsonb(v) - 'valid_from')::text FROM subscriptions AS v ORDER BY cluster_id, id`),
	)
}

// watermarks returns the day and hour through which each Subscription is finalized.
func (s *scenario) watermarks() []string {
	s.Helper()
	return s.queryStrings(`SELECT to_char(finalized_through AT TIME ZONE 'UTC', 'DD HH24') FROM subscription_watermarks ORDER BY subscription_uid`)
}

func (s *scenario) events() []string {
	s.Helper()
	var list corev1.EventList
	s.must(s.api.List(s.Context(), &list, client.MatchingFields{"involvedObject.namespace": s.namespace}))
	reasons := make([]string, 0, len(list.Items))
	for _, e := range list.Items {
		reasons = append(reasons, e.InvolvedObject.Name+" "+e.Reason)
	}
	slices.Sort(reasons)
	return reasons
}

// A requestRecorder records the API writes of runs, except events. Its hooks are
// called before a request and fail it by returning an error.
type requestRecorder struct {
	config *rest.Config

	mu      sync.Mutex
	writes  []string
	onWrite func(*http.Request) error
	onRead  func(*http.Request) error
}

func (w *requestRecorder) wrap(next http.RoundTripper) http.RoundTripper {
	return roundTrip(func(r *http.Request) (*http.Response, error) {
		if r.Method == http.MethodGet && w.onRead != nil {
			if err := w.onRead(r); err != nil {
				return nil, err
			}
		}
		if r.Method != http.MethodGet && !strings.Contains(r.URL.Path, "/events") {
			if w.onWrite != nil {
				if err := w.onWrite(r); err != nil {
					return nil, err
				}
			}
			w.mu.Lock()
			w.writes = append(w.writes, r.Method+" "+r.URL.Path)
			w.mu.Unlock()
		}
		return next.RoundTrip(r)
	})
}

func (w *requestRecorder) takeWrites() []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	lines := w.writes
	w.writes = nil
	return lines
}

type roundTrip func(*http.Request) (*http.Response, error)

func (f roundTrip) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

func at(text string) time.Time {
	t, err := time.Parse(time.RFC3339, text)
	if err != nil {
		panic(err)
	}
	return t
}

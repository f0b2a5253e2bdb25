package allocation

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
)

const hourRulesSQL = "SELECT cpu_average || ' ' || name_matching FROM allocation_hours ORDER BY hour"

// Each hour records the rules for interpreting its rows: whether CPU is averaged over
// the whole hour ("window") or the pod's run time ("lifetime"), and the version of
// workload name matching (0 in earlier releases, now 1).
func TestHourRecordsItsRules(t *testing.T) {
	cases := map[string]struct {
		source      collection.DataSource
		aggregation string
		want        string
	}{
		"Prometheus":       {collection.SourcePrometheus, collection.DefaultAggregation, "window 1"},
		"MergedContainers": {collection.SourcePrometheus, "cluster,namespace,pod", "window 1"},
		"MergedPods":       {collection.SourcePrometheus, "namespace,container,label:pod", "lifetime 1"},
		"Collector":        {collection.SourceCollector, collection.DefaultAggregation, "lifetime 1"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			w := newFixture(t)
			w.settings.DataSource, w.settings.Aggregation, w.settings.Limits.LookbackHours = tc.source, tc.aggregation, 1
			w.collect(10)
			if diff := cmp.Diff([]string{tc.want, tc.want}, w.list(hourRulesSQL)); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

func TestRulesChangeOnlyWithRefetchedRows(t *testing.T) {
	w := newFixture(t)
	w.settings.Limits.LookbackHours = 1
	w.collect(10)
	w.list("UPDATE allocation_hours SET cpu_average = DEFAULT, name_matching = DEFAULT RETURNING state")

	w.opencost.respond(10, items(at(10)))
	w.collect(10)
	if diff := cmp.Diff([]string{"lifetime 0", "lifetime 0"}, w.list(hourRulesSQL)); diff != "" {
		t.Errorf("after an empty response: -want, +got:\n%s", diff)
	}

	w.opencost.respond(10, nil)
	w.collect(10)
	if diff := cmp.Diff([]string{"lifetime 0", "window 1"}, w.list(hourRulesSQL)); diff != "" {
		t.Errorf("only the provisional hour takes the new rules: -want, +got:\n%s", diff)
	}
	w.checkInvariants(10)
}

// halfHourPod responds with a pod that ran for the first half of the hour on four
// GPUs, with a CPU average of 1 and a GPU usage of 0.2.
func halfHourPod(h time.Time) http.HandlerFunc {
	body := strings.Replace(document(h, "batch/etl-1/app etl 1"),
		stamp(h.Add(time.Hour))+`","minutes":60`,
		stamp(h.Add(30*time.Minute))+`","minutes":30,"gpuCount":4,"gpuUsageAverage":0.2`, 1)
	return func(w http.ResponseWriter, _ *http.Request) { _, _ = fmt.Fprint(w, body) }
}

// Prometheus averages CPU over the hour (1 x 3600 s) and reports usage per GPU (4 x 0.2
// x 1800 s). OpenCost's own collector averages over the run time (1 x 1800 s) and
// reports the usage of all GPUs together (0.2 x 1800 s).
func TestDailyUsageByDataSource(t *testing.T) {
	cases := map[string]struct {
		source collection.DataSource
		runs   []int
		want   string // Core-seconds and GPU-seconds.
	}{
		"FinalAtOnce":         {collection.SourcePrometheus, []int{11}, "3600 1440"},
		"FetchedAgain":        {collection.SourcePrometheus, []int{10, 11}, "3600 1440"},
		"NeverFetchedAgain":   {collection.SourcePrometheus, []int{10}, "3600 1440"},
		"Collector":           {collection.SourceCollector, []int{10, 11}, "1800 360"},
		"CollectorNeverAgain": {collection.SourceCollector, []int{10}, "1800 360"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			w := newFixture(t)
			w.settings.DataSource, w.settings.Limits.LookbackHours = tc.source, 1
			w.opencost.respond(10, halfHourPod(at(10)))
			w.collect(tc.runs...)
			scope := postgres.Scope{ClusterID: w.settings.ClusterID, Aggregation: w.settings.Aggregation}
			if _, err := postgres.FinalizeRemaining(t.Context(), w.database.Pool, scope, postgres.FinalizeBounds{Pinned: at(100), Oldest: at(28)}, at(100)); err != nil {
				t.Fatal(err)
			}
			got := w.list("SELECT cpu_core_seconds || ' ' || gpu_seconds FROM allocation_days WHERE namespace = 'batch'")
			if diff := cmp.Diff([]string{tc.want}, got); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

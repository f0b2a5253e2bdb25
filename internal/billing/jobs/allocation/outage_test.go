package allocation

import (
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

// noUsage responds like an OpenCost that gets no cAdvisor metrics.
func noUsage(n int) http.HandlerFunc {
	return edited(n, `"ramByteUsageAverage":1.5`, `"ramByteUsageAverage":0`)
}

// edited responds with one item that used no CPU, after a text replacement.
func edited(n int, from, to string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, strings.ReplaceAll(document(at(n), "shop/web-1/app web 0"), from, to))
	}
}

// wantHour checks hour n and the sorted reasons of all events so far. want has the form
// "state [doubt] rows final-rows", where doubt is why usage may be missing. For example,
// "open no_usage 3 0" is an hour that is not final and was last fetched without usage;
// it has three rows, none of them final.
func (w *fixture) wantHour(n int, want string, reasons ...string) {
	w.t.Helper()
	got := w.list(`SELECT concat_ws(' ', state, doubt, row_count,
		(SELECT count(*) FROM provider_allocations AS a WHERE a.hour = l.hour AND is_finalized))
		FROM allocation_hours AS l WHERE hour = '` + stamp(at(n)) + `'`)
	if diff := cmp.Diff([]string{want}, got); diff != "" {
		w.t.Errorf("hour %d: -want, +got:\n%s", n, diff)
	}
	events := w.events()
	for i, e := range events {
		events[i], _, _ = strings.Cut(e, ":")
	}
	slices.Sort(events)
	if diff := cmp.Diff(reasons, events, cmpopts.EquateEmpty()); diff != "" {
		w.t.Errorf("events: -want, +got:\n%s", diff)
	}
}

// Hour 10 has no usage when it is fetched at 11:00. It stays open for three hours, so
// the run at 14:00 either stores late data or finalizes the hour with a warning.
func TestMonitoringOutage(t *testing.T) {
	cases := map[string]struct {
		lastRun            int
		response           http.HandlerFunc
		waiting, confirmed string
	}{
		"NoUsage":          {9, noUsage(10), "open no_usage 1 0", "final no_usage 1 1"},
		"NoUsageKeepsRows": {10, noUsage(10), "open no_usage 3 0", "final no_usage 3 3"},
		"Empty":            {9, items(at(10)), "open no_items 0 0", "empty no_items 0 0"},
		"EmptyKeepsRows":   {10, items(at(10)), "open no_items 3 0", "final no_items 3 3"},
	}
	for name, tc := range cases {
		begin := func(t *testing.T) *fixture {
			w := newFixture(t)
			w.quiet()
			w.settings.Limits.LookbackHours = 1
			w.collect(tc.lastRun)
			w.opencost.respond(10, tc.response)
			w.collect(11)
			w.wantHour(10, tc.waiting, "UsageMissing")
			return w
		}
		t.Run(name+"/LateData", func(t *testing.T) {
			w := begin(t)
			w.checkInvariants(11)
			w.opencost.respond(10, items(at(10), "shop/a/app web 1", "shop/b/app web 2"))
			w.collect(14)
			w.wantHour(10, "final 2 2", "UsageMissing")
		})
		t.Run(name+"/Confirmed", func(t *testing.T) {
			w := begin(t)
			w.collect(13)
			w.wantHour(10, tc.waiting, "UsageMissing")
			w.collect(14)
			w.checkInvariants(14)
			w.wantHour(10, tc.confirmed, "HourIncomplete", "UsageMissing")
		})
	}
}

func TestRecordedOutageStaysProvisional(t *testing.T) {
	n := int(time.Date(2026, 11, 29, 3, 0, 0, 0, time.UTC).Sub(at(0)) / time.Hour)
	w := newFixture(t)
	w.opencost.respond(n, func(rw http.ResponseWriter, r *http.Request) {
		http.ServeFile(rw, r, filepath.Join(recorded, "hour03-outage.json"))
	})
	w.collect(n + 1)
	w.wantHour(n, "open no_usage 15 0", "UsageMissing")
}

func TestHourInProgressKeepsUsageWithoutWarning(t *testing.T) {
	w := newFixture(t)
	w.opencost.respond(10, noUsage(10))
	w.collect(10)
	w.wantHour(10, "open 1 0")
	w.opencost.respond(10, nil)
	w.collect(10)
	w.opencost.respond(10, noUsage(10))
	w.collect(10)
	w.wantHour(10, "open 3 0")
}

func TestEmptyHoursOfTheFirstRun(t *testing.T) {
	w := newFixture(t)
	w.opencost.respond(5, items(at(5)))
	w.opencost.respond(9, items(at(9)))
	w.collect(10, 10)
	w.wantHour(5, "empty 0 0", "UsageMissing")
	w.wantHour(9, "open no_items 0 0", "UsageMissing")
}

func TestOneLateEmptyResponseDoesNotFinalizeRows(t *testing.T) {
	w := newFixture(t)
	w.collect(0)
	w.opencost.respond(0, items(at(0)))
	w.collect(6, 6)
	w.wantHour(0, "open no_items 3 0", "UsageMissing")
	w.collect(12)
	w.wantHour(0, "final no_items 3 3", "HourIncomplete", "UsageMissing")
}

func TestOutageDuringOneShard(t *testing.T) {
	for name, response := range map[string]http.HandlerFunc{"Empty": items(at(9)), "NoUsage": noUsage(9)} {
		t.Run(name, func(t *testing.T) {
			w := newFixture(t)
			w.settings.Limits.LookbackHours = 1
			j := w.costJob()
			j.Spec.Sharding = &v1alpha1.CostJobSharding{NamespacesPerShard: 1, Concurrency: 1}
			if err := w.kube.Update(t.Context(), j); err != nil {
				t.Fatal(err)
			}
			healthy := &namespaced{workloads: defaultWorkloads(at(9))}
			w.opencost.respond(10, healthy.handler(at(10)))
			w.opencost.respond(9, func(rw http.ResponseWriter, r *http.Request) {
				if strings.Contains(r.URL.RawQuery, "shop") {
					response(rw, r)
					return
				}
				healthy.handler(at(9))(rw, r)
			})
			w.fail(10)
			w.wantHour(9, "failed 0 0")

			w.opencost.respond(9, noUsage(9)) // Now for all requests.
			w.collect(10)
			w.wantHour(9, "open no_usage 1 0", "UsageMissing")

			w.opencost.respond(9, healthy.handler(at(9)))
			w.collect(10)
			w.wantHour(9, "final 3 3", "UsageMissing")
		})
	}
}

// With a backfill limit of two hours, the run at 04:00 gives up hours 0 and 1. Fetching
// hour 1 afterwards marks it as late, because its charges may already be final.
func TestGivenUpHoursStayMarked(t *testing.T) {
	w := newFixture(t)
	w.settings.Limits.LookbackHours, w.settings.Limits.BackfillHours = 1, 2
	w.collect(0, 4)
	w.wantHour(0, "final missed 3 3", "HourGivenUp")
	w.wantHour(1, "failed missed 0 0", "HourGivenUp")
	w.wantHour(2, "final 3 3", "HourGivenUp")

	w.settings.Limits.BackfillHours = 10
	w.collect(4)
	w.wantHour(1, "final late 3 3", "HourGivenUp", "HourIncomplete")
}

func TestUnbilledGPUs(t *testing.T) {
	cases := map[string]struct {
		fields, counts string
		reasons        []string
	}{
		"Billed":      {`"gpuCount":1,"gpuUsageAverage":0.8`, "0 0", nil},
		"Unmonitored": {`"gpuCount":1`, "1 0", []string{"GPUUsageMissing"}},
		"Slice":       {`"gpuCount":0,"gpuUsageAverage":0.8`, "0 1", []string{"GPUUsageDropped"}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			w := newFixture(t)
			w.opencost.respond(9, edited(9, `"cpuCoreUsageAverage":0`, tc.fields+`,"cpuCoreUsageAverage":1`))
			w.collect(9, 10, 10)
			w.wantHour(9, "final 1 1", tc.reasons...)
			if got := w.list("SELECT sum(idle_gpu_rows) || ' ' || sum(dropped_gpu_rows) FROM allocation_hours")[0]; got != tc.counts {
				t.Errorf("idle and dropped rows: got %s, want %s", got, tc.counts)
			}
			for _, e := range w.events() {
				if !strings.Contains(e, `"shop/web-1/app"`) {
					t.Errorf("the event does not name the allocation: %s", e)
				}
			}
		})
	}
}

func TestMismeasuredRows(t *testing.T) {
	w := newFixture(t)
	w.opencost.respond(9, items(at(9), "shop/web-1/app web 1", "batch/job-1/run job 0", "batch/job-2/run job 0"))
	w.collect(9, 10, 10)
	w.wantHour(9, "final 3 3", "UsageMismeasured")
	if got := w.list("SELECT sum(no_cpu_rows) || ' ' || sum(no_memory_rows) FROM allocation_hours")[0]; got != "2 0" {
		t.Errorf("rows without CPU and without memory: got %s, want 2 0", got)
	}
	for _, e := range w.events() {
		if !strings.Contains(e, `examples/meters. Allocations: 2, first "batch/job-1/run"`) {
			t.Errorf("the event lacks the remedy or the allocation: %s", e)
		}
	}
}

func TestCoarseAggregationWarns(t *testing.T) {
	w := newFixture(t)
	w.settings.Aggregation = "namespace,controller"
	w.collect(10, 10)
	w.wantHour(9, "final 3 3", "AggregationTooCoarse")
}

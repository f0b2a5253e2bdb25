package allocation

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

// enableIdle sets collectIdle and makes each run cover the given number of past hours.
func (w *fixture) enableIdle(lookback int) {
	w.t.Helper()
	w.settings.Limits.LookbackHours = lookback
	costJob := w.costJob()
	costJob.Spec.CollectIdle = true
	if err := w.kube.Update(w.t.Context(), costJob); err != nil {
		w.t.Fatal(err)
	}
}

// respondIdle overrides only the idle request of hour n.
func (w *fixture) respondIdle(n int, how http.HandlerFunc) {
	w.opencost.respond(n, func(rw http.ResponseWriter, r *http.Request) {
		if r.URL.Query().Get("includeIdle") == "true" {
			how(rw, r)
			return
		}
		items(at(n), defaultWorkloads(at(n))...)(rw, r)
	})
}

// idleCost responds with an idle item that has the given CPU cost.
func idleCost(n int, cost string) http.HandlerFunc {
	body := strings.Replace(document(at(n), "__idle__ none 0"), `"minutes"`, `"cpuCost":`+cost+`,"minutes"`, 1)
	return func(w http.ResponseWriter, _ *http.Request) { _, _ = fmt.Fprint(w, body) }
}

// wantIdle compares "hour micros failures" of the CPU rows.
func (w *fixture) wantIdle(want ...string) {
	w.t.Helper()
	got := w.list(`SELECT concat_ws(' ', extract(hour FROM hour AT TIME ZONE 'UTC'), coalesce(amount_micros::text, '-'), failures)
		FROM idle_hours WHERE meter = 'cpuHour' ORDER BY hour`)
	if !slices.Equal(want, got) {
		w.t.Errorf("idle hours: want %q, got %q", want, got)
	}
}

func TestRecordedIdleCost(t *testing.T) {
	for file, tc := range map[string]struct {
		hour time.Time
		want []string
	}{
		"hour10-idle.json":              {time.Date(2026, 11, 29, 10, 0, 0, 0, time.UTC), []string{"cpuHour 482520 EUR", "gpuHour 950000 EUR", "ramGbHour 411470 EUR"}},
		"negative-idle-overcommit.json": {time.Date(2026, 11, 28, 16, 0, 0, 0, time.UTC), []string{"cpuHour 0 EUR", "gpuHour 0 EUR", "ramGbHour 0 EUR"}},
	} {
		t.Run(file, func(t *testing.T) {
			text, err := os.ReadFile(filepath.Join(recorded, file))
			if err != nil {
				t.Fatal(err)
			}
			w, n := newFixture(t), int(tc.hour.Sub(at(0))/time.Hour)
			w.enableIdle(1)
			w.respondIdle(n, func(rw http.ResponseWriter, _ *http.Request) { _, _ = rw.Write(text) })
			w.collect(n + 1)
			if diff := cmp.Diff(tc.want, w.list("SELECT concat_ws(' ', meter, amount_micros, currency) FROM idle_hours ORDER BY 1")); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
			if events, rows := w.events(), w.list("SELECT name FROM provider_allocations WHERE name = '__idle__'"); len(events)+len(rows) > 0 {
				t.Errorf("got the events %q and the allocations %q", events, rows)
			}
		})
	}
}

// The spec can be ahead of OpenCost, so the rates are those of the status.
func TestIdlePricesAreThoseThatOpenCostHas(t *testing.T) {
	w := newFixture(t)
	w.enableIdle(1)
	var books v1alpha1.PriceBookList
	if err := w.kube.List(t.Context(), &books); err != nil {
		t.Fatal(err)
	}
	book := &books.Items[0]
	book.Status.Active, book.Status.ActivePricing = true, map[string]string{"CPU": "5", "RAM": "0.25", "GPU": "0"}
	for n, conditions := range [][]metav1.Condition{nil, {{Type: "PricingMounted", Status: metav1.ConditionFalse}}} {
		book.Status.Conditions = conditions
		if err := w.kube.Status().Update(t.Context(), book); err != nil {
			t.Fatal(err)
		}
		w.respondIdle(8+n, idleCost(8+n, "30"))
		w.collect(9 + n)
	}
	got := w.list("SELECT concat_ws(' ', own_prices, rate_micros) FROM idle_hours ORDER BY hour, meter")
	if diff := cmp.Diff([]string{"f 5000000", "f 0", "f 250000", "t", "t", "t"}, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

func TestIdleIsRequestedOncePerFinalHour(t *testing.T) {
	w := newFixture(t)
	w.settings.Limits.LookbackHours = 1
	w.collect(9)
	w.wantIdle()
	if diff := cmp.Diff([]int{8, 9}, w.opencost.takeRequested()); diff != "" {
		t.Errorf("without collectIdle: -want, +got:\n%s", diff)
	}

	w.enableIdle(1)
	w.respondIdle(8, idleCost(8, "1.5"))
	w.respondIdle(9, idleCost(9, "2"))
	w.collect(10)
	w.respondIdle(9, idleCost(9, "7"))
	w.collect(10)
	w.wantIdle("8 1500000 0", "9 2000000 0")
	if diff := cmp.Diff([]int{9, 10, 8, 9, 10}, w.opencost.takeRequested()); diff != "" {
		t.Errorf("usage, idle cost, and usage again: -want, +got:\n%s", diff)
	}
	w.checkInvariants(10)
}

// Hour 5 fails, hour 6 has no idle item and hour 7 an absurd one. The run gives up before
// hours 8 and 9, which the next run requests first.
func TestIdleFailuresHoldNothingUp(t *testing.T) {
	w := newFixture(t)
	w.enableIdle(5)
	w.respondIdle(5, serverError)
	w.respondIdle(7, idleCost(7, "1e12"))
	w.respondIdle(8, idleCost(8, "1"))
	w.respondIdle(9, idleCost(9, "2"))
	w.collect(10)
	w.wantIdle("5 - 1", "6 - 1", "7 - 1", "8 - 0", "9 - 0")
	if diff := cmp.Diff([]string{"5 final 3 3", "6 final 3 3", "7 final 3 3", "8 final 3 3", "9 final 3 3", "10 open 3 0"}, w.hours()); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
	const want = "IdleCostMissing: Cannot collect the idle cost of 5 hours (2026-04-01T05:00:00Z to 2026-04-01T09:00:00Z)"
	if events := w.events(); len(events) != 1 || !strings.HasPrefix(events[0], want) || !strings.Contains(events[0], "500") {
		t.Errorf("got the events %q", events)
	}

	w.respondIdle(5, idleCost(5, "3"))
	w.collect(10)
	w.wantIdle("5 3000000 1", "6 - 2", "7 - 2", "8 1000000 0", "9 2000000 0")
}

// Without pod metrics, OpenCost would report the whole cost of the nodes as idle.
func TestNoIdleCostOfDoubtfulHours(t *testing.T) {
	w := newFixture(t)
	w.settings.Limits.LookbackHours = 2
	w.collect(10)
	w.list("UPDATE allocation_hours SET doubt = 'no_usage' WHERE hour = '2026-04-01T08:00:00Z' RETURNING state")
	w.enableIdle(2)
	w.respondIdle(8, idleCost(8, "3"))
	w.respondIdle(9, idleCost(9, "2"))
	w.collect(10)
	w.wantIdle("9 2000000 0")
}

// OpenCost has the prices of the active PriceBook, while the run prefers its own namespace.
func TestIdleCurrency(t *testing.T) {
	active := priceBook("other", "dollars", true)
	active.Spec.Currency = "USD"
	w := newFixture(t, priceBook("finops", "tariff", false), active)
	w.enableIdle(1)
	w.respondIdle(9, idleCost(9, "2"))
	w.collect(10)
	if got := w.list("SELECT DISTINCT currency FROM idle_hours"); !slices.Equal(got, []string{"USD"}) {
		t.Errorf("got the currencies %q", got)
	}
}

package allocation

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// TestHours checks the OpenCost requests and the recorded hours after a sequence of
// runs. collect(10) runs at 10:00 and looks back five hours; each hour has three
// workloads. An hour is shown as "hour state rows final-rows" and is open until it is
// final.
func TestHours(t *testing.T) {
	cases := map[string]struct {
		reason    string
		run       func(w *fixture)
		requested []int // By the last run.
		hours     []string
		failed    string // The error of the last run.
	}{
		"FirstRun": {
			reason:    "The first run fetches the lookback and the current hour.",
			run:       func(w *fixture) { w.collect(10) },
			requested: []int{5, 6, 7, 8, 9, 10},
			hours:     []string{"5 final 3 3", "6 final 3 3", "7 final 3 3", "8 final 3 3", "9 final 3 3", "10 open 3 0"},
		},
		"Hourly": {
			reason:    "The previous hour is fetched again and finalized.",
			run:       func(w *fixture) { w.collect(10, 11); w.opencost.takeRequested(); w.collect(12) },
			requested: []int{11, 12},
			hours:     []string{"5 final 3 3", "6 final 3 3", "7 final 3 3", "8 final 3 3", "9 final 3 3", "10 final 3 3", "11 final 3 3", "12 open 3 0"},
		},
		"FailedHourInTheMiddle": {
			reason: "A failed hour stores no rows and does not affect other hours.",
			run: func(w *fixture) {
				w.opencost.respond(7, truncated(at(7)))
				w.fail(10)
			},
			requested: []int{5, 6, 7, 8, 9, 10},
			hours:     []string{"5 final 3 3", "6 final 3 3", "7 failed 0 0", "8 final 3 3", "9 final 3 3", "10 open 3 0"},
			failed:    `cannot collect 1 of 6 hours, the first of them "2026-04-01T07:00:00Z"`,
		},
		"FailedHourRetried": {
			reason: "The next run fetches it again.",
			run: func(w *fixture) {
				w.opencost.respond(7, serverError)
				w.fail(10)
				w.opencost.respond(7, nil)
				w.opencost.takeRequested()
				w.collect(10)
			},
			requested: []int{7, 10},
			hours:     []string{"5 final 3 3", "6 final 3 3", "7 final 3 3", "8 final 3 3", "9 final 3 3", "10 open 3 0"},
		},
		"FailureOfAnHourThatIsStored": {
			reason: "The stored rows of an hour stay provisional if fetching it again fails.",
			run: func(w *fixture) {
				w.collect(10)
				w.opencost.respond(10, serverError)
				w.opencost.takeRequested()
				w.fail(11)
			},
			requested: []int{10, 11},
			hours:     []string{"5 final 3 3", "6 final 3 3", "7 final 3 3", "8 final 3 3", "9 final 3 3", "10 failed 3 0", "11 open 3 0"},
			failed:    `cannot collect 1 of 2 hours, the first of them "2026-04-01T10:00:00Z"`,
		},
		"EmptyHour": {
			reason: "An empty hour stays open for three hours and is then confirmed as empty.",
			run: func(w *fixture) {
				for _, n := range []int{5, 6, 7} {
					w.opencost.respond(n, items(at(n)))
				}
				w.collect(10)
			},
			requested: []int{5, 6, 7, 8, 9, 10},
			hours:     []string{"5 empty 0 0", "6 empty 0 0", "7 open 0 0", "8 final 3 3", "9 final 3 3", "10 open 3 0"},
		},
		"EmptyHourOutsideTheLookback": {
			reason: "An unconfirmed empty hour is fetched again, even outside the lookback.",
			run: func(w *fixture) {
				w.settings.Limits.LookbackHours = 1
				w.opencost.respond(9, items(at(9)))
				w.collect(10, 11, 12)
				w.opencost.takeRequested()
				w.collect(13)
			},
			requested: []int{9, 12, 13},
			hours:     []string{"9 empty 0 0", "10 final 3 3", "11 final 3 3", "12 final 3 3", "13 open 3 0"},
		},
		"EmptyRefetch": {
			reason: "An empty response deletes nothing, and the stored rows stay provisional.",
			run: func(w *fixture) {
				w.collect(10)
				w.opencost.respond(10, items(at(10)))
				w.opencost.takeRequested()
				w.collect(11)
			},
			requested: []int{10, 11},
			hours:     []string{"5 final 3 3", "6 final 3 3", "7 final 3 3", "8 final 3 3", "9 final 3 3", "10 open 3 0", "11 open 3 0"},
		},
		"Vanished": {
			reason: "A workload that is missing from the second response is deleted.",
			run: func(w *fixture) {
				w.collect(10)
				w.opencost.respond(10, items(at(10), "shop/web-1/app web 1"))
				w.opencost.takeRequested()
				w.collect(11)
			},
			requested: []int{10, 11},
			hours:     []string{"5 final 3 3", "6 final 3 3", "7 final 3 3", "8 final 3 3", "9 final 3 3", "10 final 1 1", "11 open 3 0"},
		},
		"DailyInterval": {
			reason: "The default interval of 24h loses no hour.",
			run: func(w *fixture) {
				w.settings.Limits.LookbackHours = 2
				w.collect(0)
				w.opencost.takeRequested()
				w.collect(24)
			},
			requested: []int{0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20, 21, 22, 23, 24},
			hours: func() []string {
				lines := []string{}
				for n := -2; n < 24; n++ {
					lines = append(lines, fmt.Sprintf("%d final 3 3", n))
				}
				return append(lines, "24 open 3 0")
			}(),
		},
		"SettleDelay": {
			reason: "The previous hour stays open during the settle delay.",
			run: func(w *fixture) {
				w.settings.Limits.SettleDelay = 10 * time.Minute
				w.settings.Limits.LookbackHours = 2
				w.collect(10)
			},
			requested: []int{8, 9, 10},
			hours:     []string{"8 final 3 3", "9 open 3 0", "10 open 3 0"},
		},
		"LateRetry": {
			reason: "Retrying an earlier hour fetches and changes nothing.",
			run: func(w *fixture) {
				w.collect(10, 11)
				w.opencost.takeRequested()
				w.collect(10)
			},
			hours: []string{"5 final 3 3", "6 final 3 3", "7 final 3 3", "8 final 3 3", "9 final 3 3", "10 final 3 3", "11 open 3 0"},
		},
		"ConstraintViolation": {
			reason: "A constraint violation fails only the affected hour.",
			run: func(w *fixture) {
				w.settings.Limits.LookbackHours = 2
				if _, err := w.database.Pool.Exec(w.t.Context(), "ALTER TABLE provider_allocations ADD CONSTRAINT reject_nine_cores CHECK (trunc(cpu_core_usage_avg) <> 9)"); err != nil {
					w.t.Fatal(err)
				}
				w.fail(10)
			},
			requested: []int{8, 9, 10},
			hours:     []string{"8 final 3 3", "9 failed 0 0", "10 open 3 0"},
			failed:    `cannot collect 1 of 3 hours, the first of them "2026-04-01T09:00:00Z"`,
		},
	}

	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			w := newFixture(t)
			tc.run(w)
			if diff := cmp.Diff(tc.requested, w.opencost.takeRequested(), cmpopts.EquateEmpty()); diff != "" {
				t.Errorf("%s\nrequested hours: -want, +got:\n%s", tc.reason, diff)
			}
			if diff := cmp.Diff(tc.hours, w.hours()); diff != "" {
				t.Errorf("%s\nhours: -want, +got:\n%s", tc.reason, diff)
			}
			if last := w.costJob().Status.ExecutionHistory[0]; !strings.HasPrefix(last.Error, tc.failed) || tc.failed == "" && last.Error != "" {
				t.Errorf("%s\nthe run ended with %q, want %q", tc.reason, last.Error, tc.failed)
			}
			if is := w.list("SELECT 'behind' FROM allocation_days d FULL JOIN mv_provider_allocations_summary s USING (cluster_id, aggregation, day, namespace, controller_kind, controller) WHERE d.row_count IS DISTINCT FROM s.row_count"); len(is) > 0 {
				t.Errorf("%s\nthe summary was not refreshed", tc.reason)
			}
		})
	}
}

// TestRunIsIdempotent checks that a second run changes neither the data nor PostgreSQL's write
// counters.
func TestRunIsIdempotent(t *testing.T) {
	w := newFixture(t)
	w.opencost.respond(8, items(at(8)))
	w.collect(10, 11)

	dump, written := w.dump(), pgtest.Changes(t, w.database.Pool)
	w.collect(11)

	if diff := cmp.Diff(dump, w.dump()); diff != "" {
		t.Errorf("-first run, +second run:\n%s", diff)
	}
	if diff := cmp.Diff(written, pgtest.Changes(t, w.database.Pool)); diff != "" {
		t.Errorf("rows were written again: -first run, +second run:\n%s", diff)
	}
}

// TestAbandonedHour checks that hours older than the backfill limit are given up with
// a single event.
func TestAbandonedHour(t *testing.T) {
	w := newFixture(t)
	w.settings.Limits.LookbackHours, w.settings.Limits.BackfillHours = 1, 4
	w.opencost.respond(9, serverError)
	w.opencost.respond(8, items(at(8)))
	w.fail(9)
	w.fail(10)
	w.collect(20, 21)

	// Hour 9 failed, hour 10 was in progress, and no run requested 11 to 15.
	want := []string{"HourGivenUp: 7 hours (2026-04-01T09:00:00Z to 2026-04-01T15:00:00Z) were not collected completely and are too old to be fetched again"}
	if diff := cmp.Diff(want, w.events()); diff != "" {
		t.Errorf("events: -want, +got:\n%s", diff)
	}
	if diff := cmp.Diff([]string{"8 empty 0 0", "9 failed 0 0", "10 final 3 3"}, w.hours()[:3]); diff != "" {
		t.Errorf("hours: -want, +got:\n%s", diff)
	}
	w.checkInvariants(21)
}

func TestPriceBookResolution(t *testing.T) {
	unready := func(b *v1alpha1.PriceBook) *v1alpha1.PriceBook { b.Spec.Rates = nil; return b }

	cases := map[string]struct {
		reason  string
		objects []client.Object
		active  bool // PRICEBOOK_RESOLUTION=active.
		want    []string
		events  []string
	}{
		"OwnAndActive": {
			reason:  "An active PriceBook in the CostJob's namespace causes no warning.",
			objects: []client.Object{priceBook("finops", "tariff", true)},
			want:    []string{"finops/tariff EUR"},
		},
		"OwnButNotActive": {
			reason:  "The namespace's PriceBook is used, with a warning that names both.",
			objects: []client.Object{priceBook("finops", "tariff", false), priceBook("other", "best", true)},
			want:    []string{"finops/tariff EUR"},
			events:  []string{"PriceBookNotActive: allocations are priced with PriceBook finops/tariff; the active one is other/best"},
		},
		"ActiveFirst": {
			reason:  "PRICEBOOK_RESOLUTION=active.",
			objects: []client.Object{priceBook("finops", "tariff", false), priceBook("other", "best", true)},
			active:  true,
			want:    []string{"other/best EUR"},
		},
		"NoneOfItsOwn": {
			reason:  "A namespace without a PriceBook uses the active one.",
			objects: []client.Object{priceBook("other", "best", true), priceBook("other", "worst", false)},
			want:    []string{"other/best EUR"},
		},
		"NeverValid": {
			reason:  "A PriceBook that never had valid rates is skipped.",
			objects: []client.Object{unready(priceBook("finops", "tariff", false)), priceBook("other", "best", true)},
			want:    []string{"other/best EUR"},
		},
		"None": {
			reason:  "Allocations are stored without a price.",
			objects: []client.Object{unready(priceBook("finops", "tariff", true))},
			want:    []string{"none"},
		},
	}

	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			w := newFixture(t, tc.objects...)
			w.settings.ActiveBookFirst = tc.active
			w.settings.Limits.LookbackHours = 0
			w.collect(10)

			got := w.list(`SELECT DISTINCT coalesce(b.namespace || '/' || b.name || ' ' || a.currency, 'none')
				FROM provider_allocations AS a LEFT JOIN pricebooks AS b ON b.id = a.pricebook_id`)
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("%s\nbooks: -want, +got:\n%s", tc.reason, diff)
			}
			if diff := cmp.Diff(tc.events, w.events(), cmpopts.EquateEmpty()); diff != "" {
				t.Errorf("%s\nevents: -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

// TestPriceBookChanges checks that a rate change reprices only provisional hours, and that
// an invalid PriceBook keeps its last valid rates.
func TestPriceBookChanges(t *testing.T) {
	w := newFixture(t)
	w.settings.Limits.LookbackHours = 1
	update := func(change func(*v1alpha1.PriceBook)) {
		t.Helper()
		book := &v1alpha1.PriceBook{}
		if err := w.kube.Get(t.Context(), client.ObjectKey{Namespace: "finops", Name: "tariff"}, book); err != nil {
			t.Fatal(err)
		}
		change(book)
		if err := w.kube.Update(t.Context(), book); err != nil {
			t.Fatal(err)
		}
	}

	w.collect(10)
	update(func(b *v1alpha1.PriceBook) { b.Spec.Rates.CPUHour = "0.04" })
	w.collect(11)
	update(func(b *v1alpha1.PriceBook) { b.Spec.Rates.CPUHour = "99999999999999999999" })
	w.collect(12)

	want := []string{"9 31000", "10 40000", "11 40000", "12 40000"}
	got := w.list(`SELECT extract(epoch FROM a.hour - '2026-04-01T00:00:00Z')::bigint / 3600 || ' ' || b.cpu_hour_micros
		FROM provider_allocations AS a JOIN pricebooks AS b ON b.id = a.pricebook_id GROUP BY a.hour, b.cpu_hour_micros ORDER BY a.hour`)
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("rates by hour: -want, +got:\n%s", diff)
	}
}

// TestScheduledRates checks that an hour gets its own rates when it is collected late, when
// the PriceBook is invalid, and when it is finalized without being fetched again.
func TestScheduledRates(t *testing.T) {
	book := priceBook("finops", "tariff", true)
	book.Status.ActivePricing = map[string]string{"CPU": "0.062", "RAM": "0", "GPU": "0"}
	w := newFixture(t, book)
	w.settings.Limits.LookbackHours = 1
	schedule := func(hour int, rate v1alpha1.Decimal) {
		t.Helper()
		book.Spec.Scheduled = append(book.Spec.Scheduled, v1alpha1.ScheduledRates{
			From: metav1.NewTime(at(hour)), Rates: &v1alpha1.ScheduledPriceRates{CPUHour: rate},
		})
		if err := w.kube.Update(t.Context(), book); err != nil {
			t.Fatal(err)
		}
	}

	w.collect(8)
	schedule(12, "0.07")
	schedule(10, "0.062")
	w.enableIdle(1)
	w.respondIdle(9, idleCost(9, "30"))
	w.respondIdle(10, idleCost(10, "30"))
	w.collect(11)
	got := w.list("SELECT concat_ws(' ', amount_micros, rate_micros) FROM idle_hours WHERE meter = 'cpuHour' AND amount_micros > 0 ORDER BY hour")
	if diff := cmp.Diff([]string{"15000000 31000", "30000000 62000"}, got); diff != "" {
		t.Errorf("idle cost: -want, +got:\n%s", diff)
	}

	schedule(12, "9") // The same hour twice is invalid.
	w.collect(13)

	book.Spec.Scheduled = book.Spec.Scheduled[:2]
	schedule(13, "0.08")
	w.settings.Limits.LookbackHours, w.settings.Limits.BackfillHours = 0, 0
	w.collect(15)

	want := []string{"7 31000 t", "8 31000 t", "9 31000 t", "10 62000 t", "11 62000 t", "12 70000 t", "13 80000 t", "15 80000 f"}
	got = w.list(`SELECT concat_ws(' ', extract(epoch FROM a.hour - '2026-04-01T00:00:00Z')::bigint / 3600, b.cpu_hour_micros, is_finalized)
		FROM provider_allocations AS a JOIN pricebooks AS b ON b.id = a.pricebook_id GROUP BY a.hour, b.cpu_hour_micros, is_finalized ORDER BY a.hour`)
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("rates by hour: -want, +got:\n%s", diff)
	}
}

// An earlier collector reads a PriceBook without its schedule, which the controller has stored.
func TestIgnoredScheduleIsRefused(t *testing.T) {
	w := newFixture(t)
	w.settings.Limits.LookbackHours = 1
	w.collect(9)
	w.list(`WITH due AS (INSERT INTO pricebooks (cluster_id, namespace, name, uid, generation, currency, cpu_hour_micros, content_hash)
		SELECT cluster_id, namespace, name, uid, 2, currency, 35000, 'due' FROM pricebooks RETURNING id)
		UPDATE current_pricebooks SET schedule = jsonb_build_array(jsonb_build_object('id', pricebook_id, 'currency', 'EUR'),
			jsonb_build_object('id', due.id, 'currency', 'EUR', 'from', '2026-04-01T11:00:00Z')) FROM due RETURNING ''`)
	w.list("CREATE FUNCTION keep_row() RETURNS TRIGGER LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END'")
	w.list("CREATE TRIGGER unknown_column BEFORE UPDATE ON current_pricebooks FOR EACH ROW EXECUTE FUNCTION keep_row()")
	w.collect(10)
	if err := w.run(t.Context(), 11, nil); err == nil || !strings.Contains(err.Error(), "upgrade the collector image") {
		t.Errorf("got %v, want the refusal of the database", err)
	}
	if got := w.list("SELECT name FROM provider_allocations WHERE hour = '2026-04-01T11:00:00Z'"); len(got) > 0 {
		t.Errorf("stored %q at the wrong rate", got)
	}
}

func TestExecutionHistory(t *testing.T) {
	w := newFixture(t)
	w.settings.Limits.LookbackHours = 0

	for n := range 9 {
		w.collect(n)
	}
	w.opencost.respond(9, serverError)
	w.fail(9)
	w.opencost.respond(10, serverError)
	w.fail(10)

	status := w.costJob().Status
	type summary struct {
		Records             int
		Newest, Oldest      time.Time
		Last, LastSuccess   time.Time
		LastStatus          v1alpha1.ExecutionStatus
		NewestDuration      string
		NewestErrorBegins   string
		OldestStatusOfThese v1alpha1.ExecutionStatus
	}
	two := 2 * time.Second
	want := summary{
		Records: 10, Newest: at(10).Add(two), Oldest: at(1).Add(two),
		Last: at(10).Add(two), LastSuccess: at(8).Add(two), LastStatus: v1alpha1.ExecutionStatusFailed,
		NewestDuration: "0s", NewestErrorBegins: `cannot collect 2 of 2 hours, the first of them "2026-04-01T09:00:00Z"`,
		OldestStatusOfThese: v1alpha1.ExecutionStatusSuccess,
	}
	newest, oldest := status.ExecutionHistory[0], status.ExecutionHistory[len(status.ExecutionHistory)-1]
	got := summary{
		Records: len(status.ExecutionHistory), Newest: newest.ExecutionTime.UTC(), Oldest: oldest.ExecutionTime.UTC(),
		Last: status.LastExecutionTime.UTC(), LastSuccess: status.LastSuccessfulExecutionTime.UTC(), LastStatus: status.LastExecutionStatus,
		NewestDuration: newest.Duration, NewestErrorBegins: newest.Error[:min(len(newest.Error), len(want.NewestErrorBegins))],
		OldestStatusOfThese: oldest.Status,
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

// fail runs the job for hour n and expects an error.
func (w *fixture) fail(n int) {
	w.t.Helper()
	if err := w.run(w.t.Context(), n, nil); err == nil {
		w.t.Fatalf("the run of hour %d succeeded", n)
	}
}

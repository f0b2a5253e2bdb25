package allocation

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// reset empties the database, runs hour 10, and changes OpenCost's response for that
// hour so that the next run must update it.
func (w *fixture) reset() {
	w.t.Helper()
	w.opencost.respond(10, nil)
	if _, err := w.database.Pool.Exec(w.t.Context(), `DELETE FROM provider_allocations; DELETE FROM allocation_hours; DELETE FROM allocation_days;
		DELETE FROM current_pricebooks; DELETE FROM pricebooks; ALTER TABLE pricebooks ALTER COLUMN id RESTART; REFRESH MATERIALIZED VIEW mv_provider_allocations_summary`); err != nil {
		w.t.Fatal(err)
	}
	costJob := w.costJob() // Clear the execution history too.
	costJob.Status = v1alpha1.CostJobStatus{}
	if err := w.kube.Status().Update(w.t.Context(), costJob); err != nil {
		w.t.Fatal(err)
	}
	w.collect(10)
	w.opencost.respond(10, items(at(10), "shop/web-1/app web 10.5", "shop/web-2/app web 0.00011"))
}

// newFaultFixture prepares a run at 13:00 that covers every step. It catches up on hours
// 10 (already stored) and 11 in a transaction each, stores hours 12 (whose fetch fails)
// and 13 together, finalizes older rows and refreshes the summary view.
func newFaultFixture(t *testing.T) *fixture {
	t.Helper()
	return newFaultFixtureOn(t, pgtest.Database(t))
}

func newFaultFixtureOn(t *testing.T, db pgtest.DB) *fixture {
	t.Helper()
	w := newFixtureOn(t, db)
	w.settings.Limits.LookbackHours = 1
	w.opencost.respond(12, truncated(at(12)))
	w.reset()
	return w
}

// baseline returns the database contents after an uninterrupted run and a successful
// retry of its failed hour.
func baseline(t *testing.T) []string {
	t.Helper()
	w := newFaultFixture(t)
	w.fail(13)
	w.opencost.respond(12, nil)
	w.collect(13)
	return withoutAttempts(w.dump())
}

// withoutAttempts removes the attempt counter, which an interrupted run may increment.
func withoutAttempts(dump []string) []string {
	all := make([]string, 0, len(dump))
	for _, line := range dump {
		head, tail, found := strings.Cut(line, `"attempts": `)
		if found {
			_, tail, _ = strings.Cut(tail, ",")
			line = head + tail
		}
		all = append(all, line)
	}
	return all
}

// TestInterruptedAtEveryStatement cancels or disconnects a run before each statement. A
// retry must produce the baseline result.
func TestInterruptedAtEveryStatement(t *testing.T) {
	want := baseline(t)

	for name, how := range map[string]func(w *fixture, cancel context.CancelFunc, conn *pgx.Conn){
		"Stopped": func(_ *fixture, cancel context.CancelFunc, _ *pgx.Conn) { cancel() },
		"ConnectionTerminated": func(w *fixture, _ context.CancelFunc, conn *pgx.Conn) {
			w.terminate(fmt.Sprintf("pid = %d", conn.PgConn().PID()))
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newFaultFixture(t)
			w.quiet()

			statements := 1
			for ; ; statements++ {
				w.reset()
				w.opencost.respond(12, truncated(at(12)))

				ctx, cancel := context.WithCancel(t.Context())
				steps := &pgtest.FaultTracer{At: statements, Inject: func(conn *pgx.Conn) { how(w, cancel, conn) }}
				err := w.run(ctx, 13, steps)
				cancel()
				if err == nil {
					t.Fatalf("statement %d: Run() = nil, want an error", statements)
				}

				w.opencost.respond(12, nil)
				w.collect(13)
				if diff := cmp.Diff(want, withoutAttempts(w.dump())); diff != "" {
					t.Fatalf("interrupted before statement %d: -baseline, +retry:\n%s", statements, diff)
				}
				w.checkInvariants(13)
				if steps.Count() < statements {
					break // The run has fewer statements than this.
				}
			}
			t.Logf("interrupted before each of %d statements", statements-1)
			if statements < 40 {
				t.Errorf("traced only %d statements, want at least 40", statements)
			}
		})
	}
}

// TestInterruptedDuringCopy blocks the insert at each tenth of an hour's rows and
// interrupts the run there.
func TestInterruptedDuringCopy(t *testing.T) {
	want := baseline(t)

	const writing = "state = 'active' AND wait_event_type = 'Lock'"
	for name, how := range map[string]func(w *fixture, cancel context.CancelFunc){
		"Stopped": func(w *fixture, cancel context.CancelFunc) {
			pgtest.WaitForSession(w.t, w.database.Pool, writing)
			cancel()
		},
		"ConnectionTerminated": func(w *fixture, _ context.CancelFunc) { w.terminate(writing) },
	} {
		t.Run(name, func(t *testing.T) {
			w := newFaultFixture(t)
			w.quiet()
			for _, hour := range []int{10, 13} { // Hour 10 is merged with stored rows; hour 13 is copied directly.
				for n := range 10 {
					w.reset()
					w.opencost.respond(12, truncated(at(12)))
					w.opencost.respond(hour, manyItems(at(hour)))
					ctx, cancel := context.WithCancel(t.Context())
					release := pgtest.BlockInsert(t, w.database.Pool, "provider_allocations", fmt.Sprintf("NEW.name = 'shop/pod-%05d/app'", n*largeHourItems/10), func() { how(w, cancel) })
					err := w.run(ctx, 13, nil)
					cancel()
					release()
					if err == nil || strings.HasPrefix(err.Error(), "cannot collect 1 of") {
						t.Fatalf("hour %d, step %d: Run() = %v, want an interruption", hour, n, err)
					}

					w.opencost.respond(hour, nil)
					if hour == 10 {
						w.opencost.respond(10, items(at(10), "shop/web-1/app web 10.5", "shop/web-2/app web 0.00011"))
					}
					w.opencost.respond(12, nil)
					w.collect(13)
					if diff := cmp.Diff(want, withoutAttempts(w.dump())); diff != "" {
						t.Fatalf("hour %d, interrupted after step %d: -baseline, +retry:\n%s", hour, n, diff)
					}
					w.checkInvariants(13)
				}
			}
		})
	}
}

// largeHourItems is the number of allocations that manyItems returns.
const largeHourItems = 2000

func manyItems(h time.Time) http.HandlerFunc {
	workloads := make([]string, 0, largeHourItems)
	for n := range largeHourItems {
		workloads = append(workloads, fmt.Sprintf("shop/pod-%05d/app web 1", n))
	}
	return items(h, workloads...)
}

// terminate waits for a backend that matches an SQL condition and terminates it.
func (w *fixture) terminate(which string) {
	w.t.Helper()
	pgtest.WaitForSession(w.t, w.database.Pool, which)
	_, err := w.database.Pool.Exec(context.Background(), `SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity
		WHERE datname = current_database() AND pid <> pg_backend_pid() AND `+which)
	if err != nil {
		w.t.Errorf("cannot terminate the connection where %s: %v", which, err)
	}
}

// TestConcurrentRuns starts three runs for the same hour, as a Job may start duplicate
// pods. All must succeed with the result of a single run.
func TestConcurrentRuns(t *testing.T) {
	want := newFixture(t)
	want.collect(10, 11)

	w := newFixture(t)
	w.collect(10)
	var running sync.WaitGroup
	for range 3 {
		running.Go(func() {
			if err := w.run(t.Context(), 11, nil); err != nil {
				t.Errorf("one of three runs: %v", err)
			}
		})
	}
	running.Wait()
	if diff := cmp.Diff(want.dump(), w.dump()); diff != "" {
		t.Errorf("-one run, +three at once:\n%s", diff)
	}
	w.checkInvariants(11)
}

// TestSkipsRunWhenLocked checks that a run that times out on the lock succeeds and
// writes nothing.
func TestSkipsRunWhenLocked(t *testing.T) {
	w := newFixture(t)
	w.collect(10)
	records, written := len(w.costJob().Status.ExecutionHistory), pgtest.Changes(t, w.database.Pool)

	w.settings.Timeouts.DatabaseInit, w.noConnectTimeout = 100*time.Millisecond, true
	key := postgres.LockKey{Work: "allocation-collection", Scope: "default"}
	err := postgres.WithLock(t.Context(), w.database.Pool, key, 0, func(ctx context.Context) error {
		return w.run(ctx, 11, nil)
	})
	if err != nil {
		t.Errorf("the run that found the lock taken: %v", err)
	}
	if diff := cmp.Diff(written, pgtest.Changes(t, w.database.Pool)); diff != "" {
		t.Errorf("-before, +after:\n%s", diff)
	}
	if got := len(w.costJob().Status.ExecutionHistory); got != records {
		t.Errorf("%d records, want %d", got, records)
	}
}

// TestInterrupted cancels a run during an OpenCost request. It must keep the committed
// hours and write its execution record.
func TestInterrupted(t *testing.T) {
	w := newFixture(t)
	w.settings.Limits.LookbackHours = 1
	w.collect(5)

	ctx, stop := context.WithCancel(t.Context())
	w.opencost.respond(9, func(_ http.ResponseWriter, r *http.Request) {
		for len(w.hours()) < 5 && t.Context().Err() == nil {
		}
		stop()
		<-r.Context().Done()
	})
	if err := w.run(ctx, 10, nil); err == nil {
		t.Fatal("Run() = nil after cancellation, want an error")
	}

	last := w.costJob().Status.ExecutionHistory[0]
	if last.Status != v1alpha1.ExecutionStatusFailed || !strings.HasPrefix(last.Error, "the run was interrupted: ") {
		t.Errorf("execution record = %q, %q, want an interruption", last.Status, last.Error)
	}
	want := []string{"4 final 3 3", "5 final 3 3", "6 final 3 3", "7 final 3 3", "8 final 3 3"}
	if diff := cmp.Diff(want, w.hours()); diff != "" {
		t.Errorf("hours: -want, +got:\n%s", diff)
	}
	w.opencost.respond(9, nil)
	w.collect(10)
	w.checkInvariants(10)
}

// TestHangingOpenCost checks that a fetch timeout fails only the affected hour.
func TestHangingOpenCost(t *testing.T) {
	w := newFixture(t)
	w.settings.Limits.LookbackHours = 2
	w.settings.Timeouts.OpenCostFetch, w.timeoutHour = 2*time.Second, at(9)
	w.opencost.respond(9, func(rw http.ResponseWriter, r *http.Request) {
		_, _ = fmt.Fprint(rw, document(at(9), defaultWorkloads(at(9))...)[:700])
		_ = http.NewResponseController(rw).Flush()
		<-r.Context().Done()
	})
	w.fail(10)
	if diff := cmp.Diff([]string{"8 final 3 3", "9 failed 0 0", "10 open 3 0"}, w.hours()); diff != "" {
		t.Errorf("hours: -want, +got:\n%s", diff)
	}
}

// TestRecordsStartupFailure checks that the execution record contains the cause.
func TestRecordsStartupFailure(t *testing.T) {
	cases := map[string]struct {
		reason string
		setup  func(w *fixture)
		want   string
	}{
		"NoDatabase": {
			reason: "The database is unreachable.",
			setup:  func(w *fixture) { w.database.DSN = "postgres://user:hunter2@127.0.0.1:1/finops?sslmode=disable" },
			want:   "connect",
		},
		"Ahead": {
			reason: "A future hour is rejected.",
			setup:  func(w *fixture) { w.ahead = time.Hour },
			want:   "the hour is in the future",
		},
	}

	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			w := newFixture(t)
			tc.setup(w)
			w.fail(10)
			last := w.costJob().Status.ExecutionHistory[0]
			if last.Status != v1alpha1.ExecutionStatusFailed || !strings.Contains(last.Error, tc.want) || strings.Contains(last.Error, "hunter2") {
				t.Errorf("%s\nexecution record = %q, %q, want it to contain %q", tc.reason, last.Status, last.Error, tc.want)
			}
		})
	}
}

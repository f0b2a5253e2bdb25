package allocation

import (
	"flag"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

var every = flag.Int("every", 15, "crash PostgreSQL at every n-th statement")

// TestConformanceServerCrashes crashes PostgreSQL at successive statements and during COPY. The
// next run must store the same as a run without a crash (the baseline). The crashing run
// collects hours 10 to 13, of which 10 is already stored and 12 gets a truncated
// response.
func TestConformanceServerCrashes(t *testing.T) {
	want := baseline(t)
	server := pgtest.NewServer(t)
	w := newFaultFixtureOn(t, server.Database())
	w.quiet()
	crash := func() {
		server.Crash()
		server.Resume()
	}

	statements := 1
	for ; ; statements += *every {
		w.reset()
		w.opencost.respond(12, truncated(at(12)))
		steps := &pgtest.FaultTracer{At: statements, Inject: func(*pgx.Conn) { crash() }}
		err := w.run(t.Context(), 13, steps)
		if steps.Count() < statements {
			break // The run has fewer statements than this.
		}
		w.assertRecovers(fmt.Sprintf("a crash before statement %d", statements), err, want)
	}
	if statements < 40 {
		t.Errorf("traced only %d statements, want at least 40", statements)
	}

	for _, hour := range []int{10, 13} { // Hour 10 is merged with stored rows; hour 13 is copied directly.
		w.reset()
		w.opencost.respond(12, truncated(at(12)))
		w.opencost.respond(hour, manyItems(at(hour)))
		release := pgtest.BlockInsert(t, w.database.Pool, "provider_allocations", "NEW.name = 'shop/pod-01000/app'", func() {
			pgtest.WaitForSession(t, w.database.Pool, "state = 'active' AND wait_event_type = 'Lock'")
			crash()
		})
		err := w.run(t.Context(), 13, nil)
		release()
		w.opencost.respond(hour, nil)
		if hour == 10 {
			w.opencost.respond(10, items(at(10), "shop/web-1/app web 10.5", "shop/web-2/app web 0.00011"))
		}
		w.assertRecovers(fmt.Sprintf("a crash inside of the COPY of hour %d", hour), err, want)
	}
}

// assertRecovers checks that a run of hour 13 failed and that a retry stores want.
func (w *fixture) assertRecovers(after string, err error, want []string) {
	w.t.Helper()
	w.database.Pool.Reset() // The fault may have closed the test's connections.
	if err == nil {
		w.t.Fatalf("after %s: Run() = nil, want an error", after)
	}
	w.opencost.respond(12, nil)
	w.collect(13)
	if diff := cmp.Diff(want, withoutAttempts(w.dump())); diff != "" {
		w.t.Fatalf("after %s: -baseline, +retry:\n%s", after, diff)
	}
	w.checkInvariants(13)
}

// TestRetryAfterLostCommitAck drops the acknowledgement of each commit in turn. The run
// fails although its data is committed, so the retry must be idempotent.
func TestRetryAfterLostCommitAck(t *testing.T) {
	want := baseline(t)
	w := newFaultFixture(t)
	w.quiet()
	proxy := pgtest.NewProxy(t, w.database.DSN)
	for n := 1; ; n++ {
		w.reset()
		w.opencost.respond(12, truncated(at(12)))
		proxy.DropCommitAck(n)
		w.dsnOverride = proxy.DSN
		err := w.run(t.Context(), 13, nil)
		w.dsnOverride = ""
		if proxy.Commits() < n { // All commits are covered.
			if n < 4 {
				t.Errorf("the proxy saw only %d commits, want at least 3", n-1)
			}
			break
		}
		w.assertRecovers(fmt.Sprintf("losing the acknowledgement of commit %d", n), err, want)
	}
}

// TestRecoversFromDatabaseErrors makes a running PostgreSQL reject requests. The run must report
// the cause and store nothing, and the next run must recover.
func TestRecoversFromDatabaseErrors(t *testing.T) {
	want := baseline(t)
	for name, fault := range pgtest.Faults() {
		t.Run(name, func(t *testing.T) {
			db, dsn, begin := fault.Setup(t)
			w := newFaultFixtureOn(t, db)
			w.quiet()
			w.dsnOverride = dsn
			w.opencost.respond(13, manyItems(at(13))) // Exceeds the available space.
			before := w.stored()
			end := begin()
			err := w.run(t.Context(), 13, nil)
			if err == nil || !strings.Contains(err.Error(), fault.Message) {
				t.Errorf("%s\nwant an error with %q, got %v", fault.Reason, fault.Message, err)
			}
			end()
			if diff := cmp.Diff(before, w.stored()); diff != "" {
				t.Errorf("%s\nwhat is stored: -before, +after:\n%s", fault.Reason, diff)
			}
			w.opencost.respond(13, nil)
			w.assertRecovers(name, err, want)
		})
	}
}

// stored returns the rows of the hours after those that reset collects.
func (w *fixture) stored() []string {
	w.t.Helper()
	return w.list("SELECT hour || ' ' || name FROM provider_allocations WHERE hour > '2026-04-01T10:00:00Z' ORDER BY 1")
}

package chargerun_test

import (
	"flag"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/testkit/invariants"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

var every = flag.Int("every", 15, "crash PostgreSQL at every nth step of a run")

// baselineRun returns the outcome of a run without faults and its number of database
// steps (statements and COPYs).
func baselineRun(t *testing.T, db pgtest.DB) (outcome []string, steps int) {
	t.Helper()
	s := newFaultScenario(t, db, "baseline")
	counted := &pgtest.FaultTracer{}
	settings := s.settings
	settings.Database.Tracer = counted
	s.must(s.runWith(settings, faultHour))
	if steps = counted.Count(); steps < 30 {
		t.Fatalf("traced %d steps, want at least 30", steps)
	}
	return s.outcome(), steps
}

// TestConformanceServerCrashes crashes and restarts PostgreSQL at successive steps of a run,
// which loses its connections and uncommitted work. The next run must reach the
// baseline outcome.
func TestConformanceServerCrashes(t *testing.T) {
	server := pgtest.NewServer(t)
	db := server.Database()
	want, steps := baselineRun(t, db)
	for n := 1; n <= steps; n += *every {
		t.Run(fmt.Sprintf("Step%d", n), func(t *testing.T) {
			s := newFaultScenario(t, db, fmt.Sprintf("crashed-at-%d", n))
			settings := s.settings
			crashed := false
			settings.Database.Tracer = &pgtest.FaultTracer{At: n, Inject: func(*pgx.Conn) {
				server.Crash()
				server.Resume()
				crashed = true
			}}
			err := s.runWith(settings, faultHour)
			if !crashed {
				t.Errorf("step %d of %d was not reached", n, steps)
			}
			db.Pool.Reset() // The crash also broke the test's connections.
			s.checkRecovery(err, want)
		})
	}
}

// faultHour is the hour of the runs that faults are injected into.
const faultHour = "2026-04-30T11:00:00Z"

// checkRecovery takes the error of a run with an injected fault. The outcome must
// equal want after another run, and already before it if err is nil.
func (s *scenario) checkRecovery(err error, want []string) {
	s.Helper()
	if diff := cmp.Diff(want, s.outcome()); err == nil && diff != "" {
		s.Errorf("outcome of a run that reported success: -want, +got:\n%s", diff)
	}
	before := invariants.Snapshot(s.T, s.invariantTarget())
	s.mustRun(faultHour)
	if diff := cmp.Diff(want, s.outcome()); diff != "" {
		s.Errorf("outcome of the retry after %v: -want, +got:\n%s", err, diff)
	}
	s.checkInvariants(before, faultHour)
}

// TestRetryAfterLostCommitAck drops the acknowledgement of each commit in turn. The
// next run must not repeat the committed work.
func TestRetryAfterLostCommitAck(t *testing.T) {
	db := pgtest.Database(t)
	want, _ := baselineRun(t, db)
	proxy := pgtest.NewProxy(t, db.DSN)
	for n := 1; ; n++ {
		s := newFaultScenario(t, db, fmt.Sprintf("lost-ack-%d", n))
		settings := s.settings
		settings.Database.DSN = proxy.DSN
		proxy.DropCommitAck(n)
		err := s.runWith(settings, faultHour)
		if proxy.Commits() < n { // Every commit has been covered.
			s.must(err)
			if n < 4 {
				t.Errorf("the proxy saw %d commits, want at least 3", n-1)
			}
			break
		}
		s.checkRecovery(err, want)
	}
}

// TestCrashDuringCopy crashes PostgreSQL partway through writing the rows of a batch.
func TestCrashDuringCopy(t *testing.T) {
	server := pgtest.NewServer(t)
	db := server.Database()
	want, _ := baselineRun(t, db)
	s := newFaultScenario(t, db, "crashed")
	release := pgtest.BlockInsert(t, db.Pool, "subscription_charges", "NEW.cluster_id = 'crashed' AND NEW.window_start = '2026-04-30T05:00:00Z'", func() {
		pgtest.WaitForSession(t, db.Pool, "state = 'active' AND wait_event_type = 'Lock'")
		server.Crash()
		server.Resume()
	})
	err := s.run(faultHour)
	release()
	db.Pool.Reset()
	if err == nil {
		t.Error("Run() = nil after a crash, want an error")
	}
	s.checkRecovery(err, want)
}

// TestDatabaseRejectsWork uses a reachable database that rejects the run's work. The
// run must report the cause and release nothing, and the next run must recover.
func TestDatabaseRejectsWork(t *testing.T) {
	for name, fault := range pgtest.Faults() {
		t.Run(name, func(t *testing.T) {
			db, dsn, begin := fault.Setup(t)
			want, _ := baselineRun(t, db)
			s := newFaultScenario(t, db, "refused")
			settings := s.settings
			settings.Database.DSN = dsn
			end := begin()
			err := s.runWith(settings, faultHour)
			if err == nil || !strings.Contains(err.Error(), fault.Message) {
				t.Errorf("%s\nwant an error with %q, got %v", fault.Reason, fault.Message, err)
			}
			if s.gone("deleted") || len(s.get("metered").Status.Costs) > 0 {
				t.Errorf("%s\nthe failed run released a Subscription or published costs", fault.Reason)
			}
			end()
			s.checkRecovery(err, want)
		})
	}
}

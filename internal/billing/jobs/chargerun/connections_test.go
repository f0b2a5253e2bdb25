package chargerun_test

import (
	"fmt"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// runName is the application_name that identifies the sessions to terminate.
const runName = "charges under test"

// TestConnectionsLost terminates a run's database sessions at every third statement, as
// a server restart would. The next run must reach the outcome of an undisturbed run.
func TestConnectionsLost(t *testing.T) {
	db := pgtest.Database(t)
	want, steps := baselineRun(t, db)
	for n := 2; n <= steps; n += 3 {
		t.Run(fmt.Sprintf("Step%d", n), func(t *testing.T) {
			s := newFaultScenario(t, db, fmt.Sprintf("severed-at-%d", n))
			settings := s.settings
			settings.Database.Application = runName
			var ended []string
			settings.Database.Tracer = &pgtest.FaultTracer{At: n, Inject: func(*pgx.Conn) {
				ended = s.queryStrings(`
					SELECT pg_terminate_backend(pid)::text FROM pg_stat_activity
					 WHERE datname = current_database() AND application_name = $1`, runName)
			}}
			err := s.runWith(settings, faultHour)
			if len(ended) == 0 {
				t.Errorf("no session to terminate at step %d of %d", n, steps)
			}
			s.checkRecovery(err, want)
		})
	}
}

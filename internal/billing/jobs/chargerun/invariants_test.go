package chargerun_test

import (
	"testing"

	"github.com/provider-finops/provider-finops/internal/testkit/invariants"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// invariantTarget points the billing consistency checks of package invariants at the
// scenario.
func (s *scenario) invariantTarget() invariants.Config {
	return invariants.Config{API: s.api, DB: s.db.Pool, Cluster: s.cluster, Aggregation: aggregation}
}

// checkInvariants checks all invariants, including that the rows that were final in
// before are unchanged and that replaying the hour changes nothing.
func (s *scenario) checkInvariants(before invariants.FinalRows, hourText string) {
	s.Helper()
	w := s.invariantTarget()
	w.Before = before
	w.Replay = func() error { return s.run(hourText) }
	invariants.Check(s.T, w)
}

// checkDatabaseInvariants checks the invariants that need no API server.
func checkDatabaseInvariants(t *testing.T, db pgtest.DB, cluster string) {
	t.Helper()
	invariants.Check(t, invariants.Config{DB: db.Pool, Cluster: cluster, Aggregation: aggregation})
}

package chargerun_test

import (
	"testing"

	"github.com/provider-finops/provider-finops/internal/testkit/invariants"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// invariantTarget is what the invariants look at on a scenario.
func (s *scenario) invariantTarget() invariants.World {
	return invariants.World{API: s.api, DB: s.db.Pool, Cluster: s.cluster, Aggregation: aggregation}
}

// checkInvariants checks everything that has to hold after a fault, before being what was
// final when it struck. Then the run of that hour is done again.
func (s *scenario) checkInvariants(before invariants.Past, hourText string) {
	s.Helper()
	w := s.invariantTarget()
	w.Before = before
	w.Replay = func() error { return s.run(hourText) }
	invariants.Check(s.T, w)
}

// checkDatabaseInvariants checks what the database alone can tell of a cluster.
func checkDatabaseInvariants(t *testing.T, db pgtest.DB, cluster string) {
	t.Helper()
	invariants.Check(t, invariants.World{DB: db.Pool, Cluster: cluster, Aggregation: aggregation})
}

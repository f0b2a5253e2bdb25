package postgres_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// TestLocateClusterID stores rows under cluster IDs that differ only in whitespace, such
// as a Secret's trailing newline, and checks which ID a process continues with. The
// identity tells clusters apart; unused counts the same cluster's other IDs.
func TestLocateClusterID(t *testing.T) {
	type stored struct{ id, identity, subscription string } // Oldest first.
	both := []stored{{"prod", "a", ""}, {"prod\n", "a", ""}}
	twoClusters := []stored{{"prod", "a", ""}, {"prod\n", "b", ""}}
	db := pgtest.Database(t)
	for name, tc := range map[string]struct {
		stored             []stored
		id, identity, want string
		unused             int
	}{
		"New":                 {id: "\uFEFF prod\r\n", want: "prod"},
		"NewBlank":            {id: "\n", want: "default"},
		"NewlineAdded":        {stored: []stored{{id: "prod"}}, id: "prod\n", want: "prod"},
		"StoredUntrimmed":     {stored: []stored{{id: "a"}, {id: "prod\n"}}, id: "prod\n", want: "prod\n"},
		"Cleaned":             {stored: []stored{{id: "\uFEFFprod\n"}}, id: "prod", want: "\uFEFFprod\n"},
		"BlankRemoved":        {stored: []stored{{id: "\n"}}, id: "default", want: "\n"},
		"Both":                {stored: both, id: "prod\n", identity: "a", want: "prod\n", unused: 1},
		"BothCleaned":         {stored: both, id: "prod", identity: "a", want: "prod\n", unused: 1},
		"BothCommand":         {stored: both, id: "prod", want: "prod\n", unused: 1},
		"BothUnclaimed":       {stored: []stored{{"prod", "", uidA}, {"prod\n", "", uidA}}, id: "prod", want: "prod\n", unused: 1},
		"CleanedEarlier":      {stored: []stored{both[1], both[0]}, id: "prod", want: "prod", unused: 1},
		"ExactSpelling":       {stored: []stored{both[1], both[0]}, id: "prod\n", want: "prod\n", unused: 1},
		"TwoClusters":         {stored: twoClusters, id: "prod", want: "prod"},
		"TwoClustersCleaned":  {stored: twoClusters, id: "prod", identity: "b", want: "prod\n"},
		"TwoUnclaimed":        {stored: []stored{{id: "prod"}, {id: "prod\n"}}, id: "prod", want: "prod"},
		"AmbiguousIsRejected": {stored: twoClusters, id: "prod "},
	} {
		t.Run(name, func(t *testing.T) {
			db.Run(t, "DELETE FROM cluster_ids; DELETE FROM allocation_hours; DELETE FROM subscriptions")
			for i, s := range tc.stored {
				_, err := db.Pool.Exec(t.Context(), `
					WITH collected AS (INSERT INTO allocation_hours (cluster_id, aggregation, hour, state, updated_at) VALUES ($1, 'namespace', $2, 'final', $2))
					INSERT INTO subscriptions (cluster_id, valid_from, uid, generation, namespace, name, content_hash, offering_namespace, offering_name, spec)
					SELECT $1, $2, nullif($3, '')::uuid, 1, 'n', 'n', 'h', 'n', 'n', '{}' WHERE $3 <> ''`, s.id, allocationHour.AddDate(0, 0, i), s.subscription)
				if err = errors.Join(err, postgres.ClaimCluster(t.Context(), db.Pool, postgres.Owner{ClusterID: s.id, Identity: s.identity})); err != nil {
					t.Fatal(err)
				}
			}
			got, unused, err := postgres.Locate(t.Context(), postgres.Config{DSN: db.DSN, Owner: postgres.Owner{ClusterID: tc.id, Identity: tc.identity}})
			ambiguous := err != nil && strings.Contains(err.Error(), "different clusters")
			if got.ClusterID != tc.want || len(unused) != tc.unused || ambiguous != (tc.want == "") {
				t.Errorf("got %s, unused %v, %v; want %q and %d unused", got, unused, err, tc.want, tc.unused)
			}
		})
	}
}

// An existing schema whose name has stray whitespace stays in use. A new name is
// trimmed.
func TestLocateSchema(t *testing.T) {
	cfg := postgres.Config{DSN: pgtest.Empty(t), Owner: postgres.Owner{ClusterID: "default", Identity: "a"}}
	for _, cfg.Schema = range []string{"finops\n", "\n"} {
		pool, err := postgres.Open(t.Context(), cfg)
		if err != nil {
			t.Fatal(err)
		}
		pool.Close()
	}
	for configured, want := range map[string]string{"finops\n": "finops\n", "finops": "finops\n", "": "\n", "other\n": "other"} {
		cfg.Schema, cfg.CheckLocation = configured, true
		if got, _, err := postgres.Locate(t.Context(), cfg); err != nil || got.Schema != want {
			t.Errorf("%q: got %s, %v; want %q", configured, got, err, want)
		}
		pool, err := postgres.Open(t.Context(), cfg)
		if err == nil {
			pool.Close()
		}
		if errors.Is(err, postgres.ErrWrongLocation) != (configured != want) {
			t.Errorf("opening %q without Locate: %v", configured, err)
		}
	}
	if n := queryValue[int](t, cfg.DSN, "SELECT count(*) FROM pg_class WHERE relname = 'subscriptions'"); n != 2 {
		t.Errorf("%d schemas have the tables, want 2", n)
	}
}

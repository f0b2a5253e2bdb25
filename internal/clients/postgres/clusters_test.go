package postgres_test

import (
	"context"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// Clusters that share an ID would mix their rows, as in opencost#3823.
func TestClaimClusterRejectsSecondCluster(t *testing.T) {
	steps := []struct {
		reason string
		owner  postgres.Owner
		want   string
	}{
		{"The first claim succeeds.", postgres.Owner{ClusterID: "default", Identity: "a"}, ""},
		{"Claiming is idempotent.", postgres.Owner{ClusterID: "default", Identity: "a"}, ""},
		{
			"A second cluster cannot use the same ID.",
			postgres.Owner{ClusterID: "default", Identity: "b"},
			`cannot use cluster id "default": it belongs to another cluster, whose kube-system namespace has UID "a" and not "b"; set a unique CLUSTER_ID for each cluster` +
				`, or, if this cluster replaces that one, keep the id and delete its row from the table cluster_ids`,
		},
		{"A second cluster can use a different ID.", postgres.Owner{ClusterID: "b", Identity: "b"}, ""},
		{"An unknown identity skips the check.", postgres.Owner{ClusterID: "default"}, ""},
		{"A cluster may have two ids.", postgres.Owner{ClusterID: "a", Identity: "a"}, ""},
	}
	dsn := pgtest.Empty(t)
	for _, step := range steps {
		pool, err := postgres.Open(t.Context(), postgres.Config{DSN: dsn, Owner: step.owner})
		got := ""
		if err != nil {
			got = err.Error()
		} else {
			pool.Close()
		}
		if diff := cmp.Diff(step.want, got); diff != "" {
			t.Errorf("%s\n-want, +got:\n%s", step.reason, diff)
		}
	}

	pool, err := postgres.Open(t.Context(), postgres.Config{DSN: dsn})
	if err != nil {
		t.Fatal(err)
	}
	defer pool.Close()
	before := pgtest.Changes(t, pool)
	if err := postgres.ClaimCluster(t.Context(), pool, steps[0].owner); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(before, pgtest.Changes(t, pool)); diff != "" {
		t.Errorf("a repeated claim changed rows: -before, +after:\n%s", diff)
	}
}

// hookedDB calls a hook before each Exec.
type hookedDB struct {
	*pgxpool.Pool

	before func()
}

func (s hookedDB) Exec(ctx context.Context, sql string, args ...any) (pgconn.CommandTag, error) {
	s.before()
	return s.Pool.Exec(ctx, sql, args...)
}

// If two clusters both find an ID unclaimed, the first INSERT wins.
func TestClaimClusterRace(t *testing.T) {
	pool := pgtest.Database(t).Pool
	faster := postgres.Owner{ClusterID: "default", Identity: "a"}
	late := hookedDB{Pool: pool, before: func() {
		if err := postgres.ClaimCluster(t.Context(), pool, faster); err != nil {
			t.Error(err)
		}
	}}
	err := postgres.ClaimCluster(t.Context(), late, postgres.Owner{ClusterID: "default", Identity: "b"})
	if err == nil || !strings.Contains(err.Error(), "it belongs to another cluster") {
		t.Errorf("ClaimCluster() for the loser = %v, want a conflict", err)
	}
	if err := postgres.ClaimCluster(t.Context(), pool, faster); err != nil {
		t.Errorf("ClaimCluster() for the winner = %v, want nil", err)
	}
}

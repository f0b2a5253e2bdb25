package database

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/go-logr/logr/funcr"
	"github.com/google/go-cmp/cmp"
	"k8s.io/utils/clock"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// TestLogsClusterIDChange starts connections in sequence on one database. A
// changed ID bills every Subscription again, so it must be logged.
func TestLogsClusterIDChange(t *testing.T) {
	dsn := pgtest.Empty(t)
	starts := []struct {
		reason string
		owner  postgres.Owner
		former string // Empty if nothing is logged.
	}{
		{"The first ID is not a change.", postgres.Owner{ClusterID: "blue", Identity: "a"}, ""},
		{"A restart with the same ID is not a change.", postgres.Owner{ClusterID: "blue", Identity: "a"}, ""},
		{"A second cluster with its own ID is not a change.", postgres.Owner{ClusterID: "green", Identity: "b"}, ""},
		{"The first cluster changes its ID.", postgres.Owner{ClusterID: "red", Identity: "a"}, "[blue]"},
		{"Reverting the ID is also a change.", postgres.Owner{ClusterID: "blue", Identity: "a"}, "[red]"},
		{"A change cannot be detected without a cluster identity.", postgres.Owner{ClusterID: "blue"}, ""},
	}
	for _, s := range starts {
		if diff := cmp.Diff(s.former, start(t, postgres.Config{DSN: dsn, Owner: s.owner})); diff != "" {
			t.Errorf("%s\n-want, +got:\n%s", s.reason, diff)
		}
	}
}

// start runs a Connection until it is ready and returns the former IDs it logged.
func start(t *testing.T, cfg postgres.Config) string {
	t.Helper()
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	former := ""
	log := funcr.New(func(string, string) {}, funcr.Options{RenderArgsHook: func(kv []any) []any {
		if i := slices.Index(kv, any("formerIDs")); i >= 0 {
			former = fmt.Sprint(kv[i+1])
		}
		return kv
	}})
	c, err := New(ctx, cfg, clock.RealClock{}, logging.NewLogrLogger(log))
	if err != nil {
		t.Fatal(err)
	}
	var running sync.WaitGroup
	running.Go(func() {
		if err := c.Start(ctx); err != nil {
			t.Error(err)
		}
	})
	<-c.Ready()
	stop()
	running.Wait()
	return former
}

package main

import (
	"os"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// chargedDatabase holds three final charges of April 1, 2026 under clusterID.
func chargedDatabase(t *testing.T, clusterID string) pgtest.DB {
	t.Helper()
	text, err := os.ReadFile("../../internal/audit/testdata/world.sql")
	if err != nil {
		t.Fatal(err)
	}
	db := pgtest.Database(t)
	db.Run(t, strings.ReplaceAll(string(text), "'test'", "'"+clusterID+"'"))
	return db
}

func TestVerifyReportsCompleteness(t *testing.T) {
	db := chargedDatabase(t, "default")
	db.Run(t, `INSERT INTO allocation_hours (cluster_id, aggregation, hour, state, updated_at)
		VALUES ('default', 'namespace,pod,container', '2026-04-01 09:00Z', 'failed', '2026-04-01 12:00Z')`)
	env := map[string]string{"POSTGRES_CONNECTION_STRING": db.DSN}
	const gap = "missing hours, not collected: 2026-04-01T09:00:00Z to 2026-04-01T10:00:00Z (1 h)\n"
	for args, tc := range map[string]struct {
		code  int
		first string
	}{
		"verify":                               {0, gap},
		"verify --strict":                      {1, gap},
		"verify --strict --from 2026-04-01T10": {0, "2 final rows"},
		"verify --from 2027-10-01":             {0, "No final rows are selected. The cluster has final rows from 2026-04-01T09:00:00Z to 2026-04-01T11:00:00Z.\n"},
		"verify --strict --to 2026-04-02":      {1, "missing hours, not collected: 2026-04-01T09:00:00Z to 2026-04-02T00:00:00Z (15 h)\n"},
	} {
		var stdout, stderr strings.Builder
		code := run(t.Context(), strings.Fields(args), func(name string) string { return env[name] }, &stdout, &stderr)
		if out := stdout.String(); code != tc.code || !strings.HasPrefix(out, tc.first) || !strings.HasSuffix(out, " micros in all: 0 differences\n") {
			t.Errorf("%s: want exit code %d and %q first, got %d:\n%s%s", args, tc.code, tc.first, code, out, &stderr)
		}
	}
}

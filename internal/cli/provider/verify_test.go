package provider

import (
	"os"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// chargedDatabase holds three final charges of April 1, 2026 under clusterID.
func chargedDatabase(t *testing.T, clusterID string) pgtest.DB {
	t.Helper()
	text, err := os.ReadFile("../../../internal/billing/audit/testdata/world.sql")
	if err != nil {
		t.Fatal(err)
	}
	db := pgtest.Database(t)
	db.Run(t, strings.ReplaceAll(string(text), "'test'", "'"+clusterID+"'"))
	return db
}

// An hour that was never collected is always reported, but fails only --strict.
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

// One cluster has charges under two spellings of its ID. verify calls each set of
// charges a ledger, and must report the hours that are final in both: they are billed twice.
func TestVerifyReportsDuplicateLedger(t *testing.T) {
	// "prod " has final charges at 09:00 and 10:00. "prod" has them at 10:00 and
	// 11:00, and a provisional one at 09:00.
	db := chargedDatabase(t, "prod ")
	db.Run(t, `INSERT INTO offerings (cluster_id, namespace, name, uid, generation, content_hash, valid_from, spec)
		SELECT 'prod', namespace, name, uid, generation, content_hash, valid_from, spec FROM offerings;
		INSERT INTO subscriptions (cluster_id, namespace, name, uid, generation, content_hash, valid_from, offering_namespace, offering_name, spec)
		SELECT 'prod', namespace, name, uid, generation, content_hash, valid_from, offering_namespace, offering_name, spec FROM subscriptions;
		INSERT INTO subscription_charges (cluster_id, subscription_uid, window_start, window_end, charge_source, amount_micros,
			finalized, offering_version_id, subscription_version_id, created_at, updated_at)
		SELECT 'prod', uid, h, h + interval '1 hour', 'subscription', 1, h > '2026-04-01 09:00Z', 2, 2, h, h
		FROM subscriptions, generate_series('2026-04-01 09:00Z'::timestamptz, '2026-04-01 11:00Z', '1 hour') AS h WHERE id = 2`)
	for _, id := range []string{"prod ", "prod"} {
		if err := postgres.ClaimCluster(t.Context(), db.Pool, postgres.Owner{ClusterID: id, Identity: "same"}); err != nil {
			t.Fatal(err)
		}
	}
	env := map[string]string{"POSTGRES_CONNECTION_STRING": db.DSN, "CLUSTER_ID": "prod "}
	check := func(args string, wantCode int, wantPrefix string) {
		t.Helper()
		var stdout, stderr strings.Builder
		code := run(t.Context(), strings.Fields(args), func(name string) string { return env[name] }, &stdout, &stderr)
		if code != wantCode || !strings.HasPrefix(stdout.String(), wantPrefix) {
			t.Errorf("%s: want exit code %d and %q first, got %d:\n%s%s", args, wantCode, wantPrefix, code, &stdout, &stderr)
		}
	}

	const finding = "hours charged in two ledgers: 2026-04-01T10:00:00Z to 2026-04-01T11:00:00Z (1 h), also under cluster ID \"prod\"\n"
	check("verify", 0, finding)
	check("verify --strict", 1, finding)
	check("verify --strict --subscription 30000000-0000-4000-8000-000000000001", 1, finding)
	check("verify --strict --from 2026-04-01T11", 0, "No final rows")

	db.Run(t, "UPDATE cluster_ids SET identity = 'another cluster' WHERE cluster_id = 'prod'")
	check("verify --strict", 0, "3 final rows")
}

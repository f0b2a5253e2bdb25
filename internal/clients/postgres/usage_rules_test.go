package postgres_test

import (
	"slices"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
	"github.com/provider-finops/provider-finops/internal/testkit/reference"
)

// recordRules sets how an hour's CPU averages and workload names are interpreted, both
// in the database and in the rows for the independent reference calculator.
func recordRules(t *testing.T, pool *pgxpool.Pool, hour time.Time, rows []reference.Allocation, rules collection.Rules) {
	t.Helper()
	record := postgres.HourRecord{Hour: hour, State: collection.Final, Rules: &rules}
	if err := postgres.RecordHour(t.Context(), pool, postgres.Scope{ClusterID: billingCluster, Aggregation: aggregation}, record, hour); err != nil {
		t.Fatal(err)
	}
	for i := range rows {
		rows[i].CPUOverWindow, rows[i].OpenCostNames = rules.CPUOverWindow, rules.Matching == collection.MatchOpenCost
	}
}

// TestUsageNameMatching checks that SQL, Go and the reference agree on whether a usage
// source (resourceType, name) selects a workload (kind, controller, pod). legacy is the
// result for hours stored by earlier releases, and current for new hours.
//
// The cases follow from how OpenCost names workloads:
//   - It may strip a suffix of 8 or 10 digits from a Job name, taking it for a CronJob's
//     timestamp. The Job import-20270110 becomes "import"; its pods keep the full name.
//   - It reports an Argo Rollout with the pod template hash: checkout-6d5f7c9b84.
//   - It may append a space and the UID to a pod name: "db-0 6f1c".
func TestUsageNameMatching(t *testing.T) {
	cases := []struct {
		id, resourceType, name string
		kind, controller, pod  string
		legacy, current        bool
	}{
		{"cronjob", "CronJob", "backup", "job", "backup", "backup-29992920-k2x7p", true, true},
		{"numbered-cronjob", "CronJob", "backup", "job", "backup-2", "backup-2-29992920-m4q9z", true, false},
		{"numbered-job", "CronJob", "backup", "job", "backup-2", "backup-2-m4q9z", true, false},
		{"other-cronjob", "CronJob", "backup", "job", "backup-eu", "backup-eu-29992920-m4q9z", false, false},
		{"dated-cronjob", "CronJob", "backup", "job", "backup-20270110", "backup-20270110-29992920-m4q9z", true, false},
		{"8-digits", "CronJob", "backup", "job", "backup-29992920", "backup-29992920-k2x7p", true, true},
		{"9-digits", "CronJob", "backup", "job", "backup-299929200", "backup-299929200-k2x7p", true, false},
		{"10-digits", "CronJob", "backup", "job", "backup-1799575200", "", true, true},
		{"dated-job", "Job", "import-20270110", "job", "import", "import-20270110-b8w5n", false, true},
		{"indexed-job", "", "import-20270110", "job", "import", "import-20270110-3-b8w5n", false, true},
		{"other-date", "Job", "import-20270110", "job", "import", "import-20270111-b8w5n", false, false},
		{"longer-job", "Job", "import-20270110", "job", "import-20270110-eu", "import-20270110-eu-b8w5n", false, false},
		{"merged-jobs", "Job", "import-20270110", "job", "import", "", false, false},
		{"job-as-cronjob", "CronJob", "import-20270110", "job", "import", "import-20270110-b8w5n", false, false},
		{"rollout", "", "checkout", "rollout", "checkout-6d5f7c9b84", "checkout-6d5f7c9b84-r7t2v", false, true},
		{"rollout-revision", "", "checkout-6d5f7c9b84", "rollout", "checkout-6d5f7c9b84", "", true, true},
		{"other-rollout", "", "checkout", "rollout", "checkout-db-6d5f7c9b84", "", false, false},
		{"no-hash", "", "checkout", "rollout", "checkout-db", "", false, false},
		{"rollout-as-deployment", "Deployment", "checkout", "rollout", "checkout-6d5f7c9b84", "", false, false},
		{"replicaset", "", "checkout", "replicaset", "checkout-6d5f7c9b84", "", false, false},
		{"pod-uid", "Pod", "db-0", "statefulset", "db", "db-0 6f1c", false, true},
		{"pod-uid-in-source", "Pod", "db-0 6f1c", "statefulset", "db", "db-0 6f1c", true, true},
		{"other-pod", "Pod", "db-1", "statefulset", "db", "db-10 6f1c", false, false},
		{"pod-as-controller", "", "db-0", "statefulset", "db", "db-0 6f1c", false, false},
	}
	for _, matching := range []collection.NameMatching{collection.MatchLegacy, collection.MatchOpenCost} {
		db, end := pgtest.Database(t), chargeHour.Add(time.Hour)
		rows := make([]reference.Allocation, len(cases))
		sources := make([]reference.Source, len(cases))
		metered := make([]postgres.MeteredSubscription, len(cases))
		for i, tc := range cases {
			rows[i] = reference.Allocation{
				Namespace: tc.id, Kind: tc.kind, Controller: tc.controller, Pod: tc.pod, Start: chargeHour, End: end,
				CPU: "1", RAM: "0", GPU: "0", PVByteHours: "0", Sent: "0", Received: "0",
			}
			sources[i] = reference.Source{Kind: tc.resourceType, Name: tc.name, Namespace: tc.id}
			metered[i] = postgres.MeteredSubscription{VersionID: seedSources(t, db.Pool, sources[i:i+1]), Active: tick.ActivePeriod{ActivatedAt: chargeHour}, FirstWindow: chargeHour, EndWindow: end}
		}
		seedAllocations(t, db.Pool, chargeHour, rows, nil)
		recordRules(t, db.Pool, chargeHour, rows, collection.Rules{Matching: matching})
		inSQL := indexesWithUsage(t, db.Pool, metered)

		for i, tc := range cases {
			want := tc.current
			if matching == collection.MatchLegacy {
				want = tc.legacy
			}
			w := charge.Workload{Namespace: tc.id, ControllerKind: tc.kind, Controller: tc.controller, Pod: tc.pod, Matching: matching}
			index := charge.SourceIndex[int]{}
			index.Add(charge.Source(sources[i]), i)
			if owners := index.Owners(w); (len(owners) == 1) != want {
				t.Errorf("%s, matching %d: want %t, got %v from the SourceIndex", tc.id, matching, want, owners)
			}
			if got := [3]bool{inSQL[i], charge.Source(sources[i]).Selects(w), sources[i].Selects(rows[i])}; got != [3]bool{want, want, want} {
				t.Errorf("%s, matching %d: want %t, got %v from SQL, Go and the reference", tc.id, matching, want, got)
			}
		}
	}
}

func indexesWithUsage(t *testing.T, pool *pgxpool.Pool, metered []postgres.MeteredSubscription) map[int]bool {
	t.Helper()
	conn, err := pool.Acquire(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Release()
	if err := postgres.StageUsage(t.Context(), conn, billingCluster, slices.Values(metered)); err != nil {
		t.Fatal(err)
	}
	found := map[int]bool{}
	for u, err := range postgres.ReadUsage(t.Context(), conn, postgres.UsageQuery{ClusterID: billingCluster, Aggregation: aggregation, First: chargeHour, End: chargeHour.Add(time.Hour)}) {
		if err != nil {
			t.Fatal(err)
		}
		found[u.SubscriptionIndex] = true
	}
	return found
}

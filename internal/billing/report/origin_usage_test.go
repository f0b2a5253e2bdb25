package report_test

import (
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

func TestSourceFilter(t *testing.T) {
	const aggregation = "namespace,pod,container"
	db, start := billingtest.New(t), billingtest.At("2027-01-10")
	everything, end := db.Subscription(billingtest.Subscription{Namespace: "a", Name: "all", Sources: `[{"namespace": "a"}, {"namespace": "b"}]`}), start.Add(time.Hour)
	db.Watermark(everything, start)
	db.Exec(`INSERT INTO allocation_hours (cluster_id, aggregation, hour, state, row_count, updated_at, name_matching) VALUES ($1, $2, $3, 'final', 8, $3, 1)`,
		db.Store.ClusterID, aggregation, start)
	db.Exec(`INSERT INTO provider_allocations (cluster_id, aggregation, hour, namespace, name, controller_kind, controller, pod, alloc_start, alloc_end,
			collected_at, is_finalized, cpu_core_usage_avg)
		SELECT $1, $2, $3, namespace, pod, kind, controller, pod, $3, $4, $4, true, 1
		  FROM (VALUES ('a', 'deployment', 'own', 'own-a'), ('b', 'deployment', 'web', 'web-a'), ('b', 'deployment', 'webshop', 'webshop-a'),
		               ('b', 'StatefulSet', 'db', 'db-0'), ('b', 'job', 'backup-29584140', 'backup-29584140-x'), ('b', 'job', 'load', 'load-20270110-x'),
		               ('b', 'rollout', 'api-5d4f8b7c9', 'api-5d4f8b7c9-x'), ('b', 'deployment', 'tools', 'debug 1234')) AS a (namespace, kind, controller, pod)`,
		db.Store.ClusterID, aggregation, start, end)

	// controllers returns those that a Subscription selects among the rows that pass the filter of another.
	controllers := func(s, filtering billingtest.Subscription) (got []string) {
		err := db.Store.Read(t.Context(), store.Scope{}, func(snap *store.Snapshot) error {
			filter, err := postgres.ReadSourceFilter(t.Context(), snap.Tx, snap.ClusterID, []int64{filtering.VersionID})
			if err != nil {
				return err
			}
			metered := []postgres.MeteredSubscription{{VersionID: s.VersionID, Active: tick.ActivePeriod{ActivatedAt: start}, FirstWindow: start, EndWindow: end}}
			q := postgres.UsageQuery{ClusterID: snap.ClusterID, Aggregation: aggregation, First: start, End: end, Inline: slices.Values(metered)}
			return postgres.ReadWorkloadUsage(t.Context(), snap.Tx, q, filter, func(u postgres.Usage) { got = append(got, u.Workload.Controller) })
		})
		if err != nil {
			t.Fatal(err)
		}
		slices.Sort(got)
		return got
	}
	for sources, want := range map[string][]string{
		`[]`:                                    nil,
		`[{"namespace": "a"}]`:                  {"own"},
		`[{"namespace": "a"}, {"name": "web"}]`: {"own", "web"},
		`[{"resourceType": "StatefulSet"}]`:     {"db"},
		`[{"resourceType": "CronJob", "name": "backup"}]`:    {"backup-29584140"},
		`[{"resourceType": "Job", "name": "load-20270110"}]`: {"load"},
		`[{"name": "api"}]`: {"api-5d4f8b7c9"},
		`[{"resourceType": "Pod", "name": "debug"}, {"resourceType": "Pod", "name": "db-0"}]`: {"db", "tools"},
	} {
		s := db.Subscription(billingtest.Subscription{Namespace: "a", Name: "some", Sources: sources})
		if diff := cmp.Diff([][]string{want, want}, [][]string{controllers(s, everything), controllers(everything, s)}); diff != "" {
			t.Errorf("%s: selected, and passed by the filter: -want, +got:\n%s", sources, diff)
		}
	}
}

package billingtest

import (
	"time"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
)

// Workloads stores the Subscription NAMESPACE/plan with a fee of 5 EUR an hour, and its usage in
// the first two hours of a day. It is active from 00:30, and pays for the larger of CPU usage and
// request: 1 EUR per core in hour 0, and 2 EUR in hour 1, which is provisional.
//
//	                                 cores, hour 0  hour 1  EUR
//	NAMESPACE/deployment/web         1 + 1          1 + 2   7
//	NAMESPACE/pod/debug                             0.5     1
//	NAMESPACE-jobs/job/backup        4              1       4
//	NAMESPACE-pay/statefulset/ledger 6 (requested)  3       9
//
// NAMESPACE-pay also runs a Deployment that no source selects.
func (db *DB) Workloads(namespace string, day time.Time) Subscription {
	db.t.Helper()
	_, err := postgres.EnsureMonths(db.t.Context(), db.Pool, day, day)
	must(db.t, err)
	s := db.Subscription(Subscription{
		Namespace: namespace, Name: "plan", Offering: namespace + "/cpu", ActivatedAt: day.Add(30 * time.Minute), NamespaceLabels: Tenant(namespace),
		Meters:  `[{"name": "cpuHour", "basis": "Max"}]`,
		Sources: `[{"namespace": "` + namespace + `"}, {"namespace": "` + namespace + `-jobs"}, {"namespace": "` + namespace + `-pay", "name": "ledger"}]`,
	})
	books, err := postgres.All[int64](db.t.Context(), db.Pool, postgres.NewQuery("", `
		INSERT INTO pricebooks (cluster_id, namespace, name, uid, generation, content_hash, currency, cpu_hour_micros)
		SELECT $1, $2, 'rates', gen_random_uuid(), 1, $2 || n, 'EUR', n * 1000000 FROM generate_series(1, 2) AS n RETURNING id`, db.Store.ClusterID, namespace))
	must(db.t, err)
	db.Exec(`INSERT INTO allocation_hours (cluster_id, aggregation, hour, state, row_count, updated_at)
		SELECT $1, 'namespace,pod,container', h, 'final', 6, h FROM generate_series($2::timestamptz, $2::timestamptz + '1h', '1h') AS h
		    ON CONFLICT DO NOTHING`, db.Store.ClusterID, day)
	db.Exec(`INSERT INTO provider_allocations (cluster_id, aggregation, hour, namespace, name, controller_kind, controller, pod, alloc_start, alloc_end,
			collected_at, is_finalized, cpu_core_usage_avg, cpu_core_request_avg, pricebook_id, currency)
		SELECT $1, 'namespace,pod,container', h, $2 || suffix, pod, kind, controller, pod, h, h + '1h', h, true, used, requested, ($4::bigint[])[n + 1], 'EUR'
		  FROM (VALUES (0, '', 'deployment', 'web', 'web-a', 1, 0), (0, '', 'deployment', 'web', 'web-b', 1, 0),
		               (1, '', 'deployment', 'web', 'web-a', 1, 0), (1, '', 'deployment', 'web', 'web-c', 2, 0), (1, '', '', '', 'debug', 0.5, 0),
		               (0, '-jobs', 'job', 'backup-29584140', 'backup-29584140-x', 4, 0), (1, '-jobs', 'job', 'backup-29584200', 'backup-29584200-y', 1, 0),
		               (0, '-pay', 'statefulset', 'ledger', 'ledger-0', 1, 6), (1, '-pay', 'statefulset', 'ledger', 'ledger-0', 3, 0),
		               (1, '-pay', 'deployment', 'unselected', 'unselected-a', 1, 0)
		       ) AS a (n, suffix, kind, controller, pod, used, requested), LATERAL (SELECT $3::timestamptz + n * interval '1h') AS w (h)`,
		db.Store.ClusterID, namespace, day, books)
	db.Charge(s, Charge{Hour: day, Hours: 2, Micros: 5e6},
		Charge{Hour: day, Meter: "cpuHour", Quantity: "6", UnitPrice: 1e6, Micros: 6e6, BookID: books[0]},
		Charge{Hour: day.Add(time.Hour), Meter: "cpuHour", Quantity: "7.5", UnitPrice: 2e6, Micros: 15e6, BookID: books[1], Provisional: true})
	return s
}

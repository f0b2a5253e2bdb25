package postgres_test

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// summaries formats the result of postgres.Summaries like referenceSums.
func summaries(t *testing.T, pool *pgxpool.Pool, cluster, uid string, hour time.Time) []string {
	t.Helper()
	q := postgres.SummaryQuery{ClusterID: cluster, SubscriptionUID: uid, Hour: hour}
	lines := []string{}
	for s, err := range postgres.Summaries(t.Context(), pool, q) {
		if err != nil {
			t.Fatal(err)
		}
		lines = append(lines, fmt.Sprintf("%s %s %s %s %s %q %q %t", s.UID, s.Source, s.Hour, s.Day, s.Month, s.FirstCurrency, s.LastCurrency, s.SomeWithoutCurrency))
	}
	return lines
}

// referenceSums computes the expected totals with an independent query.
func referenceSums(t *testing.T, pool *pgxpool.Pool, cluster, uid string, hour time.Time) []string {
	t.Helper()
	rows, err := pool.Query(t.Context(), `
		SELECT format('%s %s %s %s %s "%s" "%s" %s', subscription_uid, charge_source,
		              coalesce(sum(amount_micros) FILTER (WHERE window_start = $2), 0),
		              coalesce(sum(amount_micros) FILTER (WHERE date_trunc('day', window_start, 'UTC') = date_trunc('day', $2::timestamptz, 'UTC')), 0),
		              sum(amount_micros), min(currency), max(currency), CASE WHEN bool_or(currency IS NULL) THEN 'true' ELSE 'false' END)
		  FROM subscription_charges
		 WHERE cluster_id = $1 AND ($3 = '' OR subscription_uid::text = $3)
		   AND date_trunc('month', window_start, 'UTC') = date_trunc('month', $2::timestamptz, 'UTC')
		 GROUP BY subscription_uid, charge_source
		 ORDER BY subscription_uid, charge_source`, cluster, hour, uid)
	if err != nil {
		t.Fatal(err)
	}
	lines, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil {
		t.Fatal(err)
	}
	return lines
}

// summaryRange spans two month boundaries.
var summaryRange = postgres.Hours{First: time.Date(2026, 4, 30, 0, 0, 0, 0, time.UTC), End: time.Date(2026, 6, 2, 0, 0, 0, 0, time.UTC)}

// chargeDatabase returns a database with partitions for summaryRange and two
// Subscriptions in each of two clusters.
func chargeDatabase(t *testing.T) *pgxpool.Pool {
	t.Helper()
	pool := pgtest.Database(t).Pool
	if _, err := postgres.EnsureMonths(t.Context(), pool, summaryRange.First, summaryRange.End); err != nil {
		t.Fatal(err)
	}
	mustExec(t, pool, `
		INSERT INTO offerings (cluster_id, namespace, name, uid, generation, content_hash, valid_from, spec)
		SELECT c, 'catalogue', 'both', gen_random_uuid(), 1, 'seeded', '2026-05-01Z', '{}' FROM unnest(ARRAY['east', 'west']) AS c`)
	mustExec(t, pool, `
		INSERT INTO subscriptions (cluster_id, namespace, name, uid, generation, content_hash, valid_from, offering_namespace, offering_name, spec)
		SELECT c, 'red', u, u::uuid, 1, 'seeded', '2026-05-01Z', 'catalogue', 'both', '{}'
		  FROM unnest(ARRAY['east', 'west']) AS c, unnest($1::text[]) AS u`, []string{firstUID, secondUID})
	return pool
}

func mustExec(t *testing.T, pool *pgxpool.Pool, sql string, args ...any) int64 {
	t.Helper()
	tag, err := pool.Exec(t.Context(), sql, args...)
	if err != nil {
		t.Fatalf("%s\n%v", sql, err)
	}
	return tag.RowsAffected()
}

const (
	// addChargesSQL charges most hours of a span that have no row yet.
	addChargesSQL = `
		INSERT INTO subscription_charges (cluster_id, subscription_uid, window_start, window_end, created_at, updated_at,
		       charge_source, amount_micros, currency, finalized, offering_version_id, subscription_version_id)
		SELECT $1, s.uid, h, h + interval '1 hour', now(), h, source, $5::bigint - (random() * 1e6)::bigint,
		       CASE WHEN $6 THEN (ARRAY['EUR', 'USD', NULL])[1 + floor(random() * 3)::int] ELSE 'EUR' END, random() < $4,
		       (SELECT max(id) FROM offerings WHERE cluster_id = $1), s.id
		  FROM subscriptions AS s, generate_series($2::timestamptz, $3::timestamptz, interval '1 hour') AS h,
		       unnest(ARRAY['cpuHour', 'networkGb', 'subscription']) AS source
		 WHERE s.cluster_id = $1 AND random() < 0.8
		ON CONFLICT DO NOTHING`

	// openChargesSQL is a condition that selects up to five random provisional rows.
	openChargesSQL = `
		cluster_id = $1 AND NOT finalized AND (subscription_uid, window_start, charge_source) IN (
		SELECT subscription_uid, window_start, charge_source FROM subscription_charges
		 WHERE cluster_id = $1 AND NOT finalized AND window_start >= $2 ORDER BY random() LIMIT 5)`
)

// TestSummariesMatchRows applies random inserts, updates and deletes and checks the
// totals after each. It covers month boundaries, totals beyond int64, and sums that are
// pending or partly filled.
func TestSummariesMatchRows(t *testing.T) {
	pool := chargeDatabase(t)
	random := rand.New(rand.NewPCG(9, 5)) // Fixed seed.
	hours := int(summaryRange.End.Sub(summaryRange.First).Hours())
	anyHour := func() time.Time { return summaryRange.First.Add(time.Duration(random.IntN(hours)) * time.Hour) }
	insert := func(final float64, limit int64, mixed bool) func(string, time.Time) int64 {
		return func(cluster string, at time.Time) int64 {
			last := at.Add(time.Duration(random.IntN(60)) * time.Hour)
			if !last.Before(summaryRange.End) {
				last = summaryRange.End.Add(-time.Hour)
			}
			return mustExec(t, pool, addChargesSQL, cluster, at, last, final, limit, mixed)
		}
	}
	modify := func(verb string) func(string, time.Time) int64 {
		return func(cluster string, at time.Time) int64 {
			return mustExec(t, pool, verb+" WHERE"+openChargesSQL, cluster, at)
		}
	}
	steps := []struct {
		name string
		do   func(cluster string, at time.Time) int64
		rows int64
	}{
		{name: "insert final charges", do: insert(1, 1e6, false)},
		{name: "insert provisional charges", do: insert(0.3, 1e6, false)},
		{name: "insert mixed currencies", do: insert(0.5, 1e6, true)},
		{name: "insert amounts whose sum overflows", do: insert(0.5, 9e18, false)},
		{name: "update amounts", do: modify("UPDATE subscription_charges SET amount_micros = amount_micros / 2 + 7")},
		{name: "clear the currency", do: modify("UPDATE subscription_charges SET currency = NULL")},
		{name: "delete", do: modify("DELETE FROM subscription_charges")},
		{name: "finalize", do: modify("UPDATE subscription_charges SET finalized = true")},
		{name: "forget the sums of a month", do: func(cluster string, at time.Time) int64 {
			mustExec(t, pool, "DELETE FROM stored_charge_sums WHERE cluster_id = $1 AND month = date_trunc('month', $2, 'UTC')", cluster, at)
			return mustExec(t, pool, `INSERT INTO pending_charge_sums (cluster_id, month) VALUES ($1, date_trunc('month', $2, 'UTC'))
				ON CONFLICT (cluster_id, month) DO UPDATE SET next_uid = DEFAULT`, cluster, at)
		}},
		{name: "fill the sums of one Subscription", do: func(string, time.Time) int64 {
			completed, err := postgres.FillSumsOnce(t.Context(), pool, 1)
			if err != nil {
				t.Fatal(err)
			}
			return map[bool]int64{true: 1}[completed]
		}},
	}
	for n := range 120 {
		step, cluster := &steps[random.IntN(len(steps))], []string{"east", "west"}[random.IntN(2)]
		step.rows += step.do(cluster, anyHour())
		for _, of := range []string{"east", "west"} {
			at, uid := anyHour(), []string{"", firstUID}[random.IntN(2)]
			if diff := cmp.Diff(referenceSums(t, pool, of, uid, at), summaries(t, pool, of, uid, at)); diff != "" {
				t.Fatalf("step %d (%s in %s): Summaries() of %s at %s: -want, +got:\n%s", n, step.name, cluster, of, at.Format(time.RFC3339), diff)
			}
		}
	}
	for _, step := range steps {
		if step.rows == 0 {
			t.Errorf("step never affected a row: %s", step.name)
		}
	}
	fillSums(t, pool)
	checkStoredSums(t, pool)
}

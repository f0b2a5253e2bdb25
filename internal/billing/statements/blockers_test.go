package statements_test

import (
	"strings"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/audit"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
)

// tampered runs check on a transaction in which sql has changed the database, and rolls it back.
func (f fixture) tampered(sql string, check func(*store.Snapshot)) {
	f.t.Helper()
	tx, err := f.Pool.Begin(f.t.Context())
	f.must(err)
	defer func() { _ = tx.Rollback(f.t.Context()) }()
	snap, err := f.Store.Within(f.t.Context(), tx, store.Scope{})
	f.must(err)
	_, err = tx.Exec(f.t.Context(), "ALTER TABLE subscription_charges DISABLE TRIGGER finalized_charge_is_history; "+sql)
	f.must(err)
	check(snap)
}

// releasedLeaks are the warnings about the released data, which has workloads without a Subscription.
var releasedLeaks = []string{"UsageUnbilled cpuHour", "UsageUnbilled gpuHour", "UsageUnbilled ramGbHour", "UsageUnbilled pvGbHour", "UsageUnbilled networkGb"}

// Each case edits a database in which January is complete, and expects a blocker: a
// reason why the month cannot be closed. Allowing that reason must clear it.
// allocation_hours has the collection state of each hour, and subscription_watermarks
// each Subscription's last final hour.
func TestBlockers(t *testing.T) {
	const (
		platform = " subscription_uid IN (SELECT uid FROM subscriptions WHERE name = 'acme-platform')"
		oneHour  = " WHERE hour = '2027-01-20 10:00Z'"
		lagging  = "UPDATE subscription_watermarks SET finalized_through = '2027-01-31 22:00Z' WHERE" + platform +
			"; DELETE FROM subscription_charges WHERE window_start > '2027-01-31 22:00Z' AND" + platform
		notFinal, hourMissing = "ChargesNotFinal acme/acme-platform", "HoursMissing 2027-01-20T10"
	)
	db := released(t).DB
	for name, tc := range map[string]struct{ sql, want string }{
		"Complete":        {"", ""},
		"EmptyHour":       {"UPDATE allocation_hours SET state = 'empty', row_count = 0" + oneHour, ""},
		"BeforeFirstHour": {"DELETE FROM allocation_hours WHERE hour < '2027-01-20Z'", ""},
		"NotCollected":    {"DELETE FROM allocation_hours" + oneHour, hourMissing},
		"OpenHour":        {"UPDATE allocation_hours SET state = 'open'" + oneHour, hourMissing},
		"GivenUp":         {"UPDATE allocation_hours SET state = 'failed', last_error = 'given up: timeout'" + oneHour, hourMissing},
		"Doubtful":        {"UPDATE allocation_hours SET doubt = 'late'" + oneHour, hourMissing},
		"Provisional":     {"UPDATE subscription_charges SET finalized = false WHERE window_start = '2027-01-20Z' AND charge_source = 'cpuHour'", notFinal},
		"LastHourMissing": {lagging, notFinal},
		"FeeRowLost":      {"DELETE FROM subscription_charges WHERE window_start = '2027-01-20Z'", notFinal},
		"Vanished":        {lagging + "; INSERT INTO missing_subscriptions (cluster_id, uid, missing_since) SELECT cluster_id, uid, '2027-02-01Z' FROM unsettled_subscriptions", notFinal},
		"Overlap": {
			"ALTER TABLE subscriptions DISABLE TRIGGER USER; UPDATE subscriptions SET name = 'acme-platform' WHERE name = 'acme-web'",
			"ChargedTwice acme/acme-platform",
		},
		"Dropped": {"DROP TABLE subscription_charges_2027_01", "DataDropped 2027-01"},
	} {
		t.Run(name, func(t *testing.T) {
			f := fixture{db, t}
			f.tampered(tc.sql, func(snap *store.Snapshot) {
				blockers, err := statements.Blockers(t.Context(), snap, closeRequest("2027-01"))
				f.must(err)
				f.want([]string{strings.Join(reasons(blockers), ", ")}, tc.want)

				reason, _, _ := strings.Cut(tc.want, " ")
				blockers, err = statements.Blockers(t.Context(), snap, closeRequest("2027-01", reason))
				f.must(err)
				f.want(reasons(blockers))
			})
		})
	}

	f := fixture{db, t}
	f.Exec("UPDATE allocation_hours SET state = 'empty', row_count = 0" + oneHour)
	f.want(reasons(f.close(closeRequest("2027-01")).Warnings), append([]string{"NoUsage 2027-01-20T10"}, releasedLeaks...)...)
}

// doctor calls Blockers and has its own check of unbilled usage.
func TestBlockersDoNotCheckUnbilledUsage(t *testing.T) {
	released(t).tampered("", func(snap *store.Snapshot) {
		scans := func() int64 {
			n, err := postgres.One[int64](t.Context(), snap.Tx, postgres.NewQuery("", "SELECT seq_scan + idx_scan FROM pg_stat_xact_user_tables WHERE relname = 'usage_claims'"))
			if err != nil {
				t.Fatal(err)
			}
			return n
		}
		before := scans()
		if _, err := statements.Blockers(t.Context(), snap, closeRequest("2027-01")); err != nil || scans() != before {
			t.Errorf("usage_claims was scanned %d times, want 0; error: %v", scans()-before, err)
		}
	})
}

// A close with several problems reports all of them and writes nothing.
func TestRefusalListsEveryReason(t *testing.T) {
	f := newFixture(t)
	f.subscribe("a", "web",
		charges{Hour: at("2027-01-10"), Micros: 1},
		charges{Hour: at("2027-03-01"), Micros: 1},
		charges{Hour: at("2027-03-02"), Micros: 1, Currency: "USD"},
		charges{Hour: at("2027-03-03"), Micros: 1, Currency: "XXX"},
		charges{Hour: at("2027-03-04"), Provisional: true})
	f.adjust(credit("c1", "a/web", "2027-02", -1))
	// The collector stopped after its first hour.
	f.Exec("INSERT INTO allocation_hours (cluster_id, aggregation, hour, state, updated_at) VALUES ('default', $1, $2, 'empty', $2)", f.Store.Aggregation, at("2027-03-30T23"))
	before := f.rowCounts()

	q := closeRequest("2027-03")
	q.Now = q.Now.Add(-time.Second)
	q.Duplicates = []audit.Finding{{Kind: audit.DuplicateLedger, Hours: postgres.Hours{First: at("2027-03-01"), End: at("2027-03-02")}}}
	_, err := statements.Close(t.Context(), f.Store, q)
	f.wantRefusal(err, "MonthNotOver 2027-03", "EarlierMonthOpen 2027-01", "EarlierMonthOpen 2027-02", "ChargesNotFinal a/web",
		"ChargedTwice 2027-03-01", "HoursMissing 2027-03-31", "CurrencyUnknown a", "MixedCurrencies a")
	f.want(f.rowCounts(), before...)
}

func TestHoursThatHaveNotEndedAreNotMissing(t *testing.T) {
	f := newFixture(t)
	f.subscribe("a", "web", charges{Hour: at("2027-01-10"), Micros: 1})
	f.Exec("INSERT INTO allocation_hours (cluster_id, aggregation, hour, state, updated_at) VALUES ('default', $1, $2, 'empty', $2)", f.Store.Aggregation, at("2027-01-15T09"))

	// At 11:30, only the hour from 10:00 has ended without being collected.
	q := closeRequest("2027-01", statements.ReasonChargesNotFinal)
	q.Now = at("2027-01-15T11").Add(30 * time.Minute)
	_, err := statements.Close(t.Context(), f.Store, q)
	f.wantRefusal(err, "MonthNotOver 2027-01", "HoursMissing 2027-01-15T10")
}

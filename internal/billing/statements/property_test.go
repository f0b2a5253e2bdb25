package statements_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// wantBilledOnce compares all invoice lines with all charges and adjustments. It does
// not use the code's own record of which hours were billed.
func (f fixture) wantBilledOnce() {
	f.t.Helper()
	const sum = `SELECT concat_ws(' ', uid, month, item, currency, sum(micros)) FROM (%s) AS e (uid, month, item, currency, micros)
		GROUP BY uid, month, item, currency HAVING sum(micros) <> 0 ORDER BY 1`
	owed := f.column(fmt.Sprintf(sum, `
		SELECT subscription_uid, date_trunc('month', window_start, 'UTC'), charge_source, coalesce(currency, 'EUR'), amount_micros FROM subscription_charges
		UNION ALL SELECT subscription_uid, period, id, currency, amount_micros FROM adjustments`))
	if len(owed) == 0 {
		f.t.Fatal("nothing was charged")
	}
	f.want(f.column(fmt.Sprintf(sum, `
		SELECT subscription_uid, l.period, coalesce(adjustment_id, meter), currency, l.exact_micros
		  FROM statement_lines AS l JOIN statements USING (cluster_id, serial)`)), owed...)
	f.want(f.column("SELECT (max(serial) - count(*))::text FROM statements"), "0")
	f.want(f.differences())
}

// Over six monthly closes (invoice runs), every amount must be billed exactly once, down
// to the micro, a millionth of the currency. Subscriptions are charged at random speeds,
// behind or ahead of the closes, and their rows become final in random order.
func TestEveryMicroIsBilledOnce(t *testing.T) {
	for seed := range uint64(3) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			f, random := newFixture(t), rand.New(rand.NewPCG(seed, 0))
			pick := func(values ...string) string { return values[random.IntN(len(values))] }
			subs, next := make([]subscription, 8), make([]time.Time, 8)
			for i := range subs {
				subs[i] = f.subscribe(pick("a", "b", "c"), fmt.Sprint("s", i), charges{Hour: at("2027-01")})
				next[i] = at("2027-01-02")
			}
			for month := 1; month <= 6; month++ {
				for range 25 {
					i := random.IntN(len(subs))
					if random.IntN(5) == 0 {
						subs[i] = f.Subscription(subs[i])
					}
					c := charges{
						Hour: next[i], Hours: 1 + random.IntN(3), Micros: random.Int64N(9999), Provisional: random.IntN(4) == 0,
						Meter: pick("subscription", "cpuHour"), Currency: pick("EUR", "EUR", "JPY", "XXX"),
					}
					if next[i] = next[i].Add(time.Duration(c.Hours+random.IntN(2)*random.IntN(800)) * time.Hour); next[i].Before(at("2027-07")) {
						f.Charge(subs[i], c)
					}
				}
				f.Exec("UPDATE subscription_charges SET finalized = true, amount_micros = amount_micros + 1 WHERE NOT finalized AND (amount_micros % 2 = $1 OR $2)",
					random.IntN(2), month == 6)
				f.adjust(credit(fmt.Sprint("c", month), subs[random.IntN(len(subs))].UID, fmt.Sprint("2027-0", 1+random.IntN(6)), bill.Micros(-1-random.IntN(9999))))
				q := closeRequest(fmt.Sprint("2027-0", month), statements.ReasonChargesNotFinal, statements.ReasonMixedCurrencies)
				q.AssumeCurrency = "EUR"
				f.close(q)
			}
			f.wantBilledOnce()
		})
	}
}

// closeInterrupted closes a month and calls inject before its nth SQL statement. It
// reports whether there were that many.
func (f fixture) closeInterrupted(q statements.CloseRequest, n int, inject func(*pgx.Conn)) (statements.CloseResult, bool, error) {
	f.t.Helper()
	tracer := &pgtest.FaultTracer{At: n, Inject: inject}
	config, err := pgxpool.ParseConfig(f.DSN)
	f.must(err)
	config.ConnConfig.Tracer = tracer
	store := *f.Store
	store.Pool, err = pgxpool.NewWithConfig(f.t.Context(), config)
	f.must(err)
	defer store.Pool.Close()
	result, err := statements.Close(f.t.Context(), &store, q)
	return result, tracer.Count() >= n, err
}

func TestCloseKilledAtEveryStatement(t *testing.T) {
	f := newFixture(t)
	f.subscribe("a", "web", charges{Hour: at("2027-01-10"), Micros: 5})
	f.adjust(credit("c1", "a/web", "2027-01", -1))
	before := f.rowCounts()
	for n := 1; ; n++ {
		// PostgreSQL sees the same as when the process is killed.
		_, killed, err := f.closeInterrupted(closeRequest("2027-01"), n, func(conn *pgx.Conn) { _ = conn.PgConn().Conn().Close() })
		if killed != (err != nil) || !killed && n < 10 {
			t.Fatalf("statement %d: killed %t, error %v", n, killed, err)
		}
		if !killed {
			break
		}
		f.want(f.rowCounts(), before...)
	}
	f.wantBilledOnce()
}

// Each round closes the next month, and starts an adjustment and a second close one SQL
// statement later than the round before.
func TestCloseRacesAdjustAndClose(t *testing.T) {
	f := newFixture(t)
	f.subscribe("a", "web", charges{Hour: at("2027-01-10"), Micros: 5})
	for n := 1; ; n++ {
		q := closeRequest(at("2027-01").AddDate(0, n-1, 0).Format("2006-01"))
		adjustment := credit(fmt.Sprint("c", n), "a/web", "2027-01", bill.Micros(-n))
		var second statements.CloseResult
		done := make(chan error, 2)
		first, raced, err := f.closeInterrupted(q, n, func(*pgx.Conn) {
			go func() {
				_, err := statements.Adjust(t.Context(), f.Store, adjustment)
				done <- err
			}()
			go func() {
				var err error
				second, err = statements.Close(t.Context(), f.Store, q)
				done <- err
			}()
			// Continue when each has finished or waits for the lock.
			for pending := 2; pending > 0; {
				pending = 2 - len(done) - len(f.column("SELECT pid::text FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'"))
			}
		})
		f.must(err)
		if !raced {
			break
		}
		f.must(errors.Join(<-done, <-done))
		if diff := cmp.Diff(first.Statements, second.Statements); diff != "" || first.Created == second.Created {
			t.Errorf("statement %d: created %t and %t; -first, +second:\n%s", n, first.Created, second.Created, diff)
		}
	}
	f.wantBilledOnce()
}

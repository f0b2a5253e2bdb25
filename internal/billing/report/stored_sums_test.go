package report_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

// entries returns the total and the provisional amount by name, currency, and the query's keys.
func entries(t *testing.T, db *billingtest.DB, q report.Query) (map[string][2]bill.Micros, error) {
	t.Helper()
	got := map[string][2]bill.Micros{}
	return got, db.Store.Read(t.Context(), store.Scope{}, func(s *store.Snapshot) error {
		return report.Entries(t.Context(), s, q, func(e bill.Entry, provisional bill.Micros) error {
			addEntry(got, q, e, provisional)
			return nil
		})
	})
}

func addEntry(to map[string][2]bill.Micros, q report.Query, e bill.Entry, provisional bill.Micros) {
	values := []string{e.Version.Name, e.Currency}
	for _, by := range q.By {
		values = append(values, e.Value(by))
	}
	key := strings.Join(values, " ")
	to[key] = [2]bill.Micros{to[key][0] + e.Amount, to[key][1] + provisional}
}

// TestAnyPeriodEqualsItsCharges compares bills with the charges that the test stored, for
// periods that start and end within days and months, from stored and from pending sums.
func TestAnyPeriodEqualsItsCharges(t *testing.T) {
	db, random := billingtest.New(t), rand.New(rand.NewPCG(3, 2))
	const hours = 24 * 40
	first := billingtest.At("2027-01-25")
	charges := map[string][]billingtest.Charge{}
	for _, name := range []string{"a", "b"} {
		s := db.Subscription(billingtest.Subscription{Namespace: "acme", Name: name})
		for _, source := range []string{"subscription", "cpuHour"} {
			for start := random.IntN(40); start < hours; {
				c := billingtest.Charge{
					Hour: first.Add(time.Duration(start) * time.Hour), Hours: 1 + random.IntN(90), Meter: source, Micros: random.Int64N(4),
					Currency: []string{"EUR", "EUR", "USD", bill.UnknownCurrency}[random.IntN(4)], Provisional: random.IntN(4) == 0,
				}
				db.Charge(s, c)
				charges[name], start = append(charges[name], c), start+c.Hours+random.IntN(60)
			}
		}
	}
	for round := range 80 {
		if round == 60 {
			db.Exec("INSERT INTO pending_charge_sums (cluster_id, month) SELECT DISTINCT cluster_id, month FROM stored_charge_sums; DELETE FROM stored_charge_sums")
		}
		from := first.Add(time.Duration(random.IntN(hours)-48) * time.Hour)
		p := bill.Period{From: from, To: from.Add(time.Duration(1+random.IntN([]int{50, hours}[random.IntN(2)])) * time.Hour)}
		q := report.Query{
			Period:    []bill.Period{p, p, bill.MonthOf(from).Period(), {From: p.From.Truncate(24 * time.Hour), To: p.To}}[random.IntN(4)],
			By:        [][]bill.Key{nil, {bill.ByDay}, {bill.ByMeter}, {bill.ByMeter, bill.ByDay}}[random.IntN(4)],
			FinalOnly: random.IntN(4) == 0,
		}
		got, err := entries(t, db, q)
		if diff := cmp.Diff(expectedEntries(charges, q), got); diff != "" || err != nil {
			t.Fatalf("%+v: %v, -want, +got:\n%s", q, err, diff)
		}
	}
}

func expectedEntries(charges map[string][]billingtest.Charge, q report.Query) map[string][2]bill.Micros {
	want := map[string][2]bill.Micros{}
	for name, all := range charges {
		for _, c := range all {
			if c.Provisional && q.FinalOnly || c.Currency == bill.UnknownCurrency && c.Micros == 0 {
				continue
			}
			e := bill.Entry{Version: &bill.Version{Name: name}, Meter: c.Meter, Currency: c.Currency, Amount: bill.Micros(c.Micros)}
			for n := range c.Hours {
				if e.Time = c.Hour.Add(time.Duration(n) * time.Hour); !e.Time.Before(q.Period.From) && e.Time.Before(q.Period.To) {
					addEntry(want, q, e, map[bool]bill.Micros{true: e.Amount}[c.Provisional])
				}
			}
		}
	}
	return want
}

// wantTotal checks the micros that Subscription "a" has in p, or the reason for refusing the bill.
func wantTotal(t *testing.T, db *billingtest.DB, p bill.Period, want string) {
	t.Helper()
	sums, err := entries(t, db, report.Query{Period: p})
	got := fmt.Sprint(int64(sums["a EUR"][0]))
	if refusal, ok := errors.AsType[*bill.RefusalError](err); ok {
		got, err = refusal.Blockers[0].Reason, nil
	}
	if got != want || err != nil {
		t.Errorf("bill of %s: got %s, %v; want %s", p, got, err, want)
	}
}

func TestSumsOutliveRetention(t *testing.T) {
	const dropJanuary = "DROP TABLE subscription_charges_2027_01;"
	for name, tc := range map[string]struct{ change, from, to, want string }{
		"Month":           {dropJanuary, "2027-01", "2027-02", "480"},
		"Year":            {dropJanuary, "2026-03", "2027-03", "487"},
		"Day":             {dropJanuary, "2027-01-11", "2027-01-12", "240"},
		"Hours":           {dropJanuary, "2027-01-10T12", "2027-01-12", "DataDropped"},
		"BeforeTheSums":   {dropJanuary + "DELETE FROM stored_charge_sums WHERE month = '2027-01-01Z'", "2026-03", "2027-03", "DataDropped"},
		"WhilePending":    {dropJanuary + "INSERT INTO pending_charge_sums (cluster_id, month) VALUES ('default', '2027-01-01Z')", "2027-01", "2027-02", "DataDropped"},
		"WithoutCurrency": {dropJanuary + "UPDATE stored_charge_sums SET currency = ''", "2027-01", "2027-02", "DataDropped"},
	} {
		t.Run(name, func(t *testing.T) {
			db := billingtest.New(t)
			s := db.Subscription(billingtest.Subscription{Namespace: "acme", Name: "a"})
			db.Charge(s, billingtest.Charge{Hour: billingtest.At("2027-01-10"), Hours: 48, Micros: 10}, billingtest.Charge{Hour: billingtest.At("2027-02"), Micros: 7})
			db.Watermark(s, billingtest.At("2027-02"))
			db.Exec(tc.change)

			wantTotal(t, db, bill.Period{From: billingtest.At(tc.from), To: billingtest.At(tc.to)}, tc.want)
			_, err := entries(t, db, report.Query{Period: billingtest.Period("2027-01"), By: []bill.Key{bill.ByWorkload}})
			if _, refused := errors.AsType[*bill.RefusalError](err); !refused {
				t.Errorf("by workload: got %v, want a refusal", err)
			}
		})
	}
}

// The close bills no dropped charge, and would top up a minimum as if there were none.
func TestSumsDoNotReplaceChargesThatTheCloseLacked(t *testing.T) {
	db, january := billingtest.New(t), billingtest.Period("2027-01")
	s := db.Subscription(billingtest.Subscription{Namespace: "acme", Name: "a"})
	db.Charge(s, billingtest.Charge{Hour: billingtest.At("2027-01-10"), Micros: 800})
	db.Watermark(s, billingtest.At("2027-02"))
	db.Exec("DROP TABLE subscription_charges_2027_01")
	wantTotal(t, db, january, "800")

	if _, err := statements.Close(t.Context(), db.Store, statements.CloseRequest{Month: january.Month(), Now: billingtest.At("2027-03"), Allow: statements.Waivable}); err != nil {
		t.Fatal(err)
	}
	wantTotal(t, db, january, "DataDropped")
}

// January has only the sum of "a". It is incomplete if another Subscription paid a fee in it.
func TestSumsOfLateChargesDoNotReplaceAMonth(t *testing.T) {
	const fee = `{"priceMicros": 5, "period": "1h", "tickAlignment": "ActivatedAt"}`
	for name, tc := range map[string]struct {
		other billingtest.Subscription
		want  string
	}{
		"Fee":          {billingtest.Subscription{Fee: fee}, "DataDropped"},
		"EndedInMonth": {billingtest.Subscription{Fee: fee, DeactivatedAt: billingtest.At("2027-01-02")}, "DataDropped"},
		"NoFee":        {billingtest.Subscription{}, "5"},
		"StartedLater": {billingtest.Subscription{Fee: fee, ActivatedAt: billingtest.At("2027-02")}, "5"},
		"EndedBefore":  {billingtest.Subscription{Fee: fee, ActivatedAt: billingtest.At("2026-12"), DeactivatedAt: billingtest.At("2027-01")}, "5"},
	} {
		t.Run(name, func(t *testing.T) {
			db := billingtest.New(t)
			late := db.Subscription(billingtest.Subscription{Namespace: "acme", Name: "a", Fee: fee})
			db.Charge(late, billingtest.Charge{Hour: billingtest.At("2027-01-10"), Micros: 5})
			db.Watermark(late, billingtest.At("2027-02"))
			tc.other.Namespace, tc.other.Name, tc.other.Offering = "acme", "other", "catalogue/other"
			db.Watermark(db.Subscription(tc.other), billingtest.At("2027-02"))
			db.Exec("DROP TABLE subscription_charges_2027_01")

			wantTotal(t, db, billingtest.Period("2027-01"), tc.want)
		})
	}
}

// A statement is permanent, so it must also have the rows that the triggers did not see.
func TestCloseBillsRowsThatBypassedTheSums(t *testing.T) {
	db := billingtest.New(t)
	s := db.Subscription(billingtest.Subscription{Namespace: "acme", Name: "a"})
	db.Charge(s, billingtest.Charge{Hour: billingtest.At("2027-01-10"), Micros: 1_000_000})
	db.Exec("ALTER TABLE subscription_charges DISABLE TRIGGER inserted_charges_are_summed")
	db.Charge(s, billingtest.Charge{Hour: billingtest.At("2027-01-09"), Micros: 2_000_000})

	result, err := statements.Close(t.Context(), db.Store, statements.CloseRequest{Month: bill.MonthNamed("2027-01"), Now: billingtest.At("2027-03"), Allow: statements.Waivable})
	if err != nil || len(result.Statements) != 1 || result.Statements[0].Exact != 3_000_000 {
		t.Errorf("Close() = %+v, %v; want one statement of 3000000 micros", result.Statements, err)
	}
}

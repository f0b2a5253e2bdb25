package statements_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// TestCloseReleasedData issues January's statements (invoices) from a database that the
// previous release wrote. Each expected line has the exact amount in micros, millionths
// of the currency, and then the rounded amount.
func TestCloseReleasedData(t *testing.T) {
	f := released(t)
	first := f.close(closeRequest("2027-01"))
	var got []string
	for _, s := range first.Statements {
		got = append(got, fmt.Sprintf("%s %s %d %s %s", s.Number, s.Namespace, s.Exact, s.Total, s.Currency))
		for _, l := range s.Lines {
			got = append(got, fmt.Sprintf("%d %s %s %d %s", l.Position, l.Name, l.Meter, l.Exact, l.Amount))
		}
	}
	f.want(got,
		"default-000001 acme 180205622 180.21 EUR",
		"1 acme-platform cpuHour 3540810 3.54",
		"2 acme-platform networkGb 2238904 2.24",
		"3 acme-platform pvGbHour 10790902 10.79",
		"4 acme-platform ramGbHour 2317164 2.32",
		"5 acme-platform subscription 159865222 159.86", // Rounded alone it would be 159.87, a cent above the total.
		"6 acme-web cpuHour 140160 0.14",
		"7 acme-web networkGb 45461 0.05",
		"8 acme-web ramGbHour 16999 0.02",
		"9 acme-web subscription 1250000 1.25",
		"default-000002 acme-labs 2258270 2.26 EUR",
		"1 labs-support subscription 2258270 2.26")
	f.want(reasons(first.Warnings), releasedLeaks...)

	again := f.close(statements.CloseRequest{Month: bill.MonthNamed("2027-01"), Issuer: "Other"})
	if diff := cmp.Diff(first.Statements, again.Statements); diff != "" || !first.Created || again.Created {
		t.Errorf("created: %t, then %t; -first, +repeated:\n%s", first.Created, again.Created, diff)
	}

	// labs-support was deleted on 1 February. Its last monthly fee is dated 28 February.
	february := lines(f.close(closeRequest("2027-02", statements.ReasonChargesNotFinal, statements.ReasonHoursMissing)))
	f.want(february[len(february)-1:], "4 acme-labs/labs-support 2027-02 subscription 300000000 EUR")
	f.want(f.differences())
}

// The amounts are powers of two, so each sum identifies its charges: January's late
// hours are 2 + 4 = 6.
func TestLateChargesGoOnTheNextStatement(t *testing.T) {
	f := newFixture(t)
	f.subscribe("a", "web",
		charges{Hour: at("2027-01-31T21"), Micros: 1},
		charges{Hour: at("2027-01-31T22"), Micros: 2, Provisional: true},
		charges{Hour: at("2027-01-31T23"), Micros: 4}, // Final, but billing it would skip the hour before.
		charges{Hour: at("2027-02-01T00"), Micros: 8})
	f.want(lines(f.close(closeRequest("2027-01", statements.ReasonChargesNotFinal))), "1 a/web 2027-01 subscription 1 EUR")

	_, err := statements.Close(t.Context(), f.Store, closeRequest("2027-02"))
	f.wantRefusal(err, "ChargesNotFinal a/web")

	f.Exec("UPDATE subscription_charges SET finalized = true WHERE NOT finalized")
	f.subscribe("b", "recorded-late", charges{Hour: at("2026-12-31T23"), Micros: 16})
	f.must(f.Store.Read(t.Context(), store.Scope{Namespaces: []string{"a"}}, func(snap *store.Snapshot) error {
		late, err := statements.LateHours(t.Context(), snap, bill.MonthNamed("2027-02"))
		if diff := cmp.Diff([]time.Time{at("2027-01-31T22"), at("2027-01-31T23")}, slices.Concat(late.First, late.Last)); diff != "" {
			t.Errorf("late hours: -want, +got:\n%s", diff)
		}
		return err
	}))
	f.want(lines(f.close(closeRequest("2027-02"))),
		"2 a/web 2027-01 subscription 6 EUR", "2 a/web 2027-02 subscription 8 EUR", "3 b/recorded-late 2026-12 subscription 16 EUR")
	f.want(lines(f.close(closeRequest("2027-03"))))
	f.want(f.differences())
}

// Subscriptions with and without a recorded namespace uid get separate statements. The
// issuer carries over from the previous close.
func TestAccountsAndIssuer(t *testing.T) {
	const namespaceUID = "aaaaaaaa-0000-4000-8000-000000000000"
	f := newFixture(t)
	bothMonths := charges{Hour: at("2027-01-31T23"), Hours: 2, Micros: 1}
	bound, boundLater := f.subscribe("a", "db", bothMonths), f.subscribe("a", "web", bothMonths)
	bind := func(s subscription) {
		f.Exec("INSERT INTO subscription_namespaces (cluster_id, subscription_uid, namespace_uid) VALUES ('default', $1, $2)", s.UID, namespaceUID)
	}
	closeAs := func(month, issuer string) (got []string) {
		q := closeRequest(month)
		q.Issuer = issuer
		for _, s := range f.close(q).Statements {
			got = append(got, fmt.Sprintf("%s a/%.4s %d", s.Issuer, s.NamespaceUID, s.Exact))
		}
		return got
	}

	bind(bound)
	f.want(closeAs("2027-01", "Platform"), "Platform a/ 1", "Platform a/aaaa 1")
	bind(boundLater)
	f.want(closeAs("2027-01", ""), "Platform a/ 1", "Platform a/aaaa 1")
	f.want(closeAs("2027-02", ""), "Platform a/aaaa 2")
	f.want(f.differences())
	if earlier := f.close(closeRequest("2026-12")); earlier.Created || !earlier.AlreadyClosed {
		t.Errorf("December was not closed together with January: %+v", earlier)
	}
}

// XXX marks a charge without a single currency. Such usage is split by PriceBook, and
// such a fee takes the assumed currency.
func TestCloseSplitsAndAssumesCurrencies(t *testing.T) {
	f := newFixture(t)
	// 0.5 × 3 EUR micros rounds down to 1, which leaves 3 of the row's 4 for USD.
	const books = `{"books":[{"currency":"EUR","quantity":"0.5","unitPriceMicros":3},{"currency":"USD","quantity":"0.5","unitPriceMicros":5}]}`
	f.subscribe("a", "web",
		charges{Hour: at("2027-01-10"), Meter: "cpuHour", Micros: 4, Currency: "XXX", Details: books},
		charges{Hour: at("2027-01-10"), Micros: 10, Currency: "XXX"},
		charges{Hour: at("2027-01-11"), Micros: 100})
	f.subscribe("b", "free", charges{Hour: at("2026-12-31T23"), Hours: 2, Currency: "XXX"})

	_, err := statements.Close(t.Context(), f.Store, closeRequest("2027-01"))
	f.wantRefusal(err, "CurrencyUnknown a", "MixedCurrencies a")
	q := closeRequest("2027-01", statements.ReasonMixedCurrencies)
	q.AssumeCurrency = "EUR"
	f.want(lines(f.close(q)), "1 a/web 2027-01 cpuHour 1 EUR", "1 a/web 2027-01 subscription 110 EUR", "2 a/web 2027-01 cpuHour 3 USD")
	f.want(f.column("SELECT concat_ws(' ', issuer, grace, assumed_currency, allowed, waived #>> '{0,subject}') FROM billing_periods"),
		"default 24:00:00 EUR {MixedCurrencies} a")
	f.want(f.differences())
}

// January's charges can be dropped only once all are billed. Its statement remains.
func TestStatementsOutliveRetention(t *testing.T) {
	f := newFixture(t)
	dropJanuary := func() []string {
		return f.column(`SELECT name::text FROM finops_drop_months('subscription_charges', 'default', '2027-03-10Z', 31) AS name WHERE name ~ '2027_01'`)
	}
	f.subscribe("a", "web", charges{Hour: at("2027-01-10"), Micros: 1})
	f.close(closeRequest("2027-01"))
	f.subscribe("a", "late", charges{Hour: at("2027-01-10"), Micros: 2})
	f.want(dropJanuary())
	f.close(closeRequest("2027-02"))
	f.want(dropJanuary(), "subscription_charges_2027_01")

	f.want(lines(f.close(closeRequest("2027-01"))), "1 a/web 2027-01 subscription 1 EUR")
	f.adjust(credit("c1", "a/web", "2027-01", -1))
	f.want(lines(f.close(closeRequest("2027-03"))), "3 a/web 2027-01 c1 -1 EUR")
	f.want(f.differences())
}

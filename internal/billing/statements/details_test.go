package statements_test

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/pdf"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/billing/whatif"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

func (f fixture) list(scope store.Scope, month string) (all []statement.Statement) {
	f.t.Helper()
	f.must(f.Store.Read(f.t.Context(), scope, func(s *store.Snapshot) (err error) {
		all, err = statements.List(f.t.Context(), s, statements.Filter{Month: bill.MonthNamed(month)})
		return err
	}))
	return all
}

// shown returns what a reader sees of the statements.
func shown(all []statement.Statement) (text []string) {
	for _, s := range all {
		text = append(text, fmt.Sprintf("%s to %s", s.Number, s.Customer()))
		for _, l := range s.Lines {
			for _, r := range s.Rows(&l) {
				if r.Quantity != "" {
					r.Amount = fmt.Sprintf("%s %s × %s = %s", r.Quantity, l.Unit, r.UnitPrice, r.Amount)
				}
				text = append(text, l.Description+", "+r.Dates+": "+r.Amount)
			}
			text = append(text, l.Notes...)
		}
		for _, step := range s.Steps {
			text = append(text, fmt.Sprintf("%s %s → %s", step.Kind, step.Amount, step.Subtotal))
		}
		for _, c := range s.Credits {
			text = append(text, fmt.Sprintf("%s, %s: %s used, %s left", c.ID, c.Validity(), s.Used(c.ID), s.Money(c.Left)))
		}
	}
	return text
}

func (f fixture) printed(all []statement.Statement) string {
	f.t.Helper()
	var document bytes.Buffer
	f.must(pdf.Write(&document, all...))
	return document.String()
}

func TestStatementDetails(t *testing.T) {
	f := newFixture(t)
	const meters = `[{"name": "cpuHour", "monthly": {"scope": "Account", "roundUpTo": "10", "included": "10",
		"tiers": {"mode": "Graduated", "steps": [{"upTo": "20", "factorMilli": 1000}, {"factorMilli": 500}]}}}]`
	acme := f.Account(account{Name: "acme", Terms: `"billTo": {"name": "Acme GmbH"}, "discounts": [{"id": "contract", "percent": "10", "meters": ["cpuHour"]}],
		"minimum": {"amount": "400", "currency": "EUR"}, "credits": [{"id": "starter", "amount": "1000", "currency": "EUR", "until": "2027-06"},
		{"id": "expired", "amount": "5", "currency": "EUR", "until": "2026-12"}, {"id": "dollars", "amount": "5", "currency": "USD"}]`})
	usage := func(hour, quantity string, price, micros int64) charges {
		return charges{Hour: at(hour), Meter: "cpuHour", Quantity: quantity, UnitPrice: price, Micros: micros}
	}
	a := f.member("acme-a", "acme", meters, usage("2027-01-10", "30", 10*unit, 300*unit))
	f.member("acme-b", "acme", meters, usage("2027-01-10", "15", 10*unit, 150*unit))
	f.adjust(credit("inc-1", "acme-a/app", "2027-01", -5*unit))

	// 16 days and 10 hours are 1418400 of the 2629800 seconds of an average month.
	f.CustomMeter(meter.Custom{Name: "storage", Title: "Block storage", Unit: "GiB-hours"}, at("2027-01"))
	solo := f.Subscription(subscription{
		Namespace: "solo", Name: "plan", NamespaceLabels: billingtest.Tenant("globex"), ActivatedAt: at("2027-01-15T14"),
		Fee: `{"tickAlignment": "MonthBoundary", "period": "1", "priceMicros": 100000000}`,
	})
	f.Charge(solo, charges{Hour: at("2027-01-15T14"), Quantity: "0", UnitPrice: 100 * unit}, charges{Hour: at("2027-01-31T23"), UnitPrice: 100 * unit, Micros: 53_935_660},
		usage("2027-01-16", "100", 30_000, 3*unit), usage("2027-01-31", "200.5", 40_000, 8_020_000),
		charges{Hour: at("2027-01-20"), Hours: 48, Meter: "storage/ssd", Quantity: "1000", ExactPrice: "136.5", Micros: 136_500})
	// The price changes within this hour.
	f.Run(t, "ALTER TABLE subscription_charges DISABLE TRIGGER ALL")
	f.Charge(solo, charges{Hour: at("2027-01-20"), Meter: "cpuHour", Quantity: "30", Micros: 1_100_000, Details: `{"books": [
		{"pricebookId": 1, "currency": "EUR", "unitPriceMicros": 30000, "quantity": "10"}, {"pricebookId": 2, "currency": "EUR", "unitPriceMicros": 40000, "quantity": "20"}]}`})
	f.Run(t, "UPDATE subscription_charges SET unit_price_micros = NULL WHERE details IS NOT NULL")

	q := closeRequest("2027-01", statements.Waivable...)
	q.NumberPrefix = "INV"
	closed := f.close(q).Statements
	const pool = "45 core-hours used by 2 subscriptions together, rounded up to 50, 10 included.\nTier up to 20: 20 at 100% of the price.\n" +
		"Tier above 20: 20 at 50% of the price.\nThat equals 30 at the full price: 300.00 instead of 450.00. This line is this subscription's part of the difference."
	f.want(shown(closed), strings.Split(`INV-000001 to Acme GmbH
CPU, 10 Jan 2027: 30 core-hours × 10.00 = 300.00
Credit, Jan 2027: -5.00
Outage (reference inc-1)
Allowances and volume pricing: CPU, Jan 2027: -100.00
`+pool+`
CPU, 10 Jan 2027: 15 core-hours × 10.00 = 150.00
Allowances and volume pricing: CPU, Jan 2027: -50.00
`+pool+`
Discount: contract, Jan 2027: -30.00
10% of 300.00 for CPU.
Shortfall to the monthly minimum, Jan 2027: 130.00
Minimum of 400.00, less 270.00 charged for January 2027 after discounts.
Prepaid credit: starter, Jan 2027: -400.00
charge 450.00 → 450.00
terms -150.00 → 300.00
discount -30.00 → 270.00
shortfall 130.00 → 400.00
prepaid -400.00 → 0.00
credit -5.00 → -5.00
starter, until June 2027: 400.00 used, 600.00 left
INV-000002 to globex
CPU, 16–20 Jan 2027: 110 core-hours × 0.03 = 3.30
CPU, 20–31 Jan 2027: 220.50 core-hours × 0.04 = 8.82
Block storage (ssd), 20–21 Jan 2027: 48,000 GiB-hours × 0.0001365 = 6.55
Subscription fee, 15–31 Jan 2027: 0.5394 month × 100.00 = 53.94
Prorated for the time from 15 Jan 2027 14:00 to 1 Feb 2027 00:00 UTC. A month counts as 30.4375 days.
charge 72.61 → 72.61`, "\n")...)
	f.want(shown(f.list(store.Scope{Namespaces: []string{"acme-a"}}, "2027-01")))

	// A late charge raises January's pool to 55, or 35 at the full price.
	f.Charge(a, usage("2027-01-25", "10", 10*unit, 100*unit))
	february := strings.Join(shown(f.close(closeRequest("2027-02", statements.Waivable...)).Statements), "\n")
	for _, want := range []string{
		"INV-000003", "For January 2027, and not billed before.", "starter, until June 2027: 400.00 used, 200.00 left",
		"Discount: contract, Jan 2027: -5.00\n10% of 350.00 for CPU.\nThe amounts of January 2027 have changed. This is the difference from the -30.00 billed before.",
	} {
		if !strings.Contains(february, want) {
			t.Errorf("February lacks %q:\n%s", want, february)
		}
	}

	var restore strings.Builder
	for _, table := range []string{"billing_periods", "statements", "statement_lines"} {
		f.Run(t, fmt.Sprintf("ALTER TABLE %[1]s DISABLE TRIGGER ALL; CREATE TABLE saved_%[1]s AS TABLE %[1]s", table))
		fmt.Fprintf(&restore, "DELETE FROM %[1]s; INSERT INTO %[1]s TABLE saved_%[1]s;", table)
	}
	wantFound := func(sql string, want ...string) {
		t.Helper()
		f.want(f.differences())
		f.Run(t, sql)
		got := strings.Join(f.differences(), "\n")
		for _, each := range want {
			if !strings.Contains(got, each) {
				t.Errorf("got %q, want %q", got, each)
			}
		}
		f.Run(t, restore.String())
	}
	wantFound(`UPDATE billing_periods SET number_prefix = 'X' WHERE period = '2027-02-01Z';
		UPDATE statements SET details = jsonb_set(details, '{credits,0,leftMicros}', '"1"') WHERE serial = 1;
		UPDATE statements SET details = jsonb_set(details, '{credits,0,grantedMicros}', '"2"') WHERE serial = 3;
		UPDATE statements SET details = jsonb_set(details, '{tenant}', '"other"') WHERE serial = 2;
		UPDATE statement_lines SET quantity = 31 WHERE serial = 1 AND line = 1;
		UPDATE statement_lines SET details = jsonb_set(details, '{terms,included}', '"0"') WHERE serial = 1 AND line = 3;
		UPDATE statement_lines SET details = jsonb_set(details, '{percent}', '"11"') WHERE serial = 1 AND line = 6;
		UPDATE statement_lines SET details = details #- '{prices,0}' WHERE serial = 2 AND line = 1;
		UPDATE statement_lines SET service_from = '2027-01-01Z' WHERE serial = 2 AND line = 3`,
		"expected number X-000003", `names the tenant "other"`, "1 micros left of credit starter; the adjustments leave 600000000", "2 micros granted as credit starter",
		"INV-000001 has line 1 with the details", "INV-000001 has line 3 with", "INV-000001 has line 6 with", "its prices add up to 8820000", "INV-000002 has line 3 with")

	// Nothing that can change reaches an issued statement.
	acme.Terms = `"billTo": {"name": "Renamed"}`
	f.Account(acme)
	f.CustomMeter(meter.Custom{Name: "storage", Title: "Renamed", Unit: "TiB"}, at("2027-03"))
	solo.NamespaceLabels = billingtest.Tenant("renamed")
	f.Subscription(solo)
	f.Run(t, "DELETE FROM subscription_charges")
	if stored := f.list(store.Scope{}, "2027-01"); f.printed(stored) != f.printed(closed) {
		t.Errorf("the PDF has changed:\n%s", strings.Join(shown(stored), "\n"))
	}
	wantFound("UPDATE statement_lines SET quantity = 31 WHERE serial = 1 AND line = 1", "31 × 10, which is not 300000000 micros")
}

func TestFeeDetails(t *testing.T) {
	f := newFixture(t)
	fee := func(name, terms string, activated, deactivated time.Time, rows ...charges) {
		for i := range rows {
			rows[i].UnitPrice = 31 * unit
		}
		f.Charge(f.Subscription(subscription{
			Namespace: "a", Name: name, Offering: "catalogue/" + name, ActivatedAt: activated, DeactivatedAt: deactivated, Fee: `{"priceMicros": 31000000, ` + terms + `}`,
		}), rows...)
	}
	var active time.Time
	first, last := charges{Hour: at("2027-01"), Quantity: "0"}, charges{Hour: at("2027-01-31T23"), Micros: 31 * unit}
	fee("daily", `"tickAlignment": "DayBoundary", "period": "1"`, at("2027-01-30T12"), active, charges{Hour: at("2027-01-30T23"), Micros: 15_500_000}, last)
	fee("ended", `"tickAlignment": "MonthBoundary", "period": "1", "proration": "Exact"`, at("2026-12"), at("2027-01-11"), first, charges{Hour: last.Hour, Micros: 10 * unit})
	fee("full", `"tickAlignment": "MonthBoundary", "period": "1"`, at("2026-12"), at("2027-01-11"), first, last)
	fee("minimum", `"tickAlignment": "MonthBoundary", "period": "1", "minPeriods": 3, "billMinPeriods": true`, at("2026-12"), at("2026-12-11"), first, last)
	fee("quarterly", `"tickAlignment": "MonthBoundary", "period": "3"`, at("2026-08"), active, first, last)
	f.want(shown(f.close(closeRequest("2027-01", statements.Waivable...)).Statements), "default-000001 to a",
		"Subscription fee, 30–31 Jan 2027: 1.50 days × 31.00 = 46.50", "Prorated for the time from 30 Jan 2027 12:00 to 1 Feb 2027 00:00 UTC.",
		"Subscription fee, 1–10 Jan 2027: 0.3226 month × 31.00 = 10.00", "Prorated for the time from 1 Jan 2027 00:00 to 11 Jan 2027 00:00 UTC.",
		"Subscription fee, 1–31 Jan 2027: 1 month × 31.00 = 31.00", "Ended 11 Jan 2027; last period charged in full.",
		"Subscription fee, 1–31 Jan 2027: 1 month × 31.00 = 31.00", "Ended 11 Dec 2026; minimum term.",
		"Subscription fee, 1 Nov 2026 – 31 Jan 2027: 1 × 3 months × 31.00 = 31.00",
		"charge 149.50 → 149.50")
	f.want(f.differences())

	f.Run(t, `ALTER TABLE statement_lines DISABLE TRIGGER ALL; UPDATE statement_lines SET details = details #- '{ended,minimumTerm}'`)
	if got := f.differences(); len(got) != 1 || !strings.Contains(got[0], "line 4 with the details") {
		t.Errorf("got %q, want a difference in line 4", got)
	}
}

func TestChangesAfterTheMonth(t *testing.T) {
	f := newFixture(t)
	s := f.Subscription(subscription{
		Namespace: "a", Name: "web", NamespaceLabels: billingtest.Tenant("acme"), ActivatedAt: at("2027-01"),
		Fee: `{"tickAlignment": "MonthBoundary", "period": "1", "priceMicros": 31000000, "proration": "Exact", "minPeriods": 1, "billMinPeriods": true}`,
	})
	f.Charge(s, charges{Hour: at("2027-01"), Quantity: "0", UnitPrice: 31 * unit}, charges{Hour: at("2027-01-31T23"), UnitPrice: 31 * unit, Micros: 31 * unit})
	s.NamespaceLabels = billingtest.Tenant("globex")
	f.Subscription(s)
	f.adjust(credit("inc-1", "a/web", "2027-01", -unit))
	f.want(shown(f.close(closeRequest("2027-01", statements.Waivable...)).Statements)[:1], "default-000001 to acme")

	s.DeactivatedAt = at("2027-01-11")
	f.Subscription(s)
	f.adjust(credit("inc-2", "a/web", "2027-01", -unit))
	f.want(shown(f.close(closeRequest("2027-02", statements.Waivable...)).Statements)[:1], "default-000002 to globex")
	f.want(f.differences())
}

func TestDifferenceBesideARerating(t *testing.T) {
	f := newFixture(t)
	f.Account(account{Name: "acme", Terms: `"discounts": [{"id": "contract", "percent": "10"}]`})
	const fee = `{"tickAlignment": "MonthBoundary", "period": "1", "priceMicros": %d}`
	s := f.Subscription(subscription{
		Namespace: "a", Name: "app", NamespaceLabels: billingtest.Tenant("acme"), Offering: "catalogue/plan", ActivatedAt: at("2026-12"), Fee: fmt.Sprintf(fee, 300*unit),
	})
	f.Charge(s, charges{Hour: at("2027-01"), Quantity: "0", UnitPrice: 300 * unit}, charges{Hour: at("2027-01-31T23"), UnitPrice: 300 * unit, Micros: 300 * unit})
	f.close(closeRequest("2027-01", statements.Waivable...))
	prices, err := whatif.ParsePrices(fmt.Appendf(nil, `apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {namespace: catalogue, name: plan}
spec: {pricing: {subscriptionFee: `+fee+`}}`, 250*unit))
	f.must(err)
	_, err = statements.Rerate(t.Context(), f.Store, statements.RerateRequest{
		Booking: statements.Booking{ID: "fix", Reason: "Wrong rate", Now: at("2027-02-10")}, Month: bill.MonthNamed("2027-01"), Prices: prices, MaxAmount: 1000 * unit,
	})
	f.must(err)
	f.member("b", "acme", "[]", cpu("2027-01-25", 10))
	const want = "Discount: contract, Jan 2027: -10.00\n10% of 350.00.\nThe amounts of January 2027 have changed. " +
		"This is the difference from the -30.00 billed before and the 5.00 elsewhere on this statement."
	if got := strings.Join(shown(f.close(closeRequest("2027-02", statements.Waivable...)).Statements), "\n"); !strings.Contains(got, want) {
		t.Errorf("February lacks %q:\n%s", want, got)
	}
	f.want(f.differences())
}

func TestMonthlyPrices(t *testing.T) {
	f := newFixture(t)
	f.CustomMeter(meter.Custom{Name: "storage", Unit: "GiB-hours"}, at("2027-01"))
	book := f.CustomBook(`[{"meter": "storage", "price": "0.08", "perMonth": true}, {"meter": "storage", "class": "hdd", "price": "0.0001"}]`)
	// The margins are 25% and 30%.
	f.subscribe("a", "db", charges{Hour: at("2027-01-10"), Meter: "storage/hdd", Quantity: "1000", ExactPrice: "125", Micros: 125_000, BookID: book},
		charges{Hour: at("2027-01-10"), Meter: "storage/ssd", Quantity: "7440000", ExactPrice: "134.408602150537", Micros: 1000 * unit, BookID: book},
		charges{Hour: at("2027-01-10"), Meter: "storage/tape", Quantity: "7440", ExactPrice: "134.408602150537", Micros: unit, BookID: book},
		charges{Hour: at("2027-01-11"), Meter: "storage/tape", Quantity: "7440", ExactPrice: "139.784946236559", Micros: 1_040_000, BookID: book})
	f.close(closeRequest("2027-01", statements.Waivable...))
	f.want(shown(f.list(store.Scope{}, "2027-01")), "default-000001 to a",
		"storage (hdd), 10 Jan 2027: 1,000 GiB-hours × 0.000125 = 0.13",
		"storage (ssd), 10 Jan 2027: 7,440,000 GiB-hours × 0.000134409 = 1,000.00", "The unit price equals 0.10 per month of 744 hours.",
		"storage (tape), 10 Jan 2027: 7,440 GiB-hours × 0.0001344 = 1.00", "storage (tape), 11 Jan 2027: 7,440 GiB-hours × 0.0001398 = 1.04",
		"The unit price for 10 Jan 2027 equals 0.10 per month of 744 hours.", "The unit price for 11 Jan 2027 equals 0.104 per month of 744 hours.",
		"charge 1002.17 → 1002.17")
	f.want(f.differences())
}

func TestExpiredCredit(t *testing.T) {
	f := newFixture(t)
	f.Account(account{Name: "acme", Terms: `"credits": [{"id": "starter", "amount": "1000", "currency": "EUR", "until": "2027-01"}]`})
	f.member("acme-a", "acme", "[]", charges{Hour: at("2027-01-10"), Micros: 400 * unit})
	f.close(closeRequest("2027-01", statements.Waivable...))
	stored := f.list(store.Scope{}, "2027-01")
	encoded, err := json.Marshal(stored[0].Credits)
	f.must(err)
	f.want([]string{string(encoded)}, `[{"id":"starter","grantedMicros":"1000000000","leftMicros":"0","until":"2027-01","expiredMicros":"600000000"}]`)
	var file bytes.Buffer
	f.must(statements.WriteCSV(&file, stored))
	records, err := csv.NewReader(&file).ReadAll()
	f.must(err)
	left := slices.Index(records[0], "creditLeft")
	f.want(slices.Concat(records[0][left:left+2], records[2][left:left+2]), "creditLeft", "creditExpired", "0.000000", "600.000000")
	f.want(f.differences())

	f.Run(t, `ALTER TABLE statements DISABLE TRIGGER ALL; UPDATE statements SET details = details #- '{credits,0,expiredMicros}'`)
	f.want(f.differences(), "statements of 2027-01: default-000001 shows 0 micros of credit starter as expired; the adjustments give 600000000")
}

func TestIssuerAndPrefixCarryOver(t *testing.T) {
	f := newFixture(t)
	f.subscribe("a", "web", charges{Hour: at("2027-01-10"), Micros: 1}, charges{Hour: at("2027-02-10"), Micros: 1}, charges{Hour: at("2027-03-10"), Micros: 1})
	first, second, third := closeRequest("2027-01"), closeRequest("2027-02"), closeRequest("2027-03")
	first.Issuer, first.NumberPrefix, first.IssuerDetails = "Platform", "2027/", statement.IssuerDetails{Address: []string{"Street", "Town"}, Email: "a@example.com", TaxID: "DE1"}
	second.IssuerDetails.TaxID = "\u7a0e"
	third.NumberPrefix, third.IssuerDetails = statements.None, statement.IssuerDetails{Address: []string{statements.None}, TaxID: statements.None}

	var got []string
	for _, q := range []statements.CloseRequest{first, second, third} {
		q.DryRun = true
		got = append(got, reasons(f.close(q).Warnings)...)
		q.DryRun = false
		f.close(q)
	}
	for _, month := range []string{"2027-01", "2027-02", "2027-03"} {
		s := f.list(store.Scope{}, month)[0]
		got = append(got, fmt.Sprintf("%s %s %v", s.Number, s.Issuer, s.IssuerDetails))
	}
	f.want(got, "TextNotPrintable a", "2027/000001 Platform {[Street Town] a@example.com DE1}", "2027/000002 Platform {[Street Town] a@example.com \u7a0e}",
		"default-000003 Platform {[] a@example.com }")
	f.want(f.differences())

	invalid := closeRequest("2027-04")
	invalid.NumberPrefix, invalid.IssuerDetails = "../x", statement.IssuerDetails{Address: []string{"a\nb"}, Email: "Name <a@example.com>", TaxID: " "}
	err := invalid.Validate()
	for _, flag := range []string{"--number-prefix", "--issuer-address", "--issuer-email", "--issuer-tax-id"} {
		if _, ok := errors.AsType[*bill.InputError](err); !ok || !strings.Contains(err.Error(), flag) {
			t.Errorf("got %v, want an error for %s", err, flag)
		}
	}
}

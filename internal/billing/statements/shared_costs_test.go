package statements_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/audit"
	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/billing/unbilled"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

const poolOf100 = `"amount": "100", "currency": "EUR"`

// Each month's shares add up to its pools, its parts to its bill, and its export to its statements.
func TestRandomPoolsAreRecovered(t *testing.T) {
	for seed := range uint64(2) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { playPools(newFixture(t), rand.New(rand.NewPCG(seed, 0))) })
	}
}

func playPools(f fixture, random *rand.Rand) {
	var pooled int64
	for i, split := range []string{`"Cost"`, `"Even"`, `"Meter", "meter": "cpuHour"`} {
		micros := 1 + random.Int64N(500*unit)
		pooled += micros
		f.SharedCost(sharedCost{Name: fmt.Sprint("pool-", i), Spec: fmt.Sprintf(`"amount": %q, "currency": "EUR", "split": %s`, bill.Micros(micros).Decimal(), split)})
	}
	f.Account(account{Name: "a", Terms: supportPlan + ", " + freeTier})
	f.Account(account{Name: "b", Terms: `"minimum": {"amount": "400", "currency": "EUR"}, "credits": [{"id": "starter", "amount": "600", "currency": "EUR"}]`})
	namespaces := []string{"a", "b", "c"}
	var subs []subscription
	for i := range 5 {
		subs = append(subs, f.cloudTenant(subscription{Namespace: namespaces[i%3], Name: fmt.Sprint("app-", i), ActivatedAt: at("2027-01").AddDate(0, 0, random.IntN(9))}))
	}
	for _, month := range []string{"2027-01", "2027-02"} {
		for _, s := range subs {
			f.Charge(s, cpu(month+"-10", 1+random.Int64N(30)))
		}
		f.CloudBill(month, "", cloudCost{Day: month + "-15", Namespace: pickOne(random, namespaces), Service: "RDS", Amount: "12.345"})
		f.Correction(pickOne(random, subs), "2027-01", month, "EUR", random.Int64N(100*unit)-50*unit)

		q := report.Query{Period: period(month)}
		whole := f.bill(store.Scope{}, q)
		var parts bill.Sums
		for _, namespace := range namespaces {
			f.must(parts.AddAll(f.bill(store.Scope{Namespaces: []string{namespace}}, q).Total))
		}
		for _, item := range whole.Accounts {
			f.must(parts.AddAll(item.Total))
		}
		f.want([]string{fmt.Sprint(parts)}, fmt.Sprint(whole.Total))

		f.closeAndCompare(month)
		f.wantExport(month)
		f.want(f.column("SELECT sum(exact_micros)::text FROM statement_lines WHERE kind = 'shared' AND period = '"+month+"-01Z'"), fmt.Sprint(pooled))
	}
}

// After ten days, 240 of a monthly fee of 744 have accrued, and the other namespace has used 720.
func TestAnEstimateWeighsTheFeesThatHaveAccrued(t *testing.T) {
	f := newFixture(t)
	f.SharedCost(sharedCost{Name: "team", Spec: poolOf100})
	a := f.Subscription(subscription{
		Namespace: "a", Name: "app", Offering: "catalogue/plan",
		Fee: `{"priceMicros": 744000000, "currency": "EUR", "period": "1", "tickAlignment": "MonthBoundary", "proration": "Exact"}`,
	})
	f.Charge(a, charges{Hour: at("2027-01"), Hours: 240, Quantity: "0"}, charges{Hour: at("2027-01-11"), Quantity: "0", Provisional: true})
	b := f.subscribe("b", "app", charges{Hour: at("2027-01"), Hours: 240, Meter: "cpuHour", Micros: 3 * unit})
	f.Watermark(a, at("2027-01-10T23"))
	f.Watermark(b, at("2027-01-10T23"))
	outlook := func(namespace string) string {
		got := f.bill(store.Scope{Namespaces: []string{namespace}}, report.Query{Period: period("2027-01"), Forecast: true, Now: at("2027-01-11")})
		return got.Total["EUR"].Decimal() + " " + (*got.Forecast)["EUR"].Decimal()
	}
	f.want([]string{outlook("a"), outlook("b")}, "25.000000 769.000000", "795.000000 2307.000000")

	// A close divides by what it bills.
	f.want(f.exactOf(bill.KindShared, "2027-01"), "b Shared cost: team 100.000000")
}

// Only March has charges, so its close also covers January and February.
func TestThePoolOfASkippedMonthIsReported(t *testing.T) {
	f := newFixture(t)
	f.SharedCost(sharedCost{Name: "team", Spec: poolOf100})
	f.Charge(f.Subscription(subscription{Namespace: "a", Name: "app", ActivatedAt: at("2027-02")}), cpu("2027-03-10", 1))
	f.want(f.warningsOf("2027-03", statements.ReasonSharedCostNotRecovered), "SharedCostNotRecovered team", "SharedCostNotRecovered team")
	f.want(f.totals("2027-03"), "= a 110.00")
	f.want(f.warningsOf("2027-04", statements.ReasonSharedCostNotRecovered), "SharedCostNotRecovered team")
	f.must(f.Store.Read(t.Context(), store.Scope{}, func(s *store.Snapshot) error {
		r, err := unbilled.Build(t.Context(), s, period("2027-02"), at("2027-04"))
		f.want([]string{fmt.Sprint(r.Unrecovered)}, "[{2027-02 team amount map[EUR:100000000]}]")
		return err
	}))
}

// January is closed without a weight, and February is skipped.
func TestALateCloudBillWithoutRecipientsIsReported(t *testing.T) {
	f := newFixture(t)
	f.SharedCost(sharedCost{Name: "rest", Spec: `"cloudCosts": {}`})
	f.subscribe("a", "app")
	f.totals("2027-01")
	f.totals("2027-03")
	for _, month := range []string{"2027-01", "2027-02"} {
		f.CloudBill(month, "", cloudCost{Day: month + "-03", Service: "S3", Amount: "40"})
	}
	f.want(f.warningsOf("2027-04", statements.ReasonSharedCostNotRecovered), "SharedCostNotRecovered rest", "SharedCostNotRecovered rest")
	f.want(f.totals("2027-04"))
	f.want(f.warningsOf("2027-05", statements.ReasonSharedCostNotRecovered))
}

func TestASharedCostWithoutAValidSpecIsReported(t *testing.T) {
	const invalid = `"invalid": "spec.meter: only a CustomMeter has classes"`
	f := newFixture(t)
	f.spender("a", 1)
	team := f.SharedCost(sharedCost{Name: "team", Spec: invalid})
	f.SharedCost(sharedCost{Name: "later", Spec: invalid + `, "from": "2027-02"`})
	f.DeleteSharedCost(f.SharedCost(sharedCost{Name: "deleted", Spec: invalid}), at("2027-01-20"))
	f.want(f.warningsOf("2027-01", statements.ReasonSharedCostNotRecovered), "SharedCostNotRecovered team")

	// The first valid spec applies from the object's creation.
	object := postgres.ClusterObject{UID: team.UID, Name: team.Name, Generation: 99, CreatedAt: team.At, Spec: []byte("{" + poolOf100 + "}")}
	f.must(postgres.SharedCosts.Append(t.Context(), f.Pool, f.Store.ClusterID, afterJanuary, object))
	f.want(f.warningsOf("2027-01", statements.ReasonSharedCostNotRecovered))
	f.want(f.totals("2027-01"), "= a 101.00")
}

// monitored has a pool of 18 core-hours in monitoring, at an example rate of 1.00, for namespace a alone.
func monitored(t *testing.T) fixture {
	f := newFixture(t)
	hour := at("2027-01-31T23")
	f.SharedCost(sharedCost{Name: "system", Spec: `"namespaces": {}, "selected": [{"name": "monitoring"}], "recipients": {"matchLabels": {"stakater.com/tenant": "a"}}`})
	a := f.spender("a", 10)
	f.spender("b", 10)
	book, err := postgres.StorePriceBook(t.Context(), f.Pool, f.Store.ClusterID, postgres.PriceBook{
		Prices: *f.cpuPrice("1", true).PriceBook, Namespace: "prices", Name: "p", UID: a.UID, Example: true,
	}, hour)
	f.must(err)
	data := billingtest.MeterData{T: t, Pool: f.Pool, Cluster: f.Store.ClusterID}
	data.Meter("cpu", meter.Gauge, hour)
	data.Hour("cpu", hour, collection.Final, book.ID, billingtest.GaugeSeries{Namespace: "monitoring", Pod: "prometheus", Minutes: charge.Minutes("18*60")})
	f.must(pgx.BeginFunc(t.Context(), f.Pool, func(tx pgx.Tx) error {
		snap, err := f.Store.Within(t.Context(), tx, store.Scope{})
		f.must(err)
		return unbilled.UpdatePools(t.Context(), snap, afterJanuary, 1000)
	}))
	return f
}

func TestADraftMarksAShareAtExamplePrices(t *testing.T) {
	f := monitored(t)
	drafts := func() (all []string) {
		p, err := statements.ReadPreview(t.Context(), f.Store, closeRequest("2027-01"))
		f.must(err)
		for _, s := range p.Statements {
			all = append(all, fmt.Sprint(s.Namespace, " ", s.Total, " ", s.ExamplePrices))
		}
		return all
	}
	f.want(drafts(), "a 28.00 true", "b 10.00 false")
	f.must(f.replaceExamples("prices", bill.Period{}, f.cpuPrice("2", false)))
	f.want(drafts(), "a 46.00 false", "b 10.00 false")
	f.want([]string{f.reversalChange("prices")}, "map[EUR:-18000000]")
	f.want(drafts(), "a 28.00 true", "b 10.00 false")
}

func TestVerifyDetectsAMovedShare(t *testing.T) {
	f := newFixture(t)
	f.SharedCost(sharedCost{Name: "team", Spec: poolOf100})
	a := f.spender("a", 10)
	f.spender("b", 30)
	f.totals("2027-01")
	f.Exec("ALTER TABLE adjustments DISABLE TRIGGER ALL; UPDATE adjustments SET amount_micros = 50000000 WHERE kind = 'shared'")
	for uid, want := range map[string]int{"": 2, a.UID: 1} {
		v, err := statements.Verify(t.Context(), f.Store, audit.Request{UID: uid})
		f.must(err)
		if got := strings.Count(strings.Join(v.Differences, "\n"), "25000000 micros more should be booked"); got != want {
			t.Errorf("Subscription %q: want %d wrong shares, got %q", uid, want, v.Differences)
		}
	}
}

package billing

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/billing/margin"
	"github.com/provider-finops/provider-finops/internal/billing/unbilled"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

// subscribeToCloud stores a Subscription that pays the cloud costs of a namespace.
func subscribeToCloud(db *billingtest.DB, namespace, activated string, factorMilli int) {
	db.Subscription(billingtest.Subscription{
		Namespace: namespace, Name: "cloud", Offering: "catalogue/" + namespace, Source: namespace, ActivatedAt: billingtest.At(activated),
		Pricing: fmt.Sprintf(`{"cloudCosts": {"factorMilli": %d}}`, factorMilli),
	})
}

// deliverJanuary stores a bill of 124 EUR for shop, 31 for others and 62 for the cluster.
func deliverJanuary(db *billingtest.DB, more ...billingtest.CloudCost) {
	subscribeToCloud(db, "shop", "2027-01", 1500)
	db.CloudBill("2027-01", "", append(more,
		billingtest.CloudCost{Day: "2027-01-03", Namespace: "shop", Service: "RDS", Amount: "124"},
		billingtest.CloudCost{Day: "2027-01-03", Namespace: "gone", Service: "S3", Amount: "10"},
		billingtest.CloudCost{Day: "2027-01-03", Service: "Support", Amount: "21"},
		billingtest.CloudCost{Day: "2027-01-03", Service: "EC2", Amount: "62", Excluded: true})...)
}

func unbilledJanuary(t *testing.T, db *billingtest.DB, flags string) string {
	t.Helper()
	return strings.ReplaceAll(runPlugin(t, db.DSN, strings.Fields("unbilled --period 2027-01 "+flags)...).wantCode(t, 0).stdout, "\r", "")
}

func TestUnbilledListsCloudCostsAndPools(t *testing.T) {
	db := billingtest.New(t)
	deliverJanuary(db, billingtest.CloudCost{Day: "2027-01-03", Namespace: "shop", Service: "CDN", Amount: "5", Currency: "USD"})
	db.Exec(`INSERT INTO pricebooks (cluster_id, namespace, name, uid, generation, content_hash, currency) VALUES ('default', 'a', 'b', gen_random_uuid(), 1, '1', 'EUR')`)
	const noRecipient = `"split": "Even", "recipients": {"matchLabels": {"stage": "prod"}}`
	db.SharedCost(billingtest.SharedCost{Name: "team", Spec: `"amount": "100", "currency": "EUR", ` + noRecipient})
	rest := db.SharedCost(billingtest.SharedCost{Name: "rest", Spec: `"cloudCosts": {}, ` + noRecipient})
	list := func(flags string) string { return unbilledJanuary(t, db, flags) }
	wantEqual(t, `namespace,meter,reason,from,to,quantity,currency,cost,subscriptions,service
,,NoNamespace,01,02,,EUR,21.000000,,Support
gone,,NoSubscription,01,02,,EUR,10.000000,,S3
shop,,NoExchangeRate,01,02,,USD,5.000000,,CDN
,,NoRecipient,01,02,,EUR,100.000000,SharedCost team,
,,NotCollected,01,02,,,,,
`, strings.NewReplacer("2027-", "", "-01T00:00:00Z", "").Replace(list("-o csv")))
	wantTexts(t, squeezed(list("")), "2027-01 <none> Support NoNamespace 21.00 EUR", "2027-01 rest cloudCosts 31.00 EUR", "2027-01 team amount 100.00 EUR")
	wantEqual(t, unbilled.Monthly{Cloud: []unbilled.CloudItem{
		{Month: bill.MonthNamed("2027-01"), Namespace: "gone", Service: "S3", Reason: "NoSubscription", Rows: 1, Currency: "EUR", Cost: 10e6},
	}}, decodeJSON[unbilled.Report](t, list("-n gone -o json")).Monthly)

	rest.Spec = `"cloudCosts": {}, "split": "Even"`
	db.SharedCost(rest)
	wantTexts(t, squeezed(list("")), "rest gone S3 NoSubscription 10.00 EUR", "2027-01 shop CDN NoExchangeRate 5.00 USD")
	wantEqual(t, false, strings.Contains(list("-o csv"), "S3"))
}

func TestCloseWarnsAboutUnbilledCloudCosts(t *testing.T) {
	db := billingtest.New(t)
	deliverJanuary(db)
	warnings := func() string {
		return runPlugin(t, db.DSN, "close", "--period", "2027-01", "--allow", "HoursMissing,ChargesNotFinal", "--dry-run").wantCode(t, 0).stderr
	}
	wantTexts(t, warnings(), `CloudCostsUnbilled (EUR): Cloud costs of 31 EUR are not billed: "Support" without the namespace tag (NoNamespace), "S3" in namespace "gone"`)
	db.SharedCost(billingtest.SharedCost{Name: "rest", Spec: `"cloudCosts": {}, "split": "Even"`})
	wantEqual(t, false, strings.Contains(warnings(), "CloudCostsUnbilled"))
}

func TestAMeterAtNoChargeIsNotUnbilled(t *testing.T) {
	db := leakyCluster(t)
	out := runPlugin(t, db.DSN, "close", "--period", "2027-01", "--allow", "HoursMissing", "--dry-run").wantCode(t, 0)
	wantTexts(t, out.stderr, "list it there with margins.factorMilli: 0")
	db.Subscription(billingtest.Subscription{
		Namespace: "ml", Name: "storage", Offering: "ml/storage", Source: "ml", Meters: `[{"name": "pvGbHour", "margins": {"factorMilli": 0}}]`,
	})
	wantEqual(t, false, strings.Contains(unbilledJanuary(t, db, "-o csv"), "NoMeter"))
}

// Row n costs 2^n micros, so a sum tells which rows it has, and how often.
func TestEveryCloudRowHasOneFate(t *testing.T) {
	const rows = 40
	for seed := range uint64(8) {
		random := rand.New(rand.NewPCG(seed, 0))
		pick := func(from ...string) string { return from[random.IntN(len(from))] }
		db := billingtest.New(t)
		db.Exec(`INSERT INTO pricebooks (cluster_id, namespace, name, uid, generation, content_hash, currency) VALUES ('default', 'a', 'b', gen_random_uuid(), 1, '1', 'EUR')`)
		activated := map[string]string{"red": "2027-01-01", "blue": pick("2027-01-05", "2027-01-15")}
		for namespace, day := range activated {
			subscribeToCloud(db, namespace, day, 1000)
		}
		pooled := seed%4 >= 2
		if seed%4 > 0 {
			recipients := map[bool]string{false: `, "recipients": {"matchLabels": {"stage": "prod"}}`}[pooled]
			db.SharedCost(billingtest.SharedCost{Name: "rest", Spec: `"cloudCosts": {}, "split": "Even"` + recipients})
		}
		want := map[string]bill.Micros{}
		costs := make([]billingtest.CloudCost, rows)
		for n := range costs {
			c := billingtest.CloudCost{
				Day: pick("2027-01-02", "2027-01-10", "2027-01-20"), Namespace: pick("", "red", "blue", "gone"), Service: pick("RDS", "S3"),
				Amount: bill.Micros(1 << n).Decimal(), Currency: pick("EUR", "EUR", "USD", "CHF"), Excluded: random.IntN(5) == 0,
			}
			costs[n] = c
			want[fateOf(c, activated[c.Namespace], pooled)] += 1 << n
		}
		db.CloudBill("2027-01", `{"USD": "1"}`, costs...)
		wantEqual(t, want, cloudFates(t, db))
	}
}

// fateOf knows that CHF has no rate. activated is the first day of the namespace's Subscription, if any.
func fateOf(c billingtest.CloudCost, activated string, pooled bool) string {
	switch {
	case c.Excluded:
		return "excluded"
	case c.Currency == "CHF":
		return "unbilled"
	case activated != "" && activated <= c.Day:
		return "billed"
	case pooled:
		return "pooled"
	}
	return "unbilled"
}

// cloudFates adds up January's revenue, excluded rows and unbilled items, whatever their currency.
func cloudFates(t *testing.T, db *billingtest.DB) map[string]bill.Micros {
	t.Helper()
	fates := map[string]bill.Micros{}
	add := func(fate string, sums bill.Sums) {
		for _, amount := range sums {
			fates[fate] += amount
		}
	}
	r := decodeJSON[margin.Report](t, auditOutput(t, db, 0, "margin --period 2027-01 -o json"))
	for _, item := range r.Items {
		add(map[string]string{"(cloud costs)": "billed", "(shared costs)": "pooled"}[item.Keys[bill.ByMeter]], item.Revenue)
	}
	for _, b := range r.ClusterBills {
		add("excluded", b.Cost)
	}
	for _, item := range decodeJSON[unbilled.Report](t, unbilledJanuary(t, db, "-o json")).Cloud {
		fates["unbilled"] += item.Cost
	}
	return fates
}

func TestMarginWithoutOpenCostCountsTheExcludedRows(t *testing.T) {
	db := billingtest.New(t)
	deliverJanuary(db)
	records := func(flags string) string {
		return strings.ReplaceAll(auditOutput(t, db, 0, "margin -o csv --by namespace "+flags), ".000000", "")
	}
	wantEqual(t, `namespace,currency,revenue,cost,unbilled,idle,margin,hours,hoursWithoutCost,hoursWithoutIdle,hoursWithoutRevenue,cloud,cloudUnbilled
shop,EUR,186,,,,62,744,0,0,744,124,0
(cluster),EUR,0,,,,-62,744,0,0,744,62,0
(no subscription),EUR,0,,,,-31,744,0,0,744,31,31
`, records("--period 2027-01"))
	wantTexts(t, records("--period 2027-01-10 --accrued"), "shop,EUR,6,,,,2,24,0,0,24,4,0\n(cluster),EUR,0,,,,-2,24,0,0,24,2,0\n")
	wantEqual(t, false, strings.Contains(records("--period 2027-01-10"), "cloud"))
	wantTexts(t, squeezed(auditOutput(t, db, 0, "margin --period 2027-01")), "TOTAL 186.00 EUR 217.00 EUR 31.00 EUR -31.00 EUR", "so it is a part of CLOUD COST")
}

func TestMarginWithOpenCostAndPools(t *testing.T) {
	db := costedCluster(t, "EUR")
	deliverJanuary(db)
	db.SharedCost(billingtest.SharedCost{Name: "rest", Spec: `"cloudCosts": {}, "split": "Even"`})
	db.SharedCost(billingtest.SharedCost{Name: "system", Spec: `"namespaces": {}, "selected": [{"name": "system"}], "split": "Even"`})
	r := decodeJSON[margin.Report](t, auditOutput(t, db, 0, "margin --period 2027-01 --by namespace -o json"))
	wantEqual(t, []margin.ClusterBill{{Month: bill.MonthNamed("2027-01"), Cost: bill.Sums{"EUR": 62e6}}}, r.ClusterBills)
	// Revenue: 31 of charges, 186 of cloud costs and 31 of shares. Of the 4.90 without a payer, system has 1.
	wantEqual(t, "248.000000 11.900000 3.900000 155.000000 0.000000 79.600000", strings.Join([]string{
		r.Total.Revenue["EUR"].Decimal(), (*r.Total.Cost)["EUR"].Decimal(), (*r.Total.Unbilled)["EUR"].Decimal(),
		(*r.Total.Cloud)["EUR"].Decimal(), (*r.Total.CloudUnbilled)["EUR"].Decimal(), (*r.Total.Margin)["EUR"].Decimal(),
	}, " "))
	wantTexts(t, auditOutput(t, db, 0, "margin --period 2027-01 --by namespace -o csv"), "(shared costs),EUR,0.000000,1.000000,0.000000,,-32.000000,")
}

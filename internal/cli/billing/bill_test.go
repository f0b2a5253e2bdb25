package billing

import (
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

// The expected totals come from plain SQL sums over a database that the previous release
// wrote. They are in micros, millionths of the currency.
func TestBillOfReleasedDatabase(t *testing.T) {
	dsn := billingtest.Released(t).DSN
	run := func(args string) string { return runPlugin(t, dsn, strings.Fields(args)...).wantCode(t, 0).stdout }
	for args, want := range map[string][2]bill.Micros{ // Total and provisional.
		"--period 2027-01":            {182463892, 0},
		"--period last-month -n acme": {180205622, 0},
		"--period 2027-01 --by day":   {182463892, 0},
		"":                            {302283557, 47759},
		"--final-only":                {302283557 - 47759, 0},
		"--period 2027-02-28T23":      {300000000, 0}, // A closing fee, written in advance.
		"--from 2027-01 --to 2027-03 --subscription acme/acme-web": {1452620, 0},
		"--period 2020-01": {},
	} {
		text := run("bill -o json " + args)
		got := decodeJSON[report.Summary](t, text)
		wantEqual(t, want, [2]bill.Micros{got.Total["EUR"], got.Provisional["EUR"]})
		converted, _ := yaml.YAMLToJSON([]byte(run("bill -o yaml " + args)))
		wantEqual(t, decodeJSON[any](t, text), decodeJSON[any](t, string(converted)))
	}
	wantEqual(t, "tenant,label:cost-center,currency,total\r\nacme,,EUR,180.205622\r\nacme,research,EUR,2.258270\r\n",
		run("bill --period 2027-01 --by tenant,label:cost-center -o csv"))
	wantEqual(t, `NAMESPACE      2027-01      2027-02        CHANGE
acme        180.21 EUR     2.28 EUR   -177.92 EUR
acme-labs     2.26 EUR   300.00 EUR   +297.74 EUR
TOTAL       182.46 EUR   302.28 EUR   +119.82 EUR
`, run("diff 2027-01 2027-02 --by namespace"))
	if table := run("bill --period 2027-01"); !strings.Contains(readReference(t), "```text\n"+table+"```") {
		t.Errorf("the reference page does not show this table:\n%s", table)
	}
}

// The tree is a/root (11 - 1 EUR), b/db (4 EUR and 5 USD), a/backup (3 EUR). With -n a,
// b/db is hidden and a/backup becomes a root.
func TestBillTreeInScope(t *testing.T) {
	db := billingtest.New(t)
	hour := billingtest.At("2027-02")
	root := db.Subscription(billingtest.Subscription{Namespace: "a", Name: "root"})
	middle := db.Subscription(billingtest.Subscription{Namespace: "b", Name: "db", ParentUID: root.UID, Released: true})
	leaf := db.Subscription(billingtest.Subscription{Namespace: "a", Name: "backup", ParentUID: middle.UID})
	leaf.ParentUID = "" // An orphan keeps its place.
	leaf = db.Subscription(leaf)
	db.Charge(root, billingtest.Charge{Hour: hour, Micros: 11e6})
	db.Correction(root, "2027-01", "2027-02", "EUR", -1e6)
	// The first PriceBook's share is 4000000.8 micros, rounded down. The last gets the rest.
	db.Charge(middle, billingtest.Charge{Hour: hour, Meter: "cpuHour", Micros: 9e6, Currency: bill.UnknownCurrency, Details: `{"books": [
		{"currency": "EUR", "quantity": "2.0000004", "unitPriceMicros": 2000000},
		{"currency": "USD", "quantity": "4.9999995", "unitPriceMicros": 1000000}]}`})
	db.Charge(leaf, billingtest.Charge{Hour: hour, Hours: 3, Micros: 1e6})
	db.Watermark(leaf, hour)

	short := strings.NewReplacer("00000000-0000-4000-8000-00000000000", "#", "catalogue/standard", "o", "\r", "")
	run := func(args ...string) string { return short.Replace(runPlugin(t, db.DSN, args...).wantCode(t, 0).stdout) }
	wantEqual(t, `uid,namespace,name,offering,parentUid,depth,state,currency,own,subtree
#1,a,root,o,,0,active,EUR,10.000000,17.000000
#1,a,root,o,,0,active,USD,0.000000,5.000000
#2,b,db,o,#1,1,released,EUR,4.000000,7.000000
#2,b,db,o,#1,1,released,USD,5.000000,5.000000
#3,a,backup,o,#2,2,active,EUR,3.000000,3.000000
`, run("bill", "-A", "-o", "csv"))
	wantEqual(t, decodeJSON[any](t, `{"cluster": "default", "from": "2027-02-01T00:00:00Z", "to": "2027-03-01T00:00:00Z",
		"total": {"EUR": "13000000"}, "provisional": {}, "corrections": {"EUR": "-1000000"}, "items": [
		{"uid": "#3", "namespace": "a", "name": "backup", "offering": "o", "parentUid": null, "depth": 0, "state": "active",
		 "own": {"EUR": "3000000"}, "subtree": {"EUR": "3000000"}},
		{"uid": "#1", "namespace": "a", "name": "root", "offering": "o", "parentUid": null, "depth": 0, "state": "active",
		 "own": {"EUR": "10000000"}, "subtree": {"EUR": "10000000"}}]}`), decodeJSON[any](t, run("bill", "-n", "a", "-o", "json")))
	runPlugin(t, db.DSN, "bill", "-n", "a", "--subscription", middle.UID).wantCode(t, exitFailed)
}

// A reused name selects the newest Subscription, and the uid of a restored copy selects
// its original. 320 is that Subscription's 20 plus its child's 300.
func TestBillFindsRestoredAndReusedNames(t *testing.T) {
	const restoredUID = "aaaaaaaa-0000-4000-8000-000000000000"
	db := billingtest.New(t)
	first := db.Subscription(billingtest.Subscription{Namespace: "a", Name: "web"})
	second := db.Subscription(billingtest.Subscription{Namespace: "a", Name: "web"})
	first.Released = true // Recorded after its successor was created.
	db.Subscription(first)
	db.Exec("INSERT INTO subscription_restores (cluster_id, uid, original_uid, restored_at) VALUES ('default', $1, $2, now())", restoredUID, second.UID)
	child := db.Subscription(billingtest.Subscription{Namespace: "a", Name: "child", ParentUID: restoredUID})
	for micros, s := range map[int64]billingtest.Subscription{1: first, 20: second, 300: child} {
		db.Charge(s, billingtest.Charge{Hour: testNow, Micros: micros})
	}
	for subscription, want := range map[string]bill.Micros{first.UID: 1, "a/web": 320, second.UID: 320, strings.ToUpper(restoredUID): 320} {
		wantEqual(t, bill.Sums{"EUR": want}, readBill(t, db, "--subscription", subscription).Total)
	}
}

// --assume-currency applies only to the charges that the close billed. Later ones stay
// in XXX, the code for "no currency".
func TestBillUsesCurrencyAssumedByClose(t *testing.T) {
	db := billingtest.New(t)
	s := db.Subscription(billingtest.Subscription{Namespace: "a", Name: "web"})
	free := db.Subscription(billingtest.Subscription{Namespace: "a", Name: "free"})
	db.Charge(s, billingtest.Charge{Hour: billingtest.At("2027-01"), Micros: 5e6, Currency: bill.UnknownCurrency})
	db.Charge(free, billingtest.Charge{Hour: billingtest.At("2027-01"), Currency: bill.UnknownCurrency})
	db.Watermark(s, billingtest.At("2027-01"))
	open := readBill(t, db, "--period=2027-01")
	wantEqual(t, bill.Sums{"XXX": 5e6}, open.Total)
	wantEqual(t, 1, len(open.Items))

	runPlugin(t, db.DSN, "close", "--period=2027-01", "--assume-currency=SEK", "--allow=ChargesNotFinal").wantCode(t, 0)
	db.Charge(s, billingtest.Charge{Hour: billingtest.At("2027-01-02"), Micros: 2e6, Currency: bill.UnknownCurrency})
	wantEqual(t, bill.Sums{"SEK": 5e6, "XXX": 2e6}, readBill(t, db, "--period=2027-01").Total)
}

func TestBillOfDroppedMonth(t *testing.T) {
	db := billingtest.Released(t)
	retained := runPlugin(t, db.DSN, "bill", "--period=2027-01", "--by=day,meter").wantCode(t, 0).stdout
	if _, err := postgres.FillSums(t.Context(), db.Pool); err != nil {
		t.Fatal(err)
	}
	db.Exec("SELECT finops_drop_months('subscription_charges', 'default', '2027-03-15Z', 31)")
	runPlugin(t, db.DSN, "bill", "--period=2027-01-20T10").wantCode(t, exitRefused)
	wantEqual(t, retained, runPlugin(t, db.DSN, "bill", "--period=2027-01", "--by=day,meter").wantCode(t, 0).stdout)
}

// A month that was dropped before it had sums is an error, not a bill of zero.
func TestBillRefusesDroppedMonth(t *testing.T) {
	db := billingtest.Released(t)
	for _, change := range []string{
		"DROP TABLE subscription_charges_2027_01",
		"SELECT finops_ensure_months('2027-01-15Z', '2027-01-15Z')", // As a backfill would.
	} {
		db.Exec(change)
		for _, args := range []string{"bill --period 2027-01-20", "bill --from 2027-01 --to 2027-03 --by day", "diff 2027-02 2027-01"} {
			out := runPlugin(t, db.DSN, strings.Fields(args+" -o json")...).wantCode(t, exitRefused)
			wantEqual(t, "DataDropped", decodeJSON[bill.RefusalError](t, out.stdout).Blockers[0].Reason)
		}
		wantEqual(t, bill.Sums{"EUR": 302283557}, readBill(t, db, "--period=2027-02").Total)
		wantEqual(t, nil, readBill(t, db, "--period=2026-12").Total)
		wantEqual(t, nil, readBill(t, db, "--period=2090-01").Total)
	}
}

// A label must not act as a spreadsheet formula or a terminal escape sequence.
func TestBillShowsLabelsAsText(t *testing.T) {
	db := billingtest.New(t)
	s := db.Subscription(billingtest.Subscription{Namespace: "a", Name: "web", Labels: map[string]string{"team": "=1\x1b[2J\u202e"}})
	db.Correction(s, "2027-02", "2027-02", "EUR", -1500000)
	wantEqual(t, "label:team,currency,total\r\n'=1\x1b[2J\u202e,EUR,-1.500000\r\n", runPlugin(t, db.DSN, "bill", "--by=label:team", "-ocsv").stdout)
	wantText(t, `=1\x1b[2J\u202e   -1.50 EUR`, runPlugin(t, db.DSN, "bill", "--by=label:team").stdout)
}

func TestBillNamesAdjustmentsWithoutAMeter(t *testing.T) {
	db := billingtest.New(t)
	s := db.Subscription(billingtest.Subscription{Namespace: "a", Name: "web"})
	db.Correction(s, "2027-02", "2027-02", "EUR", -1500000)
	wantEqual(t, "meter,currency,total\r\n(correction),EUR,-1.500000\r\n", runPlugin(t, db.DSN, "bill", "--by=meter", "-ocsv").stdout)
}

// A discount lowers the total below the provisional charges.
func TestProvisionalAmountNamesItsBase(t *testing.T) {
	db := billingtest.New(t)
	s := db.Subscription(billingtest.Subscription{Namespace: "a", Name: "web", NamespaceLabels: billingtest.Tenant("acme")})
	db.Charge(s, billingtest.Charge{Hour: billingtest.At("2027-02-03"), Meter: "cpuHour", Micros: 4e6, Provisional: true})
	wantText(t, "4.00 EUR of the total is provisional", runPlugin(t, db.DSN, "bill").stdout)

	db.Account(billingtest.Account{Name: "acme", Terms: `"discounts": [{"id": "half", "percent": "50"}]`})
	wantText(t, "4.00 EUR of the charges, before contract terms and adjustments, is provisional", runPlugin(t, db.DSN, "bill").stdout)
}

func readBill(t *testing.T, db *billingtest.DB, args ...string) report.Bill {
	t.Helper()
	return decodeJSON[report.Bill](t, runPlugin(t, db.DSN, append([]string{"bill", "-ojson"}, args...)...).wantCode(t, 0).stdout)
}

package finops

import (
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/provider-finops/provider-finops/internal/billing"
	"github.com/provider-finops/provider-finops/internal/finops/bill"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

// The figures are plain SQL sums over the database of the release.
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
		"-n unknown":       {},
	} {
		text := run("bill -o json " + args)
		got := decodeJSON[billing.Summary](t, text)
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
	t.Log(run("bill --period 2027-01"))
}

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
		"total": {"EUR": "13000000"}, "provisional": {}, "items": [
		{"uid": "#3", "namespace": "a", "name": "backup", "offering": "o", "parentUid": null, "depth": 0, "state": "active",
		 "own": {"EUR": "3000000"}, "subtree": {"EUR": "3000000"}},
		{"uid": "#1", "namespace": "a", "name": "root", "offering": "o", "parentUid": null, "depth": 0, "state": "active",
		 "own": {"EUR": "10000000"}, "subtree": {"EUR": "10000000"}}]}`), decodeJSON[any](t, run("bill", "-n", "a", "-o", "json")))
	runPlugin(t, db.DSN, "bill", "-n", "a", "--subscription", middle.UID).wantCode(t, exitFailed)
}

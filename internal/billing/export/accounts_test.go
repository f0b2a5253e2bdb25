package export_test

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/parquet-go/parquet-go"

	"github.com/provider-finops/provider-finops/internal/billing/export"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/focus"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

// contracts has the account acme with the namespaces a and b, and the namespace solo.
type contracts struct {
	*billingtest.DB

	acme       billingtest.Account
	a, b, solo billingtest.Subscription
}

func cores(hour string, n int64) billingtest.Charge {
	return billingtest.Charge{Hour: at(hour), Meter: "cpuHour", Quantity: fmt.Sprint(n), UnitPrice: 10e6, Micros: n * 10e6}
}

// In January, acme has 200 for CPU, of which 100 are included, and 2.50 for memory, rounded up
// to 4. The discount is 10.40. With a fee of 5.005, it is 51.395 short of the minimum.
func newContracts(t *testing.T) *contracts {
	c := &contracts{DB: billingtest.New(t)}
	c.acme = c.Account(billingtest.Account{Name: "acme", Terms: `"billTo": {"name": "Acme GmbH"},
		"discounts": [{"id": "deal", "percent": "10", "meters": ["cpuHour", "ramGbHour"]}],
		"minimum": {"amount": "150", "currency": "EUR", "until": "2027-01"}, "credits": [{"id": "starter", "amount": "30", "currency": "EUR"}]`})
	member := func(namespace, tenant string) billingtest.Subscription {
		return c.Subscription(billingtest.Subscription{
			Namespace: namespace, Name: "app", NamespaceLabels: billingtest.Tenant(tenant), Offering: "catalogue/" + tenant,
			Meters: `[{"name": "cpuHour", "monthly": {"scope": "Account", "included": "10"}}, {"name": "ramGbHour", "monthly": {"roundUpTo": "4"}}]`,
		})
	}
	c.a, c.b, c.solo = member("a", "acme"), member("b", "acme"), member("solo", "solo")
	c.Charge(c.a, cores("2027-01-10", 10), cores("2027-01-11", 5),
		billingtest.Charge{Hour: at("2027-01-10"), Meter: "ramGbHour", Quantity: "2.5", UnitPrice: 1e6, Micros: 2.5e6})
	c.Charge(c.b, cores("2027-01-10", 5), billingtest.Charge{Hour: at("2027-01-10"), Micros: 5_005_000})
	c.Charge(c.solo, cores("2027-01-10", 15))
	return c
}

// addFebruary changes the account's discount and customer, and adds 5 late core hours to January.
func (c *contracts) addFebruary() {
	c.acme.Terms = strings.NewReplacer(`"10"`, `"50"`, "Acme GmbH", "Acme AG").Replace(c.acme.Terms)
	c.Account(c.acme)
	c.Charge(c.a, cores("2027-01-20", 5), cores("2027-02-10", 12))
}

// summary returns the columns without trailing zeros, the time of day and the Offering.
func summary(rows []record, columns ...string) (lines []string) {
	for _, line := range project(rows, columns...) {
		cells := strings.Split(line, "|")
		for i, cell := range cells {
			if strings.Contains(cell, ".") {
				cell = strings.TrimSuffix(strings.TrimRight(cell, "0"), ".")
			}
			cells[i] = strings.NewReplacer("T00:00:00Z", "", " of catalogue/acme", "").Replace(cell)
		}
		lines = append(lines, strings.Join(cells, "|"))
	}
	return lines
}

func wantTotals(t *testing.T, issued []statement.Statement, rows []record) {
	t.Helper()
	want, got := map[string]int64{}, map[string]int64{}
	for _, s := range issued {
		want[string(s.Number)] = int64(s.Rounded)
	}
	for _, r := range rows {
		got[r["InvoiceId"]] += micros(t, r["BilledCost"])
	}
	isZero := func(_ string, amount int64) bool { return amount == 0 }
	maps.DeleteFunc(want, isZero)
	maps.DeleteFunc(got, isZero)
	wantEqual(t, "totals", want, got)
}

func TestAccounts(t *testing.T) {
	c := newContracts(t)
	all, acme := export.Request{Version: focus.V14}, export.Request{Version: focus.V14, Account: "acme"}
	wantEqual(t, "the open month", []string{"Acme GmbH|100", "Acme GmbH|2.5", "Acme GmbH|50", "Acme GmbH|50", "Acme GmbH|5.005"},
		summary(exportRows(t, c.DB, acme), "BillingAccountName", "BilledCost"))

	issued := closeMonth(t, c.DB, statements.CloseRequest{})
	rows := exportRows(t, c.DB, acme)
	wantEqual(t, "January", []string{
		"a|3|Credit|terms: Monthly terms of cpuHour, discount deal|||-75|-67.5|-67.5",
		"a|4|Usage|terms: Monthly terms of ramGbHour, discount deal|1.5|1.35|1.5|1.35|1.35",
		"a|1|Usage|cpuHour, discount deal|10|9|100|90|90",
		"a|2|Usage|ramGbHour, discount deal|1|0.9|2.5|2.25|2.25",
		"a|1|Usage|cpuHour, discount deal|10|9|50|45|45",
		"b|7|Credit|terms: Monthly terms of cpuHour, discount deal|||-25|-22.5|-22.5",
		"b|6|Adjustment|rounding|||0.005|0.005|0.005",
		"b|5|Usage|cpuHour, discount deal|10|9|50|45|45",
		"b|6|Purchase|subscription|5.005|5.005|5.005|5.005|5.005",
		"|9|Usage|shortfall: Shortfall to the monthly minimum|51.395|51.395|51.395|51.395|51.395",
		"|10|Credit|prepaid: Prepaid credit starter|||-30|-30|-30",
		"|9|Adjustment|rounding|||-0.005|-0.005|-0.005",
	}, summary(rows, "SubAccountName", "InvoiceDetailId", "ChargeCategory", "ChargeDescription", "ListUnitPrice", "ContractedUnitPrice", "ListCost", "ContractedCost", "BilledCost"))
	id := "default/billingaccounts/acme/" + c.acme.UID + "|Acme GmbH|BillingAccount|default-000001|"
	wantEqual(t, "accounts", []string{id + "default/a|Namespace|a/app", id + "default/b|Namespace|b/app", id + "||"}, slices.Compact(project(rows,
		"BillingAccountId", "BillingAccountName", "BillingAccountType", "InvoiceId", "SubAccountId", "SubAccountType", "ResourceName")))
	whole := exportRows(t, c.DB, all)
	wantTotals(t, issued, whole)
	wantEqual(t, "the account's rows in the whole export", rows, without(whole, "BillingAccountName", "solo"))

	t.Run("Namespace", func(t *testing.T) {
		wantEqual(t, "rows", []string{
			"default/a|a|Namespace|||terms: Monthly terms of ramGbHour|1.5|1.5|1.5",
			"default/a|a|Namespace|||cpuHour|10|100|100",
			"default/a|a|Namespace|||ramGbHour|1|2.5|2.5",
			"default/a|a|Namespace|||cpuHour|10|50|50",
			"default/b|b|Namespace|||cpuHour|10|50|50",
			"default/b|b|Namespace|||subscription|5.005|5.005|5.005",
		}, summary(exportRows(t, c.DB, all, "a", "b"), "BillingAccountId", "BillingAccountName", "BillingAccountType", "InvoiceId", "InvoiceDetailId",
			"ChargeDescription", "ContractedUnitPrice", "ContractedCost", "BilledCost"))
		wantEqual(t, "without an account", []string{"default-000002|Credit|-100", "default-000002|Usage|150"},
			summary(exportRows(t, c.DB, all, "solo"), "InvoiceId", "ChargeCategory", "BilledCost"))
	})

	t.Run("Refused", func(t *testing.T) {
		if file, err := tryExport(t, c.DB, acme, "a"); !errors.As(err, new(*bill.InputError)) || len(file) > 0 {
			t.Errorf("with a namespace: got %d bytes and %v", len(file), err)
		}
		if file, err := tryExport(t, c.DB, export.Request{Account: "solo"}); !errors.Is(err, store.ErrNotFound) || len(file) > 0 {
			t.Errorf("unknown account: got %d bytes and %v", len(file), err)
		}
	})

	t.Run("Parquet", func(t *testing.T) {
		file := exportFile(t, c.DB, export.Request{Account: "acme", Format: export.Parquet})
		stored, err := parquet.Read[struct{ SubAccountName, ChargeCategory *string }](bytes.NewReader(file), int64(len(file)))
		must(t, err)
		wantEqual(t, "rows", len(rows), len(stored))
		if shortfall := stored[9]; shortfall.SubAccountName != nil || *shortfall.ChargeCategory != "Usage" {
			t.Errorf("got the shortfall %v", shortfall)
		}
	})

	// The late 50 raise January by 45 after its discount, and lower the shortfall by as much. The
	// allowance moves from b to a.
	c.addFebruary()
	issued = closeMonth(t, c.DB, statements.CloseRequest{Month: february.Month()})
	late := exportRows(t, c.DB, export.Request{Month: february.Month()})
	wantTotals(t, issued, late)
	wantEqual(t, "February", []string{
		"Acme AG|a|2027-01-01|Credit|Correction||-5|-4.5",
		"Acme AG|a|2027-01-20|Usage|Correction|5|50|45",
		"Acme AG|a|2027-02-01|Credit|||-100|-50",
		"Acme AG|a|2027-02-10|Usage||12|120|60",
		"Acme AG|b|2027-01-01|Usage|Correction|1|5|4.5",
		"Acme AG||2027-01-01|Usage|Correction|-1|-45|-45",
	}, summary(late, "BillingAccountName", "SubAccountName", "ChargePeriodStart", "ChargeCategory", "ChargeClass", "PricingQuantity", "ListCost", "BilledCost"))
	wantEqual(t, "January after February's close", whole, exportRows(t, c.DB, all))

	c.Exec(`INSERT INTO adjustments (cluster_id, id, subscription_uid, subscription_version_id, period, billing_period, created_at, currency,
			amount_micros, kind, reason, account, account_uid, term_id) VALUES ('default', 'stray', $1, $2, $3, $3, $3, 'EUR', -1, 'discount', 'test', 'acme', $4, 'deal')`,
		c.a.UID, c.a.VersionID, january.From, c.acme.UID)
	const want = "BillingAccount acme differ from its statement by -0.000001 EUR (2027-01, discount)"
	if _, err := tryExport(t, c.DB, all); err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want %q", err, want)
	}
}

// The namespaces of random months join accounts. Each month must equal its statements, with
// every discount on the rows that it reduces, and keep its bytes when later months are closed.
func TestAccountsEqualStatements(t *testing.T) {
	for seed := range uint64(2) {
		h := newHistory(t, seed)
		h.db.Account(billingtest.Account{Name: "acme", Terms: `"minimum": {"amount": "2000", "currency": "EUR"},
			"discounts": [{"id": "all", "percent": "7.77"}, {"id": "cpu", "percent": "33.3", "meters": ["cpuHour"], "until": "2027-02"}],
			"credits": [{"id": "starter", "amount": "3000", "currency": "EUR"}]`})
		files := map[bill.Period][]byte{}
		for i, name := range []string{"2027-01", "2027-02", "2027-03"} {
			for j := range h.subscriptions { // Namespace a leaves the account after January, and b joins it then.
				s := &h.subscriptions[j]
				s.NamespaceLabels = billingtest.Tenant(map[bool]string{true: "acme", false: "other"}[(s.Namespace == "a") == (i == 0)])
				*s = h.db.Subscription(*s)
			}
			q := export.Request{Month: bill.MonthNamed(name), Granularity: focus.Granularities()[i]}
			h.add(q.Month)
			issued := closeMonth(t, h.db, statements.CloseRequest{Month: q.Month})
			rows := exportRows(t, h.db, q)
			wantTotals(t, issued, rows)
			for _, row := range rows {
				if strings.HasPrefix(row["ChargeDescription"], "discount:") && max(micros(t, row["BilledCost"]), -micros(t, row["BilledCost"])) > 2 {
					t.Errorf("seed %d: a discount has its own row: %v", seed, row)
				}
			}
			files[q.Month.Period()] = exportFile(t, h.db, export.Request{Month: q.Month})
			for _, row := range exportRows(t, h.db, q, "a", "b") {
				wantEqual(t, "the view of a namespace", "Namespace|"+row["ListCost"], row["BillingAccountType"]+"|"+row["ContractedCost"])
			}
			q.Account = "acme"
			wantEqual(t, name+" of the account", without(rows, "BillingAccountType", "Namespace"), exportRows(t, h.db, q))
		}
		for month, file := range files {
			wantEqual(t, month.String()+" after later closes", string(file), string(exportFile(t, h.db, export.Request{Month: month.Month()})))
		}
	}
}

// A discount of the account reduces neither kind, and each service has its own line.
func TestCloudAndSharedCosts(t *testing.T) {
	db := billingtest.New(t)
	db.Account(billingtest.Account{Name: "acme", Terms: `"discounts": [{"id": "deal", "percent": "10"}]`})
	db.SharedCost(billingtest.SharedCost{Name: "team", Spec: `"amount": "7", "currency": "EUR"`})
	db.Charge(db.Subscription(billingtest.Subscription{
		Namespace: "a", Name: "app", NamespaceLabels: billingtest.Tenant("acme"), Offering: "catalogue/acme", Source: "a", Pricing: `{"cloudCosts": {}}`,
	}), cores("2027-01-10", 1))
	db.CloudBill("2027-01", "", billingtest.CloudCost{Day: "2027-01-10", Namespace: "a", Service: "RDS", Amount: "30"},
		billingtest.CloudCost{Day: "2027-01-10", Namespace: "a", Service: "S3", Amount: "-2"})
	issued := closeMonth(t, db, statements.CloseRequest{})
	rows := exportRows(t, db, export.Request{})
	wantTotals(t, issued, rows)
	wantEqual(t, "rows", []string{
		"RDS|Other|Usage|30", "S3|Other|Credit|-2", "catalogue/acme|Compute|Usage|7", "catalogue/acme|Compute|Usage|9",
	}, summary(rows, "ServiceName", "ServiceCategory", "ChargeCategory", "BilledCost"))
}

package export_test

import (
	"bytes"
	"errors"
	"io"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/parquet-go/parquet-go"

	"github.com/provider-finops/provider-finops/internal/billing/export"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/focus"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

// TestReleasedDatabase exports a database that the previous release wrote. Amounts
// without a decimal point are micros, millionths of the currency.
func TestReleasedDatabase(t *testing.T) {
	db := billingtest.Released(t)
	closeMonth(t, db, statements.CloseRequest{Issuer: "Platform"})

	t.Run("Rows", func(t *testing.T) {
		// The file was computed independently of this package.
		want, err := os.ReadFile("testdata/released-2027-01.csv")
		must(t, err)
		sorted := func(file []byte) []string {
			return slices.Sorted(strings.Lines(strings.ReplaceAll(string(file), "\r", "")))
		}
		wantEqual(t, "rows", sorted(want), sorted(exportFile(t, db, export.Request{Granularity: focus.Month})))
		wantEqual(t, "rows by day", 103, len(exportRows(t, db, export.Request{})))
		wantEqual(t, "rows by hour", 2030, len(exportRows(t, db, export.Request{Granularity: focus.Hour})))
	})

	// acme-web pays the CPU rate 0.031 times 1.15, and the RAM rate 0.0042 plus 0.0002.
	t.Run("NoMargin", func(t *testing.T) {
		prices := map[string]bool{}
		for _, row := range exportRows(t, db, export.Request{Version: focus.V14}) {
			if row["SubAccountName"] != "acme-web" || !strings.HasSuffix(row["SkuMeter"], "Hour") {
				continue
			}
			wantEqual(t, "ContractedCost", row["ListCost"], row["ContractedCost"])
			for column, cell := range row {
				if strings.Contains(column, "Price") && cell != "" && cell != row["SkuId"] {
					prices[cell] = true
				}
			}
		}
		wantEqual(t, "prices", map[string]bool{"0.035650": true, "0.004400": true}, prices)
	})

	// February has 302.283557 so far, of which 0.047759 is provisional.
	t.Run("OpenMonth", func(t *testing.T) {
		for include, want := range map[bool]map[string]int64{false: {"false": 302_235_798}, true: {"false": 302_235_798, "true": 47_759}} {
			got := map[string]int64{}
			for _, row := range exportRows(t, db, export.Request{Month: february.Month(), IncludeProvisional: include}) {
				got[row["x_Provisional"]] += micros(t, row["BilledCost"])
				wantEqual(t, "invoice and issuer", "|Platform", row["InvoiceId"]+"|"+row["InvoiceIssuerName"])
			}
			wantEqual(t, "sums by x_Provisional", want, got)
		}
	})

	t.Run("Empty", func(t *testing.T) {
		wantEqual(t, "an earlier month", nil, exportRows(t, db, export.Request{Month: bill.MonthNamed("2026-12")}))
		wantEqual(t, "an unknown namespace", nil, exportRows(t, db, export.Request{}, "other"))
	})

	t.Run("WriteError", func(t *testing.T) {
		_, closed := io.Pipe()
		must(t, closed.Close())
		for _, format := range []export.Format{export.CSV, export.Parquet} {
			err := db.Store.Read(t.Context(), store.Scope{}, func(s *store.Snapshot) error {
				_, err := export.Write(t.Context(), s, export.Request{Month: january.Month(), Format: format, Granularity: focus.Month, Version: focus.V12}, closed)
				return err
			})
			if !errors.Is(err, io.ErrClosedPipe) {
				t.Errorf("%s: got %v, want the writer's error", format, err)
			}
		}
	})
}

func oneSubscription(t *testing.T) (*billingtest.DB, billingtest.Subscription) {
	db := billingtest.New(t)
	return db, db.Subscription(billingtest.Subscription{Namespace: "a", Name: "web"})
}

// twoBooks describes a charge of 7 micros that two PriceBooks priced: 1.5 units at 3
// micros in EUR and 0.5 at 5 in USD. EUR gets floor(4.5) = 4 and USD the other 3.
const twoBooks = `{"books":[{"currency":"EUR","unitPriceMicros":3,"quantity":"1.5"},{"currency":"USD","unitPriceMicros":5,"quantity":"0.5"}]}`

// Charges are summed per meter, currency and unit price. At 3 micros in EUR, that is 3 +
// 3 + 4 + 4 = 14. The first two rows round the invoice totals, 17 and 3 micros, to zero
// cents.
func TestSums(t *testing.T) {
	db, web := oneSubscription(t)
	db.Charge(web,
		billingtest.Charge{Hour: at("2027-01-05T00"), Hours: 2, Meter: "cpuHour", Micros: 3},
		billingtest.Charge{Hour: at("2027-01-05T02"), Meter: "cpuHour", Micros: 7, Currency: bill.UnknownCurrency, Quantity: "2", Details: twoBooks},
		billingtest.Charge{Hour: at("2027-01-05T03"), Meter: "cpuHour", Micros: 7, Quantity: "2", Details: strings.ReplaceAll(twoBooks, "USD", "EUR")},
		billingtest.Charge{Hour: at("2027-01-05T00"), Meter: "ramGbHour", UnitPrice: 3, Quantity: "0.1"}, // Less than a micro.
		billingtest.Charge{Hour: at("2027-01-05T00"), Meter: "gpuHour", UnitPrice: 3, Quantity: "0"},
		billingtest.Charge{Hour: at("2027-01-05T00"), Currency: bill.UnknownCurrency})
	closeMonth(t, db, statements.CloseRequest{})
	wantEqual(t, "rows", []string{
		"|EUR|||-0.000017|default-000001|1",
		"|USD|||-0.000003|default-000002|1",
		"cpuHour|EUR|0.000003|5.000000000000|0.000014|default-000001|1",
		"cpuHour|EUR|0.000005|0.500000000000|0.000003|default-000001|1",
		"cpuHour|USD|0.000005|0.500000000000|0.000003|default-000002|1",
		"ramGbHour|EUR|0.000003|0.100000000000|0.000000|default-000001|0",
	}, project(exportRows(t, db, export.Request{Version: focus.V14}),
		"SkuMeter", "BillingCurrency", "ListUnitPrice", "PricingQuantity", "BilledCost", "InvoiceId", "InvoiceDetailId"))
}

// On the basis Request, the charges of one price have requests of 4, 4, 1 and 2 and usage
// of 1, 4, 0.25 and 3. Memory is used without a request.
func TestConsumedQuantity(t *testing.T) {
	db, web := oneSubscription(t)
	cpu := func(hour, quantity, details string) billingtest.Charge {
		return billingtest.Charge{Hour: at(hour), Meter: "cpuHour", Micros: 12, UnitPrice: 3, Quantity: quantity, Details: details}
	}
	db.Charge(web, cpu("2027-01-05T00", "4", `{"used": 1}`), cpu("2027-01-05T01", "4", ""),
		cpu("2027-01-06T00", "2", `{"used": 3}`),
		cpu("2027-01-06T01", "3", `{"books":[{"currency":"EUR","unitPriceMicros":3,"quantity":"1","used":0.25},{"currency":"EUR","unitPriceMicros":5,"quantity":"2"}]}`),
		billingtest.Charge{Hour: at("2027-01-05T00"), Meter: "ramGbHour", UnitPrice: 3, Quantity: "0", Details: `{"used": 0.5}`})
	wantEqual(t, "rows", []string{
		"cpuHour|8.000000000000|5.000000000000",
		"ramGbHour|0.000000000000|0.500000000000",
		"cpuHour|3.000000000000|3.250000000000",
		"cpuHour|2.000000000000|2.000000000000",
	}, project(exportRows(t, db, export.Request{}), "SkuMeter", "PricingQuantity", "ConsumedQuantity"))
}

// A January charge that may still change (is provisional) when January is invoiced is
// exported with February, as a correction.
func TestLateCharges(t *testing.T) {
	db, web := oneSubscription(t)
	db.Charge(web, billingtest.Charge{Hour: at("2027-01-31T22"), Micros: 1e6}, billingtest.Charge{Hour: at("2027-01-31T23"), Micros: 1e6, Provisional: true})
	closeMonth(t, db, statements.CloseRequest{})
	rows := func(month bill.Month) []string {
		return project(exportRows(t, db, export.Request{Month: month, IncludeProvisional: true}), "ChargePeriodStart", "BilledCost", "ChargeClass", "x_Provisional")
	}
	wantEqual(t, "February, provisional", []string{"2027-01-31T00:00:00Z|1.000000|Correction|true"}, rows(february.Month()))
	db.Exec("UPDATE subscription_charges SET finalized = true WHERE NOT finalized")
	wantEqual(t, "February, final", []string{"2027-01-31T00:00:00Z|1.000000|Correction|false"}, rows(february.Month()))
	wantEqual(t, "January", []string{"2027-01-31T00:00:00Z|1.000000||false"}, rows(january.Month()))

	db.Watermark(web, at("2027-02"))
	closeMonth(t, db, statements.CloseRequest{Month: february.Month()})
	db.Exec("DROP TABLE subscription_charges_2027_01")
	wantRefusal(t, db, january.Month(), "DataDropped")
	wantRefusal(t, db, february.Month(), "DataDropped")
}

func wantRefusal(t *testing.T, db *billingtest.DB, month bill.Month, text string) {
	t.Helper()
	for _, format := range []export.Format{export.CSV, export.Parquet} {
		file, err := tryExport(t, db, export.Request{Month: month, Format: format, Granularity: focus.Hour})
		if refusal := new(bill.RefusalError); !errors.As(err, &refusal) || !strings.Contains(err.Error(), text) || len(file) > 0 {
			t.Errorf("%s as %s: got %d bytes and %v, want no output and %s", month, format, len(file), err, text)
		}
	}
}

// A fee without a currency blocks the export of its own namespace until closing the
// month assigns one.
func TestUnknownCurrency(t *testing.T) {
	db, web := oneSubscription(t)
	db.Charge(web, billingtest.Charge{Hour: january.From, Hours: 744, Micros: 1e6}) // Sorts first, and exceeds the output buffer.
	db.Charge(db.Subscription(billingtest.Subscription{Namespace: "b", Name: "db"}), billingtest.Charge{Hour: january.From, Micros: 2e6, Currency: bill.UnknownCurrency})
	wantRefusal(t, db, january.Month(), "CurrencyUnknown (b/db)")
	wantEqual(t, "days of the other namespace", 31, len(exportRows(t, db, export.Request{}, "a")))

	closeMonth(t, db, statements.CloseRequest{AssumeCurrency: "CHF"})
	wantEqual(t, "rows", []string{"2.000000|CHF"}, project(exportRows(t, db, export.Request{}, "b"), "BilledCost", "BillingCurrency"))
}

// A charge that is inserted into an already billed hour fails the export.
func TestChargesDifferFromStatement(t *testing.T) {
	db, web := oneSubscription(t)
	db.Charge(web, billingtest.Charge{Hour: january.From, Micros: 1e6})
	closeMonth(t, db, statements.CloseRequest{})
	db.Charge(web, billingtest.Charge{Hour: january.From, Meter: "cpuHour", Micros: 5})
	const want = "differ from its statement by 0.000005 EUR (2027-01, cpuHour)"
	if _, err := tryExport(t, db, export.Request{}); err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want %q", err, want)
	}
}

// CSV prefixes an apostrophe to text that a spreadsheet would run. Parquet does not.
func TestFormulasStayText(t *testing.T) {
	db := billingtest.New(t)
	texts := []string{"=1+1", "+1", "-x", "@SUM(A1)", "  =1", "\t1", "\n1", "\r1", `=",=1`}
	for _, text := range texts {
		s := db.Subscription(billingtest.Subscription{Namespace: "a", Name: text, NamespaceLabels: map[string]string{"stakater.com/tenant": text}})
		db.Correction(s, "2027-01", "2027-01", "EUR", -1_500_000)
	}
	closeMonth(t, db, statements.CloseRequest{Issuer: "=2"})

	var wantCSV, gotParquet []string
	for _, text := range texts {
		wantCSV = append(wantCSV, "'"+text+"|'"+text+"|'=2|'=2|-1.500000")
	}
	wantEqual(t, "CSV", wantCSV, project(exportRows(t, db, export.Request{}), "SubAccountName", "x_Tenant", "InvoiceIssuerName", "ProviderName", "BilledCost"))

	file := exportFile(t, db, export.Request{Format: export.Parquet})
	rows, err := parquet.Read[struct {
		Tenant string `parquet:"x_Tenant,optional"`
	}](bytes.NewReader(file), int64(len(file)))
	must(t, err)
	for _, row := range rows {
		gotParquet = append(gotParquet, row.Tenant)
	}
	wantEqual(t, "Parquet", texts, gotParquet)
}

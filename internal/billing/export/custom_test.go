package export_test

import (
	"bytes"
	"testing"

	"github.com/parquet-go/parquet-go"

	"github.com/provider-finops/provider-finops/internal/billing/export"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/core/billing/focus"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

// customMeters returns a database with charges of custom meters on 10 January.
func customMeters(t *testing.T) *billingtest.DB {
	db, day := billingtest.New(t), at("2027-01-10")
	db.CustomMeter(meter.Custom{Name: "storage", Unit: "GiB-Hours"}, january.From)
	db.CustomMeter(meter.Custom{Name: "calls", Unit: "Requests", Kind: meter.Counter}, january.From)
	book := db.CustomBook(`[{"meter": "storage", "class": "ssd", "price": "0.1", "perMonth": true}, {"meter": "storage", "price": "0.0000087890625"},
		{"meter": "calls", "price": "0.0004"}]`)
	s := db.Subscription(billingtest.Subscription{Namespace: "a", Name: "web", CustomMeters: []string{"storage", "calls"}})
	db.Charge(s,
		// 0.10 ÷ 744 hours × 310 GiB is 0.041666… an hour.
		billingtest.Charge{Hour: day, Hours: 24, Meter: "storage/ssd", Quantity: "310", ExactPrice: "134.408602150537", Micros: 41_666, BookID: book},
		billingtest.Charge{Hour: day, Hours: 2, Meter: `storage/=a,"b"`, Quantity: "1000", ExactPrice: "8.7890625", Micros: 8789, BookID: book},
		billingtest.Charge{Hour: day, Meter: "calls", Quantity: "2500", ExactPrice: "400", Micros: 1_000_000, BookID: book},
		billingtest.Charge{Hour: at("2027-01-10T01"), Meter: "calls", Quantity: "1000", ExactPrice: "40.5", Micros: 40_500, BookID: book})
	return db
}

func TestCustomMeters(t *testing.T) {
	db := customMeters(t)
	issued := closeMonth(t, db, statements.CloseRequest{})
	q := export.Request{Version: focus.V14}
	rows := exportRows(t, db, q)
	wantStatements(t, issued, rows)
	rows = without(rows, "ChargeDescription", "rounding")
	wantEqual(t, "prices", []string{
		"calls|0.000400|Requests|2500.000000000000|1.000000000000000000|1.000000|2500.000000000000|Requests",
		"calls|0.000405|10 Requests|100.000000000000|0.040500000000000000|0.040500|1000.000000000000|Requests",
		"storage|87.890625|10000000 GiB-Hours|0.000200000000|0.017578125000000000|0.017578|2000.000000000000|GiB-Hours",
		"storage|0.100000|GiB-Months|10.000000000000|1.000000000000000000|0.999984|7440.000000000000|GiB-Hours",
	}, project(rows, "SkuMeter", "ListUnitPrice", "PricingUnit", "PricingQuantity", "ListCost", "BilledCost", "ConsumedQuantity", "ConsumedUnit"))
	offering := rows[0]["SkuId"][:36]
	wantEqual(t, "SKUs", []string{
		offering + "/calls||calls of catalogue/standard",
		offering + `/storage/=a,"b"|{"x_Class":"=a,\"b\""}|storage of catalogue/standard, class =a,"b"`,
		offering + `/storage/ssd|{"x_Class":"ssd"}|storage of catalogue/standard, class ssd`,
	}, project(rows[1:], "SkuId", "SkuPriceDetails", "ChargeDescription"))

	before := exportFile(t, db, q)
	db.CustomMeter(meter.Custom{Name: "storage", Unit: "TiB-Hours"}, february.From)
	wantEqual(t, "January after the meter was created again", string(before), string(exportFile(t, db, q)))

	q.Format = export.Parquet
	file := exportFile(t, db, q)
	stored, err := parquet.Read[struct{ PricingUnit *string }](bytes.NewReader(file), int64(len(file)))
	must(t, err)
	var units []string
	for _, row := range stored {
		if row.PricingUnit != nil {
			units = append(units, *row.PricingUnit)
		}
	}
	wantEqual(t, "units in Parquet", project(rows, "PricingUnit"), units)
}

// Each late hour, and each hour of a sum that the close cut off, keeps its own price.
func TestLateCustomCharges(t *testing.T) {
	db := billingtest.New(t)
	db.CustomMeter(meter.Custom{Name: "calls", Unit: "Requests", Kind: meter.Counter}, january.From)
	s := db.Subscription(billingtest.Subscription{Namespace: "a", Name: "web", CustomMeters: []string{"calls"}})
	db.Charge(s, billingtest.Charge{Hour: at("2027-01-31T20"), Meter: "calls", ExactPrice: "10000", Micros: 10_000},
		billingtest.Charge{Hour: at("2027-01-31T21"), Meter: "calls", ExactPrice: "20000", Micros: 20_000})
	closeMonth(t, db, statements.CloseRequest{})
	db.Charge(s, billingtest.Charge{Hour: at("2027-01-31T22"), Meter: "calls", ExactPrice: "10000", Micros: 10_000})
	columns := []string{"ChargeClass", "ListUnitPrice", "PricingUnit", "BilledCost"}
	wantEqual(t, "January", []string{"|0.010000|Requests|0.010000", "|0.020000|Requests|0.020000"}, project(exportRows(t, db, export.Request{}), columns...))
	wantEqual(t, "February", []string{"Correction|0.010000|Requests|0.010000"}, project(exportRows(t, db, export.Request{Month: february.Month()}), columns...))
}

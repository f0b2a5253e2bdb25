package export_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/billing/export"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/focus"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
	"github.com/provider-finops/provider-finops/internal/testkit/tooltest"
)

type sample struct {
	db    *billingtest.DB
	month bill.Month
}

// samples returns real data, and generated months with every kind of row.
func samples(t *testing.T) map[string]sample {
	released := billingtest.Released(t)
	closeMonth(t, released, statements.CloseRequest{})
	h := newHistory(t, 1)
	for _, month := range []bill.Period{january, february} {
		h.add(month.Month())
		closeMonth(t, h.db, statements.CloseRequest{Month: month.Month()})
	}
	march := billingtest.Period("2027-03")
	h.add(march.Month())
	custom := customMeters(t)
	closeMonth(t, custom, statements.CloseRequest{})
	c := newContracts(t)
	closeMonth(t, c.DB, statements.CloseRequest{})
	c.addFebruary()
	closeMonth(t, c.DB, statements.CloseRequest{Month: february.Month()})
	return map[string]sample{
		"custom": {custom, january.Month()}, "released": {released, january.Month()}, "closed": {h.db, february.Month()}, "open": {h.db, march.Month()},
		"empty": {h.db, bill.MonthNamed("2026-12")}, "contracts": {c.DB, january.Month()}, "contracts settled again": {c.DB, february.Month()},
	}
}

// readRules reads the rules from $CORPUS or its subdirectory focus.
func readRules(t *testing.T) *ruleModel {
	const name = "model-1.2.json"
	corpus := os.Getenv("CORPUS")
	text, err := os.ReadFile(filepath.Join(corpus, "focus", name))
	if os.IsNotExist(err) {
		text, err = os.ReadFile(filepath.Join(corpus, name))
	}
	if os.IsNotExist(err) {
		t.Skip("NOT CHECKED: the FOCUS rules; set CORPUS to a directory with " + name) // make conformance prints this too.
	}
	must(t, err)
	var model ruleModel
	must(t, json.Unmarshal(text, &model))

	// This rule's sentence says "when ChargeClass is not Correction", but its condition lacks the "not".
	model.Rules["ConsumedQuantity-C-006-C"].Criteria.Condition.Function = "CheckNotValue"
	return &model
}

// Exported rows must pass the published validation rules of FOCUS 1.2, the FinOps
// Foundation's cost format. Versions 1.3 and 1.4 are checked against the same rules.
func TestConformanceFOCUSRules(t *testing.T) {
	model, all := readRules(t), samples(t)
	for _, version := range focus.Versions() {
		var rows []record
		for _, s := range all {
			rows = append(rows, exportRows(t, s.db, export.Request{Month: s.month, Version: version, IncludeProvisional: true})...)
		}
		if version == focus.V14 { // The rules for the two removed columns apply to the new ones.
			for _, row := range rows {
				row["ProviderName"], row["PublisherName"] = row["ServiceProviderName"], row["HostProviderName"]
			}
		}
		kinds := project(rows, "ChargeCategory", "ChargeClass", "ChargeFrequency")
		for _, want := range []string{"Usage|Correction|Usage-Based", "Usage|Correction|One-Time", "Purchase||Recurring", "Usage||One-Time", "Credit||One-Time", "Adjustment||One-Time"} {
			if !slices.Contains(kinds, want) {
				t.Errorf("the samples have no row of kind %s", want)
			}
		}
		violations, applied := model.validate(t, rows)
		t.Logf("FOCUS %s: %d rules applied to %d rows", version, applied, len(rows))
		for _, id := range violations {
			t.Errorf("FOCUS %s: %s: %s", version, id, model.Rules[id].Criteria.Sentence)
		}
	}

	t.Run("WrongRowsFail", func(t *testing.T) {
		rows := exportRows(t, all["released"].db, export.Request{})
		usage := rows[slices.Index(project(rows, "ChargeCategory"), "Usage")]
		for column, value := range map[string]string{
			"ChargeCategory": "Fee", "ListCost": "1.0", "BilledCost": "", "BillingCurrency": "XXX", "ChargePeriodEnd": "2027-02-01",
			"PricingUnit": "", "ConsumedQuantity": "", "Tags": "a=b", "ChargeClass": "Late",
		} {
			wrong := maps.Clone(usage)
			wrong[column] = value
			violations, _ := model.validate(t, []record{wrong})
			if !slices.ContainsFunc(violations, func(id string) bool { return strings.HasPrefix(id, column) }) {
				t.Errorf("%s = %q violates no rule of its column, only %v", column, value, violations)
			}
		}
	})
}

// DuckDB, an independent reader, must find the same values in the Parquet export as in
// the CSV export.
func TestConformanceParquetInDuckDB(t *testing.T) {
	duckdb, dir := tooltest.Path(t, "duckdb"), t.TempDir()
	query := func(sql string) []record {
		cmd := exec.Command(duckdb, "-init", os.DevNull, "-c",
			"SET autoinstall_known_extensions = false; COPY ("+sql+") TO 'result.csv' (HEADER, TIMESTAMPFORMAT '%Y-%m-%dT%H:%M:%SZ')")
		cmd.Dir, cmd.Env = dir, append(os.Environ(), "TZ=UTC")
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", cmd, err, out)
		}
		result, err := os.ReadFile(filepath.Join(dir, "result.csv"))
		must(t, err)
		return parseCSV(t, result)
	}
	for name, s := range samples(t) {
		for _, version := range focus.Versions() {
			what := fmt.Sprint(name, " month in FOCUS ", version)
			q := export.Request{Month: s.month, Version: version, Granularity: focus.Hour, IncludeProvisional: true}
			text := exportFile(t, s.db, q)
			q.Format = export.Parquet
			must(t, os.WriteFile(filepath.Join(dir, "focus.parquet"), exportFile(t, s.db, q), 0o600))

			header, _, _ := strings.Cut(string(text), "\r\n")
			columns := strings.Split(header, ",")
			var types []string
			for _, column := range columns {
				types = append(types, column+"|"+duckDBType(column))
			}
			wantEqual(t, what, types, project(query("FROM (DESCRIBE 'focus.parquet')"), "column_name", "column_type"))
			wantEqual(t, what, project(parseCSV(t, text), columns...), project(query("FROM 'focus.parquet'"), columns...))
			wantEqual(t, what+", chunks without Snappy or with empty strings for null", nil,
				query("FROM parquet_metadata('focus.parquet') WHERE compression <> 'SNAPPY' OR stats_min_value = ''"))
		}
	}
}

func duckDBType(column string) string {
	switch {
	case column == "ListCost", column == "ContractedCost":
		return "DECIMAL(38,18)"
	case strings.HasSuffix(column, "Quantity"):
		return "DECIMAL(38,12)"
	case strings.HasSuffix(column, "Cost"), strings.HasSuffix(column, "Price"):
		return "DECIMAL(38,6)"
	case strings.Contains(column, "Period"):
		return "TIMESTAMP WITH TIME ZONE"
	}
	return "VARCHAR"
}

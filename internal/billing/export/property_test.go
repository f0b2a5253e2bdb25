package export_test

import (
	"bytes"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/export"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/focus"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

// A history generates random billing data month by month.
type history struct {
	*rand.Rand

	db            *billingtest.DB
	subscriptions []billingtest.Subscription
	total         int64 // Sum of all charges and adjustments in micros, regardless of currency.
}

func newHistory(t *testing.T, seed uint64) *history {
	h := &history{Rand: rand.New(rand.NewPCG(seed, 0)), db: billingtest.New(t)}
	for i := range 5 {
		h.subscriptions = append(h.subscriptions, h.db.Subscription(billingtest.Subscription{
			UID: fmt.Sprintf("%08x-0000-4000-8000-000000000000", h.Uint32()), Namespace: []string{"a", "b"}[i%2], Name: h.pick("web", "db"),
		}))
	}
	return h
}

func (h *history) pick(choices ...string) string { return choices[h.IntN(len(choices))] }

// currency returns currencies with two, zero and three decimals.
func (h *history) currency() string { return h.pick("EUR", "EUR", "JPY", "KWD") }

// add finalizes all earlier charges and generates the entries of a month.
func (h *history) add(month bill.Month) {
	h.db.Exec("UPDATE subscription_charges SET finalized = true WHERE NOT finalized")
	for i := range h.subscriptions {
		s := &h.subscriptions[i]
		if h.IntN(2) == 0 {
			h.db.Exec("INSERT INTO subscription_namespaces (cluster_id, subscription_uid, namespace_uid) VALUES ('default', $1, md5($2)::uuid) ON CONFLICT DO NOTHING",
				s.UID, s.Namespace+h.pick("", " recreated"))
		}
		if h.IntN(5) > 0 {
			h.charge(s, month)
		}
		for range h.IntN(4) {
			h.adjust(s, month)
		}
	}
}

// charge fills the month's last 28 hours in four blocks. Some of the last are provisional.
func (h *history) charge(s *billingtest.Subscription, month bill.Month) {
	const blocks, hours = 4, 7
	finalBlocks := h.IntN(blocks + 2)
	for block := range blocks {
		if h.IntN(4) == 0 {
			s.Labels = map[string]string{"revision": fmt.Sprint(h.Uint32()), "team": `Zoë, "ops"`}
			*s = h.db.Subscription(*s)
		}
		for _, meter := range []string{"subscription", h.pick("cpuHour", "gpuHour", "networkGb")} {
			c := billingtest.Charge{
				Hour: month.End().Add(time.Duration((block-blocks)*hours) * time.Hour), Hours: hours, Meter: meter,
				Currency: h.currency(), UnitPrice: 35_650, Provisional: block >= finalBlocks,
			}
			thousandths := h.Int64N(3) * h.Int64N(1e6)
			c.Quantity, c.Micros = fmt.Sprint(thousandths, "e-3"), thousandths*c.UnitPrice/1000
			if meter != "subscription" && h.IntN(4) == 0 {
				// An hour priced by two PriceBooks, whose parts in twoBooks add up to 7 micros.
				c.Currency, c.Micros, c.Quantity, c.Details = bill.UnknownCurrency, 7, "2", twoBooks
			}
			h.db.Charge(*s, c)
			h.total += c.Micros * hours
		}
	}
}

func (h *history) adjust(s *billingtest.Subscription, month bill.Month) {
	kind, amount := h.pick("credit", "correction", "rerate"), 1+h.Int64N(500e6)
	if kind == "credit" || h.IntN(2) == 0 {
		amount = -amount
	}
	h.db.Exec(`INSERT INTO adjustments (cluster_id, id, subscription_uid, subscription_version_id, period, billing_period, created_at,
			currency, amount_micros, kind, meter, reason) VALUES ('default', $1, $2, $3, $4, $5, $5, $6, $7, $8, nullif($9, ''), 'Outage, "major"')`,
		fmt.Sprint(h.Uint64()), s.UID, s.VersionID, at(h.pick("2027-01", month.String())), month.Start(), h.currency(), amount, kind, h.pick("", "cpuHour", "subscription"))
	h.total += amount
}

// TestExportEqualsStatements closes three months of random charges. Each export must
// add up to the month's statements (its invoices) and must not change after the close.
// Together with an open fourth month, the exports must contain every amount once.
func TestExportEqualsStatements(t *testing.T) {
	for seed := range uint64(6) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			h := newHistory(t, seed)
			files := map[export.Request][]byte{}
			var exported int64
			for i, name := range []string{"2027-01", "2027-02", "2027-03"} {
				q := export.Request{Month: bill.MonthNamed(name), Version: focus.V14, Granularity: focus.Granularities()[(i+int(seed))%3]}
				h.add(q.Month)
				open := exportRows(t, h.db, q)
				issued := closeMonth(t, h.db, statements.CloseRequest{Month: q.Month, Issuer: "Issuer of " + name})
				closed := exportRows(t, h.db, q)
				wantStatements(t, issued, closed)
				if !slices.IsSorted(project(closed, "ResourceId", "ChargePeriodStart")) {
					t.Errorf("%s is not sorted", name)
				}
				wantEqual(t, name+" in namespace a", without(closed, "BillingAccountName", "b"), exportRows(t, h.db, q, "a"))

				stable := []string{"BillingAccountId", "ResourceId", "ChargePeriodStart", "ChargePeriodEnd", "SkuPriceId", "PricingQuantity", "BilledCost", "Tags"}
				wantEqual(t, name+" before its close", project(without(closed, "ChargeDescription", "rounding"), stable...), project(open, stable...))
				for _, row := range open {
					exported += micros(t, row["BilledCost"])
				}
				for _, q.Format = range []export.Format{export.CSV, export.Parquet} {
					files[q] = exportFile(t, h.db, q)
				}
			}

			april := billingtest.Period("2027-04")
			h.add(april.Month())
			for _, row := range exportRows(t, h.db, export.Request{Month: april.Month(), IncludeProvisional: true}) {
				exported += micros(t, row["BilledCost"])
			}
			wantEqual(t, "micros in all exports", h.total, exported)

			h.db.Exec("ANALYZE subscription_charges, subscriptions, statement_lines") // Changes the query plans.
			for q, file := range files {
				if !bytes.Equal(file, exportFile(t, h.db, q)) {
					t.Errorf("the %s file of %s changed after its close", q.Format, q.Month)
				}
			}
		})
	}
}

func without(rows []record, column, value string) []record {
	return slices.DeleteFunc(slices.Clone(rows), func(r record) bool { return r[column] == value })
}

// wantStatements checks that rows of FOCUS 1.4 add up to every total and every line.
func wantStatements(t *testing.T, issued []statement.Statement, rows []record) {
	t.Helper()
	want, got := map[string]int64{}, map[string]int64{}
	for _, s := range issued {
		account := "default/" + s.Namespace
		if s.NamespaceUID != "" {
			account += "/" + string(s.NamespaceUID)
		}
		want[fmt.Sprintln(s.Number, account, s.Currency, s.Issuer)] = int64(s.Rounded)
		for _, l := range s.Lines {
			want[fmt.Sprintln(s.Number, l.Position, l.UID, l.Period)] = int64(l.Rounded)
		}
	}
	for _, r := range rows {
		amount := micros(t, r["BilledCost"])
		got[fmt.Sprintln(r["InvoiceId"], r["BillingAccountId"], r["BillingCurrency"], r["InvoiceIssuerName"])] += amount
		got[fmt.Sprintln(r["InvoiceId"], r["InvoiceDetailId"], r["ResourceId"], r["ChargePeriodStart"][:len("2027-01")])] += amount
	}
	isZero := func(_ string, amount int64) bool { return amount == 0 }
	maps.DeleteFunc(want, isZero)
	maps.DeleteFunc(got, isZero)
	if len(want) == 0 {
		t.Error("the month has no statements to compare")
	}
	wantEqual(t, "totals and lines", want, got)
}

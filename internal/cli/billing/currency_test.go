package billing

import (
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

// XXX is the ISO 4217 code for "no currency", and the CRDs accept it. The close command,
// which invoices a month, must apply --assume-currency to such charges too, or neither
// that month nor a later one could be closed. Here, 1 + 2 + 4 in XXX and 8 in SEK become
// 15 SEK. Amounts in the code are millionths.
func TestCloseAssumesCurrencyForCodeXXX(t *testing.T) {
	db := billingtest.New(t)
	s, hour := db.Subscription(billingtest.Subscription{Namespace: "a", Name: "web"}), billingtest.At("2027-01-10")
	db.Charge(s, billingtest.Charge{Hour: hour, Micros: 1e6, Provisional: true}, billingtest.Charge{Hour: hour, Meter: "cpuHour", Micros: 2e6, Provisional: true})
	db.Exec("UPDATE subscription_charges SET currency = 'XXX', finalized = true")
	db.Charge(s, billingtest.Charge{Hour: hour, Meter: "gpuHour", Micros: 12e6, Currency: bill.UnknownCurrency, Details: `{"books": [
		{"currency": "XXX", "quantity": "1", "unitPriceMicros": 4000000}, {"currency": "SEK", "quantity": "1", "unitPriceMicros": 8000000}]}`})
	wantEqual(t, bill.Sums{"XXX": 7e6, "SEK": 8e6}, readBill(t, db, "--period=2027-01").Total)
	wantText(t, "CurrencyUnknown", runPlugin(t, db.DSN, "close", "--period=2027-01").wantCode(t, exitRefused).stderr)

	wantText(t, " 15.00 SEK", runPlugin(t, db.DSN, "close", "--period=2027-01", "--assume-currency=SEK").wantCode(t, 0).stdout)
	wantEqual(t, bill.Sums{"SEK": 15e6}, readBill(t, db, "--period=2027-01").Total)
	wantEqual(t, 4, strings.Count(runPlugin(t, db.DSN, "export", "--period=2027-01").wantCode(t, 0).stdout, "default-000001"))
	totals, err := report.MonthTotals(t.Context(), db.Pool, billingtest.Cluster, bill.MonthOf(hour), []string{s.UID})
	noError(t, err)
	wantEqual(t, []report.MonthTotal{{UID: s.UID, Currency: "SEK", Micros: new(int64(15e6))}}, totals)
}

package database

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/google/go-cmp/cmp"
	"github.com/prometheus/client_golang/prometheus"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

// scrape returns one line per series, with the label values in the order of the label names. It
// omits the counts of zero, and fails on a duplicate series.
func scrape(t *testing.T, w *SpendingWatcher) string {
	t.Helper()
	registry := prometheus.NewPedanticRegistry()
	if err := w.Register(registry); err != nil {
		t.Fatal(err)
	}
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	var text strings.Builder
	for _, family := range families {
		for _, m := range family.GetMetric() {
			if family.GetName() == "finops_account_metrics_omitted" && m.GetGauge().GetValue() == 0 {
				continue
			}
			text.WriteString("\n" + strings.TrimPrefix(family.GetName(), "finops_"))
			for _, label := range m.GetLabel() {
				text.WriteString(" " + label.GetValue())
			}
			fmt.Fprint(&text, " ", m.GetGauge().GetValue())
		}
	}
	return text.String()
}

func wantScrape(t *testing.T, w *SpendingWatcher, reason, want string) {
	t.Helper()
	if diff := cmp.Diff(want, scrape(t, w)); diff != "" {
		t.Errorf("%s\n-want, +got:\n%s", reason, diff)
	}
}

func spendingWatcher(t *testing.T, db *billingtest.DB, now *clocktesting.FakePassiveClock) *SpendingWatcher {
	t.Helper()
	connection, err := New(t.Context(), postgres.Config{DSN: db.DSN}, now, logging.NewNopLogger())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(connection.pool.Close)
	connection.setResult(nil)
	connection.started()
	return NewSpendingWatcher(connection, billingtest.Cluster, 100, now, logging.NewNopLogger())
}

// The account acme owes 30 and globex 50; see [billingtest.DB.Contract].
func TestSpendingWatcher(t *testing.T) {
	db := billingtest.New(t)
	day := billingtest.At("2027-01-10")
	acme := db.Contract(billingtest.Account{})
	acme.Terms += `, "budget": {"amount": "37.50", "currency": "EUR", "thresholds": [80, 100]}`
	db.Account(acme)
	idle := db.Account(billingtest.Account{Name: "idle", Terms: `"budget": {"amount": "5", "currency": "USD"}`})
	db.Subscription(billingtest.Subscription{Namespace: "globex", Name: "new", NamespaceLabels: billingtest.Tenant("globex"), BudgetMicros: 9e6})
	// This namespace has the name of an account, and a missing Subscription whose name was reused.
	db.Subscription(billingtest.Subscription{Namespace: "acme", Name: "web", BudgetMicros: 1e6})
	web := db.Subscription(billingtest.Subscription{Namespace: "acme", Name: "web", BudgetMicros: 10e6})
	child := db.Subscription(billingtest.Subscription{Namespace: "acme", Name: "child", ParentUID: web.UID})
	db.Charge(web, billingtest.Charge{Hour: day, Micros: 8_250_000}, billingtest.Charge{Hour: day, Meter: "cpuHour", Micros: 3e6, Currency: "USD"})
	db.Charge(child, billingtest.Charge{Hour: day, Micros: 4e6})
	db.Correction(child, "2027-01", "2027-01", "EUR", -1e6)
	db.Charge(db.Subscription(billingtest.Subscription{Namespace: "left", Name: "plan", Released: true, BudgetMicros: 1e6}), billingtest.Charge{Hour: day, Micros: 7e6})

	now := clocktesting.NewFakePassiveClock(billingtest.At("2027-01-31T23"))
	w := spendingWatcher(t, db, now)
	refresh := func() {
		t.Helper()
		if err := w.refresh(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	wantScrape(t, w, "A replica that is not the leader exports nothing.", "")

	refresh()
	wantScrape(t, w, "Every account and budget has its series.", `
account_budget_amount acme EUR 37.5
account_budget_amount idle USD 5
account_budget_cost_amount acme EUR 30
account_budget_cost_amount idle USD 0
account_budget_threshold_amount acme EUR 100 37.5
account_budget_threshold_amount acme EUR 80 30
account_budget_threshold_amount idle USD 100 5
account_forecast_amount acme EUR 30
account_forecast_amount idle USD 0
account_metrics_available 1
account_metrics_omitted_amount EUR 7
account_month_to_date_amount acme EUR 30
account_month_to_date_amount globex EUR 50
account_month_to_date_amount idle USD 0
account_month_to_date_amount namespace/acme EUR 11.25
account_month_to_date_amount namespace/acme USD 3
subscription_budget_amount globex EUR new globex 9
subscription_budget_amount namespace/acme EUR web acme 10
subscription_forecast_amount globex EUR new globex 0
subscription_forecast_amount namespace/acme EUR web acme 11.25
subscription_month_to_date_amount globex EUR new globex 0
subscription_month_to_date_amount namespace/acme EUR web acme 11.25`)
	err := db.Store.Read(t.Context(), store.Scope{}, func(s *store.Snapshot) error {
		b, err := report.ReadBill(t.Context(), s, report.Query{Period: billingtest.Period("2027-01")})
		if diff := cmp.Diff(bill.Sums{"EUR": 7e6 + 30e6 + 50e6 + 11.25e6, "USD": 3e6}, b.Total); diff != "" {
			t.Errorf("the series must add up to the bill: -series, +bill:\n%s", diff)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}

	db.DeleteAccount(idle, now.Now())
	w.limit = 1
	refresh()
	wantScrape(t, w, "The limit keeps what is over a threshold, and a deleted account is gone.", `
account_budget_amount acme EUR 37.5
account_budget_cost_amount acme EUR 30
account_budget_threshold_amount acme EUR 100 37.5
account_budget_threshold_amount acme EUR 80 30
account_forecast_amount acme EUR 30
account_metrics_available 1
account_metrics_omitted account no_budget 2
account_metrics_omitted subscription within_budget 1
account_metrics_omitted_amount EUR 68.25
account_metrics_omitted_amount USD 3
account_month_to_date_amount acme EUR 30
subscription_budget_amount namespace/acme EUR web acme 10
subscription_forecast_amount namespace/acme EUR web acme 11.25
subscription_month_to_date_amount namespace/acme EUR web acme 11.25`)

	january := w.latest.Load()
	january.due = billingtest.At("2027-02-02")
	refresh()
	if w.latest.Load() != january {
		t.Error("the amounts were read again during the pause")
	}
	now.SetTime(billingtest.At("2027-02"))
	wantScrape(t, w, "January's amounts end with January.", "\naccount_metrics_available 0")
	w.limit = 100
	refresh()
	if got := scrape(t, w); !strings.Contains(got, "\nsubscription_month_to_date_amount namespace/acme EUR web acme 0") || strings.Contains(got, " 11.25") {
		t.Errorf("a new month must end the pause and start at zero:%s", got)
	}

	w.connection.pool.Close()
	now.SetTime(now.Now().Add(time.Minute))
	if err := w.refresh(t.Context()); err == nil {
		t.Error("refresh() succeeded without a database")
	}
	wantScrape(t, w, "A failed read is reported instead of stale amounts.", "\naccount_metrics_available 0")

	stopped, stop := context.WithCancel(t.Context())
	stop()
	if err := w.Start(stopped); err != nil || !w.NeedLeaderElection() {
		t.Errorf("Start() = %v, NeedLeaderElection() = %t", err, w.NeedLeaderElection())
	}
	wantScrape(t, w, "A leader that has stopped exports nothing.", "")
}

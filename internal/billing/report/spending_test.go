package report_test

import (
	"fmt"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

// peakLiveHeap returns the most that a garbage collection found live during work, beyond
// what was live before.
func peakLiveHeap(work func()) uint64 {
	defer debug.SetGCPercent(debug.SetGCPercent(5))
	live := func() uint64 {
		sample := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
		metrics.Read(sample)
		return sample[0].Value.Uint64()
	}
	runtime.GC()
	runtime.GC() // Empties the pools.
	before, done := live(), make(chan struct{})
	go func() {
		defer close(done)
		work()
	}()
	tick := time.NewTicker(time.Millisecond)
	defer tick.Stop()
	for peak := before; ; peak = max(peak, live()) {
		select {
		case <-done:
			return peak - before
		case <-tick.C:
		}
	}
}

// One of ten accounts has a discount, and all have a budget.
//
//nolint:paralleltest // It measures the heap of the process.
func TestSpendingMemory(t *testing.T) {
	const size, accounts, limit = 500, 10, 3500
	db, january := billingtest.New(t), billingtest.Period("2027-01")
	for n := range accounts {
		terms := `"budget": {"amount": "5", "currency": "EUR"}`
		if n == 0 {
			terms += `, "discounts": [{"id": "deal", "percent": "10"}]`
		}
		db.Account(billingtest.Account{Name: fmt.Sprint("a", n), Terms: terms})
	}
	hour := billingtest.At("2027-01-02")
	for n := range size {
		name := fmt.Sprint("a", n%accounts)
		s := db.Subscription(billingtest.Subscription{Namespace: name, Name: fmt.Sprint("s", n), NamespaceLabels: billingtest.Tenant(name)})
		db.Charge(s, billingtest.Charge{Hour: hour, Micros: 1e6}, billingtest.Charge{Hour: hour, Meter: "cpuHour", Micros: 1e6},
			billingtest.Charge{Hour: hour, Meter: "ramGbHour", Micros: 1e6})
		db.Watermark(s, hour)
	}
	read := func() {
		var total bill.Micros
		err := db.Store.Read(t.Context(), store.Scope{}, func(s *store.Snapshot) error {
			month, err := report.Spending(t.Context(), s, january.Month())
			for _, a := range month.Accounts {
				total += a.Cost["EUR"]
			}
			return err
		})
		if want := bill.Micros(size * 3e6 * 99 / 100); err != nil || total != want {
			t.Errorf("the accounts owe %d (%v), want %d", total, err, want)
		}
	}
	read() // Prepares the statements.
	got := peakLiveHeap(read) / size
	t.Logf("%d bytes per Subscription", got)
	if got > limit {
		t.Errorf("the read holds %d bytes per Subscription, want at most %d", got, limit)
	}
}

// Most Subscriptions have no contract, so only the charges of the others are settled.
func TestSpendingSettlesEachKindOfTerm(t *testing.T) {
	t.Parallel()
	db, lastHour := billingtest.New(t), billingtest.At("2027-01-31T23")
	cases := map[string]struct {
		terms string
		want  bill.Micros // For charges of 100.00.
	}{
		"minimum":  {`"minimum": {"amount": "150", "currency": "EUR"},`, 150e6},
		"discount": {`"discounts": [{"id": "deal", "percent": "10"}],`, 90e6},
		"credit":   {`"credits": [{"id": "starter", "amount": "30", "currency": "EUR"}],`, 70e6},
		"plain":    {"", 100e6},
	}
	for name, tc := range cases {
		db.Account(billingtest.Account{Name: name, Terms: tc.terms + `"budget": {"amount": "5", "currency": "EUR"}`})
		s := db.Subscription(billingtest.Subscription{Namespace: name, Name: "plan", NamespaceLabels: billingtest.Tenant(name)})
		db.Charge(s, billingtest.Charge{Hour: lastHour, Micros: 100e6})
		db.Watermark(s, lastHour)
		db.Subscription(billingtest.Subscription{Namespace: "other", Name: name})
	}
	err := db.Store.Read(t.Context(), store.Scope{}, func(s *store.Snapshot) error {
		month, err := report.Spending(t.Context(), s, bill.MonthNamed("2027-01"))
		if len(month.Accounts) != len(cases) {
			t.Errorf("got %v, want %d accounts", month.Accounts, len(cases))
		}
		for _, a := range month.Accounts {
			if want := cases[a.Name].want; a.Cost["EUR"] != want || a.Forecast["EUR"] != want {
				t.Errorf("%s owes %v and expects %v, want %d", a.Name, a.Cost, a.Forecast, want)
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

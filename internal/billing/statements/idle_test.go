package statements_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/billing/audit"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/testkit/reference"
)

// useCPU stores a Subscription that was charged 1 micro for a quantity of CPU on January 10.
func (f fixture) useCPU(namespace string, shareIdle bool, quantity string) subscription {
	f.t.Helper()
	s := f.Subscription(subscription{Namespace: namespace, Name: "web", Offering: "catalogue/" + namespace, ShareIdle: shareIdle})
	f.Charge(s, charges{Hour: at("2027-01-10"), Meter: "cpuHour", Micros: 1, Quantity: quantity})
	return s
}

// idleFixture has 10.00 of idle cost and 100 measured core-hours in January. Namespaces a
// and b share it with 30 and 20 of them; c has 10 and does not.
func idleFixture(t *testing.T) fixture {
	f := newFixture(t)
	f.useCPU("a", true, "30")
	f.useCPU("b", true, "20")
	f.useCPU("c", false, "10")
	f.Measured(at("2027-01-10T00"), "cpuHour", "60")
	f.Measured(at("2027-01-10T01"), "cpuHour", "40")
	f.Idle(at("2027-01-10T00"), "cpuHour", 10_000_000, "EUR")
	return f
}

func idleLines(result statements.CloseResult) []string {
	return slices.DeleteFunc(lines(result), func(l string) bool { return !strings.Contains(l, "idle") })
}

func TestIdleShares(t *testing.T) {
	f := idleFixture(t)
	f.Idle(at("2027-01-09"), "cpuHour", 99_000_000, "EUR") // No Subscription was metered.
	f.Measured(at("2027-02"), "cpuHour", "5")
	f.Idle(at("2027-02"), "cpuHour", 99_000_000, "EUR")

	preview := closeRequest("2027-01")
	preview.DryRun = true
	before := f.rowCounts()
	dry := f.close(preview)
	f.want(f.rowCounts(), before...)
	first := f.close(closeRequest("2027-01"))
	f.want(idleLines(first), "1 a/web 2027-01 cpuHouridle:2027-01 3000000 EUR", "2 b/web 2027-01 cpuHouridle:2027-01 2000000 EUR")
	f.want(reasons(first.Warnings), "IdleHoursMissing 2027-01")

	f.Idle(at("2027-01-10T01"), "cpuHour", 5_000_000, "EUR") // Too late.
	want := &statements.IdleReport{MissingHours: 1, Meters: []statements.IdleCost{
		{Meter: "cpuHour", Currency: "EUR", Idle: 10_000_000, Shared: 5_000_000, Measured: "100", Billed: "60"},
	}}
	for name, result := range map[string]statements.CloseResult{"dry run": dry, "first": first, "repeated": f.close(closeRequest("2027-01"))} {
		if diff := cmp.Diff(want, result.Idle); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
		for i, s := range result.Statements {
			if diff := cmp.Diff(first.Statements[i].Lines, s.Lines); diff != "" {
				t.Errorf("%s: -want, +got:\n%s", name, diff)
			}
		}
	}

	_, err := statements.Reverse(t.Context(), f.Store, statements.ReverseRequest{Booking: booking("undo"), Reverses: "idle:2027-01"})
	f.must(err)
	february := f.close(closeRequest("2027-02"))
	f.want(lines(february), "4 a/web 2027-01 cpuHourundo -3000000 EUR", "5 b/web 2027-01 cpuHourundo -2000000 EUR")
	if february.Idle != nil {
		t.Errorf("February has no shared usage, but reports %+v", february.Idle)
	}
	f.wantBilledOnce()
}

func TestIdleNeverCollected(t *testing.T) {
	f := idleFixture(t)
	f.Exec("UPDATE idle_hours SET amount_micros = NULL, currency = NULL")
	f.want(reasons(f.close(closeRequest("2027-01")).Warnings), "IdleHoursMissing 2027-01")
	repeated := f.close(closeRequest("2027-01"))
	if diff := cmp.Diff(&statements.IdleReport{MissingHours: 2, Meters: []statements.IdleCost{}}, repeated.Idle); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
	f.want(idleLines(repeated))
	f.wantBilledOnce()
}

// The final hour after a provisional one goes on the next statement, without a share.
func TestIdleCountsOnlyBilledHours(t *testing.T) {
	f := idleFixture(t)
	f.Charge(f.useCPU("d", true, "5"),
		charges{Hour: at("2027-01-10T01"), Meter: "cpuHour", Micros: 1, Quantity: "7", Provisional: true},
		charges{Hour: at("2027-01-10T02"), Meter: "cpuHour", Micros: 1, Quantity: "9"})
	f.want(idleLines(f.close(closeRequest("2027-01", statements.ReasonChargesNotFinal)))[2:], "4 d/web 2027-01 cpuHouridle:2027-01 500000 EUR")
	f.Exec("UPDATE subscription_charges SET finalized = true WHERE NOT finalized")
	f.want(idleLines(f.close(closeRequest("2027-02"))))
	f.wantBilledOnce()
}

func TestIdleAgreesWithReference(t *testing.T) {
	for seed := range uint64(3) {
		f, r := newFixture(t), rand.New(rand.NewPCG(seed, 1))
		billed, costs := make([]string, 8), map[string]int64{}
		for i := range billed {
			billed[i] = fmt.Sprintf("%d.%012d", 1+r.IntN(20), r.Int64N(1e12))
			f.useCPU(fmt.Sprint("n", i), i%4 != 0, billed[i])
		}
		perHour := 1 + 10*int(seed) // Below and above the billed total.
		for h := range 6 {
			hour, currency, cost := at("2027-01-10").Add(time.Duration(h)*time.Hour), []string{"EUR", "USD"}[h%2], 1000+r.Int64N(1e9)
			f.Measured(hour, "cpuHour", fmt.Sprint(perHour))
			f.Idle(hour, "cpuHour", cost, currency)
			costs[currency] += cost
		}
		result := f.close(closeRequest("2027-01", statements.ReasonMixedCurrencies))

		var want []string
		for i, own := range billed {
			for _, currency := range []string{"EUR", "USD"} {
				if i%4 != 0 {
					want = append(want, fmt.Sprintf("n%d %s %d", i, currency, reference.IdleShare(costs[currency], own, fmt.Sprint(6*perHour), billed)))
				}
			}
		}
		f.want(f.column(`SELECT concat_ws(' ', namespace, currency, l.exact_micros) FROM statement_lines AS l JOIN statements USING (cluster_id, serial)
			WHERE kind = 'idle' ORDER BY serial`), want...)
		for _, m := range result.Idle.Meters {
			if int64(m.Idle) != costs[m.Currency] || m.Shared > m.Idle {
				t.Errorf("seed %d: got %+v for a cost of %d", seed, m, costs[m.Currency])
			}
		}
		f.wantBilledOnce()
	}
}

func TestVerifyRecomputesIdleShares(t *testing.T) {
	f := idleFixture(t)
	f.close(closeRequest("2027-01"))
	var restore strings.Builder
	for _, table := range []string{"idle_pools", "idle_hours", "usage_claims", "subscription_charges"} {
		f.Run(t, fmt.Sprintf("ALTER TABLE %[1]s DISABLE TRIGGER ALL; CREATE TABLE saved_%[1]s AS TABLE %[1]s", table))
		fmt.Fprintf(&restore, "DELETE FROM %[1]s; INSERT INTO %[1]s TABLE saved_%[1]s;", table)
	}
	for sql, want := range map[string]string{
		"UPDATE idle_pools SET idle_micros = 5000000":                       "booked 3000000 micros, should be 1500000",
		"DELETE FROM idle_pools":                                            "booked 2000000 micros, should be 0",
		"UPDATE idle_hours SET amount_micros = 1":                           "10000000 micros were divided, but less is recorded",
		"UPDATE usage_claims SET measured = 1":                              "measured usage of 100, but less is recorded",
		"UPDATE subscription_charges SET quantity = 11 WHERE quantity = 10": "billed quantity of 60, but the charges have 61",
		"DELETE FROM subscription_charges":                                  "", // Like retention.
	} {
		f.want(f.differences())
		f.Run(t, sql)
		if got := strings.Join(f.differences(), "\n"); !strings.Contains(got, want) || (got == "") != (want == "") {
			t.Errorf("%s: got %q, want %q", sql, got, want)
		}
		f.Run(t, restore.String())
	}
	one, err := statements.Verify(t.Context(), f.Store, audit.Request{UID: "00000000-0000-4000-8000-000000000001"})
	f.must(err)
	f.want(one.Differences)
}

package statements_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/billing/audit"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
)

// useCPU stores a Subscription that was charged 1 micro for a quantity of CPU on January 10.
func (f fixture) useCPU(namespace string, shareIdle bool, quantity string) subscription {
	f.t.Helper()
	s := f.Subscription(subscription{Namespace: namespace, Name: "web", Offering: "catalogue/" + namespace, ShareIdle: shareIdle})
	f.Charge(s, charges{Hour: at("2027-01-10"), Meter: "cpuHour", Micros: 1, Quantity: quantity})
	return s
}

// idleFixture has 10.00 of idle cost and 100 measured core-hours in one hour of January.
// Namespaces a and b share it with 30 and 20 of them; c has 10 and does not.
func idleFixture(t *testing.T) fixture {
	f := newFixture(t)
	f.useCPU("a", true, "30")
	f.useCPU("b", true, "20")
	f.useCPU("c", false, "10")
	f.Measured(at("2027-01-10T00"), "cpuHour", "100")
	f.Idle(at("2027-01-10T00"), "cpuHour", 10_000_000, "EUR")
	return f
}

func idleLines(result statements.CloseResult) []string {
	return slices.DeleteFunc(lines(result), func(l string) bool { return !strings.Contains(l, "idle") })
}

func TestIdleShares(t *testing.T) {
	f := idleFixture(t)
	f.Charge(f.Subscription(subscription{Namespace: "d", Name: "web", ShareIdle: true}), charges{Hour: at("2027-01-10T01"), Meter: "cpuHour", Micros: 1})
	f.Measured(at("2027-01-10T01"), "cpuHour", "40")
	f.Measured(at("2027-01-09"), "cpuHour", "7")
	f.Idle(at("2027-01-09"), "cpuHour", 99_000_000, "EUR") // No Subscription had usage.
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

	f.Idle(at("2027-01-10T01"), "cpuHour", 5_000_000, "EUR") // Too late, and then waived.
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
	f.want(lines(february), "5 a/web 2027-01 cpuHourundo -3000000 EUR", "6 b/web 2027-01 cpuHourundo -2000000 EUR")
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
	if diff := cmp.Diff(&statements.IdleReport{MissingHours: 1, Meters: []statements.IdleCost{}}, repeated.Idle); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
	f.want(idleLines(repeated))
	f.wantBilledOnce()
}

// The final hour after a provisional one goes on the next statement, and so does its share.
func TestIdleCountsOnlyBilledHours(t *testing.T) {
	f := idleFixture(t)
	f.Charge(f.useCPU("d", true, "5"),
		charges{Hour: at("2027-01-10T01"), Meter: "cpuHour", Micros: 1, Quantity: "7", Provisional: true},
		charges{Hour: at("2027-01-10T02"), Meter: "cpuHour", Micros: 1, Quantity: "9"})
	f.Measured(at("2027-01-10T02"), "cpuHour", "18")
	f.Idle(at("2027-01-10T02"), "cpuHour", 4_000_000, "EUR")
	f.want(idleLines(f.close(closeRequest("2027-01", statements.ReasonChargesNotFinal)))[2:], "4 d/web 2027-01 cpuHouridle:2027-01 500000 EUR")
	f.Exec("UPDATE subscription_charges SET finalized = true WHERE NOT finalized")
	f.want(idleLines(f.close(closeRequest("2027-02"))), "5 d/web 2027-01 cpuHouridle:2027-02 2000000 EUR")
	f.wantBilledOnce()
}

// The fixture has one hour, so a close in format 1 would have booked the same.
func TestVerifyRecomputesIdleShares(t *testing.T) {
	const retention = "DELETE FROM subscription_charges"
	for format, changes := range map[int]map[string]string{
		1: {
			"UPDATE idle_pools SET idle_micros = 5000000":                       "booked 3000000 micros, should be 1500000",
			"DELETE FROM idle_pools":                                            "booked 2000000 micros, should be 0",
			"UPDATE idle_hours SET amount_micros = 1":                           "10000000 micros were divided, but less is recorded",
			"UPDATE usage_claims SET measured = 1":                              "measured usage of 100, but less is recorded",
			"UPDATE subscription_charges SET quantity = 11 WHERE quantity = 10": "billed quantity of 60, but the charges have 61",
			retention: "",
		},
		2: {
			"UPDATE billing_periods SET settlements = jsonb_set(settlements, '{0,hours,0,costMicros}', '5000000')": "booked 3000000 micros, should be 1500000",
			"UPDATE billing_periods SET settlements = NULL":                                                        "booked 2000000 micros, should be 0",
			"UPDATE idle_hours SET amount_micros = 1":                                                              "10000000 micros were divided, which is not what is recorded",
			"UPDATE usage_claims SET measured = 1":                                                                 "larger quantity than is recorded",
			"UPDATE subscription_charges SET quantity = 9 WHERE quantity = 10":                                     "larger quantity than is recorded",
			"UPDATE subscription_charges SET quantity = 31 WHERE quantity = 30":                                    "booked 3000000 micros, should be 3100000",
			retention: "",
		},
	} {
		f := idleFixture(t)
		f.close(closeRequest("2027-01"))
		f.Run(t, fmt.Sprint("ALTER TABLE billing_periods DISABLE TRIGGER ALL; UPDATE billing_periods SET format_version = ", format))
		var restore strings.Builder
		for _, table := range []string{"billing_periods", "idle_pools", "idle_hours", "usage_claims", "subscription_charges"} {
			f.Run(t, fmt.Sprintf("ALTER TABLE %[1]s DISABLE TRIGGER ALL; CREATE TABLE saved_%[1]s AS TABLE %[1]s", table))
			fmt.Fprintf(&restore, "DELETE FROM %[1]s; INSERT INTO %[1]s TABLE saved_%[1]s;", table)
		}
		for sql, want := range changes {
			f.want(f.differences())
			f.Run(t, sql)
			if got := strings.Join(f.differences(), "\n"); !strings.Contains(got, want) || (got == "") != (want == "") {
				t.Errorf("format %d, %s: got %q, want %q", format, sql, got, want)
			}
			f.Run(t, restore.String())
		}
		one, err := statements.Verify(t.Context(), f.Store, audit.Request{UID: "00000000-0000-4000-8000-000000000001"})
		f.must(err)
		f.want(one.Differences)
	}
}

package billing

import (
	"slices"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

// Of 12.345678 idle and 137 measured core-hours, namespace a has 30: 12345678 × 30 ÷ 137
// is 2703433.1 micros. Its usage costs 1.00, and that of b, which does not share, 2.00.
func TestIdleSharesInEveryReport(t *testing.T) {
	db, hour := billingtest.New(t), billingtest.At("2027-01-10")
	db.Charge(db.Subscription(billingtest.Subscription{Namespace: "a", Name: "web", ShareIdle: true}),
		billingtest.Charge{Hour: hour, Meter: "cpuHour", Micros: 1_000_000, Quantity: "30"},
		billingtest.Charge{Hour: billingtest.At("2027-01-11"), Meter: "gpuHour"})
	db.Charge(db.Subscription(billingtest.Subscription{Namespace: "b", Name: "web", Offering: "catalogue/other"}),
		billingtest.Charge{Hour: hour, Meter: "cpuHour", Micros: 2_000_000, Quantity: "61.5"})
	db.Measured(hour, "cpuHour", "137")
	db.Idle(hour, "cpuHour", 12_345_678, "EUR")

	totals := []string{"12345678", "12.345678", "137", "91.5", "luster:", `"cluster": {`}
	for _, step := range []struct {
		command      string
		want, absent []string
	}{
		{"bill --period 2027-01 -n a -o json", []string{`"EUR": "3703433"`, `"estimated"`, `"EUR": "2703433"`, `"idlePending": true`}, totals},
		{"bill --period 2027-01 -n a", []string{"3.70 EUR", "2.70 EUR of the total is an estimate of idle shares"}, totals},
		{"bill --period 2027-01 -n a --final-only", []string{"1.00 EUR"}, []string{"idle"}},
		{"bill --period 2027-01-10 -n a", []string{"1.00 EUR"}, []string{"idle"}},
		{"bill --period 2027-01 -n b", nil, []string{"idle"}},
		{"close --period 2027-01 --dry-run", []string{"3.70 EUR", "12.345678 EUR", "2.703433 EUR", "IdleHoursMissing", "hour 2027-01-11T00:00:00Z"}, nil},
		{"close --period 2027-01 -o json", []string{`"missingHours": 1`, `"sharedMicros": "2703433"`, `"kind": "idle"`, `"created": true`}, nil},
		{"close --period 2027-01", []string{"2.703433 EUR", "Hours without idle cost: 1", "already closed"}, nil},
		{"bill --period 2027-01 -n a -o json", []string{`"EUR": "3703433"`}, append(totals, "estimated")},
		{"statements default-000001 -n a", []string{"idle idle:2027-01", "2.70"}, totals},
		{"explain a/web 2027-01", []string{"2.703433 EUR is billed as the share of idle cost for 30 cpuHour (cluster: 12.345678 EUR idle, 137 measured, 91.5 billed)"}, nil},
		{"explain a/web 2027-01 -n a", []string{"2.703433 EUR"}, totals},
		{"explain a/web 2027-01 -n a -o json", []string{`"amountMicros": "2703433"`}, totals},
		{"explain a/web 2027-01 ramGbHour -o json", []string{`"idleShares": []`}, nil},
		{"explain a/web 2027-01-01 -o json", []string{`"idleShares": []`}, nil},
		{"export --period 2027-01 -n a", []string{",2.703433,", "Adjustment,,idle: Share of idle cpuHour capacity,One-Time", ",-0.003433,"}, totals},
	} {
		got := runPlugin(t, db.DSN, strings.Fields(step.command)...).wantCode(t, 0)
		for i, text := range slices.Concat(step.want, step.absent) {
			if want := i < len(step.want); strings.Contains(got.stdout+got.stderr, text) != want {
				t.Errorf("%s: want %q present: %t\n%s%s", step.command, text, want, got.stdout, got.stderr)
			}
		}
	}
	runPlugin(t, db.DSN, strings.Fields("adjust --id idle:2027-02 --reason x --reverse idle:2027-01")...).wantCode(t, 2)
}

func TestEstimatedListsEachPart(t *testing.T) {
	got := estimated(report.Summary{IdlePending: true, ContractsPending: true, PlatformPending: true})
	if want := "idle shares, contract terms and cloud or shared costs"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

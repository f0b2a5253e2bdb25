package billing

import (
	"slices"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

// TestExplainAndWhatIf checks the output of both commands on a database that the previous
// release wrote. The Subscription acme-web pays for the Deployment shop/web, with CPU at
// the rate 0.031 times the margin 1.15, or 0.03565.
func TestExplainAndWhatIf(t *testing.T) {
	db := billingtest.Released(t)
	db.Exec("UPDATE allocation_hours SET state = 'failed', last_error = 'given up: 503' WHERE hour = '2027-01-20 03:00Z'")
	const (
		webHour = "explain acme/acme-web 2027-01-15T10 cpuHour"
		whatIf  = "what-if --period 2027-01 -f ../../billing/whatif/testdata/unchanged.yaml"
	)
	// With -n, the output must hide rates, margins and cluster totals. "argin" and "luster"
	// match either case of the first letter.
	private := []string{"31000", "1150", "1.150", "argin", "luster", "rateMicros", "RATE"}
	for command, tc := range map[string]struct {
		code         int
		want, absent []string
	}{
		webHour:                                         {want: []string{"shop/web-", "0.035650 EUR", "0.031000 EUR", "times 1.150", "Cluster:"}, absent: []string{"DIFFERENT"}},
		webHour + " -o json":                            {want: []string{`"rateMicros": "31000"`, `"factorMilli": 1150`, `"reproduced": true`}},
		webHour + " -n acme":                            {want: []string{"(other namespace)", "0.035650 EUR"}, absent: append(private, "shop")},
		webHour + " -n acme -o json":                    {want: []string{`"workload": null`}, absent: append(private, "shop")},
		webHour + " -n acme,shop -o yaml":               {want: []string{"shop/web-"}, absent: private},
		webHour + " -n acme-labs":                       {code: 1, want: []string{"not found"}},
		"explain acme/acme-web 2027-01":                 {want: []string{"1.452620 EUR"}, absent: []string{"Note"}},
		"explain acme/acme-web 2027-02 -o json":         {want: []string{`"charges": []`, `"total": {}`}},
		"explain acme/acme-web 2027-01 cpu":             {code: 2, want: []string{"cpuHour"}},
		"explain acme/acme-platform 2027-01":            {want: []string{"178.753002 EUR", "2027-01-20T03: collection was given up"}},
		"explain acme/acme-platform 2027-02-01":         {want: []string{"0.047759 EUR of the total may still change"}},
		"explain acme-labs/labs-support 2027-02-28T23":  {want: []string{"300.000000 EUR per 1mo", "in advance"}},
		"explain acme-labs/labs-support 2027-01 -o csv": {want: []string{"final\r\n2027-01-31T23:00:00Z,subscription,EUR,2.258270,true\r\n"}},
		whatIf + " --by tenant -o csv":                  {want: []string{"acme,EUR,182.463892,182.463892,0.000000"}, absent: []string{"Warning"}},
		whatIf + " --subscription=":                     {code: 2},
		whatIf + ".missing":                             {code: 2, want: []string{"-f prices.yaml"}},
		"what-if --period 2027-01 -f -":                 {code: 2, want: []string{"kind: PriceBook"}},
	} {
		t.Run(command, func(t *testing.T) {
			got := runPlugin(t, db.DSN, strings.Fields(command)...).wantCode(t, tc.code)
			for i, text := range slices.Concat(tc.want, tc.absent) {
				if want := i < len(tc.want); strings.Contains(got.stdout+got.stderr, text) != want {
					t.Errorf("want %q present: %t\n%s%s", text, want, got.stdout, got.stderr)
				}
			}
		})
	}
	// Without January's usage data, both commands refuse with exit code 3.
	db.Exec("DROP TABLE provider_allocations_2027_01")
	runPlugin(t, db.DSN, strings.Fields(webHour)...).wantCode(t, 3)
	runPlugin(t, db.DSN, strings.Fields(whatIf)...).wantCode(t, 3)
}

package billing

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/cli/plugin"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

func wantText(t *testing.T, want, in string) {
	t.Helper()
	if !strings.Contains(in, want) {
		t.Errorf("%q is missing from:\n%s", want, in)
	}
}

func TestUsageErrorsShowTheFix(t *testing.T) {
	t.Setenv("KUBECONFIG", os.DevNull)
	t.Setenv("KUBERNETES_SERVICE_HOST", "")
	for args, want := range map[string]string{
		"bill":                             "add --database",
		"impact a/b":                       "add --database",
		"bill --database":                  "POSTGRES_CONNECTION_STRING",
		"bil":                              "Did you mean this?\n  bill",
		"bill 2027-01":                     "--period last-month",
		"bill --month 1":                   "--period last-month",
		"bill --period January":            "month (2027-01)",
		"bill --period=":                   "month (2027-01)",
		"bill --from 2027-01":              "both --from and --to",
		"bill --from 2027-01 --to 2027-01": "January is --from 2027-01 --to 2027-02",
		"bill --by team":                   "label:cost-center",
		"bill --by label:":                 "label:cost-center",
		"bill --by day,day":                "repeated",
		"bill --by Label:Team,label:Team":  `"label:Team" is repeated`,
		"bill --subscription=":             "NAMESPACE/NAME",
		"bill --namespace=":                "-n acme,acme-labs",
		"bill -o xml":                      "table, json, yaml or csv",
		"diff 2027-01":                     "2027-01 2027-02",
		"tree web":                         "acme/acme-platform",
	} {
		t.Run(args, func(t *testing.T) {
			out := runPlugin(t, "", strings.Fields(args)...).wantCode(t, exitUsage)
			wantText(t, want, out.stderr)
			wantEqual(t, "", out.stdout)
		})
	}
}

// Schema version 17 is older than the plugin's, and 9999 is newer.
func TestOtherSchemaVersionsAreRejected(t *testing.T) {
	wantText(t, "cannot find the provider's tables", runPlugin(t, pgtest.Empty(t), "bill").wantCode(t, exitFailed).stderr)
	db := billingtest.New(t)
	for version, want := range map[int]string{17: "provider-finops migrate", 9999: "or a newer one"} {
		db.Exec("UPDATE finops_schema_migrations SET version = $1", version)
		wantText(t, want, runPlugin(t, db.DSN, "bill").wantCode(t, exitFailed).stderr)
	}
}

func TestCompletion(t *testing.T) {
	db := billingtest.New(t)
	db.Subscription(billingtest.Subscription{Namespace: "acme", Name: "web"})
	// The last line is cobra's directive: 4 disables file names, and 6 also the trailing space.
	for line, want := range map[string]string{
		"bill -o j":                      "json :4",
		"bill --by day,me":               "day,meter :4",
		"bill --by l":                    "label: :6",
		"diff 2027-01 2027":              "2027-01 2027-02 :4",
		"diff 2027-01 2027-02 2":         ":4",
		"bill -n other,a":                "other,acme :4",
		"bill -n other --subscription a": ":4",
		"impact x/y a":                   "acme/web :4",
		"bill --kubeconfig k":            ":0",
	} {
		args := plugin.Arguments(strings.Fields("/bin/kubectl_complete-finops " + line))
		wantEqual(t, strings.Fields(want), strings.Fields(runPlugin(t, db.DSN, args...).wantCode(t, 0).stdout))
	}
}

// EUR has two decimals, JPY none and KWD three. An amount that would round to zero keeps
// its digits.
func TestAmountsInTables(t *testing.T) {
	wantEqual(t, "-1.01 EUR, 301 JPY, 1.235 KWD, 0.0004 USD", formatSums(bill.Sums{"EUR": -1005000, "JPY": 300800000, "KWD": 1234500, "USD": 400}))
}

func TestBranches(t *testing.T) {
	depths := []int{0, 1, 2, 1, 2, 2, 0}
	wantEqual(t, []string{"", "├─ ", "│  └─ ", "└─ ", "   ├─ ", "   └─ ", ""}, plugin.Branches(len(depths), func(i int) int { return depths[i] }))
}

func TestProgressIsErased(t *testing.T) {
	var terminal strings.Builder
	ticks := make(chan time.Time)
	o := options{spinner: startSpinner(&terminal, "Work", ticks)}
	ticks <- testNow
	o.stopProgress()
	wantEqual(t, "\r/ Work (0s)\r           \r", terminal.String())
}

func readReference(t *testing.T) string {
	t.Helper()
	page, err := os.ReadFile("../../../docs/reference/kubectl-finops.md")
	if err != nil {
		t.Fatal(err)
	}
	return string(page)
}

package billing

import (
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/api"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

// serveHandler serves apiHandler for the given global flags and returns its URL.
func serveHandler(t *testing.T, dsn string, flags ...string) string {
	t.Helper()
	o := &options{Environment: Environment{
		Getenv: func(name string) string { return map[string]string{"POSTGRES_CONNECTION_STRING": dsn}[name] },
		Now:    func() time.Time { return testNow },
	}}
	if err := newRootCommand(o).ParseFlags(flags); err != nil {
		t.Fatal(err)
	}
	handler, err := o.apiHandler(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	server := httptest.NewServer(handler)
	t.Cleanup(func() {
		server.Close()
		o.disconnect(t.Context())
	})
	return server.URL
}

// Each request passes both forms of apiHandler: the proxy, then the database.
func TestAPIOutputEqualsDatabaseOutput(t *testing.T) {
	t.Setenv("KUBECONFIG", os.DevNull)
	db := billingtest.Released(t)
	runPlugin(t, db.DSN, "close", "--period=2027-01", "--allow=HoursMissing,ChargesNotFinal").wantCode(t, 0)
	db.Subscription(billingtest.Subscription{Namespace: "other", Name: "reused", Released: true})
	db.Charge(db.Subscription(billingtest.Subscription{Namespace: "other", Name: "reused", Labels: map[string]string{"team": "=<b>&"}}),
		billingtest.Charge{Hour: billingtest.At("2027-02"), Micros: 5, Currency: bill.UnknownCurrency})
	server := serveHandler(t, "", "-A", "--server", serveHandler(t, db.DSN, "--database"))

	for command, code := range map[string]int{
		"bill -A":                       0,
		"bill -A --months 12 --accrued": 0,
		"diff -A last-month this-month --same-days":                       0,
		"diff -A 2027-01-14..2027-01-15 2027-01-16..2027-01-17 --accrued": 0,
		"bill -n acme,acme-labs --period last-month":                      0,
		"bill -n empty":                    exitFailed,
		"bill -n empty --by day":           exitFailed,
		"bill -n acme,empty --by day":      0,
		"diff -n empty 2027-01 2027-02":    exitFailed,
		"statements -n empty":              exitFailed,
		"export -n empty --period 2027-01": exitFailed,
		"bill -A --from 2027-01-31T09 --to 2027-03 --by label:team,day":                                0,
		"bill -n acme --by subscription,meter --final-only":                                            0,
		"bill -n acme --period 2027-01 --subscription acme/acme-web":                                   0,
		"bill -n other --subscription acme/acme-web":                                                   exitFailed,
		"bill -n acme --period 2027-01 --by workload,usage-namespace":                                  0,
		"diff -A 2027-01 2027-02":                                                                      0,
		"explain -A acme/acme-platform 2027-02-01T01":                                                  0,
		"explain -n acme acme/acme-platform 2027-01-15 cpuHour":                                        0,
		"explain -A other/reused 2027-02":                                                              0,
		"statements -A default-000001":                                                                 0,
		"statements -n acme --period 2027-02":                                                          0,
		"export -n acme --period 2027-01 --format parquet":                                             0,
		"export -n acme --period 2027-02 --include-provisional --granularity hour --focus-version 1.4": 0,
		"export -A --period 2027-02":                                                                   exitRefused,
	} {
		t.Run(command, func(t *testing.T) {
			for _, format := range []string{outputTable, outputJSON, outputCSV} {
				args := append(strings.Fields(command), "-o", format, "--server", server)
				want, got := runPlugin(t, db.DSN, args...).wantCode(t, code), runPlugin(t, "", args...).wantCode(t, code)
				wantEqual(t, want.stdout, got.stdout)
				wantEqual(t, want.stderr, got.stderr)
			}
		})
	}

	t.Run("the handler applies its own -n", func(t *testing.T) {
		want := runPlugin(t, db.DSN, "bill", "-n", "acme,other").stdout
		for _, scoped := range []string{serveHandler(t, db.DSN, "--database", "-n", "acme,other"), serveHandler(t, "", "--server", server, "-n", "acme,other")} {
			wantEqual(t, want, runPlugin(t, "", "bill", "-A", "--server", scoped).wantCode(t, 0).stdout)
		}
	})
	t.Run("the argument selects the namespace", func(t *testing.T) {
		wantText(t, "Charges of acme/acme-web", runPlugin(t, "", "explain", "acme/acme-web", "2027-01", "--server", server).wantCode(t, 0).stdout)
	})
}

func TestClusterWithoutTheBillingAPI(t *testing.T) {
	t.Setenv("KUBECONFIG", os.DevNull)
	server := httptest.NewServer(http.NotFoundHandler())
	defer server.Close()
	wantText(t, "or add --database", runPlugin(t, "", "bill", "--server", server.URL).wantCode(t, exitFailed).stderr)
}

func TestRejectedCredentials(t *testing.T) {
	t.Setenv("KUBECONFIG", os.DevNull)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		api.WriteStatus(w, api.Errorf(http.StatusUnauthorized, "Unauthorized"))
	}))
	defer server.Close()
	for _, command := range []string{"bill", "tree", "ui"} {
		got := runPlugin(t, "", command, "--server", server.URL).wantCode(t, exitFailed)
		wantText(t, "may have expired. Log in again", got.stderr)
		wantEqual(t, "", got.stdout)
	}
	wantText(t, "may have expired. Log in again", runPlugin(t, "", "doctor", "--server", server.URL).wantCode(t, exitFailed).stdout)
}

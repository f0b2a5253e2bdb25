package billing

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

func TestHintsAfterAClose(t *testing.T) {
	t.Setenv("KUBECONFIG", os.DevNull)
	db := billingtest.New(t)
	db.Account(billingtest.Account{Name: "acme"})
	s := db.Subscription(billingtest.Subscription{Namespace: "acme", Name: "web", NamespaceLabels: billingtest.Tenant("acme")})
	db.Charge(s, billingtest.Charge{Hour: billingtest.At("2027-01"), Micros: 9e6})
	runPlugin(t, db.DSN, shellWords(closeJanuary+"--issuer Platform")...).wantCode(t, 0)
	db.Correction(s, "2027-01", "2027-02", "EUR", -2e6)
	db.Correction(s, "2027-02", "2027-02", "EUR", 5e6)

	server := " --server " + serveHandler(t, db.DSN, "--database")
	for dsn, connection := range map[string]string{db.DSN: "", "": server} {
		run := func(command string) outcome { return runPlugin(t, dsn, strings.Fields(command+connection)...) }
		for flags, want := range map[string]bool{
			"-n acme": true, "-n acme default-000001": true, "-n acme default-000009": true, "-A default-000009": false, "--account acme --period 2027-02": false,
		} {
			if got := run("statements " + flags); strings.Contains(got.stderr, "--account NAME or -A") != want {
				t.Errorf("statements %s%s: %+v, want a hint: %t", flags, connection, got, want)
			}
		}
		for _, flags := range []string{"--account acme", "-n acme --by meter", "-A --accrued"} {
			wantText(t, "-2.00 EUR of the total corrects earlier months.", run("bill "+flags).wantCode(t, 0).stdout)
		}
		wantText(t, "Bill for 2027-01-10..2027-01-12 ", run("bill -A --period 2027-01-10..2027-01-12").stdout)
	}
}

func TestDoctorWarnsOnlyOfSelectedNamespaces(t *testing.T) {
	t.Setenv("KUBECONFIG", os.DevNull)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Warning", `299 - "nothing is billed"`)
		_, _ = io.WriteString(w, "{}")
	}))
	t.Cleanup(server.Close)
	for flags, want := range map[string]string{"": "", "-n acme": "Warning: nothing is billed\n"} {
		var stderr strings.Builder
		o, cmd := &options{Environment: Environment{Stderr: &stderr, Now: func() time.Time { return testNow }}}, &cobra.Command{}
		o.addFlags(cmd)
		noError(t, cmd.ParseFlags(strings.Fields(flags+" --server "+server.URL)))
		noError(t, o.requestReport(t.Context()))
		wantEqual(t, want, stderr.String())
	}
}

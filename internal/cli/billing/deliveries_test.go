package billing

import (
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

func TestDeliveries(t *testing.T) {
	db := billingtest.New(t)
	db.Charge(db.Subscription(billingtest.Subscription{Namespace: "acme", Name: "app"}), billingtest.Charge{Hour: billingtest.At("2027-01"), Micros: 1e6})
	runPlugin(t, db.DSN, shellWords(closeJanuary+"--issuer Platform")...).wantCode(t, 0)
	for _, step := range []struct {
		command, want string
		fails         bool
	}{
		{"", "No deliveries.", false},
		{"--undelivered", "No pending or failed deliveries.", false},
		{"resend", "name a statement or a month", true},
		{"resend default-000001", "give --channel", true},
		{"resend default-000002 --channel mail", "not found", true},
		{"resend default-000001 --channel fax", "use mail or s3", true},
		{`resend default-000001 --to ""`, "--to is empty", true},
		{"-n acme", "remove --namespace", true},
		{"resend --period 2027-01 --channel s3", "Queued for the next run: 2. Warning: no run has had a destination for s3", false},
		{"cancel default-000001 -o json", `"canceled": 1`, false},
		{"cancel default-000001", "only pending and failed", true},
		{"default-000001 -o csv", "2027-01,default-000001,,acme,s3,,canceled,0,,,", false},
		{"--undelivered", "ERROR 2027-01 (export) - s3 - pending 0 - -", false},
	} {
		got := runPlugin(t, db.DSN, shellWords("deliveries "+step.command)...)
		if output := strings.Join(strings.Fields(got.stdout+got.stderr), " "); (got.code != 0) != step.fails || !strings.Contains(output, step.want) {
			t.Errorf("%s: exit code %d and %q, want %q", step.command, got.code, output, step.want)
		}
	}
	db.Exec("UPDATE deliveries SET destination = 's3://bills'")
	wantEqual(t, "", runPlugin(t, db.DSN, shellWords("deliveries resend --period 2027-01 --channel s3")...).wantCode(t, 0).stderr)
}

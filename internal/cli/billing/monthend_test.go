package billing

import (
	"bytes"
	"context"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

// webAtFee returns the Offering of the Subscription acme-web with another hourly fee, in
// millionths of a euro. In the billingtest.Released database, acme-web was charged five
// fees of 0.25 in January.
func webAtFee(micros int64) []byte {
	return fmt.Appendf(nil, `apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata: {namespace: catalogue, name: managed-web}
spec:
  pricing:
    subscriptionFee: {period: 1h, tickAlignment: ActivatedAt, priceMicros: %d}
    resourcePricing:
      - {name: cpuHour, margins: {factorMilli: 1150}}
      - {name: ramGbHour, margins: {absoluteMicros: 200}}
      - {name: networkGb}
`, micros)
}

// enterPriceDirectory changes to a new directory with the files that the tests name.
func enterPriceDirectory(t *testing.T) {
	t.Helper()
	t.Chdir(t.TempDir())
	for name, content := range map[string][]byte{
		"prices.yaml": webAtFee(200000), "original.yaml": webAtFee(250000), "huge.yaml": webAtFee(1e15), "empty.yaml": nil,
		"tiny.yaml": webAtFee(25), "minutely.yaml": bytes.Replace(webAtFee(1e15), []byte("1h"), []byte("1m"), 1),
	} {
		if err := os.WriteFile(name, content, 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

// shellWords splits a command line at spaces outside double quotes.
func shellWords(line string) (words []string) {
	for _, word := range regexp.MustCompile(`"[^"]*"|\S+`).FindAllString(line, -1) {
		words = append(words, strings.Trim(word, `"`))
	}
	return words
}

const (
	closeJanuary  = "close --period 2027-01 "
	rerateJanuary = "rerate --id r1 --reason Typo --period 2027-01 -f prices.yaml "
	creditJanuary = "adjust --id c1 --reason Outage --subscription acme/acme-web --period 2027-01 --kind credit --amount=-1.50 --currency EUR "
)

func monthEndGuide(t *testing.T) string {
	t.Helper()
	page, err := os.ReadFile("../../../docs/guides/month-end.md")
	if err != nil {
		t.Fatal(err)
	}
	return strings.ReplaceAll(string(page), "\\\n", "")
}

// guideRole creates a role without privileges, and returns its address and the guide's grants for it.
func guideRole(t *testing.T, db *billingtest.DB, guide string) (*url.URL, []string) {
	t.Helper()
	dsn, err := url.Parse(db.DSN)
	if err != nil {
		t.Fatal(err)
	}
	role := "billing_" + dsn.Path[1:]
	dsn.User = url.UserPassword(role, "test")
	db.Exec("CREATE ROLE " + role + " LOGIN PASSWORD 'test'")
	t.Cleanup(func() {
		if _, err := db.Pool.Exec(context.WithoutCancel(t.Context()), "DROP OWNED BY "+role+"; DROP ROLE "+role); err != nil {
			t.Error(err)
		}
	})
	db.Exec("REVOKE ALL ON SCHEMA public FROM PUBLIC; REVOKE TEMPORARY ON DATABASE " + dsn.Path[1:] + " FROM PUBLIC")
	return dsn, regexp.MustCompile(`(?m)^GRANT .*`).FindAllString(strings.ReplaceAll(guide, "finops_billing", role), -1)
}

// The grants that the guide names for close suffice for every kind of row that a close writes,
// also when it settles a closed month again.
func TestCloseWithTheGuidesGrants(t *testing.T) {
	guide := monthEndGuide(t)
	if !strings.Contains(guide, "the first two grants") || !strings.Contains(guide, "the fourth and fifth for `close`") {
		t.Fatal("the guide assigns other grants to close")
	}
	db := billingtest.New(t)
	db.Contract(billingtest.Account{})
	hour := billingtest.At("2027-01-11")
	sharing := db.Subscription(billingtest.Subscription{Namespace: "acme-c", Name: "web", NamespaceLabels: billingtest.Tenant("acme"), ShareIdle: true})
	db.Charge(sharing, billingtest.Charge{Hour: hour, Meter: "gpuHour", Micros: 1e6, Quantity: "30"})
	db.Measured(hour, "gpuHour", "100")
	db.Idle(hour, "gpuHour", 10e6, "EUR")
	dsn, grants := guideRole(t, db, guide)
	closeMonth := func(flags string) (lines []string) {
		t.Helper()
		got := runPlugin(t, dsn.String(), shellWords("close --allow HoursMissing,ChargesNotFinal -o json "+flags)...).wantCode(t, 0)
		if strings.Contains(got.stderr, "permission denied") { // A failed check for unbilled usage only warns.
			t.Errorf("%s: %s", flags, got.stderr)
		}
		for _, s := range decodeJSON[statements.CloseResult](t, got.stdout).Statements {
			for _, l := range s.Lines {
				if s.AccountName == "acme" && l.Period.String() == "2027-01" && l.Kind != bill.KindCharge {
					lines = append(lines, string(l.Kind))
				}
			}
		}
		return slices.Compact(slices.Sorted(slices.Values(lines)))
	}
	january := []string{"discount", "idle", "prepaid", "shortfall", "terms"}

	db.Exec(grants[0] + grants[1])
	wantEqual(t, january, closeMonth("--period 2027-01 --dry-run"))
	db.Exec(grants[3] + grants[4])
	wantEqual(t, january, closeMonth("--period 2027-01"))

	db.Charge(sharing, billingtest.Charge{Hour: billingtest.At("2027-01-12"), Micros: 5e6}) // Late, and within the minimum.
	wantEqual(t, []string{"shortfall"}, closeMonth("--period 2027-02 --clock-offset 720h"))
}

func TestCloseWritesDrafts(t *testing.T) {
	db := billingtest.New(t)
	web := db.Subscription(billingtest.Subscription{Namespace: "acme", Name: "web"})
	db.Charge(web, billingtest.Charge{Hour: billingtest.At("2027-01-10"), Micros: 7e6})
	db.Charge(db.Subscription(billingtest.Subscription{Namespace: "labs", Name: "web"}), billingtest.Charge{Hour: billingtest.At("2027-01-10"), Micros: 1e6})
	t.Chdir(t.TempDir())
	run := func(flags string, code int, message string) outcome {
		t.Helper()
		got := runPlugin(t, db.DSN, shellWords(closeJanuary+flags)...).wantCode(t, code)
		if !strings.Contains(got.stderr, message) {
			t.Errorf("%s: want %q in %q", flags, message, got.stderr)
		}
		return got
	}
	run("-o pdf", exitUsage, "add --dry-run")
	run("--dir drafts", exitUsage, "add --dry-run")
	run("--dry-run --grace 100h --dir drafts", 0, "Warning: MonthNotOver")
	files, err := fs.Glob(os.DirFS("drafts"), "*")
	if err != nil {
		t.Fatal(err)
	}
	wantEqual(t, []string{"draft-2027-01-acme-EUR.pdf", "draft-2027-01-labs-EUR.pdf"}, files)

	db.Charge(web, billingtest.Charge{Hour: billingtest.At("2027-01-31T23"), Micros: 1e6, Provisional: true})
	if got := run("--dry-run -o pdf", exitRefused, "ChargesNotFinal"); !strings.HasPrefix(got.stdout, "%PDF-") {
		t.Errorf("a blocked month has no drafts: %.100q", got.stdout)
	}
	run("--allow ChargesNotFinal", 0, "")
	run("--dry-run -o pdf", exitFailed, "2027-01 is closed")
}

// The guide's commands run in order, as a role with only the guide's grants.
func TestMonthEndGuide(t *testing.T) {
	guide := monthEndGuide(t)
	db := billingtest.Released(t)
	db.Account(billingtest.Account{Name: "acme", Tenant: "other"}) // The statements of the guide are those of namespaces.
	enterPriceDirectory(t)
	dsn, grants := guideRole(t, db, guide)

	db.Exec(strings.Join(grants[:2], ""))
	for _, command := range []string{closeJanuary, rerateJanuary, creditJanuary} {
		runPlugin(t, dsn.String(), shellWords(command+"--dry-run")...).wantCode(t, 0)
		if got := runPlugin(t, dsn.String(), shellWords(command)...).wantCode(t, exitFailed); !strings.Contains(got.stderr, "permission denied") {
			t.Errorf("%s as a reader: %s", command, got.stderr)
		}
	}

	db.Exec(strings.Join(grants[2:], ""))
	// The data starts in mid-January and has workloads without a Subscription. No CostJob delivers.
	// The re-rating of example prices overlaps the guide's earlier one.
	expected := regexp.MustCompile(`Warning: (NotCollected|UsageUnbilled|no run has had a destination|this replaces the prices of re-rating web-fee-2027-01) `)
	var output strings.Builder
	for _, command := range regexp.MustCompile(`(?m)^kubectl finops (.*)`).FindAllStringSubmatch(guide, -1) {
		got := runPlugin(t, dsn.String(), shellWords(command[1])...).wantCode(t, 0)
		if strings.Contains(expected.ReplaceAllString(got.stderr, ""), "Warning") {
			t.Errorf("%s: %s", command[1], got.stderr)
		}
		output.WriteString(got.stdout)
	}
	if shown := regexp.MustCompile("(?s)```text\n(.*?)```").FindStringSubmatch(guide)[1]; !strings.Contains(output.String(), shown) {
		t.Errorf("the guide shows:\n%s\nThe commands printed:\n%s", shown, &output)
	}
}

// A fee of 0.335 and a credit of 1.50 total -1.165, which rounds to -1.17. The issuer
// "=1+1" checks that CSV escapes formulas.
func TestMonthEndOutput(t *testing.T) {
	db := billingtest.New(t)
	web := db.Subscription(billingtest.Subscription{Namespace: "acme", Name: "acme-web"})
	db.Charge(web, billingtest.Charge{Hour: billingtest.At("2027-01-10"), Micros: 335000})
	wantJSON := func(command, want string) {
		t.Helper()
		got := runPlugin(t, db.DSN, shellWords(command+" -o json")...).wantCode(t, 0)
		wantEqual(t, decodeJSON[any](t, strings.ReplaceAll(want, "UID", web.UID)), decodeJSON[any](t, got.stdout))
	}

	wantJSON("statements", `{"statements":[]}`)
	wantJSON(creditJanuary, `{"statementChange":{"EUR":"-1500000"},"created":true,"adjustments":[{"id":"c1","kind":"credit","uid":"UID","namespace":"acme","name":"acme-web",
		"meter":null,"period":"2027-01","billingPeriod":"2027-01","currency":"EUR","amountMicros":"-1500000","reason":"Outage","reverses":null,
		"createdAt":"2027-02-03T12:00:00Z","databaseRole":"`+db.Pool.Config().ConnConfig.User+`"}]}`)
	const (
		line = `"name":"acme-web","uid":"UID","period":"2027-01","offering":"catalogue/standard"`
		body = `"period":"2027-01","issuer":"=1+1","namespace":"acme","namespaceUid":null,"currency":"EUR","exactMicros":"-1165000","total":"-1.17","detailed":true,
			"steps":[{"kind":"charge","description":"Fees and usage","amount":"0.33","subtotal":"0.33"},
				{"kind":"credit","description":"Credits","amount":"-1.50","subtotal":"-1.17"}],"lines":[
			{"line":1,` + line + `,"kind":"charge","meter":"subscription","adjustmentId":null,"exactMicros":"335000","amount":"0.33","description":"Subscription fee",
				"prices":[{"from":"2027-01-10T00:00:00Z","to":"2027-01-10T01:00:00Z","quantity":"1","unitPrice":"0.335","exactMicros":"335000"}]},
			{"line":2,` + line + `,"kind":"credit","meter":null,"adjustmentId":"c1","exactMicros":"-1500000","amount":"-1.50",
				"description":"Credit","reason":"Outage","notes":["Outage (reference c1)"]}]`
		issued = `"statements":[{"number":"default-000001","closedAt":"2027-02-03T12:00:00Z",` + body + `}]`
	)
	wantJSON(closeJanuary+"--issuer =1+1 --dry-run", `{"period":"2027-01","created":false,"statements":[{"number":null,"closedAt":null,`+body+`}]}`)
	wantJSON(closeJanuary+"--issuer =1+1", `{"period":"2027-01","created":true,`+issued+`}`)
	wantJSON(closeJanuary, `{"period":"2027-01","created":false,`+issued+`}`)
	wantJSON("statements default-000001 -n acme", `{`+issued+`}`)
	db.Subscription(billingtest.Subscription{Namespace: "other", Name: "web"})
	wantJSON("statements --period last-month -n other", `{"statements":[]}`)
	runPlugin(t, db.DSN, shellWords("statements default-000001 -n other")...).wantCode(t, exitFailed)
	runPlugin(t, db.DSN, shellWords("adjust --id c2 --reason Undo --reverse c1 -n other")...).wantCode(t, exitFailed)

	records := strings.Split(runPlugin(t, db.DSN, "statements", "-o", "csv").wantCode(t, 0).stdout, "\r\n")
	wantEqual(t, "default-000001,2027-01,2027-02-03T12:00:00Z,'=1+1,acme,,EUR,2,acme-web,"+web.UID+",2027-01,credit,,c1,catalogue/standard,-1.500000,-1.50"+
		",,,,Credit,,,,,,Outage,Outage (reference c1),,,acme,,,,,,,", records[2])
}

// A re-rating books the difference that other prices make to a month, minus what earlier
// re-ratings booked. Amounts are micros, millionths of the currency.
func TestRerateReplacesEarlierReratings(t *testing.T) {
	db := billingtest.Released(t)
	enterPriceDirectory(t)
	wantBooked := func(command string, want ...bill.Micros) outcome {
		t.Helper()
		result := runPlugin(t, db.DSN, shellWords(command+" -o json")...).wantCode(t, 0)
		var got []bill.Micros
		for _, a := range decodeJSON[statements.BookingResult](t, result.stdout).Adjustments {
			got = append(got, a.Amount)
		}
		wantEqual(t, want, got)
		return result
	}

	wantBooked(creditJanuary+"--meter subscription", -1500000) // A credit is no re-rating.
	wantText(t, "TOTAL -0.250000 EUR\n", squeezed(runPlugin(t, db.DSN, shellWords(rerateJanuary+"--dry-run")...).wantCode(t, 0).stdout))
	wantBooked(rerateJanuary, -250000) // Five fees of 0.20 instead of 0.25.
	for _, change := range []string{"-f original.yaml", "-n acme", "--subscription acme/acme-web", "--period 2027-02", "--id c1"} {
		runPlugin(t, db.DSN, shellWords(rerateJanuary+change)...).wantCode(t, exitRefused)
	}
	wantBooked(rerateJanuary + "--id r2 -f original.yaml -n acme-labs")
	wantBooked(rerateJanuary + "--id r2 -f original.yaml --subscription acme-labs/labs-support")
	if got := wantBooked(rerateJanuary+"--id r2 -f original.yaml --dry-run", 250000); !strings.Contains(got.stderr, "replaces the prices of re-rating r1") {
		t.Errorf("no warning in %q", got.stderr)
	}
	wantBooked("adjust --id undo --reason Mistake --reverse r1", 250000)
	for range 2 {
		wantBooked(rerateJanuary+"--id r2 --subscription acme/acme-platform", -250000) // The parent of acme-web.
	}
	// In March, February is over but still has provisional charges.
	if got := wantBooked(rerateJanuary + "--id r3 --period 2027-02 --clock-offset 720h"); !strings.Contains(got.stderr, "only final hours") {
		t.Errorf("no warning in %q", got.stderr)
	}
}

func TestAdjustIgnoresCase(t *testing.T) {
	db := billingtest.New(t)
	db.Charge(db.Subscription(billingtest.Subscription{Namespace: "acme", Name: "web"}), billingtest.Charge{Hour: billingtest.At("2027-01-10"), Micros: 1})
	const credit = "adjust --reason Outage --subscription acme/web --amount=-1 "
	for _, step := range [][2]string{
		{credit + "--id INC-4711 --period this-month --kind Credit --currency eur", "Booked inc-4711."},
		{credit + "--id inc-4711 --period 2027-02 --kind credit --currency EUR", "inc-4711 was already booked"},
		{credit + "--id INC-4711 --period 2027-02 --kind credit", "inc-4711 was already booked"},
		{"adjust --reason Undo --id UNDO --reverse INC-4711", "Booked undo."},
		{"adjust --reason Undo --id UNDO --reverse INC-4711", "undo was already booked"},
	} {
		if got := runPlugin(t, db.DSN, shellWords(step[0])...).wantCode(t, 0); !strings.Contains(got.stdout, step[1]) {
			t.Errorf("%s: got %q, want %q", step[0], got.stdout, step[1])
		}
	}
}

func TestMonthEndRejectsBadInput(t *testing.T) {
	db := billingtest.Released(t)
	enterPriceDirectory(t)
	for _, tc := range []struct {
		command string
		code    int
		want    string
	}{
		{"close", exitUsage, "--period last-month"},
		{"close --period 2027-01-15", exitUsage, "such as 2027-01"},
		{"close --period 2027-02", exitRefused, "MonthNotOver"},
		{closeJanuary + "--grace=-1h", exitUsage, "such as 24h"},
		{closeJanuary + "--allow MonthNotOver", exitUsage, "such as --allow HoursMissing"},
		{closeJanuary + "--assume-currency XXX", exitUsage, "such as EUR"},
		{closeJanuary + `--issuer ""`, exitUsage, "--issuer is empty"},
		{closeJanuary + "-n acme", exitUsage, "whole cluster"},
		{closeJanuary + "-o xml", exitUsage, "use table"},
		{creditJanuary + "--period 2027-03", exitUsage, "such as 2027-02"},
		{creditJanuary + "--period 2072-01", exitUsage, "such as 2027-02"},
		{creditJanuary + "--period 2026-01", exitRefused, "add --allow BeforeActivation"},
		{creditJanuary + "--amount=-1500", exitRefused, "add --allow LargeAmount"},
		{creditJanuary + "--amount=-1500 --allow LargeAmount --dry-run", 0, "Warning: LargeAmount"},
		{creditJanuary + "--allow HoursMissing", exitUsage, "use BeforeActivation or LargeAmount"},
		{creditJanuary + `--currency ""`, exitUsage, "--currency is empty"},
		{"adjust --id c1 --reason Outage --subscription acme/acme-web --amount=-1", exitUsage, "missing --period, --kind:"},
		{closeJanuary + "--dry-run", 0, "Warning: this first close has no --issuer"},
		{creditJanuary + "--amount=-1,50", exitUsage, "such as --amount=-1.50"},
		{creditJanuary + "--amount=1.50", exitUsage, "a credit is negative"},
		{creditJanuary + "--amount=-9000000000", exitUsage, "MAX_CHARGE_MICROS"},
		{creditJanuary + "--currency euro", exitUsage, "such as EUR"},
		{creditJanuary + "--currency USD", exitRefused, "Its currencies: EUR"},
		{creditJanuary + "--kind rerate", exitUsage, "such as --kind credit"},
		{creditJanuary + "--meter cpu", exitUsage, "such as --meter cpuHour"},
		{creditJanuary + "--id C_1", exitUsage, "such as ticket-4711"},
		{creditJanuary + "--reason \"two\nlines\"", exitUsage, "invalid --reason"},
		{creditJanuary + "--reason " + strings.Repeat("ä", 501), exitUsage, "1 to 500"},
		{creditJanuary + "--dry-run --reason " + strings.Repeat("ä", 500), 0, ""},
		{creditJanuary + "--subscription acme-web", exitUsage, "NAMESPACE/NAME"},
		{creditJanuary + "--subscription acme-web -n acme,acme-labs", exitUsage, "NAMESPACE/NAME"},
		{creditJanuary + "--subscription acme-web -n acme --dry-run", 0, ""},
		{"explain acme-web 2027-01 -n acme", 0, ""},
		{rerateJanuary + "-n acmee", exitFailed, "namespace acmee not found: no Subscription was ever recorded there"},
		{"what-if --period 2027-01 -f prices.yaml -n acmee", exitFailed, "namespace acmee not found"},
		{"bill -n acme,acmee", 0, "Warning: nothing is billed to namespace acmee: no Subscription"},
		{"ui -n acmee", exitFailed, "namespace acmee not found"},
		{creditJanuary + "--subscription acme/unknown", exitFailed, "not found"},
		{creditJanuary + "--reverse c0", exitUsage, "--reverse ticket-4711"},
		{"adjust --id c1 --reason Undo --reverse unknown", exitFailed, "not found"},
		{rerateJanuary + "-f absent.yaml", exitUsage, "such as -f prices.yaml"},
		{rerateJanuary + "-f empty.yaml", exitUsage, "kind: PriceBook"},
		{rerateJanuary + "-f huge.yaml", exitUsage, "MAX_CHARGE_MICROS"},
		{rerateJanuary + "-f tiny.yaml --dry-run", 0, "Warning: TinyAmount"},
		{rerateJanuary + "-f minutely.yaml", exitUsage, "Warning: ShortFeePeriod"},
		{rerateJanuary + `--subscription ""`, exitUsage, "--subscription is empty"},
		{"statements --period january", exitUsage, "such as 2027-01"},
	} {
		if got := runPlugin(t, db.DSN, shellWords(tc.command)...); got.code != tc.code || !strings.Contains(got.stderr, tc.want) {
			t.Errorf("%s: got exit code %d and %q, want %d and %q", tc.command, got.code, got.stderr, tc.code, tc.want)
		}
	}
	var written bool
	err := db.Pool.QueryRow(t.Context(), "SELECT EXISTS (TABLE billing_periods) OR EXISTS (TABLE adjustments) OR EXISTS (TABLE reratings)").Scan(&written)
	if err != nil || written {
		t.Errorf("written: %t, %v", written, err)
	}
}

package ui

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/cli/billing"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/cost"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

const (
	browserDir = "_browser"
	markup     = `=<img src=x onerror="alert(1)">, <b>&amp;</b>`
)

// TestMain lets the browser tests run this executable as the plugin, which saves linking it.
func TestMain(m *testing.M) {
	if os.Getenv("FINOPS_TEST_AS_PLUGIN") == "" {
		os.Exit(m.Run())
	}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	now := func() time.Time { return billingtest.At("2027-01-19T12") }
	code := billing.Run(ctx, os.Args[1:], billing.Environment{Getenv: os.Getenv, Now: now, Stdout: os.Stdout, Stderr: os.Stderr})
	stop()
	os.Exit(code)
}

func TestPage(t *testing.T) {
	chromium, err := exec.LookPath(cmp.Or(os.Getenv("CHROMIUM"), "chromium"))
	if err != nil {
		t.Fatalf("install Chromium, or set CHROMIUM to its path: %v", err)
	}
	plugin, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	if command(t, "npm", "ls").Run() != nil {
		run(t, command(t, "npm", "ci"))
	}
	// The test cache tracks only the files that this process looks at.
	sources, _ := filepath.Glob(browserDir + "/*.js*") // The pattern is valid.
	for _, path := range sources {
		_, _ = os.Stat(path)
	}

	accounts := billingtest.New(t)
	acme := accounts.Contract(billingtest.Account{})
	acme.Terms += `, "budget": {"amount": "100", "currency": "EUR"}`
	accounts.Account(acme)
	accounts.Account(billingtest.Account{Name: "trial", Terms: `"credits": [{"id": "trial", "amount": "30", "currency": "EUR", "until": "2027-01"}]`})
	accounts.Charge(accounts.Subscription(billingtest.Subscription{Namespace: "trial", Name: "app", NamespaceLabels: billingtest.Tenant("trial")}),
		billingtest.Charge{Hour: billingtest.At("2027-01-10"), Meter: "cpuHour", Micros: 10e6})
	node := command(t, "node", "--test-reporter=spec", "page.test.js")
	node.Env = append(os.Environ(), "CHROMIUM="+chromium, "PLUGIN="+plugin, "MARKUP="+markup, "SCREENSHOTS="+os.Getenv("SCREENSHOTS"),
		"TENANTS_DSN="+load(t, "tenants.sql").DSN, "LARGE_DSN="+load(t, "large.sql").DSN, "UNUSUAL_DSN="+unusual(t).DSN, "CUSTOM_DSN="+custom(t).DSN,
		"CLOUD_MARGIN_DSN="+cloudMargin(t).DSN, "PLATFORM_DSN="+platform(t).DSN,
		"ACCOUNTS_DSN="+accounts.DSN)
	run(t, node)
}

// cloudMargin returns a cluster without OpenCost that has a cloud's bill.
func cloudMargin(t *testing.T) *billingtest.DB {
	t.Helper()
	db := billingtest.New(t)
	db.Subscription(billingtest.Subscription{Namespace: "shop", Name: "cloud", Source: "shop", Pricing: `{"cloudCosts": {"factorMilli": 1500}}`})
	db.CloudBill("2027-01", "", billingtest.CloudCost{Day: "2027-01-03", Namespace: "shop", Service: "RDS", Amount: "100"},
		billingtest.CloudCost{Day: "2027-01-03", Service: "Support", Amount: "10"},
		billingtest.CloudCost{Day: "2027-01-03", Service: "EC2", Amount: "25", Excluded: true})
	return db
}

// platform has cloud costs, a surcharge, and a pool of 200 for two namespaces whose charges are 30 and 10.
func platform(t *testing.T) *billingtest.DB {
	t.Helper()
	db := billingtest.New(t)
	hour := billingtest.At("2027-01-10")
	db.Account(billingtest.Account{Name: "shop", Terms: `"surcharges": [{"id": "on-call", "displayName": "On-call service", "percent": "10"}]`})
	shop := db.Subscription(billingtest.Subscription{
		Namespace: "shop", Name: "plan", NamespaceLabels: billingtest.Tenant("shop"), Source: "shop", Pricing: `{"cloudCosts": {"factorMilli": 1100}}`,
	})
	db.Charge(shop, billingtest.Charge{Hour: hour, Meter: "cpuHour", Micros: 30e6})
	db.Charge(db.Subscription(billingtest.Subscription{Namespace: "blog", Name: "plan"}), billingtest.Charge{Hour: hour, Meter: "cpuHour", Micros: 10e6})
	db.SharedCost(billingtest.SharedCost{Name: "staff", Spec: fmt.Sprintf(`"displayName": %q, "amount": "200", "currency": "EUR", "split": "Cost"`, markup)})
	db.CloudBill("2027-01", "", billingtest.CloudCost{Day: "2027-01-03", Namespace: "shop", Service: markup, Amount: "100"})
	return db
}

func command(t *testing.T, name string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(t.Context(), name, args...)
	cmd.Dir = browserDir
	return cmd
}

func run(t *testing.T, cmd *exec.Cmd) {
	t.Helper()
	cmd.Stdout, cmd.Stderr = t.Output(), t.Output()
	if err := cmd.Run(); err != nil {
		t.Fatalf("%s: %v", cmd, err)
	}
}

// load returns a database with the rows of a file in testdata.
func load(t *testing.T, name string) *billingtest.DB {
	t.Helper()
	db := billingtest.New(t)
	if _, err := postgres.EnsureMonths(t.Context(), db.Pool, billingtest.At("2026-12"), billingtest.At("2027-02")); err != nil {
		t.Fatal(err)
	}
	sql, err := os.ReadFile(filepath.Join("testdata", name))
	if err != nil {
		t.Fatal(err)
	}
	db.Exec("SET LOCAL timezone = 'UTC';" + string(sql) + "ANALYZE")
	return db
}

// unusual adds markup, amounts that are hard to format, and costs to the database of a
// real run, which has the allocations behind its charges.
func unusual(t *testing.T) *billingtest.DB {
	t.Helper()
	db := billingtest.Released(t)
	s := db.Subscription(billingtest.Subscription{
		Namespace: "odd", Name: "markup", Labels: map[string]string{"team": markup}, NamespaceLabels: map[string]string{"stakater.com/tenant": markup},
	})
	hour := billingtest.At("2027-01-20")
	for currency, micros := range map[string]int64{
		"EUR": 1_005_000, "JPY": 300_500_000, "KWD": 1_234_500, "CLF": 1_234_550, "IQD": 1_000_500, "USD": 400,
		"IDR": 9_007_199_254_744_999, // A float64 would round it up to the next cent.
	} {
		db.Charge(s, billingtest.Charge{Hour: hour, Currency: currency, Micros: micros})
		hour = hour.Add(time.Hour)
	}

	hour = billingtest.At("2027-01-10")
	db.Charge(db.Subscription(billingtest.Subscription{Namespace: "sharing", Name: "training", Offering: "catalogue/gpu", ShareIdle: true}),
		billingtest.Charge{Hour: hour, Meter: "gpuHour", Micros: 1_000_000, Quantity: "30"})
	db.Measured(hour, "gpuHour", "100")
	db.Idle(hour, "gpuHour", 10_000_000, "EUR")
	costs := cost.Hour{Amounts: map[string]map[meter.Name]money.Micros{"shop": {meter.CPUHour: 30_000_000, cost.LoadBalancers: 500_000}}, Whole: true}
	if err := postgres.StoreCosts(t.Context(), db.Pool, postgres.Scope{ClusterID: billingtest.Cluster, Aggregation: db.Store.Aggregation}, billingtest.At("2027-01-15T10"), "EUR", costs); err != nil {
		t.Fatal(err)
	}
	return db
}

// custom has a meter with markup in its title and a class, and more meters than a chart shows.
func custom(t *testing.T) *billingtest.DB {
	t.Helper()
	db, start := billingtest.New(t), billingtest.At("2027-01")
	db.CustomMeter(meter.Custom{Name: "storage", Title: markup, Unit: "GiB-Hours"}, start)
	names := []string{"storage"}
	for i := range 14 {
		names = append(names, fmt.Sprint("meter-", i))
		db.CustomMeter(meter.Custom{Name: meter.Name(names[i+1]), Unit: "Requests"}, start)
	}
	s := db.Subscription(billingtest.Subscription{Namespace: "acme", Name: "web", CustomMeters: names})
	db.Charge(s,
		billingtest.Charge{Hour: start, Hours: 72, Meter: "storage/ssd", Quantity: "3100.123456789", ExactPrice: "134.408602150537", Micros: 416_683},
		billingtest.Charge{Hour: start, Hours: 48, Meter: "storage/" + markup, ExactPrice: "250000", Micros: 250_000})
	for i, name := range names[1:] {
		db.Charge(s, billingtest.Charge{Hour: start, Meter: name, ExactPrice: fmt.Sprint(i+1, "e6"), Micros: int64(i+1) * 1e6})
	}
	return db
}
